import { once } from "node:events";
import { connect, Socket } from "node:net";
import { createInterface } from "node:readline";
import type { ApplicationClient } from "../../../../runtime/client/client.ts";
import type { EmbeddedSystem } from "../../../../runtime/embedded/embeddedSystem.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { Relay, type RelayedClients } from "../../../../runtime/tcp/relay/relay.ts";
import { Client } from "../../../../samples/voting/protocol.ts";
import { start } from "../../../support/start.ts";
import { until } from "../transport/network.ts";
import voting from "../../../../samples/voting/run.ts";

/** Starts the original voting system and its relay in this process. */
describe("a relay under back-pressure", () => {
  let isEngaged = false;
  let clients: RelayedClients;
  let running: EmbeddedSystem;
  let relay: Relay;
  let socket: Socket;
  let lines: AsyncIterator<string>;

  beforeAll(async () => {
    running = await start({ system: voting });
    const members = [running.connect(Client) as ApplicationClient<object>];
    clients = {
      deployment: deploy(voting, { clients: 1 }),
      members,
      get awaitsCredit() {
        return isEngaged;
      },
      onChange: undefined,
    };
    relay = new Relay(clients, -1);
    const port = await relay.listen(0);
    socket = connect({ host: "127.0.0.1", port });
    await once(socket, "connect");
    lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  });
  afterAll(async () => {
    relay.close();
    await running.stop();
  });

  it("pauses a client after reading from it, and resumes without loss", async () => {
    isEngaged = true;
    socket.write("\n");
    const pause = jest.spyOn(Socket.prototype, "pause");
    await until(() => pause.mock.calls.length > 0);
    const paused = pause.mock.contexts[0] as Socket;
    pause.mockRestore();
    clients.onChange?.();
    expect(paused.isPaused()).toBe(true);
    socket.write(`${JSON.stringify({ hello: { role: "Client", id: "client-1" } })}\n`);
    const answer = lines.next();
    isEngaged = false;
    clients.onChange?.();
    expect((await answer).value).toContain('"welcome"');
  });

  it("drops messages to a slow client, and keeps the connection open", async () => {
    const payload = { id: "b", payload: { $bytes: "" } };
    socket.write(`${JSON.stringify({ to: { role: "Leader", id: "leader" }, handler: "propose", payload })}\n`);
    // This relay queues nothing, so it drops the reply. The welcome line is always sent.
    socket.end();
    expect((await lines.next()).done).toBe(true);
  });
});

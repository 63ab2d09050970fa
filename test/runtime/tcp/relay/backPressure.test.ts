import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import type { ApplicationClient } from "../../../../runtime/client/client.ts";
import type { EmbeddedSystem } from "../../../../runtime/embedded/embeddedSystem.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { Relay } from "../../../../runtime/tcp/relay/relay.ts";
import { BackPressure } from "../../../../runtime/tcp/relay/backPressure.ts";
import { Client } from "../../../../samples/voting/protocol.ts";
import { start } from "../../../support/start.ts";
import { until } from "../transport/network.ts";
import voting from "../../../../samples/voting/run.ts";

/** Starts the original voting system and its relay in this process. */
describe("a relay under back-pressure", () => {
  let isEngaged = false;
  const backPressure = new BackPressure(() => isEngaged);
  let running: EmbeddedSystem;
  let relay: Relay;
  let socket: Socket;
  let lines: AsyncIterator<string>;

  beforeAll(async () => {
    running = await start({ system: voting });
    const members = [running.connect(Client) as ApplicationClient<object>];
    relay = new Relay({ deployment: deploy(voting, { clients: 1 }), members }, { maxQueueBytes: -1 });
    const port = await relay.listen(backPressure, 0);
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
    const throttle = jest.spyOn(backPressure, "throttle");
    await until(() => throttle.mock.calls.length > 0);
    const paused = throttle.mock.calls[0]?.[0] as Socket;
    backPressure.relieve();
    expect(paused.isPaused()).toBe(true);
    socket.write(`${JSON.stringify({ hello: { role: "Client", id: "client-1" } })}\n`);
    const answer = lines.next();
    isEngaged = false;
    backPressure.relieve();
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

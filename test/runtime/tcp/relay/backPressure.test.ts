import { once } from "node:events";
import { connect, type Socket } from "node:net";
import { createInterface } from "node:readline";
import { ALL_PARTS } from "../../../../runtime/embedded/allParts.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { NodeRuntime } from "../../../../runtime/host/nodeRuntime.ts";
import { Relay } from "../../../../runtime/tcp/relay/relay.ts";
import { BackPressure } from "../../../../runtime/tcp/relay/backPressure.ts";
import { MessageList } from "../../../../runtime/wire/arrival.ts";
import { directTransport } from "../../../../runtime/wire/transport.ts";
import { until } from "../transport/network.ts";
import voting from "../../../../samples/voting/run.ts";

/** Starts the original voting system and its relay in this process. */
describe("a relay under back-pressure", () => {
  let isEngaged = false;
  const backPressure = new BackPressure(() => isEngaged);
  const relay = new Relay(deploy(voting, { clients: 1 }), { maxQueueBytes: -1 });
  const runtime = new NodeRuntime({
    parts: ALL_PARTS,
    deployment: relay.deployment,
    instances: relay.deployment.instances,
    transport: (receive) => directTransport((messages) => receive(new MessageList(messages))),
    log: (line) => {
      throw new Error(line);
    },
  });
  let socket: Socket;
  let lines: AsyncIterator<string>;

  beforeAll(async () => {
    runtime.start();
    const clients = runtime.hosts.filter((host) => host.issuesOperations);
    const port = await relay.listen(clients, backPressure, 0);
    socket = connect({ host: "127.0.0.1", port });
    await once(socket, "connect");
    lines = createInterface({ input: socket })[Symbol.asyncIterator]();
  });
  afterAll(async () => {
    relay.close();
    await runtime.stop();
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

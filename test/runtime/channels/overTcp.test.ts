import { decodePayload } from "../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { deploy, type Deployment } from "../../../runtime/system/deployment.ts";
import { NodeRuntime } from "../../../runtime/host/nodeRuntime.ts";
import { printInstance } from "../../../runtime/wire/address.ts";
import { INITIAL_EPOCH, encodeHello } from "../../../runtime/transport/handshake.ts";
import { TcpTransport } from "../../../runtime/transport/tcpTransport.ts";
import { frame, Network, until } from "../transport/network.ts";
import { hub, rewrittenHub } from "./hub.ts";
import { Relay } from "./relay.ts";

interface Process {
  readonly runtime: NodeRuntime;
  readonly transport: TcpTransport;
  readonly numbers: readonly number[];
  readonly log: string[];
  /** The replies that clients received. */
  readonly replies: string[];
}

function start(deployment: Deployment, selector: string): Process {
  const instances = deployment.instances.filter((one) => one.role === selector || printInstance(one) === selector);
  const [log, replies]: [string[], string[]] = [[], []];
  const transports: TcpTransport[] = [];
  const runtime = new NodeRuntime({
    deployment,
    instances,
    transport: (receive, events) => {
      const transport = new TcpTransport({
        deployment,
        instances,
        events,
        log: (line) => log.push(line),
        receive: (delivery) => {
          if (delivery.from.role === "Hub" && selector === "Writer")
            replies.push(JSON.stringify(decodePayload(delivery.payload)));
          receive(delivery);
        },
      });
      transports.push(transport);
      return transport;
    },
    log: (line) => log.push(line),
  });
  const [transport] = transports;
  if (transport === undefined) throw new Error("The runtime made no transport.");
  return { runtime, transport, numbers: instances.map(({ number }) => number), log, replies };
}

describe("over TCP", () => {
  const processes: Process[] = [];
  let relay: Relay;
  let network: Network;
  beforeEach(() => {
    network = new Network();
  });
  afterEach(async () => {
    await relay.close();
    await Promise.all(processes.splice(0).map(({ runtime }) => runtime.stop()));
    await network.close();
  });

  /** Starts the clients and the hub's two components, which communicate through a proxy. */
  async function connected(deployment: Deployment): Promise<{ main: Process; shelf: Process; writers: Process }> {
    const [main, shelf, writers] = [
      start(deployment, "Hub/hub#main.0"),
      start(deployment, "Hub/hub#shelf.0"),
      start(deployment, "Writer"),
    ];
    processes.push(main, shelf, writers);
    const [mainPort, shelfPort] = [await main.transport.listen(0), await shelf.transport.listen(0)];
    relay = await Relay.to(shelfPort);
    const addresses = [
      { instances: main.numbers, port: mainPort },
      { instances: shelf.numbers, port: relay.port },
      { instances: writers.numbers, port: undefined },
    ];
    await Promise.all(processes.map(({ transport }) => transport.join(addresses)));
    for (const { runtime } of processes) runtime.start();
    return { main, shelf, writers };
  }

  function put(writers: Process, main: Process, count: number, from: number): void {
    const [writer] = writers.runtime.hosts;
    const [hubMain] = main.runtime.hosts;
    if (writer === undefined || hubMain === undefined) throw new Error("There are hosts.");
    for (let n = from; n < from + count; n++) {
      writers.transport.send([
        {
          destination: hubMain.instance,
          handler: "put",
          from: writer.instance.node,
          payload: encodePayload({ id: String(n), n }),
          internal: false,
        },
      ]);
    }
    writers.transport.flush();
  }

  it.each([
    ["and both ends notice", false],
    ["and only the dialling end notices", true],
  ])("reconnects without losing or duplicating forwards when a connection breaks %s", async (_, silently) => {
    const { main, shelf, writers } = await connected(deploy(hub, { rewritten: rewrittenHub("acknowledged") }));
    for (let round = 0; round < 5; round++) {
      put(writers, main, 100, 100 * round);
      await until(() => main.runtime.counters.activations > 100 * round + 50);
      relay.cut(silently);
      await until(() => relay.connections === round + 2);
    }
    await until(() => writers.replies.length === 500);
    expect(writers.replies).toEqual(Array.from({ length: 500 }, (_, n) => JSON.stringify({ id: String(n) })));
    expect(shelf.runtime.counters.activations).toBe(500);
    expect(main.runtime.hosts[0]?.channels).toMatchObject({ held: 0, unacknowledged: 0 });
    expect(main.transport.counters.dropped).toBe(0);
  });

  it("sends the acknowledgements of a turn in one write", async () => {
    const { main, shelf, writers } = await connected(deploy(hub, { rewritten: rewrittenHub("ordered") }));
    put(writers, main, 300, 0);
    await until(() => writers.replies.length === 300);
    await until(() => main.runtime.hosts[0]?.channels?.unacknowledged === 0);
    expect(shelf.runtime.counters.activations).toBe(300);
    expect(shelf.transport.counters.writes).toBeLessThan(100);
  });

  describe("closes a connection that sends", () => {
    const deployment = deploy(hub, { rewritten: rewrittenHub("ordered") });
    const numberOf = (name: string): number =>
      deployment.instances.find((one) => printInstance(one) === name)?.number ?? -1;
    const [main, shelf, writer] = ["Hub/hub#main.0", "Hub/hub#shelf.0", "Writer/writer-1#main.0"].map(numberOf) as [
      number,
      number,
      number,
    ];
    const hello = (instance: number, incarnation = 0): Uint8Array =>
      encodeHello(deployment, deployment.instances.slice(instance, instance + 1), { ...INITIAL_EPOCH, incarnation });
    const store = deployment.handlers.indexOf("store");
    const payload = encodePayload({ id: "a", n: 1 });

    it.each([
      [
        "a handshake from an old incarnation",
        hello(main, 1),
        [0xfd, 0x7f, 1, main, store, shelf, 0],
        /belongs to another incarnation/,
      ],
      ["a client's forward", hello(writer), [0xfd, 0x7f, 1, writer, store, shelf, 1], /on the internal channel store/],
      [
        "a forward with a forged sender",
        hello(main),
        [0xfd, 0x7f, 1, shelf, store, shelf, 0],
        /a forward with a forged sender/,
      ],
      [
        "a client's acknowledgement",
        hello(writer),
        [0xff, 0x7f, 1, 1, shelf, writer],
        /an acknowledgement with a forged sender/,
      ],
      [
        "an acknowledgement for an instance hosted elsewhere",
        hello(main),
        [0xff, 0x7f, 1, 1, main, main],
        /an acknowledgement for instance/,
      ],
    ])("%s", async (_, introduction, body, reason) => {
      const target = await network.startProcess(deployment, "Hub/hub#shelf.0");
      relay = await Relay.to(target.port ?? 0);
      const intruder = await network.intruder(target);
      const closed = new Promise((resolve) => intruder.once("close", resolve));
      intruder.on("data", () => undefined);
      intruder.write(Buffer.concat([frame(...introduction), frame(...body, ...payload)]));
      await closed;
      expect(target.log).toEqual([expect.stringMatching(reason)]);
      expect(target.received).toEqual([]);
    });
  });
});

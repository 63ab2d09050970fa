import { contractOf } from "../../../../../runtime/tcp/cluster/contract.ts";
import type { Deployment } from "../../../../../runtime/system/deployment.ts";
import { deploy } from "../../../../../runtime/system/deploy.ts";
import { decodePayload } from "../../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../../runtime/wire/codec/payloadEncoder.ts";
import { HAS_STREAM } from "../../../../../runtime/batches/batchFormat.ts";
import { ACKNOWLEDGEMENT } from "../../../../../runtime/wire/reservedHandlers.ts";
import { batch, entry, nameEntry, uint16s } from "../../../batches/rawBatches.ts";
import { handshake, intrude, Network, select, send, until, type TestProcess } from "../../../tcp/transport/network.ts";
import { TcpProxy } from "../../../tcp/transport/proxy.ts";
import { hub, rewrittenHub } from "./hub.ts";

const [MAIN, SHELF] = ["Hub/hub#main.0", "Hub/hub#shelf.0"];
const puts = (count: number, from = 0): readonly object[] =>
  Array.from({ length: count }, (_, n) => ({ id: String(from + n), n: from + n }));

describe("over TCP", () => {
  let proxy: TcpProxy | undefined;
  let network: Network;
  beforeEach(() => {
    network = new Network();
  });
  afterEach(async () => {
    await network.close();
    await proxy?.close();
  });

  /** Starts the clients and the hub's two components, which communicate through a proxy. */
  async function connected(
    deployment: Deployment,
  ): Promise<{ main: TestProcess; shelf: TestProcess; writers: TestProcess }> {
    const main = await network.start(deployment, MAIN, { withHosts: true });
    const shelf = await network.start(deployment, SHELF, { withHosts: true });
    const writers = await network.start(deployment, "Writer");
    proxy = await TcpProxy.to(shelf.port ?? 0);
    const direct = shelf.port ?? 0;
    shelf.port = proxy.port;
    network.place();
    const placements = writers.transport.neighbours.map(({ placement }) => placement);
    writers.transport.place(
      placements.map((one) => (one.name === SHELF ? { ...one, address: { host: "127.0.0.1", port: direct } } : one)),
    );
    await until(() => [main, writers].every(({ transport }) => transport.neighbours.every(({ link }) => link.status)));
    return { main, shelf, writers };
  }

  it.each([
    ["and both ends notice", false],
    ["and only the dialling end notices", true],
  ])("reconnects without losing or duplicating forwards when a connection breaks %s", async (_, silently) => {
    const { main, shelf, writers } = await connected(deploy(hub, { rewritten: rewrittenHub("acknowledged") }));
    for (let round = 0; round < 5; round++) {
      const before = proxy?.connections ?? 0;
      proxy?.cutAfter(500, silently);
      send(writers, main, "put", ...puts(100, 100 * round));
      await until(() => (proxy?.connections ?? 0) > before && writers.received.length === 100 * round + 100);
    }
    expect(writers.received.map(({ payload }) => decodePayload(payload))).toEqual(
      Array.from({ length: 500 }, (_, n) => ({ id: String(n) })),
    );
    expect(shelf.runtime?.counters.activations).toBe(500);
    expect(main.runtime?.held).toBe(0);
    expect(main.transport.counters.dropped).toBe(0);
  });

  it("sends the acknowledgements of a turn in one write", async () => {
    const { main, shelf, writers } = await connected(deploy(hub, { rewritten: rewrittenHub("ordered") }));
    send(writers, main, "put", ...puts(300));
    await until(() => writers.received.length === 300 && main.runtime?.held === 0);
    expect(shelf.runtime?.counters.activations).toBe(300);
    expect(shelf.transport.counters.writes).toBeLessThan(100);
  });

  it("ends the wait of messages whose entries no forward has created", async () => {
    const { main, shelf, writers } = await connected(deploy(hub, { rewritten: rewrittenHub("ordered") }));
    send(writers, shelf, "fetch", ...puts(30));
    await until(() => shelf.runtime?.counters.parkedInVain === 30);
    send(writers, main, "put", ...puts(30));
    await until(() => shelf.runtime?.counters.activations === 60);
    expect(shelf.runtime?.counters.sent).toBe(0);
  });

  describe("closes a connection that sends", () => {
    const deployment = deploy(hub, { rewritten: rewrittenHub("ordered") });
    const [main = 0, shelf = 0, writer = 0] = [MAIN, SHELF, "Writer"].map(
      (name) => select(deployment, name)[0]?.number,
    );
    const store = deployment.handlers.indexOf("store");
    const acknowledgement = deployment.handlers.indexOf(ACKNOWLEDGEMENT);
    const payload = encodePayload({ id: "a", n: 1 });
    const named = nameEntry(0, "Writer", "writer-1");
    const [hubNode, writerSlot] = [0, deployment.nodes.filter(({ role }) => role === "Hub").length];
    const forward = (sender: number): Buffer =>
      entry({ handler: store, flags: HAS_STREAM, to: shelf, from: writerSlot }, uint16s(1, sender), payload);
    const [asMain, asWriter] = [handshake(deployment, MAIN), handshake(deployment, "Writer")];
    const otherBuild = handshake(deployment, MAIN, { contract: contractOf(deployment, "other") });

    it.each([
      ["the handshake of a sibling with another build", otherBuild, [], /different builds/],
      ["a client's forward", asWriter, [forward(writer)], /on the internal channel store/],
      ["a forward with a forged sender", asMain, [forward(shelf)], /a forward with a forged sender/],
      [
        "a client's acknowledgement",
        asWriter,
        [entry({ handler: acknowledgement, to: shelf, from: writerSlot }, encodePayload([main, "ordered", 1]))],
        /on the internal channel \(acknowledgement\)/,
      ],
      [
        "an acknowledgement for an instance hosted elsewhere",
        asMain,
        [entry({ handler: acknowledgement, to: main, from: hubNode }, encodePayload([main, "ordered", 1]))],
        /which this process does not host/,
      ],
    ])("%s", async (_, introduction, entries, reason) => {
      const target = await network.start(deployment, SHELF);
      network.place({ name: MAIN, instances: select(deployment, MAIN), address: undefined });
      await intrude(await network.intruder(target), introduction, batch([named, ...entries]));
      await until(() => target.log.length > 0);
      expect([target.log, target.received]).toEqual([[expect.stringMatching(reason)], []]);
    });

    it("a malformed batch as a sibling, and reports the gap in its channels", async () => {
      const onGap = jest.fn();
      const report = () => ({ view: [], phase: "running", recovers: false }) as const;
      const siblings = { onGap, report, onReport: () => undefined, onLink: () => undefined, runsWith: () => true };
      const target = await network.start(deployment, SHELF, { siblings });
      network.place({ name: MAIN, instances: select(deployment, MAIN), address: undefined });
      await intrude(await network.intruder(target), asMain, batch([named, forward(shelf), forward(main)]));
      expect([onGap.mock.calls, target.received]).toEqual([[[MAIN]], []]);
    });
  });
});

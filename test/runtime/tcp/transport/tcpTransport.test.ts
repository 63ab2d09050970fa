import { once } from "node:events";
import { contractOf, WIRE_VERSION, type Contract } from "../../../../runtime/tcp/cluster/contract.ts";
import * as fc from "fast-check";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { printInstance } from "../../../../runtime/wire/address.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import { encodePayload } from "../../../../runtime/wire/codec/payloadEncoder.ts";
import { MAX_PAYLOAD_BYTES } from "../../../../runtime/wire/message.ts";
import { BATCH_FRAME, HAS_TRACE } from "../../../../runtime/batches/batchFormat.ts";
import { controlFrame } from "../../../../runtime/tcp/transport/control.ts";
import { batch, entry, nameEntry, type EntryHeader } from "../../batches/rawBatches.ts";
import { banking, rewrittenBanking } from "../../host/banking.ts";
import {
  closed,
  CLUSTER,
  frame,
  handshake,
  intrude,
  jsonFrame,
  Network,
  select,
  send,
  until,
  type TestProcess,
} from "./network.ts";
import { TcpProxy } from "./proxy.ts";

const deployment = deploy(banking);
const numbers = (count: number, from = 0): readonly number[] => Array.from({ length: count }, (_, n) => from + n);
const payloadsOf = ({ received }: TestProcess): readonly unknown[] =>
  received.map(({ payload }) => decodePayload(payload));
const linkOf = ({ transport }: TestProcess, peer: string) =>
  [...transport.links].find((link) => link.peer.name === peer);

let network: Network;
beforeEach(() => {
  network = new Network();
});
afterEach(() => network.close());

/** Starts and connects a bank, auditors and customers. The auditors dial the bank. */
async function connected(options = {}): Promise<{ bank: TestProcess; auditors: TestProcess; customers: TestProcess }> {
  const bank = await network.start(deployment, "Bank", options);
  const auditors = await network.start(deployment, "Auditor", options);
  const customers = await network.start(deployment, "Customer", options);
  await network.join();
  return { bank, auditors, customers };
}

describe("a link", () => {
  it("carries messages in both directions", async () => {
    const { bank, customers } = await connected();
    send(customers, bank, "deposit", { id: "d", amount: 1 });
    await until(() => bank.received.length === 1);
    send(bank, customers, "confirmed", { id: "d", balance: 1 });
    await until(() => customers.received.length === 1);
    expect(bank.received[0]).toMatchObject({
      destination: { number: 0 },
      handler: "deposit",
      from: { role: "Customer", id: "customer-1" },
    });
    expect(customers.received[0]).toMatchObject({ handler: "confirmed", from: { role: "Bank", id: "bank" } });
    expect([payloadsOf(bank), payloadsOf(customers)]).toEqual([[{ id: "d", amount: 1 }], [{ id: "d", balance: 1 }]]);
  });

  it("tells a client and a server that their messages were dropped", async () => {
    const onDropped = jest.fn();
    const { bank, auditors, customers } = await connected({ onDropped });
    for (const { instances } of [auditors, customers])
      for (const { node } of instances.slice(0, 1)) bank.transport.reject(node, "dropped message deposit");
    bank.flush();
    await until(() => onDropped.mock.calls.length === 2);
    expect(onDropped).toHaveBeenCalledWith({ role: "Bank", id: "bank" });
    expect([auditors.log, customers.log]).toEqual([["dropped message deposit"], ["dropped message deposit"]]);
    customers.transport.reject({ role: "Bank", id: "bank" }, "dropped fragments");
    expect(onDropped).toHaveBeenCalledTimes(3);
  });

  it.each([
    ["returns the messages of a relay that exceed its queue", false, [[true, "the queue to Bank is full"]]],
    ["keeps all calls of an application", true, []],
  ])("%s", async (_, isApplication, refusals) => {
    const onRefused = jest.fn();
    const customers = await network.start(deployment, "Customer", {
      onRefused,
      onAdmitted: () => undefined,
      isApplication,
    });
    const instances = select(deployment, "Bank");
    network.place({ name: "Bank", instances, address: undefined });
    const [first] = send(customers, { ...customers, instances }, "deposit", new Uint8Array(2 ** 22));
    const others = numbers(64).flatMap(() => (first === undefined ? [] : first.extend()));
    customers.transport.send(others);
    expect(onRefused.mock.calls.map(([message, reason]) => [message === others.at(-1), reason as string])).toEqual(
      refusals,
    );
  });

  it("carries a forward that is larger than any message between siblings", async () => {
    const rewritten = deploy(banking, { rewritten: rewrittenBanking });
    const [first = "", second = ""] = select(rewritten, "Bank").map(printInstance);
    const sender = await network.start(rewritten, first);
    const receiver = await network.start(rewritten, second);
    await network.join();
    send(sender, receiver, "confirm", "x".repeat(2 * MAX_PAYLOAD_BYTES));
    await until(() => receiver.received.length === 1);
    expect(receiver.log).toEqual([]);
  });

  it("sends a turn's messages in one write, and retains them until they are handled", async () => {
    const { bank, auditors } = await connected();
    auditors.depth = 500;
    send(bank, auditors, "counted", ...numbers(500));
    expect(bank.transport.counters).toMatchObject({ messages: 500, writes: 1 });
    await until(() => linkOf(bank, "Auditor")?.hasDelivered);
    expect(payloadsOf(auditors)).toEqual(numbers(500));
    expect(linkOf(bank, "Auditor")?.queuedBytes).toBeGreaterThan(500);
    auditors.depth = 0;
    auditors.flush();
    await until(() => linkOf(bank, "Auditor")?.queuedBytes === 0);
  });

  it.each([1, 4])("gives up on a silent peer after twelve ticks times its slowdown of %i", async (slowdown) => {
    const link = linkOf((await connected({ slowdown })).bank, "Auditor");
    let ticks = 0;
    for (; link?.isConnected === true; ticks++) link.tick();
    expect(ticks).toBeGreaterThan(11 * slowdown);
    expect(ticks).toBeLessThanOrEqual(12 * slowdown + 1);
  });

  it("holds messages for a process that has not started yet", async () => {
    const bank = await network.start(deployment, "Bank");
    const instances = select(deployment, "Auditor");
    network.place({ name: "Auditor", instances, address: undefined });
    send(bank, { ...bank, instances }, "counted", "early");
    const auditors = await network.start(deployment, "Auditor");
    await network.join();
    await until(() => auditors.received.length === 1);
  });

  it("delivers exactly once and in order, wherever its connections break", async () => {
    const [bank, auditors] = [await network.start(deployment, "Bank"), await network.start(deployment, "Auditor")];
    const proxy = await TcpProxy.to(bank.port ?? 0);
    bank.port = proxy.port;
    await network.join();
    const cuts = fc.array(fc.record({ after: fc.integer({ min: 1, max: 150_000 }), silently: fc.boolean() }), {
      minLength: 1,
      maxLength: 3,
    });
    let sent = 0;
    const property = fc.property(cuts, async (planned) => {
      for (const { after, silently } of planned) {
        const { connections } = proxy;
        proxy.cutAfter(after, silently);
        const payloads = numbers(200, sent).map((n) => [n, new Uint8Array(500)]);
        sent += payloads.length;
        send(bank, auditors, "counted", ...payloads);
        send(auditors, bank, "notify", ...payloads);
        await until(() => proxy.connections > connections && linkOf(auditors, "Bank")?.status);
      }
      await until(() => bank.received.length >= sent && auditors.received.length >= sent);
    });
    await fc.assert(property, { numRuns: 8, endOnFailure: true });
    for (const end of [bank, auditors])
      expect(payloadsOf(end).map((payload) => (payload as [number])[0])).toEqual(numbers(sent));
    expect([bank, auditors].map(({ transport }) => transport.counters.dropped)).toEqual([0, 0]);
    expect(
      [bank, auditors]
        .flatMap(({ transport }) => [...transport.links])
        .some(({ counters }) => counters.retransmittedBytes > 0),
    ).toBe(true);
    await proxy.close();
  });

  it.each([
    ["dials", "Auditor", "Bank"],
    ["is dialled", "Bank", "Auditor"],
  ])("omits and counts what was sent to an earlier incarnation of a process that %s", async (_, name, other) => {
    const [old, peer] = [await network.start(deployment, name), await network.start(deployment, other)];
    await network.join();
    old.transport.abort();
    send(peer, old, "notify", "lost");
    const next = await network.start(deployment, name, { incarnation: 2 });
    network.place();
    await until(() => linkOf(peer, name)?.incarnation === 2);
    send(peer, next, "notify", "new");
    send(next, peer, "notify", "back");
    await until(() => next.received.length === 1 && peer.received.length === 1);
    expect([payloadsOf(next), peer.transport.counters.dropped]).toEqual([["new"], 1]);
    expect(peer.log).toContain(`${name} has restarted; up to 1 messages to it are lost.`);
  });

  it("never cuts a burst to a peer that is reading", async () => {
    const { bank, auditors } = await connected({ maxQueueBytes: 50_000 });
    send(bank, auditors, "counted", ...numbers(100).map(() => new Uint8Array(100_000)));
    await until(() => auditors.received.length === 100);
    expect(bank.transport.counters.dropped).toBe(0);
  });

  it("to a stopped peer holds back no client, is bounded, and reconnects after three seconds of silence", async () => {
    const [bank, auditors] = [
      await network.start(deployment, "Bank", { maxQueueBytes: 50_000 }),
      await network.start(deployment, "Auditor"),
    ];
    const proxy = await TcpProxy.to(bank.port ?? 0);
    bank.port = proxy.port;
    await network.join();
    proxy.freeze();
    send(bank, auditors, "counted", new Uint8Array(5_000_000));
    expect(bank.transport.flow.admission.isClosed).toBe(true);
    await until(() => !bank.transport.flow.admission.isClosed);
    expect(proxy.connections).toBe(1);
    await until(() => (send(bank, auditors, "counted", "omitted or late"), bank.transport.counters.dropped > 1));
    expect(bank.log).toEqual([
      expect.stringMatching(/The queue to Auditor is full \(\d+ bytes\); messages to it are dropped/),
    ]);
    await until(() => auditors.received.length > 0);
    expect([...bank.log, ...auditors.log]).toContainEqual(
      expect.stringContaining("it sent no heartbeat for three seconds"),
    );
    await proxy.close();
  });
});

describe("admission control", () => {
  it("gives no credit while work waits at a peer, lets servers pass, and resumes without loss", async () => {
    const { bank, auditors, customers } = await connected();
    auditors.depth = 5; // each message is handled five messages late
    send(bank, auditors, "counted", "waits");
    const busy = setInterval(() => send(bank, auditors, "counted", "keeps the auditors' progress visible"), 20);
    await until(() => bank.transport.flow.admission.isClosed);
    const flood = send(customers, bank, "deposit", ...numbers(20_000));
    send(auditors, bank, "notify", "from a server");
    await until(() => payloadsOf(bank).includes("from a server") && linkOf(customers, "Bank")?.hasDelivered);
    expect(bank.received.length).toBeLessThan(10_000);
    expect(flood.slice(-1).map((message) => customers.transport.withdraw(message))).toEqual([true]);
    expect(flood.slice(0, 1).map((message) => customers.transport.withdraw(message))).toEqual([false]);
    clearInterval(busy);
    auditors.depth = 0;
    await until(() => bank.received.length === 20_000);
    expect(payloadsOf(bank).filter((payload) => typeof payload === "number")).toEqual(numbers(19_999));
  });
});

describe("a handshake", () => {
  it("fails for a different routing table, and both ends log the reason", async () => {
    const bank = await network.start(deployment, "Bank");
    const customers = await network.start(deploy(banking, { rewritten: rewrittenBanking }), "Customer");
    network.place();
    await until(() => bank.log.length > 0 && customers.log.length > 0);
    for (const { log } of [bank, customers]) expect(log[0]).toMatch(/the partitions of Bank differ/);
  });

  it("tells a peer with an older wire format what to do", async () => {
    const socket = await network.intruder(await network.start(deployment, "Bank"));
    socket.write(jsonFrame({ riven: WIRE_VERSION - 1, cluster: CLUSTER }));
    expect(String(await once(socket, "data"))).toMatch(/"refused":"the wire format .* the same version of Riven"/);
  });

  it("lets two servers number their handlers differently, also for messages that were queued before it", async () => {
    const bank = await network.start(deployment, "Bank");
    const instances = select(deployment, "Auditor");
    network.place({ name: "Auditor", instances, address: undefined });
    send(bank, { ...bank, instances }, "counted", "early");
    const auditors = await network.start({ ...deployment, handlers: ["added", ...deployment.handlers] }, "Auditor");
    await network.join();
    send(auditors, bank, "notify", "back");
    await until(() => auditors.received.length + bank.received.length === 2);
    expect([...auditors.received, ...bank.received].map(({ handler }) => handler)).toEqual(["counted", "notify"]);
  });

  it("is limited to 512 connections at a time, without locking out a peer", async () => {
    const bank = await network.start(deployment, "Bank");
    const idle = [];
    for (let n = 0; n < 548; n++) idle.push((await network.intruder(bank)).on("error", () => undefined));
    await Promise.all(idle.slice(0, 36).map(closed));
    await network.start(deployment, "Customer");
    await network.join();
    expect(bank.log).toHaveLength(21);
  });
});

describe("a process logs a reason and closes only the offending connection on", () => {
  const customer = handshake(deployment, "Customer");
  const handler = (name: string): number => deployment.handlers.indexOf(name);
  const payload = encodePayload(null);
  const named = nameEntry(0, "Customer", "customer-1");
  /** The number of the first named client. */
  const first = deployment.nodes.findIndex(({ role }) => role === "Customer");
  const header = { handler: handler("deposit"), to: 0, from: first };
  const deposit = entry(header, payload);
  const changed = (changes: Partial<EntryHeader>, ...parts: readonly Uint8Array[]): readonly Uint8Array[] => [
    batch([named, entry({ ...header, ...changes }, ...parts)]),
  ];
  const status = { kind: "status", received: 9, handled: 9, serving: true, credit: 0, pressure: 0 } as const;

  it.each<readonly [string, Buffer | undefined, readonly Uint8Array[], RegExp]>([
    ["garbage", undefined, [Buffer.from("GET / HTTP/1.1\r\n\r\n")], /a frame of \d+ bytes, and the limit is 4096/],
    ["a frame that is not a handshake", undefined, [frame(1, 2, 3)], /not a Riven handshake/],
    ["another wire format", undefined, [jsonFrame({ riven: 11 })], /the wire format has versions 11 and 12/],
    ["another cluster", undefined, [jsonFrame({ riven: WIRE_VERSION, cluster: "other" })], /different ids/],
    ["a malformed hello", undefined, [handshake(deployment, "Customer", { clients: [1] })], /not a Riven handshake/],
    [
      "an unknown client",
      undefined,
      [handshake(deployment, "Customer", { clients: [{ role: "Bank", id: "bank" }] })],
      /there is no Bank/,
    ],
    ["its own name", undefined, [handshake(deployment, "Bank")], /cluster files differ about Bank/],
    [
      "other instances",
      undefined,
      [handshake(deployment, "Auditor", { instances: [0] })],
      /cluster files differ about Auditor/,
    ],
    ["an earlier incarnation", undefined, [handshake(deployment, "Auditor", { incarnation: 0 })], /is an old copy/],
    ["too large a frame", customer, [Buffer.from([9, 0, 0, 0])], /a frame of \d+ bytes, and the limit is 16777216/],
    ["too large a payload", customer, changed({}, Buffer.alloc(MAX_PAYLOAD_BYTES + 1)), /a payload of \d+ bytes/],
    ["an empty frame", customer, [frame()], /a frame of an unknown kind/],
    ["a batch without a header", customer, [frame(BATCH_FRAME, 0)], /a batch that is cut off/],
    ["an entry that is cut off", customer, [batch([named, deposit.subarray(0, -1)])], /a batch that is cut off/],
    ["an unknown handler", customer, changed({ handler: 99 }, payload), /the number 99, which names no handler/],
    ["an unnamed sender", customer, [batch([deposit])], /with a forged sender/],
    ["a server's name", customer, [batch([nameEntry(0, "Bank", "bank")])], /not that of a client/],
    [
      "another process's instance",
      customer,
      changed({ to: 1 }, payload),
      /instance 1, which this process does not host/,
    ],
    ["a forged sender", customer, changed({ from: 0 }, payload), /with a forged sender/],
    ["an acknowledgement of nothing", customer, [controlFrame(status)], /data that was not sent/],
    ["a malformed trace", customer, changed({ flags: HAS_TRACE }, Buffer.alloc(60, "x")), /malformed trace/],
  ])("%s", async (_, introduction, bytes, reason) => {
    const [bank, auditors] = [await network.start(deployment, "Bank"), await network.start(deployment, "Auditor")];
    await network.join();
    await intrude(await network.intruder(bank), introduction, ...bytes);
    await until(() => bank.log.length > 0);
    expect([bank.log, bank.received]).toEqual([[expect.stringMatching(reason)], []]);
    send(auditors, bank, "deposit", "still here");
    await until(() => bank.received.length === 1);
  });

  it("messages beyond a client's credit", async () => {
    const bank = await network.start(deployment, "Bank");
    bank.depth = Infinity;
    await intrude(
      await network.intruder(bank),
      customer,
      batch([named]),
      ...numbers(10_000).map(() => batch([deposit])),
    );
    await until(() => bank.log.length > 0);
    expect(bank.log).toEqual([expect.stringMatching(/a message without credit/)]);
  });

  it("empty batches beyond a client's credit", async () => {
    const bank = await network.start(deployment, "Bank");
    bank.depth = Infinity;
    await intrude(await network.intruder(bank), customer, ...numbers(20_000).map(() => batch([])));
    await until(() => bank.log.length > 0);
    expect(bank.log).toEqual([expect.stringMatching(/a message without credit/)]);
  });

  it("bytes beyond a client's room", async () => {
    const bank = await network.start(deployment, "Bank", { maxQueueBytes: 1e6 });
    bank.depth = Infinity;
    const large = batch([named, entry(header, Buffer.alloc(3e6))]);
    await intrude(await network.intruder(bank), customer, large, large, large);
    await until(() => bank.log.length > 0);
    expect([bank.log, bank.received.length]).toEqual([[expect.stringMatching(/a message without credit/)], 2]);
  });

  it("types whose comparison would not end", async () => {
    const reference = (n: number) => ({ kind: "reference", name: String(n) });
    const unions = numbers(60).map((_, n) => ({ kind: "union", members: [reference(n + 1), reference(n + 1)] }));
    const definitions = Object.fromEntries([...unions, { kind: "string" }].entries());
    const taking = (schema: object): Contract => {
      const handlers = { deposit: { senders: ["Customer"], route: "main", message: { schema, merges: [] } } };
      return { ...contractOf(deployment, ""), definitions, roles: { Bank: { external: false, handlers } } } as never;
    };
    const bank = await network.start(deployment, "Bank", { contract: taking({ kind: "string" }) });
    const hello = handshake(deployment, "Customer/customer-1#main.0", { contract: taking(reference(0)) });
    await intrude(await network.intruder(bank), undefined, hello);
    expect(bank.log).toEqual([expect.stringMatching(/take too long to compare/)]);
  });

  it("a second client with the id of a connected one", async () => {
    const { bank } = await connected();
    await intrude(await network.intruder(bank), undefined, customer);
    expect(bank.log).toEqual([expect.stringMatching(/is already connected with the same id/)]);
  });

  it("a server that speaks for another node", async () => {
    const bank = await network.start(deployment, "Bank");
    network.place({ name: "Auditor", instances: select(deployment, "Auditor"), address: undefined });
    await intrude(await network.intruder(bank), handshake(deployment, "Auditor"), batch([named, deposit]));
    await until(() => bank.log.length > 0);
    expect([bank.log, bank.received]).toEqual([[expect.stringMatching(/with a forged sender/)], []]);
  });
});

import { On, Role, type Ref } from "../../../../decorators/index.ts";
import { isAbandoned } from "../../../../runtime/system/lifetime.ts";
import { deploy } from "../../../../runtime/system/deploy.ts";
import { MessageList, type Arrival } from "../../../../runtime/wire/arrival.ts";
import { instances, system } from "../../../../runtime/system/declareSystem.ts";
import { decodePayload } from "../../../../runtime/wire/codec/payloadDecoder.ts";
import type { Message } from "../../../../runtime/wire/message.ts";
import type { Reset } from "../../../../runtime/wire/reset.ts";
import { Link } from "../../../../runtime/tcp/transport/link.ts";
import { banking } from "../../host/banking.ts";
import { Network, send, until, type TestProcess } from "./network.ts";

@Role({ external: true })
abstract class Reader {
  abstract volume(m: Uint8Array): void;
}

class Borrower extends Reader {
  request(): string {
    return "";
  }

  volume(): void {
    // The test reads the replies itself.
  }
}

@Role()
class Library {
  @On() fetch(_m: object, from: Ref<Reader>): void {
    from.volume(new Uint8Array(2e6));
  }
}

const deployment = deploy(banking, { clients: 2 });
const IDLE = { depth: 0, held: 0, unsynced: 0 };
const blocks = (count: number): readonly Uint8Array[] => Array.from({ length: count }, () => new Uint8Array(100_000));
const linkOf = ({ transport }: TestProcess, { name }: TestProcess): Link =>
  [...transport.links].find(({ peer }) => peer.name === name) as Link;

let network: Network;
let [bank, auditors, slow, other] = [] as unknown as [TestProcess, TestProcess, TestProcess, TestProcess];
let resets: Reset[];
beforeEach(async () => {
  [network, resets] = [new Network(), []];
  bank = await network.start(deployment, "Bank", { maxQueueBytes: 1e6 });
  auditors = await network.start(deployment, "Auditor");
  slow = await network.start(deployment, "Customer/customer-1#main.0", { onReset: (one) => void resets.push(one) });
  other = await network.start(deployment, "Customer/customer-2#main.0");
  await network.join();
});
afterEach(() => {
  jest.restoreAllMocks();
  return network.close();
});

it("cuts off the slowest client, tells it, and gives the others credit again", async () => {
  slow.depth = other.depth = Infinity;
  send(bank, slow, "confirmed", ...blocks(12));
  send(bank, other, "confirmed", ...blocks(2));
  expect(bank.transport.flow.admission.isClosed).toBe(true);
  for (let n = 0; n < 9; n++) for (const { streams } of bank.transport.links) streams.tick();
  await until(() => resets.length > 0 && !bank.transport.flow.admission.isClosed);
  expect([resets.map(({ reason }) => reason), bank.transport.slowClients]).toEqual([["disconnected"], 1]);
  expect(bank.log).toEqual([expect.stringMatching(/customer-1.* reads too slowly/)]);
  expect(bank.transport.flow.budget.used).toBe(linkOf(bank, other).queuedBytes);
});

it("cuts off a slow client whose input fills the budget", async () => {
  bank.depth = slow.depth = Infinity;
  send(slow, bank, "deposit", new Uint8Array(2e6));
  send(bank, slow, "confirmed", ...blocks(1));
  await until(() => resets.length > 0);
  expect([bank.transport.slowClients, bank.transport.flow.budget.used]).toEqual([1, 0]);
});

it("does not cut off a client that reads a burst", async () => {
  send(bank, slow, "confirmed", ...blocks(30));
  await until(() => bank.transport.flow.budget.used === 0);
  expect([slow.received.length, resets]).toEqual([30, []]);
});

it("postpones only the input of a client with a backlog, and keeps its order", async () => {
  send(slow, bank, "deposit", 1, 2, 3);
  send(other, bank, "deposit", 4);
  await until(() => bank.received.length === 4);
  const messagesOf = (client: TestProcess): Message[] =>
    bank.received.filter(({ from }) => from === client.instances[0]?.node);
  const finished: number[] = [];
  const batchOf = (client: TestProcess, start: number, end?: number): Arrival =>
    new MessageList(
      messagesOf(client).slice(start, end),
      () => void finished.push(start),
      linkOf(bank, client).streams,
    );
  const resumed: Message[] = [];
  const resume = (): number => {
    bank.transport.resume((message) => void resumed.push(message), IDLE);
    return resumed.length;
  };
  send(bank, slow, "confirmed", ...blocks(3));
  const arePostponed = [batchOf(slow, 0, 2), batchOf(other, 0)].map((batch) => bank.transport.postpones(batch, IDLE));
  expect([...arePostponed, resume()]).toEqual([true, false, 0]);
  await until(() => linkOf(bank, slow).queuedBytes === 0);
  expect(bank.transport.postpones(batchOf(slow, 2), IDLE)).toBe(true);
  await until(() => resume() === 3);
  expect([resumed.map(({ payload }) => decodePayload(payload)), finished]).toEqual([
    [1, 2, 3],
    [0, 2],
  ]);
});

it("ends a turn in the middle of a postponed batch whose messages are expensive", () => {
  const messages = send(slow, bank, "deposit", 1, 2, 3);
  const batch = new MessageList(messages, undefined, linkOf(bank, slow).streams);
  expect(bank.transport.postpones(batch, { ...IDLE, held: Infinity })).toBe(true);
  let now = 0;
  jest.spyOn(performance, "now").mockImplementation(() => now);
  bank.transport.resume(() => void (now += 100), IDLE);
  expect(batch.size).toBe(2);
});

it("limits the bytes that a client sends ahead", async () => {
  bank.depth = Infinity;
  send(slow, bank, "deposit", ...blocks(50));
  await until(() => linkOf(slow, bank).hasDelivered);
  expect(bank.received).toHaveLength(6);
  bank.depth = 0;
  await until(() => bank.received.length === 50);
});

it("drops nothing for a server that is heard, although it has handled nothing for a while", async () => {
  auditors.depth = Infinity;
  send(bank, auditors, "counted", ...blocks(20));
  await until(() => !linkOf(bank, auditors).makesProgress);
  send(bank, auditors, "counted", ...blocks(20));
  await until(() => auditors.received.length === 40);
});

it("visits only the links with work in a turn", () => {
  bank.flush();
  const flush = jest.spyOn(Link.prototype, "flush");
  send(bank, other, "confirmed", 1);
  expect((flush.mock.contexts as Link[]).map(({ peer }) => peer.name)).toEqual([other.name]);
});

it("abandons the requests of a caller that has gone, but not its other messages", async () => {
  slow.transport.send(send(slow, bank, "deposit", 1).map((message) => message.with({ expires: Infinity })));
  slow.flush();
  await until(() => bank.received.length === 2);
  expect(bank.received.map(isAbandoned)).toEqual([false, false]);
  await slow.transport.close();
  await until(() => bank.transport.links.size === 2);
  expect(bank.received.map(isAbandoned)).toEqual([false, true]);
});

it("postpones the rest of a batch of tiny requests whose replies have 2 MB each", async () => {
  const library = deploy(system({ name: "library", roles: [instances(Library, 1)], clients: { driver: Borrower } }));
  const separate = new Network();
  const server = await separate.start(library, "Library", { withHosts: true, maxQueueBytes: 16e6 });
  const reader = await separate.start(library, "Reader");
  await separate.join();
  reader.depth = Infinity;
  send(reader, server, "fetch", ...Array.from({ length: 400 }, () => ({})));
  await until(() => server.transport.flow.budget.hasPostponed && linkOf(server, reader).hasDelivered);
  expect(server.received).toHaveLength(1);
  expect(linkOf(reader, server).streams.queue.acknowledged).toBe(0);
  reader.depth = 0;
  reader.flush();
  reader.depth = Infinity;
  await until(() => reader.received.length > 1 && linkOf(server, reader).hasDelivered);
  expect(server.received).toHaveLength(2);
  await separate.close();
});

import { isAbandoned } from "../../../../runtime/kernel/host/openRequests.ts";
import { deploy } from "../../../../runtime/kernel/system/deployment.ts";
import type { Delivery, Reset } from "../../../../runtime/kernel/wire/transport.ts";
import { Link } from "../../../../runtime/network/transport/link.ts";
import { banking } from "../../kernel/host/banking.ts";
import { Network, send, until, type TestProcess } from "./network.ts";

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
  for (let n = 0; n < 9; n++) for (const { streams } of bank.transport.links) streams.queue.tick();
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
  send(slow, bank, "deposit", 1, 2);
  await until(() => bank.received.length === 2);
  send(other, bank, "deposit", 3);
  await until(() => bank.received.length === 3);
  const [first, second, third] = bank.received as [Delivery, Delivery, Delivery];
  const resumed: Delivery[] = [];
  const resume = (): number => (bank.transport.resume((one) => resumed.push(one), IDLE), resumed.length);
  send(bank, slow, "confirmed", ...blocks(3));
  expect([...[first, third].map((one) => bank.transport.postpones(one, IDLE)), resume()]).toEqual([true, false, 0]);
  await until(() => linkOf(bank, slow).queuedBytes === 0);
  expect(bank.transport.postpones(second, IDLE)).toBe(true);
  await until(() => resume() === 2);
  expect(resumed.map((one) => bank.received.indexOf(one))).toEqual([0, 1]);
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
  slow.transport.send(send(slow, bank, "deposit", 1).map((message) => ({ ...message, expires: Infinity })));
  slow.flush();
  await until(() => bank.received.length === 2);
  expect(bank.received.map(isAbandoned)).toEqual([false, false]);
  await slow.transport.close();
  await until(() => bank.transport.links.size === 2);
  expect(bank.received.map(isAbandoned)).toEqual([false, true]);
});

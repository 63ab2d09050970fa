/** Handlers that loop over the entries of a partitioned map, and the receivers of what they list. */
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

const BY_KEY = '{ main: { by: "key", into: 3 } }';
const QUEUES = `private queues = new Map<string, { items: number[]; sum: number }>();
  @On() put(m: { key: string; items: number[] }): void { this.queues.set(m.key, { items: [...m.items], sum: 0 }); }
  @Ask() get(m: { key: string }) { return this.queues.get(m.key); }`;
const sweep = (statements: string): string =>
  `${QUEUES} @On() sweep(): void { const all = [...this.queues.values()]; let total = 0; for (const queue of all) { ${statements} } }`;

it.each([
  "if (queue.items.length > 1) queue.items.shift();",
  "let sum = 0; for (const item of queue.items) sum += item; queue.sum = sum;",
])("replicates a sweep that runs `%s`", (statements) => expectVerified(sweep(statements), BY_KEY));

it.each([
  "queue.items.splice(all.length);",
  "for (const item of queue.items) total += item; queue.sum = total;",
  "let sum = 0; for (const other of all) sum += other.items.length; queue.sum = sum;",
  "queue.sum = all[0]?.sum ?? 0;",
])("refuses a sweep that runs `%s`", (statements) => expect(codesOf(sweep(statements), BY_KEY)).toEqual(["RVN334"]));

it("does not assume that a record keeps the order of a sort", () => {
  const list =
    "@Ask() keys() { return Object.keys(Object.fromEntries([...this.queues].sort((a, b) => (a[0] < b[0] ? -1 : 1)))); }";
  expect(codesOf(QUEUES + list, BY_KEY)).toEqual([expect.stringMatching(/^RVN33/)]);
});

it.each([
  ["this.keys.has(m.key)", true],
  ["[...this.keys][0] === m.key", false],
])("seals a list whose receiver answers a request with `%s`: %s", (answer, isAccepted) => {
  const top = `@Role() export class Mirror {
    private keys = new Set<string>();
    @On() sync(m: { keys: string[] }): void { for (const key of m.keys) this.keys.add(key); }
    @Ask() has(m: { key: string }): boolean { return ${answer}; }
  }`;
  const push =
    "private mirror = peer(() => Mirror); @On() push(): void { this.mirror.sync({ keys: [...this.queues.keys()] }); }";
  expect(codesOf(QUEUES + push, BY_KEY, top)).toEqual(isAccepted ? [] : ["RVN335"]);
});

it("lists entries whose timers the keyed handlers clear", async () => {
  const members = `private leases = new Map<string, { timer: ReturnType<typeof setTimeout> }>();
    @On() renew(m: { key: string }): void {
      const lease = this.leases.get(m.key);
      if (lease !== undefined) clearTimeout(lease.timer);
      this.leases.set(m.key, { timer: setTimeout(() => this.leases.delete(m.key), 100) });
    }
    @Ask() keys() { return [...this.leases.keys()].sort((a, b) => (a < b ? -1 : 1)); }`;
  await expectVerified(members, BY_KEY);
});

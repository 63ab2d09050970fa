/** Senders and receivers of logged forwards beyond the fixtures, each verified with generated clients and faults. */
import { verifySystem } from "../../../../tools/verify/index.ts";
import { checkFixture, printVerification, removeScratchFolder } from "../../../support/fixtures.ts";
import { loadGenerated } from "../../../support/generatedClients.ts";
import { headlinesOf, serverFixture } from "../../../support/serverFixture.ts";
import { byTier } from "../../../support/tier.ts";

afterAll(removeScratchFolder);

const TOP = 'import { After, OnRecover, OnStart, timers } from "riven";';
const STATE = `@Durable() private seq = 0;
  @Durable() private readonly rows = new Map<string, number>();`;
const PUT = `@On() put(m: { keys: string[] }, from: Ref<Client>): void {
    for (const k of m.keys) {
      const n = ++this.seq;
      const old = this.rows.get(k) ?? 0;
      this.rows.set(k, old + n);
      from.got({ text: k + String(old) });
    }
  }`;
const PUT_ONE = `@On() put(m: { k: string }, from: Ref<Client>): void {
    const n = ++this.seq;
    this.rows.set(m.k, (this.rows.get(m.k) ?? 0) + n);
    from.got({ text: String(n) });
  }`;
const EXECUTOR = 'executor: { moves: ["rows"], by: "k", into: 2 }';

it.each([
  [
    "forwards that only read, and the sender's own messages",
    `${PUT} @On() get(m: { k: string }, from: Ref<Client>): void {
      const { k } = m;
      from.got({ text: String(this.seq) });
      if (this.seq > 1) from.got({ text: String(this.rows.get(k)) });
    }`,
    EXECUTOR,
  ],
  [
    "a reply from the receiver, and a sender that stores nothing else for it",
    `@On() bump(): void { this.seq++; }
    @Ask() add(m: { k: string }): number {
      const [k, n] = [m.k, this.seq];
      const old = this.rows.get(k) ?? 0;
      this.rows.set(k, old + n + 1);
      return old;
    }`,
    EXECUTOR,
  ],
  [
    "forwards from a start handler, a recovery handler and a timer",
    `${PUT} private readonly keys = ["a", "b", "c"];
    @OnStart() begin(): void { for (const k of this.keys) { const n = ++this.seq; this.rows.set(k, n); } }
    @OnRecover() back(): void { for (const k of this.keys) { const n = ++this.seq; this.rows.set(k, n + (this.rows.get(k) ?? 0)); } }
    @Every(10) tick(): void { for (const k of this.keys) { const n = this.seq; this.rows.set(k, n - (this.rows.get(k) ?? 0)); } }`,
    'executor: { moves: ["rows"], into: 2 }',
  ],
  [
    "a volatile receiver and a second durable one",
    `private readonly seen = new Map<string, number>();
    @Durable() private readonly lists = new Map<string, { all: number[] }>();
    ${PUT} @On() note(m: { k: string }, from: Ref<Client>): void {
      const [k, n] = [m.k, ++this.seq];
      this.rows.set(k, n);
      const last = this.seq;
      from.got({ text: String(this.seen.get(k)) });
      this.seen.set(k, last);
      const next = this.seq + 1;
      this.lists.set(k, { all: [...(this.lists.get(k)?.all ?? []), next] });
    }`,
    `${EXECUTOR}, cache: { moves: ["seen"] }, archive: { moves: ["lists"] }`,
  ],
  [
    "a receiver that has its own inputs, timer and recovery handler",
    `${PUT_ONE}
    @On() double(m: { k: string }, from: Ref<Client>): void {
      this.rows.set(m.k, 2 * (this.rows.get(m.k) ?? 0));
      from.got({ text: String(this.rows.get(m.k)) });
    }
    @Every(10) sweep(): void { this.rows.delete("a"); }
    @OnRecover() back(): void { for (const client of this.clients) client.got({ text: String(this.rows.size) }); }`,
    'office: { moves: ["rows", "double", "sweep", "back"], hold: true }',
  ],
])("accepts and verifies %s", async (_, members, plan) => {
  const fixture = serverFixture(STATE + members, `{ ${plan} }`, TOP);
  const checked = checkFixture(fixture);
  expect(checked.errors.map(({ message }) => message)).toEqual([]);
  expect(checked.files.some(({ text }) => text.includes("logged: true"))).toBe(true);
  const { workloads, rewritten } = await loadGenerated(fixture, checked);
  const seeds = byTier({ standard: 8, nightly: 300 });
  for (const { system } of workloads)
    expect(printVerification(verifySystem({ system, rewritten, seeds, faults: true }))).toMatch(/^refines/);
});

it.each([
  [
    "a timer in the receiver",
    `private readonly timers = timers<"due">();
    @On() put(m: { k: string }): void { const n = ++this.seq; this.rows.set(m.k, n); this.timers.due.set(5, m.k); }
    @After("due") due(k: string): void { this.rows.has(k); }`,
    'executor: { moves: ["rows", "due"] }',
    "it would share `executor` with volatile state",
  ],
  [
    "a continuation in the receiver",
    `${PUT_ONE} @On() later(m: { k: string }): void { setTimeout(() => this.rows.has(m.k), 5); }`,
    'executor: { moves: ["rows", "later"], hold: true }',
    "it would share `executor` with volatile state",
  ],
  [
    "a sender that receives state itself",
    `${PUT_ONE} private count = 0; private latest = 0;
    @On() other(): void { this.latest = ++this.count; }
    @Ask() peek(): number { return this.latest + this.seq; }`,
    'executor: { moves: ["rows"] }, desk: { moves: ["other", "count"] }',
    "no single log would order its writes",
  ],
  [
    "code that can notice a restored object",
    `@Durable() private readonly lists = new Map<string, { n: number }[]>();
    @On() drop(m: { k: string }): void { this.seq++; this.lists.delete(m.k); }
    @On() put(m: { k: string; item: { n: number } }): void {
      const list = this.lists.get(m.k);
      this.lists.set(m.k, list?.[0] === list?.[1] ? [m.item, m.item] : []);
    }`,
    'executor: { moves: ["lists", "put"] }',
    "a repeated forward could notice the restart",
  ],
])("refuses %s", (_, members, plan, reason) => {
  expect(headlinesOf(STATE + members, `{ ${plan} }`, TOP)).toEqual([expect.stringContaining(reason)]);
});

/** Reads that an activation relies on after its own writes may have made them stale. */
import { testEach } from "./support/component.ts";

const M = `m: { id: string; client: string; n: number; k: number; ok: boolean }, from: Ref<Other>`;
const HIGH = "private high = 0;";
const HIGHS = "private readonly highs = new Map<string, number>();";
const VOTES = "private readonly votes = new Map<string, Set<string>>();";
const DONE = "private readonly done = new Set<string>();";
const ONCE = "this.done.add(m.id); this.only.take({ id: m.id });";

describe("reads that are still current", () => {
  testEach({
    "a maximum of two numbers, each compared with the current value": {
      body: `${HIGH} @On() h(${M}) { if (m.n > this.high) this.high = m.n; if (m.k > this.high) this.high = m.k; }`,
    },
    "a maximum of one number or another": {
      body: `${HIGH} @On() h(${M}) { const old = this.high; if (m.ok) { if (m.n > old) this.high = m.n; } else if (m.k > old) this.high = m.k; }`,
    },
    "a maximum of each number of a list": {
      body: `${HIGH} @On() h(m: { ns: readonly number[] }) { for (const n of m.ns) { const old = this.high; if (n > old) this.high = n; } }`,
    },
    "a maximum of one number, and then of each of a list": {
      body: `${HIGH} @On() h(m: { n: number; ns: readonly number[] }) { if (m.n > this.high) this.high = m.n; for (const n of m.ns) if (n > this.high) this.high = n; }`,
    },
    "a maximum under one of two literal keys": {
      body: `${HIGHS} @On() h(${M}) { const x = this.highs.get("x") ?? 0; if (m.n > (this.highs.get("y") ?? 0)) this.highs.set("y", m.n); if (m.k > x) this.highs.set("x", m.k); }`,
    },
    "a flag that is already set": {
      body: `private readonly flags = new Map<string, boolean>(); @On() h(${M}) { const isNew = !this.flags.has(m.id); this.flags.set(m.id, true); if (isNew) this.flags.set(m.id, true); }`,
    },
    "two votes, for each of which the set is looked up": {
      body: `${VOTES} ${DONE} @On() h(${M}) { this.vote(m.id, from.id); this.vote(m.id, m.client); if (this.votes.get(m.id)!.size >= 2 && !this.done.has(m.id)) { ${ONCE} } } private vote(id: string, who: string) { const s = this.votes.get(id) ?? new Set<string>(); this.votes.set(id, s.add(who)); }`,
    },
  });
});

describe("stale reads", () => {
  testEach({
    "a maximum of two numbers compared with one earlier read": {
      body: `${HIGH} @On() h(${M}) { const old = this.high; if (m.n > old) this.high = m.n; if (m.k > old) this.high = m.k; }`,
      expected: ["not-a-join in h: this.high = m.k / this.high = m.n"],
    },
    "a maximum of a list compared with one earlier read": {
      body: `${HIGH} @On() h(m: { ns: readonly number[] }) { const old = this.high; for (const n of m.ns) if (n > old) this.high = n; }`,
      expected: ["not-a-join in h: this.high = n"],
    },
    "a maximum under one of two keys that may alias": {
      body: `${HIGHS} @On() h(${M}) { const old = this.highs.get(m.id) ?? 0; if (m.n > (this.highs.get(m.client) ?? 0)) this.highs.set(m.client, m.n); if (m.k > old) this.highs.set(m.id, m.k); }`,
      expected: ["not-a-join in h: this.highs.set(m.id, m.k) / this.highs.set(m.client, m.n)"],
    },
    "a maximum of several lists with one read per list": {
      body: `${HIGH} @On() h(m: { lists: readonly (readonly number[])[] }) { for (const ns of m.lists) { const old = this.high; for (const n of ns) if (n > old) this.high = n; } }`,
      expected: ["not-a-join in h: this.high = n"],
    },
    ...Object.fromEntries(
      [
        ["a literal key after a write to a key that may alias it", '"x"', "m.id"],
        ["a key after a write to a literal key that may alias it", "m.id", '"x"'],
        ["a literal key after a write to the same key", '"x"', '"x"'],
      ].map(([name = "", key = "", before = ""]) => [
        `a maximum at ${name}`,
        {
          body: `${HIGHS} @On() h(${M}) { const old = this.highs.get(${key}) ?? 0; if (m.n > (this.highs.get(${before}) ?? 0)) this.highs.set(${before}, m.n); if (m.k > old) this.highs.set(${key}, m.k); }`,
          expected: [`not-a-join in h: this.highs.set(${key}, m.k) / this.highs.set(${before}, m.n)`],
        },
      ]),
    ),
    "a pair compared with the previous pair's elements": {
      body: `private pair = { n: 0, id: "" }; @On() h(${M}) { const { n, id } = this.pair; if (m.n > n || (m.n === n && m.id > id)) this.pair = { n: m.n, id: m.id }; if (m.k > n || (m.k === n && m.id > id)) this.pair = { n: m.k, id: m.id }; }`,
      expected: ["not-a-join in h: this.pair = { n: m.k, id: m.id } / this.pair = { n: m.n, id: m.id }"],
    },
    "an increment of a stale count": {
      body: `private count = 0; @On() h(${M}) { const old = this.count; this.count = old + 1; this.count = old + 2; }`,
      expected: ["counts in h: this.count = old + 1", "counts in h: this.count = old + 2"],
    },
    "a presence test before and after a write": {
      body: `private readonly a = new Set<string>(); ${DONE} @On() h(${M}) { const had = this.a.has(m.id); this.a.add(m.id); if (this.a.has(m.id) && had && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in h: this.a.has(m.id) && had && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in h: this.a.has(m.id) && had && !this.done.has(m.id) / this.a.add(m.id)",
      ],
    },
    "a flag restored to its earlier value": {
      body: `private busy = false; @On() h(${M}) { const old = this.busy; this.busy = true; this.busy = m.ok ? true : old; }`,
      expected: ["not-a-join in h: this.busy = m.ok ? true : old / this.busy = true"],
    },
    "a new set that replaces one with a vote": {
      body: `${VOTES} @On() h(${M}) { const v = this.votes.get(m.id) ?? new Set<string>(); this.vote(m.id, from.id); this.votes.set(m.id, v); } private vote(id: string, who: string) { const s = this.votes.get(id) ?? new Set<string>(); this.votes.set(id, s.add(who)); }`,
      expected: ["opaque in h: s.add(who)"],
    },
    "one absence test for a whole loop": {
      body: `${DONE} @On() h(m: { id: string; ns: readonly number[] }) { const isNew = !this.done.has(m.id); for (const _ of m.ns) if (isNew) { ${ONCE} } }`,
      expected: ["not-monotone in h: isNew / this.only.take({ id: m.id })"],
    },
    "an absence test reused after the mark is set": {
      body: `${DONE} @On() h(${M}) { const isNew = !this.done.has(m.id); this.tell(m.id); if (isNew) { ${ONCE} } } @On() g(${M}) { this.tell(m.id); } private tell(id: string) { if (!this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`,
      expected: [
        "not-a-join in h: this.done.add(m.id) / this.done.add(id)",
        "not-a-join in g: this.done.add(id) / this.done.add(id)",
      ],
    },
    "a stale test in one of two alternatives": {
      body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); ${DONE} @On() h(${M}) { const had = this.a.has(m.id); this.a.add(m.id); if ((had || this.b.has(m.id)) && this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }
        @On() g(${M}) { this.b.add(m.id); if ((this.a.has(m.id) || this.b.has(m.id)) && this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: ["h", "h", "g", "g"].map(
        (name) =>
          `edge-triggered in ${name}: (${name === "h" ? "had" : "this.a.has(m.id)"} || this.b.has(m.id)) && this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)`,
      ),
    },
  });
});

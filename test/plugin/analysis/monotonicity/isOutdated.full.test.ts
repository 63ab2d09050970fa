/** Reads that an activation relies on after its own writes may have made them stale. */
import { testEach } from "./support/component.ts";

const M = `m: { id: string; client: string; n: number; k: number; ok: boolean }, from: Ref<Other>`;
const COUNT = "private count = 0;";
const COUNTS = "private readonly counts = new Map<string, number>();";
const VOTES = "private readonly votes = new Map<string, Set<string>>();";
const DONE = "private readonly done = new Set<string>();";
const ONCE = "this.done.add(m.id); this.only.take({ id: m.id });";

describe("reads that are still current", () => {
  testEach({
    "two increments, each of the current count": {
      body: `${COUNT} @On() h(${M}) { this.count++; this.count++; }`,
      direct: ["h"],
    },
    "one increment or another": {
      body: `${COUNT} @On() h(${M}) { const old = this.count; if (m.ok) this.count = old + 1; else this.count = old + 2; }`,
      direct: ["h"],
    },
    "an increment for each number of a list": {
      body: `${COUNT} @On() h(m: { ns: readonly number[] }) { for (const _ of m.ns) { const old = this.count; this.count = old + 1; } }`,
      direct: ["h"],
    },
    "an increment under one of two literal keys": {
      body: `${COUNTS} @On() h(${M}) { const x = this.counts.get("x") ?? 0; this.counts.set("y", (this.counts.get("y") ?? 0) + 1); this.counts.set("x", x + 1); }`,
      direct: ["h"],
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
    "increments in a loop of one earlier read": {
      body: `${COUNT} @On() h(m: { ns: readonly number[] }) { const old = this.count; for (const _ of m.ns) this.count = old + 1; }`,
      direct: ["h"],
      expected: ["not-a-join in h: this.count = old + 1"],
    },
    "increments for several lists with one read per list": {
      body: `${COUNT} @On() h(m: { lists: readonly (readonly number[])[] }) { for (const ns of m.lists) { const old = this.count; for (const _ of ns) this.count = old + 1; } }`,
      direct: ["h"],
      expected: ["not-a-join in h: this.count = old + 1"],
    },
    ...Object.fromEntries(
      [
        ["a key after a write to a key that may alias it", "m.id", "m.client"],
        ["a literal key after a write to a key that may alias it", '"x"', "m.id"],
        ["a key after a write to a literal key that may alias it", "m.id", '"x"'],
        ["a literal key after a write to the same key", '"x"', '"x"'],
      ].map(([name = "", key = "", before = ""]) => {
        const first = `this.counts.set(${before}, (this.counts.get(${before}) ?? 0) + 1)`;
        const second = `this.counts.set(${key}, old + 1)`;
        const body = `${COUNTS} @On() h(${M}) { const old = this.counts.get(${key}) ?? 0; ${first}; ${second}; }`;
        return [
          `an increment at ${name}`,
          { body, direct: ["h"], expected: [`not-a-join in h: ${second} / ${first}`] },
        ];
      }),
    ),
    "an increment of a stale count": {
      body: `private count = 0; @On() h(${M}) { const old = this.count; this.count = old + 1; this.count = old + 2; }`,
      expected: ["not-a-join in h: this.count = old + 2 / this.count = old + 1"],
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

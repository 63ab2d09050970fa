/** Starting values and thresholds of counters, maxima and sizes. */
import { testEach, type Case } from "./support/component.ts";

const ONCE = `this.done.add(m.id); this.only.take({ id: m.id });`;
const M = `m: { id: string; client: string; n: number }, from: Ref<Other>`;

const NUMBERS: { readonly [name: string]: Case } = {
  // Starting values.
  "counters that begin at different numbers": {
    body: `private readonly acks = new Map<string, number>(); @On() h(${M}) { this.acks.set(m.id, (this.acks.get(m.id) ?? 0) + 1); } @On() g(${M}) { this.acks.set(m.id, (this.acks.get(m.id) ?? 5) + 1); }`,
    direct: ["h", "g"],
    expected: [
      "not-a-join in g: this.acks.set(m.id, (this.acks.get(m.id) ?? 5) + 1) / this.acks.set(m.id, (this.acks.get(m.id) ?? 0) + 1)",
    ],
  },
  "a counter that starts below its default": {
    body: `private readonly acks = new Map<string, number>(); private readonly done = new Set<string>(); @On() h(${M}) { this.acks.set(m.id, (this.acks.get(m.id) ?? -2) + 1); this.ask(m.id); } @On() g(${M}) { this.ask(m.id); } private ask(id: string) { if ((this.acks.get(id) ?? 0) >= 0 && !this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`,
    direct: ["h", "g"],
    expected: [
      "not-monotone in h: (this.acks.get(id) ?? 0) >= 0 && !this.done.has(id) / this.done.add(id)",
      "not-monotone in h: (this.acks.get(id) ?? 0) >= 0 && !this.done.has(id) / this.only.take({ id })",
      "not-monotone in g: (this.acks.get(id) ?? 0) >= 0 && !this.done.has(id) / this.done.add(id)",
      "not-monotone in g: (this.acks.get(id) ?? 0) >= 0 && !this.done.has(id) / this.only.take({ id })",
    ],
  },
  "a counter in an entry that starts below its default": {
    body: `private readonly entries = new Map<string, { acks: number }>(); private readonly done = new Set<string>(); @On() h(${M}) { const e = this.entries.get(m.id) ?? { acks: -2 }; this.entries.set(m.id, e); e.acks += 1; this.ask(m.id); } @On() g(${M}) { this.ask(m.id); } private ask(id: string) { if ((this.entries.get(id)?.acks ?? 0) >= 0 && !this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`,
    direct: ["h", "g"],
    expected: [
      "not-monotone in h: (this.entries.get(id)?.acks ?? 0) >= 0 && !this.done.has(id) / this.done.add(id)",
      "not-monotone in h: (this.entries.get(id)?.acks ?? 0) >= 0 && !this.done.has(id) / this.only.take({ id })",
      "not-monotone in g: (this.entries.get(id)?.acks ?? 0) >= 0 && !this.done.has(id) / this.done.add(id)",
      "not-monotone in g: (this.entries.get(id)?.acks ?? 0) >= 0 && !this.done.has(id) / this.only.take({ id })",
    ],
  },
  "a negated bound that holds for a missing value": {
    body: `private readonly acks: Record<string, number> = {}; private readonly done = new Set<string>(); @On() h(${M}) { if (m.n > 0) this.acks[m.id] = (this.acks[m.id] ?? 0) + 1; if (this.acks[m.id] < 2 || this.done.has(m.id)) return; ${ONCE} }`,
    direct: ["h"],
    expected: [
      "not-monotone in h: this.acks[m.id] < 2 || this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in h: this.acks[m.id] < 2 || this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "a negated size bound that holds for a missing set": {
    body: `private readonly votes: Record<string, Set<string>> = {}; private readonly done = new Set<string>(); @On() h(${M}) { (this.votes[m.id] ??= new Set()).add(from.id); if (!this.done.has(m.id) && this.votes[m.id].size >= 2) { ${ONCE} } } @On() g(${M}) { if (this.done.has(m.id) || this.votes[m.id]?.size < 2) return; ${ONCE} }`,
    expected: [
      "not-monotone in g: this.done.has(m.id) || this.votes[m.id]?.size < 2 / this.done.add(m.id)",
      "not-monotone in g: this.done.has(m.id) || this.votes[m.id]?.size < 2 / this.only.take({ id: m.id })",
      "not-a-join in g: this.done.add(m.id) / this.done.add(m.id)",
    ],
  },
  "null, which is not below zero": {
    body: `private acks: number | null = null; private told = false; @On() h(${M}) { if (m.n > 0) this.acks = (this.acks ?? -2) + 1; if (this.acks! >= 0 && !this.told) { this.told = true; this.only.take({ id: "zero" }); } }`,
    direct: ["h"],
    expected: [
      "not-monotone in h: this.acks! >= 0 && !this.told / this.told = true",
      'not-monotone in h: this.acks! >= 0 && !this.told / this.only.take({ id: "zero" })',
    ],
  },
  "an optional property": {
    body: `private acks: { n?: number } = {}; private told = false; @On() h(${M}) { if (m.n > 0) this.acks.n = (this.acks.n ?? 0) + 1; if (!(this.acks.n! < 2) && !this.told) { this.told = true; this.only.take({ id: "two" }); } }`,
    direct: ["h"],
    expected: [
      "not-monotone in h: !(this.acks.n! < 2) && !this.told / this.told = true",
      'not-monotone in h: !(this.acks.n! < 2) && !this.told / this.only.take({ id: "two" })',
    ],
  },
  "a comparison with the stored value for only some messages": {
    body: `private high = 0; @On() h(m: { n: number; ok: boolean }) { if (m.n > ((m.ok ? this.high : undefined) ?? 0)) this.high = m.n; }`,
    expected: ["not-a-join in h: this.high = m.n"],
  },
  "a negated comparison for only some messages": {
    body: `private high = 0; @On() h(m: { n: number; ok: boolean }) { if ((m.ok ? this.high : undefined)! >= m.n) return; this.high = m.n; }`,
    expected: ["not-a-join in h: this.high = m.n"],
  },
  "the larger value for only some messages": {
    body: `private high = 0; @On() h(m: { n: number; ok: boolean }) { this.high = Math.max(((m.ok ? this.high : undefined) ?? 0), m.n); }`,
    expected: ["state-in-output in h: this.high = Math.max(((m.ok ? this.high : undefined) ?? 0), m.n) / this.high"],
  },
  "a counter that some messages reset": {
    body: `private high = 0; @On() h(m: { n: number; ok: boolean }) { this.high = ((m.ok ? this.high : undefined) ?? 0) + 1; }`,
    direct: ["h"],
    expected: ["state-in-output in h: this.high = ((m.ok ? this.high : undefined) ?? 0) + 1 / this.high"],
  },
  "a negated bound on a present value": {
    body: `private readonly acks = new Map<string, number>(); private readonly done = new Set<string>(); @On() h(m: { id: string; n: number }) { this.acks.set(m.id, (this.acks.get(m.id) ?? 0) + 1); const acks = this.acks.get(m.id); if (acks === undefined || acks < 2 || this.done.has(m.id)) return; ${ONCE} }`,
    direct: ["h"],
  },
  "the number in an optional entry": {
    body: `private readonly entries = new Map<string, { acks: number }>(); private readonly done = new Set<string>(); @On() h(m: { id: string }) { const e = this.entries.get(m.id) ?? { acks: 0 }; this.entries.set(m.id, e); e.acks += 1; if ((this.entries.get(m.id)?.acks ?? 0) >= 2 && !this.done.has(m.id)) { ${ONCE} } }`,
    direct: ["h"],
  },

  "a negated bound in an entry that may be absent": {
    body: `private readonly entries = new Map<string, { acks: number }>(); private readonly done = new Set<string>(); @On() h(${M}) { const e = this.entries.get(m.id) ?? { acks: 0 }; this.entries.set(m.id, e); e.acks += 1; } @On() g(${M}) { if (this.entries.get(m.id)?.acks! < 2 || this.done.has(m.id)) return; ${ONCE} }`,
    direct: ["h", "g"],
    expected: [
      "not-monotone in g: this.entries.get(m.id)?.acks! < 2 || this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in g: this.entries.get(m.id)?.acks! < 2 || this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "a negated bound in a newly created entry": {
    body: `private readonly entries = new Map<string, { votes: Set<string>; n: number }>(); private readonly done = new Set<string>(); @On() h(${M}) { let e = this.entries.get(m.id); if (!e) { e = { votes: new Set(), n: 0 }; this.entries.set(m.id, e); } e.votes.add(from.id); if (m.n > 0) e.n++; if (e.votes.size < 2 || e.n < 3 || this.done.has(m.id)) return; ${ONCE} }`,
    direct: ["h"],
  },
  "a negated bound on an optional property": {
    body: `private readonly entries = new Map<string, { votes?: Set<string> }>(); private readonly done = new Set<string>(); @On() h(${M}) { const e = this.entries.get(m.id) ?? {}; this.entries.set(m.id, e); if (this.done.has(m.id) || e.votes?.size! < 2) return; ${ONCE} } @On() g(${M}) { const e = this.entries.get(m.id) ?? {}; this.entries.set(m.id, e); (e.votes ??= new Set()).add(from.id); }`,
    expected: [
      "not-monotone in h: this.done.has(m.id) || e.votes?.size! < 2 / this.done.add(m.id)",
      "not-monotone in h: this.done.has(m.id) || e.votes?.size! < 2 / this.only.take({ id: m.id })",
    ],
  },
  "a negated bound in a parked handler": {
    body: `private readonly entries = new Map<string, { n: number }>(); private readonly done = new Set<string>(); @On() h(${M}) { const e = this.entries.get(m.id) ?? { n: 0 }; this.entries.set(m.id, e); e.n++; if (e.n >= 2 && !this.done.has(m.id)) { ${ONCE} } } @On() g(${M}) { const e = this.entries.get(m.id); if (!e || e.n < 2) return; from.take({ id: m.id }); }`,
    direct: ["h", "g"],
    expected: ["not-once in g: from.take({ id: m.id }) / !e || e.n < 2"],
  },

  // Exact thresholds.
  "an exact size that a loop may skip": {
    body: `private readonly s = new Set<string>(); private done = false;
      @On() h(m: { ids: readonly string[] }) { for (const id of m.ids) this.s.add(id + "!"); if (this.s.size === 2 && !this.done) { this.done = true; this.only.take({ id: "two" }); } }`,
    expected: [
      "not-monotone in h: this.s.size === 2 && !this.done / this.done = true",
      'not-monotone in h: this.s.size === 2 && !this.done / this.only.take({ id: "two" })',
    ],
  },
  "a count that a loop may move past the number": {
    body: `private n = 0; @On() h(m: { ids: readonly string[] }) { m.ids.forEach(() => { this.n += 1; }); if (this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h"],
    expected: ['not-monotone in h: this.n === 3 / this.only.take({ id: "three" })'],
  },
  "an exact size after a loop that adds one element repeatedly": {
    body: `private readonly s = new Set<string>(); private told = false; @On() h(m: { id: string; ids: readonly string[] }) { for (const _ of m.ids) this.s.add(m.id + "!"); if (this.s.size === 2 && !this.told) { this.told = true; this.only.take({ id: "two" }); } }`,
  },
  "an exact sum of maxima": {
    body: `private readonly highs = new Counter(); private told = false; @On() h(${M}) { this.highs.add(m.id, m.n); if (this.highs.value === 2 && !this.told) { this.told = true; this.only.take({ id: "two" }); } }`,
    expected: [
      "not-monotone in h: this.highs.value === 2 && !this.told / this.told = true",
      'not-monotone in h: this.highs.value === 2 && !this.told / this.only.take({ id: "two" })',
    ],
  },
  "a count that another handler also tests once": {
    body: `private n = 0; private told = false; @On() h(${M}) { this.n += 1; this.ask(); } @On() g(${M}) { this.ask(); } private ask() { if (this.n === 3 && !this.told) { this.told = true; this.only.take({ id: "three" }); } }`,
    direct: ["h", "g"],
  },
  "a count tested for only some messages": {
    body: `private n = 0; @On() h(${M}) { this.n += 1; if (m.n > 1 && this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h"],
    expected: ['not-monotone in h: m.n > 1 && this.n === 3 / this.only.take({ id: "three" })'],
  },
  "a count that one message increases by two": {
    body: `private n = 0; @On() h(${M}) { this.n += 1; this.n += 1; if (this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h"],
    expected: ['not-monotone in h: this.n === 3 / this.only.take({ id: "three" })'],
  },
  "a count that another handler tests": {
    body: `private n = 0; @On() h(${M}) { this.n += 1; if (this.n === 3) this.only.take({ id: "three" }); } @On() g(${M}) { if (this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h", "g"],
    expected: ['not-monotone in g: this.n === 3 / this.only.take({ id: "three" })'],
  },
  "a count that some messages do not change": {
    body: `private n = 0; @On() h(${M}) { if (m.n > 0) this.n += 1; if (this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h"],
    expected: ['not-monotone in h: this.n === 3 / this.only.take({ id: "three" })'],
  },
  "a direct counter for each of several keys": {
    body: `private readonly acks = new Map<string, number>(); @On() h(m: { ids: readonly string[] }) { for (const id of m.ids) { const n = (this.acks.get(id) ?? 0) + 1; this.acks.set(id, n); if (n === 2) this.only.take({ id }); } }`,
    direct: ["h"],
  },
  "an exact size tested after each addition": {
    body: `private readonly s = new Set<string>(); private done = false; @On() h(m: { ids: readonly string[] }) { for (const id of m.ids) { this.s.add(id); if (this.s.size === 2 && !this.done) { this.done = true; this.only.take({ id: "two" }); } } }`,
  },
};

describe("monotone numbers", () => {
  testEach(NUMBERS);
});

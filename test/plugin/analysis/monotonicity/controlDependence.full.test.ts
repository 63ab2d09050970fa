import { componentOf, sensitivityOf, testEach } from "./support/component.ts";

const M = `m: { id: string; client: string; n: number; ok: boolean }, from: Ref<Other>`;
const S = (name: string): string => `private readonly ${name} = new Set<string>();`;
const VOTES = `private readonly votes = new Map<string, Set<string>>(); private readonly done = new Set<string>();`;
const VOTE = `const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));`;
const ONCE = `this.done.add(m.id); this.only.take({ id: m.id });`;

describe("fire-once marks", () => {
  testEach({
    "marks for two keys": {
      body: `${S("done")} ${S("also")} @On() h(${M}) { if (!this.done.has(m.id) && !this.also.has(m.client)) { this.done.add(m.id); this.also.add(m.client); this.only.take({ id: "x" }); } }`,
      expected: [
        "not-monotone in h: !this.done.has(m.id) && !this.also.has(m.client) / this.done.add(m.id)",
        "not-monotone in h: !this.done.has(m.id) && !this.also.has(m.client) / this.also.add(m.client)",
        'not-monotone in h: this.also.has(m.client) / this.only.take({ id: "x" })',
      ],
    },
    "skipping duplicate votes": {
      body: `${VOTES} @On() h(${M}) { const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v); if (v.has(from.id)) return; v.add(from.id); if (v.size >= 2 && !this.done.has(m.id)) { ${ONCE} } }`,
    },
    "exact sizes of two collections": {
      body: `${S("a")} ${S("b")} private told = false; @On() h(${M}) { this.a.add(m.id); this.ask(); } @On() g(${M}) { this.b.add(m.id); this.ask(); } private ask() { if (this.a.size === 2 && this.b.size === 2 && !this.told) { this.told = true; this.only.take({ id: "x" }); } }`,
      expected: [
        "not-monotone in h: this.a.size === 2 && this.b.size === 2 && !this.told / this.told = true",
        'not-monotone in h: this.a.size === 2 && this.b.size === 2 && !this.told / this.only.take({ id: "x" })',
        "not-monotone in g: this.a.size === 2 && this.b.size === 2 && !this.told / this.told = true",
        'not-monotone in g: this.a.size === 2 && this.b.size === 2 && !this.told / this.only.take({ id: "x" })',
      ],
    },
    "under a condition that is written twice": {
      body: `${S("done")} @On() h(m: { ids: readonly string[]; n: number }) { for (const id of m.ids) { const isNew = !this.done.has(id); if (m.n > 1) this.done.add(id); if (m.n > 1 && isNew) this.only.take({ id }); } }`,
    },
    "under a condition on the message that is written twice": {
      body: `${S("done")} @On() h(m: { ids: readonly string[]; n: number }) { for (const id of m.ids) { const isNew = !this.done.has(id); if (m.n > 1) this.done.add(id); if (m.n > 1) { if (isNew) this.only.take({ id }); } } }`,
    },
    "an exact size tested twice": {
      body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size === 2) { if (v.size === 2 && !this.done.has(m.id)) { ${ONCE} } } }`,
    },
    "an exact size tested before and after another effect": {
      body: `${VOTES} ${S("a")} @On() h(${M}) { ${VOTE} const isIt = v.size === 2; this.a.add(m.id); if (isIt && v.size === 2 && !this.done.has(m.id)) { ${ONCE} } }`,
    },
    "for each key segment": {
      body: `${S("done")} @On() h(m: { id: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); for (const part of m.id.split("/")) this.only.take({ id: part }); } }`,
    },
    "for only some activations that set the mark": {
      body: `${S("done")} @On() h(${M}) { if (!this.done.has(m.id)) { this.done.add(m.id); if (m.n > 3) this.only.take({ id: m.id }); } }`,
      expected: ["not-monotone in h: !this.done.has(m.id) / this.only.take({ id: m.id })"],
    },
    "the size before the write": {
      body: `private readonly counts = new Map<string, number>(); ${S("done")} @On() h(${M}) { const n = this.counts.get(m.id); this.counts.set(m.id, (n ?? 0) + 1); if (!(n! < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
      expected: [
        "not-monotone in h: !(n! < 2) && !this.done.has(m.id) / this.done.add(m.id)",
        "not-monotone in h: !(n! < 2) && !this.done.has(m.id) / this.only.take({ id: m.id })",
      ],
    },
  });
});

const NEXT = "const next = (this.counts.get(m.id) ?? 0) + 1;";
const COUNTS = `private readonly counts = new Map<string, number>(); ${S("done")}`;

describe("computed values that are stored", () => {
  testEach({
    "stored before the test": {
      body: `${COUNTS} @On() h(${M}) { ${NEXT} this.counts.set(m.id, next); if (next >= 2 && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
    },
    "stored after the test": {
      body: `${COUNTS} @On() h(${M}) { ${NEXT} if (next >= 2 && !this.done.has(m.id)) { ${ONCE} } this.counts.set(m.id, next); }`,
      direct: ["h"],
    },
    "stored and tested for the same messages": {
      body: `${COUNTS} @On() h(${M}) { ${NEXT} if (m.ok) { this.counts.set(m.id, next); if (next >= 2 && !this.done.has(m.id)) { ${ONCE} } } }`,
      direct: ["h"],
    },
    "stored for some messages and tested for all": {
      body: `${COUNTS} @On() h(${M}) { ${NEXT} if (m.ok) this.counts.set(m.id, next); if (next >= 2 && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
      expected: [
        "edge-triggered in h: next >= 2 && !this.done.has(m.id) / this.counts.set(m.id, next)",
        "edge-triggered in h: next >= 2 && !this.done.has(m.id) / this.counts.set(m.id, next)",
      ],
    },
    "stored for some messages and tested for the others": {
      body: `${COUNTS} @On() h(${M}) { ${NEXT} if (m.ok) this.counts.set(m.id, next); else if (next >= 2 && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
      expected: [
        "edge-triggered in h: next >= 2 && !this.done.has(m.id) / this.counts.set(m.id, next)",
        "edge-triggered in h: next >= 2 && !this.done.has(m.id) / this.counts.set(m.id, next)",
      ],
    },
  });
});

describe("cells that must be present", () => {
  testEach({
    "an entry that another handler creates": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() open(${M}) { const v = this.votes.get(m.id); if (v) v.add(from.id); else this.votes.set(m.id, new Set([from.id])); } @On() h(${M}) { this.votes.get(m.id)?.add(from.id); }`,
      expected: ["edge-triggered in h: this.votes.get(m.id) / this.votes.set(m.id, new Set([from.id]))"],
    },
    "an entry tested before its creation": {
      body: `${VOTES} @On() h(${M}) { const v = this.votes.get(m.id); if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); if (v !== undefined && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in h: v !== undefined && !this.done.has(m.id) / this.votes.set(m.id, new Set())",
        "edge-triggered in h: v !== undefined && !this.done.has(m.id) / this.votes.set(m.id, new Set())",
      ],
    },
    "a new set with one of two elements that are added": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (v) { v.add(from.id); v.add(m.client); } else this.votes.set(m.id, new Set([from.id])); }`,
      expected: ["edge-triggered in h: v / this.votes.set(m.id, new Set([from.id]))"],
    },
    "a nested entry": {
      body: `private readonly votes = new Map<string, Map<string, Set<string>>>(); @On() h(${M}) { let o = this.votes.get(m.id); if (!o) { o = new Map(); this.votes.set(m.id, o); } const v = o.get(m.client); if (v) v.add(from.id); else o.set(m.client, new Set([from.id])); }`,
    },
    "a counter that was just incremented": {
      body: `private readonly counts = new Map<string, number>(); ${S("done")} @On() h(${M}) { this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); if (!(this.counts.get(m.id)! < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
    },
    "a counter that counts some messages": {
      body: `private readonly counts = new Map<string, number>(); ${S("done")} @On() h(${M}) { if (m.ok) this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); if (!(this.counts.get(m.id)! < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h"],
      expected: [
        "not-monotone in h: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.done.add(m.id)",
        "not-monotone in h: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.only.take({ id: m.id })",
      ],
    },
    "a counter that has just been deleted": {
      body: `private readonly counts = new Map<string, number>(); ${S("done")} @On() count(${M}) { this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); } @On() h(${M}) { this.counts.delete(m.id); if (!(this.counts.get(m.id)! < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["count", "h"],
      expected: [
        "deletes in h: this.counts.delete(m.id) / this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1)",
        "not-monotone in h: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.done.add(m.id)",
        "not-monotone in h: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.only.take({ id: m.id })",
      ],
    },
    "a set that has just been deleted": {
      body: `${VOTES} @On() vote(${M}) { ${VOTE} } @On() h(${M}) { this.votes.delete(m.id); if (!(this.votes.get(m.id)!.size < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "deletes in h: this.votes.delete(m.id) / v.add(from.id)",
        "not-monotone in h: !(this.votes.get(m.id)!.size < 2) && !this.done.has(m.id) / this.done.add(m.id)",
        "not-monotone in h: !(this.votes.get(m.id)!.size < 2) && !this.done.has(m.id) / this.only.take({ id: m.id })",
        "opaque in h: this.votes.get(m.id)!.size",
      ],
    },
    "a tally with a vote": {
      body: `private readonly tally = new Tally(); ${S("done")} @On() h(${M}) { this.tally.add(m.id, from.id); if (!(this.tally.count(m.id) < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
    },
    "a vote withdrawn from an existing set": {
      body: `${VOTES} @On() h(${M}) { if (this.done.has(m.id)) return; const v = this.votes.get(m.id); if (v) { v.add(from.id); this.done.add(m.id); v.delete(from.id); } else this.votes.set(m.id, new Set([from.id])); }`,
      expected: [
        "not-of-key in h: v.add(from.id) / this.done.add(m.id)",
        "edge-triggered in h: v / this.votes.set(m.id, new Set([from.id]))",
        "edge-triggered in h: v / this.votes.set(m.id, new Set([from.id]))",
      ],
    },
    "a counter of another handler": {
      body: `private readonly counts = new Map<string, number>(); ${S("a")} ${S("b")} ${S("done")} @On() h(${M}) { this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); if (!(this.counts.get(m.id)! < 2) && !this.done.has(m.id)) { ${ONCE} } } @On() g(${M}) { this.a.add(m.id); this.b.add(m.id); if (!(this.counts.get(m.id)! < 2) && !this.done.has(m.id)) { ${ONCE} } }`,
      direct: ["h", "g"],
      expected: [
        "not-monotone in g: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.done.add(m.id)",
        "not-monotone in g: !(this.counts.get(m.id)! < 2) && !this.done.has(m.id) / this.only.take({ id: m.id })",
        "not-a-join in g: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "a newly created set": {
      body: `${VOTES} @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); this.check(m.id); } @On() h(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); this.votes.get(m.id)!.add(from.id); this.check(m.id); } private check(id: string) { if (!(this.votes.get(id)!.size < 2) && !this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`,
    },
  });
});

describe("dead state", () => {
  testEach({
    "deleted at the decision, alongside another effect": {
      body: `${VOTES} ${S("a")} @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.delete(m.id); } } @On() other(${M}) { this.a.add(m.id); }`,
    },
    "one vote deleted at the decision": {
      body: `${VOTES} @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} v.delete(from.id); } }`,
    },
    "votes of departed senders": {
      body: `private readonly votes = new Map<string, Set<string>>(); ${S("gone")} @On() h(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); if (!this.gone.has(from.id)) this.votes.get(m.id)!.add(from.id); } @On() leave(m: { id: string }, from: Ref<Other>) { this.gone.add(from.id); }`,
    },
    "deleted at the decision while another handler tests one vote": {
      body: `private readonly votes: Record<string, Record<string, true>> = {}; ${S("done")} ${S("over")} @On() h(${M}) { if (this.done.has(m.id)) return; (this.votes[m.id] ??= {})[from.id] = true; if (Object.keys(this.votes[m.id]!).length >= 2) { ${ONCE} delete this.votes[m.id]; } } @On() ask(${M}) { if (this.votes[m.id]?.[m.client]) this.over.add(m.id); }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / this.votes[m.id] ??= {}",
        "not-monotone in h: this.done.has(m.id) / (this.votes[m.id] ??= {})[from.id] = true",
        "deletes in h: delete this.votes[m.id] / this.votes[m.id] ??= {}",
        "edge-triggered in ask: this.votes[m.id]?.[m.client] / this.votes[m.id] ??= {}",
      ],
    },
    "a sum of contributions that have stopped": {
      body: `private readonly weight = new Counter(); ${S("done")} private told = false; @On() h(${M}) { if (this.done.has(m.id)) return; this.weight.add(m.id, m.n); if (m.n > 2) this.done.add(m.id); if (this.weight.value >= 3 && !this.told) { this.told = true; this.only.take({ id: "x" }); } }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / this.weight.add(m.id, m.n)",
        "not-monotone in h: this.done.has(m.id) / this.told = true",
        'not-monotone in h: this.done.has(m.id) / this.only.take({ id: "x" })',
      ],
    },
    "a handler that tests another key": {
      body: `${VOTES} ${S("over")} @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} } } @On() g(${M}) { if (this.done.has(m.client)) return; if ((this.votes.get(m.id)?.size ?? 0) >= 3) this.over.add(m.id); }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / v.add(from.id)",
        "not-monotone in h: this.done.has(m.id) / this.votes.set(m.id, v.add(from.id))",
        "not-monotone in g: this.done.has(m.client) / this.over.add(m.id)",
      ],
    },
    "deleted while another handler writes without testing": {
      body: `${S("s")} ${S("done")} @On() h(${M}) { if (this.done.has(m.id)) return; this.s.add(m.id); if (m.ok) { this.done.add(m.id); this.s.delete(m.id); } } @On() g(${M}) { this.s.add(m.id); }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / this.s.add(m.id)",
        "deletes in h: this.s.delete(m.id) / this.s.add(m.id)",
      ],
    },
    "cleared at one decision while another handler reads": {
      body: `${VOTES} private over = false; ${S("many")} @On() h(${M}) { if (this.over) return; ${VOTE} if (v.size >= 2) { this.over = true; this.only.take({ id: "x" }); this.votes.clear(); } } @On() ask(${M}) { if ((this.votes.get(m.id)?.size ?? 0) >= 2) this.many.add(m.id); }`,
      expected: [
        "not-monotone in h: this.over / v.add(from.id)",
        "not-monotone in h: this.over / this.votes.set(m.id, v.add(from.id))",
        "deletes in h: this.votes.clear() / v.add(from.id)",
        "edge-triggered in ask: (this.votes.get(m.id)?.size ?? 0) >= 2 / this.votes.set(m.id, v.add(from.id))",
      ],
    },
  });
});

test("reports a presence test with its original polarity", () => {
  const component = componentOf(
    `${S("s")} @On() h(${M}) { this.s.add(m.id); if (!this.s.has(m.client)) from.take({ id: "a" }); if (this.s.size < 3) from.take({ id: "b" }); }`,
  );
  expect(sensitivityOf(component, ["h"]).blockers).toMatchObject([{ negated: true }, { negated: false }]);
});

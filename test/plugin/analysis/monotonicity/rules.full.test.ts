/** Any message may be the last to arrive, so every handler that can make a condition true must test it. */
import { componentOf, sensitivityOf, testEach } from "./support/component.ts";

const M = `m: { id: string; client: string; n: number }, from: Ref<Other>`;
const VOTES = `private readonly votes = new Map<string, Set<string>>(); private readonly done = new Set<string>();`;
const VOTE = `const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));`;
const BOTH = `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>();`;
const CHECK = `private check(id: string) { if (this.a.has(id) && this.b.has(id) && !this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`;
const ONCE = `this.done.add(m.id); this.only.take({ id: m.id });`;

describe("handlers that test the same condition", () => {
  testEach({
    "one key, or several in one message": {
      body: `${BOTH} @On() left(m: { ids: readonly string[] }) { for (const id of m.ids) { this.a.add(id); this.check(id); } } @On() right(m: { id: string }) { this.b.add(m.id); this.check(m.id); } ${CHECK}`,
    },
    "for some messages only": {
      body: `${BOTH} @On() left(m: { id: string; ok: boolean }) { if (!m.ok) return; this.a.add(m.id); this.check(m.id); } @On() right(m: { id: string }) { this.b.add(m.id); this.check(m.id); } ${CHECK}`,
    },
    "except for one key": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add(m.id); if (m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (m.id !== "x" && this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
    },
    "an entry written after the other is tested": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add(m.id); this.check(m.id); } @On() right(m: { id: string }) { if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } this.b.add(m.id); } ${CHECK}`,
    },
    // This is safe, but `?.` also tests the outer entry, whose creation binds only one of the two keys.
    "cells tested in another order, with permuted keys, which is not recognised": {
      expected: [
        "edge-triggered in left: this.a[m.x]?.[m.y] && this.b[m.y]?.[m.x] / this.b[m.y] ??= {}",
        "edge-triggered in right: this.b[m.y]?.[m.x] && this.a[m.x]?.[m.y] / this.a[m.x] ??= {}",
      ],
      body: `private readonly a: Record<string, Record<string, boolean>> = {}; private readonly b: Record<string, Record<string, boolean>> = {}; private readonly both = new Set<string>();
        @On() left(m: { x: string; y: string }) { (this.a[m.x] ??= {})[m.y] = true; if (this.a[m.x]?.[m.y] && this.b[m.y]?.[m.x]) this.both.add(m.x); }
        @On() right(m: { x: string; y: string }) { (this.b[m.y] ??= {})[m.x] = true; if (this.b[m.y]?.[m.x] && this.a[m.x]?.[m.y]) this.both.add(m.x); }`,
    },
    "except for one key, in only one handler": {
      body: `${BOTH} @On() left(${M}) { this.a.add(m.id); if (m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        'edge-triggered in left: m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)',
        'edge-triggered in left: m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)',
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "an entry written under a key that is not tested": {
      body: `${BOTH} @On() left(${M}) { this.a.add(m.id); this.a.add(m.client); if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.client)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.client)",
      ],
    },
    "two sends versus one": {
      body: `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.only.take({ id: m.id }); } } @On() right(${M}) { if (!this.done.has(m.id)) { ${ONCE} } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "different sends alongside a common one": {
      body: `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.clients.at(m.id).done({ id: m.id }); } } @On() right(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.only.take({ id: m.id }); } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "a repeated send versus a different second send": {
      body: `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.only.take({ id: m.id }); } } @On() right(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.clients.at(m.id).done({ id: m.id }); } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "once for each of two constants": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add("x"); if (this.b.has("x") && !this.done.has("left")) { this.done.add("left"); this.only.take({ id: "left" }); } } @On() right(m: { id: string }) { this.b.add("x"); if (this.a.has("x") && !this.done.has("right")) { this.done.add("right"); this.only.take({ id: "right" }); } }`,
      expected: [
        'edge-triggered in left: this.b.has("x") && !this.done.has("left") / this.b.add("x")',
        'edge-triggered in left: this.b.has("x") && !this.done.has("left") / this.b.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has("right") / this.a.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has("right") / this.a.add("x")',
        'not-a-join in right: this.done.add("right") / this.done.add("left")',
      ],
    },
    "the same send once for each of two constants": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add("x"); if (this.b.has("x") && !this.done.has("left")) { this.done.add("left"); this.only.take({ id: "x" }); } } @On() right(m: { id: string }) { this.b.add("x"); if (this.a.has("x") && !this.done.has("right")) { this.done.add("right"); this.only.take({ id: "x" }); } }`,
      expected: [
        'edge-triggered in left: this.b.has("x") && !this.done.has("left") / this.b.add("x")',
        'edge-triggered in left: this.b.has("x") && !this.done.has("left") / this.b.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has("right") / this.a.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has("right") / this.a.add("x")',
        'not-a-join in right: this.done.add("right") / this.done.add("left")',
      ],
    },
    "for the members of two roles": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add("x"); for (const p of this.others.ids) if (this.b.has("x") && !this.done.has(p)) { this.done.add(p); this.only.take({ id: p }); } } @On() right(m: { id: string }) { this.b.add("x"); for (const p of this.clients.ids) if (this.a.has("x") && !this.done.has(p)) { this.done.add(p); this.only.take({ id: p }); } }`,
      expected: [
        'edge-triggered in left: this.b.has("x") && !this.done.has(p) / this.b.add("x")',
        'edge-triggered in left: this.b.has("x") && !this.done.has(p) / this.b.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has(p) / this.a.add("x")',
        'edge-triggered in right: this.a.has("x") && !this.done.has(p) / this.a.add("x")',
        "not-a-join in right: this.done.add(p) / this.done.add(p)",
      ],
    },
    "to all nodes, or to all but this one": {
      body: `private readonly nodes = peers(() => Node); ${BOTH} @On() told(m: { id: string }) {} @On() left(m: { id: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); for (const p of this.nodes) p.told({ id: m.id }); } } @On() right(m: { id: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); for (const p of this.nodes.others) p.told({ id: m.id }); } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "a conditionally written entry is not tested": {
      body: `${BOTH} @On() left(m: { id: string; ok: boolean }) { if (m.ok) this.a.add(m.id); if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "an entry that another handler writes is not tested": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add(m.id); this.check(m.id); } @On() right(m: { id: string }) { this.b.add(m.id); this.check(m.id); } @On() third(m: { id: string }) { if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } ${CHECK}`,
      expected: [
        "edge-triggered in third: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in third: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "not-a-join in third: this.done.add(m.id) / this.done.add(id)",
      ],
    },
    "one of two conditions is not tested": {
      body: `${BOTH} private readonly c = new Set<string>(); @On() left(m: { id: string }) { this.a.add(m.id); if (this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() third(m: { id: string }) { this.c.add(m.id); if (this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in left: this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "a different cell is tested": {
      body: `${BOTH} private readonly c = new Set<string>(); @On() left(m: { id: string }) { this.a.add(m.id); if (this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.b.has(m.id)) this.c.add(m.id); }`,
      expected: [
        "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
      ],
    },
    "a test before the write, with the send after it": {
      body: `${BOTH} @On() left(m: { id: string }) { const isMany = this.a.size >= 2; this.a.add(m.id); if (isMany && !this.done.has("x")) { this.done.add("x"); this.only.take({ id: "x" }); } }`,
      expected: [
        'edge-triggered in left: isMany && !this.done.has("x") / this.a.add(m.id)',
        'edge-triggered in left: isMany && !this.done.has("x") / this.a.add(m.id)',
      ],
    },
  });
});

describe("entries that the activation creates or no longer reads", () => {
  testEach({
    "an addition to an existing entry after another effect": {
      body: `private readonly votes = new Map<string, Set<string>>(); private readonly s = new Set<string>(); @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); } @On() h(${M}) { this.s.add(m.id); this.votes.get(m.id)?.add(from.id); }`,
      expected: ["edge-triggered in h: this.votes.get(m.id) / this.votes.set(m.id, new Set())"],
    },
    "an addition to an entry that only some messages create": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (m.n > 1 && !this.votes.has(m.id)) this.votes.set(m.id, new Set()); this.votes.get(m.id)?.add(from.id); }`,
      expected: ["not-of-key in h: this.votes.get(m.id)?.add(from.id) / this.votes.get(m.id)"],
    },
    "an addition to an entry read before its creation": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); v?.add(from.id); }`,
      expected: ["edge-triggered in h: v / this.votes.set(m.id, new Set())"],
    },
    "a new set whose element differs from the added one": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (v) v.add(from.id); else this.votes.set(m.id, new Set([m.client])); }`,
      expected: [
        "edge-triggered in h: v / this.votes.set(m.id, new Set([m.client]))",
        "not-a-join in h: this.votes.set(m.id, new Set([m.client]))",
      ],
    },
    "votes stopped by another key": {
      body: `${VOTES} @On() h(${M}) { if (this.done.has(m.client)) return; ${VOTE} if (v.size >= 2) { this.done.add(m.client); this.only.take({ id: m.client }); } }`,
      expected: [
        "not-monotone in h: this.done.has(m.client) / v.add(from.id)",
        "not-monotone in h: this.done.has(m.client) / this.votes.set(m.id, v.add(from.id))",
        "not-of-key in h: this.done.add(m.client) / v.size >= 2",
        "not-of-key in h: this.only.take({ id: m.client }) / v.size >= 2",
      ],
    },
    "stopped votes whose entries are counted": {
      body: `${VOTES} private many = false; @On() h(${M}) { if (this.votes.size >= 2 && !this.many) { this.many = true; this.only.take({ id: "many" }); } if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.delete(m.id); } }`,
      expected: [
        "edge-triggered in h: this.votes.size >= 2 && !this.many / this.votes.set(m.id, v.add(from.id))",
        "edge-triggered in h: this.votes.size >= 2 && !this.many / this.votes.set(m.id, v.add(from.id))",
        "not-monotone in h: this.done.has(m.id) / this.votes.set(m.id, v.add(from.id))",
        "deletes in h: this.votes.delete(m.id) / v.add(from.id)",
      ],
    },
    "stopped votes that another handler reads": {
      body: `${VOTES} private readonly over = new Set<string>(); @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} } } @On() ask(${M}) { if ((this.votes.get(m.id)?.size ?? 0) >= 3) this.over.add(m.id); }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / v.add(from.id)",
        "not-monotone in h: this.done.has(m.id) / this.votes.set(m.id, v.add(from.id))",
        "edge-triggered in ask: (this.votes.get(m.id)?.size ?? 0) >= 3 / this.votes.set(m.id, v.add(from.id))",
      ],
    },
    "stopped votes that another handler lists": {
      body: `${VOTES} private text = ""; @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.delete(m.id); } } @On() list(${M}) { this.text = [...this.votes.keys()].join(); }`,
      expected: [
        "not-monotone in h: this.done.has(m.id) / v.add(from.id)",
        "not-monotone in h: this.done.has(m.id) / this.votes.set(m.id, v.add(from.id))",
        "deletes in h: this.votes.delete(m.id) / v.add(from.id)",
        "order-observed in list: this.text = [...this.votes.keys()].join() / this.votes.keys()",
      ],
    },
  });
});

test.each([
  ["something else", "this.done.add(m.id); this.clients.at(m.id).done({ id: m.id });"],
  ["nothing", "this.done.add(m.id);"],
])("refuses a mark that guards %s in another handler", (marks, other) => {
  const component = componentOf(
    `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { if (!this.done.has(m.id)) { ${other} } }`,
  );
  expect(sensitivityOf(component).blockers).toMatchObject([{ kind: "not-a-join", handler: "right", marks }]);
});

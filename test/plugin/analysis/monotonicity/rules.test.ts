/** What happens when several conditions hold, whichever message comes last: every handler that can make one true has to ask. */
import { componentOf, sensitivityOf, testEach } from "./component.ts";

const M = `m: { id: string; client: string; n: number }, from: Ref<Other>`;
const VOTES = `private readonly votes = new Map<string, Set<string>>(); private readonly done = new Set<string>();`;
const VOTE = `const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));`;
const BOTH = `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>();`;
const CHECK = `private check(id: string) { if (this.a.has(id) && this.b.has(id) && !this.done.has(id)) { this.done.add(id); this.only.take({ id }); } }`;
const ONCE = `this.done.add(m.id); this.only.take({ id: m.id });`;

describe("handlers that ask for the same", () => {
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
    "put there after the other was asked for": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add(m.id); this.check(m.id); } @On() right(m: { id: string }) { if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } this.b.add(m.id); } ${CHECK}`,
    },
    "asked in another order, of cells with the same keys in another order": {
      body: `private readonly a: Record<string, Record<string, boolean>> = {}; private readonly b: Record<string, Record<string, boolean>> = {}; private readonly both = new Set<string>();
        @On() left(m: { x: string; y: string }) { (this.a[m.x] ??= {})[m.y] = true; if (this.a[m.x]?.[m.y] && this.b[m.y]?.[m.x]) this.both.add(m.x); }
        @On() right(m: { x: string; y: string }) { (this.b[m.y] ??= {})[m.x] = true; if (this.b[m.y]?.[m.x] && this.a[m.x]?.[m.y]) this.both.add(m.x); }`,
    },
    "except for one key, in one of them": {
      body: `${BOTH} @On() left(${M}) { this.a.add(m.id); if (m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        'edge-triggered in left: m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)',
        'edge-triggered in left: m.id !== "x" && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)',
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "put there for another key, which is not asked for": {
      body: `${BOTH} @On() left(${M}) { this.a.add(m.id); this.a.add(m.client); if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.client)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.client)",
      ],
    },
    "twice, or once": {
      body: `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.only.take({ id: m.id }); } } @On() right(${M}) { if (!this.done.has(m.id)) { ${ONCE} } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "one thing, or another beside the same": {
      body: `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.clients.at(m.id).done({ id: m.id }); } } @On() right(${M}) { if (!this.done.has(m.id)) { ${ONCE} this.only.take({ id: m.id }); } }`,
      expected: ["not-a-join in right: this.done.add(m.id) / this.done.add(m.id)"],
    },
    "the same twice, or another beside it": {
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
    "the same, once for each of two constants": {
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
    "what is only sometimes put there is not asked for": {
      body: `${BOTH} @On() left(m: { id: string; ok: boolean }) { if (m.ok) this.a.add(m.id); if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "what another puts there is not asked for": {
      body: `${BOTH} @On() left(m: { id: string }) { this.a.add(m.id); this.check(m.id); } @On() right(m: { id: string }) { this.b.add(m.id); this.check(m.id); } @On() third(m: { id: string }) { if (this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } ${CHECK}`,
      expected: [
        "edge-triggered in third: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in third: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "not-a-join in third: this.done.add(m.id) / this.done.add(id)",
      ],
    },
    "one of two conditions is not asked for": {
      body: `${BOTH} private readonly c = new Set<string>(); @On() left(m: { id: string }) { this.a.add(m.id); if (this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() third(m: { id: string }) { this.c.add(m.id); if (this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in left: this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.b.has(m.id) && this.c.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
        "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
      ],
    },
    "asked for something else": {
      body: `${BOTH} private readonly c = new Set<string>(); @On() left(m: { id: string }) { this.a.add(m.id); if (this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() right(m: { id: string }) { this.b.add(m.id); if (this.b.has(m.id)) this.c.add(m.id); }`,
      expected: [
        "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
      ],
    },
    "asked for before it is there, and answered afterwards": {
      body: `${BOTH} @On() left(m: { id: string }) { const isMany = this.a.size >= 2; this.a.add(m.id); if (isMany && !this.done.has("x")) { this.done.add("x"); this.only.take({ id: "x" }); } }`,
      expected: [
        'edge-triggered in left: isMany && !this.done.has("x") / this.a.add(m.id)',
        'edge-triggered in left: isMany && !this.done.has("x") / this.a.add(m.id)',
      ],
    },
  });
});

describe("what this activation has made, or no longer looks at", () => {
  testEach({
    "added to what is there only, after something else": {
      body: `private readonly votes = new Map<string, Set<string>>(); private readonly s = new Set<string>(); @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); } @On() h(${M}) { this.s.add(m.id); this.votes.get(m.id)?.add(from.id); }`,
      expected: ["edge-triggered in h: this.votes.get(m.id) / this.votes.set(m.id, new Set())"],
    },
    "added to what some messages make": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (m.n > 1 && !this.votes.has(m.id)) this.votes.set(m.id, new Set()); this.votes.get(m.id)?.add(from.id); }`,
      expected: ["not-of-key in h: this.votes.get(m.id)?.add(from.id) / this.votes.get(m.id)"],
    },
    "added to what was there before it is made": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); v?.add(from.id); }`,
      expected: ["edge-triggered in h: v / this.votes.set(m.id, new Set())"],
    },
    "a new set with another element than is added": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (v) v.add(from.id); else this.votes.set(m.id, new Set([m.client])); }`,
      expected: [
        "edge-triggered in h: v / this.votes.set(m.id, new Set([m.client]))",
        "not-a-join in h: this.votes.set(m.id, new Set([m.client]))",
      ],
    },
    "no more votes because of another key": {
      body: `${VOTES} @On() h(${M}) { if (this.done.has(m.client)) return; ${VOTE} if (v.size >= 2) { this.done.add(m.client); this.only.take({ id: m.client }); } }`,
      expected: [
        "not-monotone in h: return; / v.add(from.id)",
        "not-monotone in h: return; / this.votes.set(m.id, v.add(from.id))",
        "not-of-key in h: this.done.add(m.client) / v.size >= 2",
        "not-of-key in h: this.only.take({ id: m.client }) / v.size >= 2",
      ],
    },
    "no more votes, and how many entries there are": {
      body: `${VOTES} private many = false; @On() h(${M}) { if (this.votes.size >= 2 && !this.many) { this.many = true; this.only.take({ id: "many" }); } if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.delete(m.id); } }`,
      expected: [
        "edge-triggered in h: this.votes.size >= 2 && !this.many / this.votes.set(m.id, v.add(from.id))",
        "edge-triggered in h: this.votes.size >= 2 && !this.many / this.votes.set(m.id, v.add(from.id))",
        "not-monotone in h: return; / this.votes.set(m.id, v.add(from.id))",
        "deletes in h: this.votes.delete(m.id) / v.add(from.id)",
      ],
    },
    "no more votes, and what another message sees of them": {
      body: `${VOTES} private readonly over = new Set<string>(); @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} } } @On() ask(${M}) { if ((this.votes.get(m.id)?.size ?? 0) >= 3) this.over.add(m.id); }`,
      expected: [
        "not-monotone in h: return; / v.add(from.id)",
        "edge-triggered in ask: (this.votes.get(m.id)?.size ?? 0) >= 3 / v.add(from.id)",
      ],
    },
    "no more votes, and somebody lists them": {
      body: `${VOTES} private text = ""; @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.delete(m.id); } } @On() list(${M}) { this.text = [...this.votes.keys()].join(); }`,
      expected: [
        "not-monotone in h: return; / v.add(from.id)",
        "not-monotone in h: return; / this.votes.set(m.id, v.add(from.id))",
        "deletes in h: this.votes.delete(m.id) / v.add(from.id)",
        "order-observed in list: this.text = [...this.votes.keys()].join() / ...this.votes.keys()",
      ],
    },
  });
});

test.each([
  ["something else", "this.done.add(m.id); this.clients.at(m.id).done({ id: m.id });"],
  ["nothing", "this.done.add(m.id);"],
])("a mark that stands for %s in another handler", (marks, other) => {
  const component = componentOf(
    `${BOTH} @On() left(${M}) { if (!this.done.has(m.id)) { ${ONCE} } } @On() right(${M}) { if (!this.done.has(m.id)) { ${other} } }`,
  );
  expect(sensitivityOf(component).blockers).toMatchObject([{ kind: "not-a-join", handler: "right", marks }]);
});

import { testEach } from "./support/component.ts";

const M = `m: { id: string; client: string; n: number }, from: Ref<Other>`;
const VOTES = `private readonly votes = new Map<string, Set<string>>(); private readonly done = new Set<string>();`;
const VOTE = `const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));`;
const ONCE = `this.done.add(m.id); this.only.take({ id: m.id });`;

describe("operands and repetition of effects", () => {
  testEach({
    "a maximum guarded by state": {
      body: `private readonly ready = new Set<string>(); private readonly high = new MaxReg(0); @On() h(${M}) { this.ready.add(m.id); this.raise(m.id, m.n); } @On() g(${M}) { this.raise(m.id, m.n); } private raise(id: string, n: number) { if (this.ready.has(id)) this.high.merge(n); }`,
      direct: ["h", "g"],
      expected: ["not-of-key in h: this.high.merge(n) / this.ready.has(id)"],
    },
    "a count guarded by state": {
      body: `private readonly ready = new Set<string>(); private n = 0; @On() h(${M}) { this.ready.add(m.id); this.count(m.id); } @On() g(${M}) { this.count(m.id); } private count(id: string) { if (this.ready.has(id)) this.n += 1; }`,
      direct: ["h", "g"],
      expected: ["not-once in h: this.n += 1 / this.ready.has(id)"],
    },
    "a journal record of the last sender": {
      body: `private readonly log = journal<string>(); private readonly done = new Set<string>(); @On() h(${M}) { if (!this.done.has(m.id)) { this.done.add(m.id); this.log.append(m.client); } }`,
      expected: ["not-of-key in h: this.log.append(m.client) / this.done.add(m.id)"],
    },
    "a string built from state in a loop": {
      body: `private readonly high = new MaxReg(0); @On() h(m: { n: number; ids: readonly string[] }, from: Ref<Other>) { this.high.merge(m.n); let text = ""; for (const id of m.ids) text = text + id + String(this.high.value); from.take({ id: text }); }`,
      direct: ["h"],
      expected: ["state-in-output in h: from.take({ id: text }) / this.high.value"],
    },
    "a presence test in a reply": {
      body: `private readonly s = new Set<string>(); @On() h(${M}) { from.take({ id: String(this.s.has(m.id)) }); this.s.add(m.client); }`,
      direct: ["h"],
      expected: ["state-in-output in h: from.take({ id: String(this.s.has(m.id)) }) / this.s.has(m.id)"],
    },
    "a value that may still be absent": {
      body: `private readonly names = new Map<string, string>(); @On() learn(${M}) { if (!this.names.has(m.id)) this.names.set(m.id, m.id + "!"); } @On() h(${M}) { from.take({ id: this.names.get(m.id) ?? "none" }); }`,
      direct: ["h"],
      expected: ['state-in-output in h: from.take({ id: this.names.get(m.id) ?? "none" }) / this.names.get(m.id)'],
    },
    "an entry with a monotone property": {
      body: `private readonly names = new Map<string, { name: string; n: number }>(); @On() learn(${M}) { let e = this.names.get(m.id); if (!e) { e = { name: m.id + "!", n: 0 }; this.names.set(m.id, e); } e.n++; } @On() ask(${M}) { const e = this.names.get(m.id); if (e !== undefined) this.clients.at(m.id).done({ id: e.name, value: e }); }`,
      direct: ["learn", "ask"],
      expected: ["state-in-output in ask: this.clients.at(m.id).done({ id: e.name, value: e }) / e"],
    },
    "a whole entry after a presence test": {
      body: `private readonly names = new Map<string, { n: number }>(); @On() learn(${M}) { const e = this.names.get(m.id) ?? { n: 0 }; this.names.set(m.id, e); e.n++; } @On() ask(${M}) { if (this.names.has(m.id)) this.clients.at(m.id).done({ id: m.id, value: this.names.get(m.id) }); }`,
      direct: ["learn", "ask"],
      expected: [
        "state-in-output in ask: this.clients.at(m.id).done({ id: m.id, value: this.names.get(m.id) }) / this.names.get(m.id)",
      ],
    },
    "a stored value guarded by another cell": {
      body: `private readonly a = new Set<string>(); private readonly highs = new Map<string, number>(); private high = 0; @On() g(${M}) { this.a.add(m.id); this.highs.set(m.id, (this.highs.get(m.id) ?? 0) + 1); } @On() h(${M}) { if (this.a.has(m.id)) this.high = this.highs.get(m.id)!; }`,
      direct: ["g"],
      expected: ["state-in-output in h: this.high = this.highs.get(m.id)! / this.highs.get(m.id)"],
    },
    "a timer that does not fire in this component": {
      body: `private readonly t = timers<"late">(); @On() h(${M}) { this.t.late.set(10, m.id); }`,
      expected: ["timer in h: this.t.late.set(10, m.id)"],
    },
    "a message condition with a condition that another handler enables": {
      body: `private readonly b = new Set<string>(); private readonly c = new Set<string>(); private readonly done = new Set<string>(); @On() h(${M}) { if (m.n > 1 && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() g(${M}) { this.b.add(m.id); if (this.b.has(m.id)) this.c.add(m.id); }`,
      expected: [
        "edge-triggered in h: m.n > 1 && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "edge-triggered in h: m.n > 1 && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
      ],
    },
    "clearing all entries at the decision": {
      body: `${VOTES} @On() h(${M}) { if (this.done.has(m.id)) return; ${VOTE} if (v.size >= 2) { ${ONCE} this.votes.clear(); } }`,
      expected: ["deletes in h: this.votes.clear() / v.add(from.id)"],
    },
    "reports the operand when there are two blockers": {
      body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>(); @On() left(${M}) { this.a.add(m.id); if (this.b.has(m.id) && !this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.id).done({ id: m.id, value: m.client }); } } @On() right(${M}) { this.b.add(m.id); }`,
      expected: [
        "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
        "not-of-key in left: this.clients.at(m.id).done({ id: m.id, value: m.client }) / this.done.add(m.id)",
      ],
    },
    "a property selected by state": {
      body: `private readonly which = new MaxReg(""); private readonly names = new Map<string, Record<string, string>>(); @On() learn(${M}) { if (!this.names.has(m.id)) this.names.set(m.id, { a: m.id + "!", b: m.id + "?" }); this.which.merge(m.id); } @On() h(${M}) { const e = this.names.get(m.id); if (e !== undefined) from.take({ id: e[this.which.value]! }); }`,
      direct: ["h"],
      expected: ["state-in-output in h: from.take({ id: e[this.which.value]! }) / e[this.which.value]"],
    },
    "a value whose sibling is known to be present": {
      body: `private readonly a = new Set<string>(); private readonly names = new Map<string, string>(); @On() learn(${M}) { if (!this.names.has(m.id)) this.names.set(m.id, m.id + "!"); } @On() h(${M}) { this.a.add(m.id); if (this.a.has(m.id)) from.take({ id: this.names.get(m.id) ?? "none" }); }`,
      direct: ["h"],
      expected: ['state-in-output in h: from.take({ id: this.names.get(m.id) ?? "none" }) / this.names.get(m.id)'],
    },
    "reports the condition that another handler enables": {
      body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>(); @On() h(${M}) { this.a.add(m.id); if (this.a.has(m.id)) { if (this.b.has(m.id)) { if (!this.done.has(m.id)) { ${ONCE} } } } } @On() g(${M}) { this.b.add(m.id); }`,
      expected: [
        "edge-triggered in h: this.b.has(m.id) / this.b.add(m.id)",
        "edge-triggered in h: this.b.has(m.id) / this.b.add(m.id)",
      ],
    },
    "a condition on a message that may not arrive last": {
      body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly c = new Set<string>(); private readonly done = new Set<string>(); @On() h(${M}) { this.a.add(m.id); if (m.n > 1 && this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { ${ONCE} } } @On() g(${M}) { this.b.add(m.id); if (this.b.has(m.id)) this.c.add(m.id); }`,
      expected: [
        "not-of-key in h: this.done.add(m.id) / this.a.add(m.id)",
        "not-of-key in h: this.only.take({ id: m.id }) / this.a.add(m.id)",
      ],
    },
    "a condition on the previous state": {
      body: `private readonly a = new Set<string>(); private readonly done = new Set<string>(); @On() h(${M}) { const had = this.a.has(m.id); this.a.add(m.id); if (m.n > 1 && had && !this.done.has(m.id)) { ${ONCE} } }`,
      expected: [
        "edge-triggered in h: m.n > 1 && had && !this.done.has(m.id) / this.a.add(m.id)",
        "edge-triggered in h: m.n > 1 && had && !this.done.has(m.id) / this.a.add(m.id)",
      ],
    },
    "writing back the current value": {
      body: `private readonly a = new Set<string>(); private high = 0; @On() g(${M}) { this.a.add(m.id); } @On() h(${M}) { if (!this.a.has(m.id)) this.high = this.high; }`,
    },
    "an entry's value sent once": {
      body: `private readonly names = new Map<string, { name: string }>(); private readonly done = new Set<string>(); @On() learn(m: { id: string }) { if (!this.names.has(m.id)) this.names.set(m.id, { name: m.id + "!" }); this.tell(m.id); } @On() ask(m: { key: string }) { this.tell(m.key); } private tell(id: string) { const e = this.names.get(id); if (e !== undefined && !this.done.has(id)) { this.done.add(id); this.only.take({ id: e.name }); } }`,
    },
    "a journal record that is equal in all activations": {
      body: `private readonly log = journal<string>(); private readonly done = new Set<string>(); @On() h(m: { id: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); this.log.append(m.id); } }`,
    },
  });
});

describe("exceptions", () => {
  testEach({
    "an exception under two conditions, one of them on the state": {
      body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); if (m.n > 1 && this.s.size >= 3) throw new Error("full"); }`,
      expected: ['opaque in h: throw new Error("full");'],
    },
    "an exception within a condition on the message": {
      body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); if (m.n > 1) { if (this.s.size >= 3) throw new Error("full"); } }`,
      expected: ['opaque in h: throw new Error("full");'],
    },
    "an entry that is always tested first": {
      body: `private readonly names = new Map<string, string>(); @On() open(${M}) { if (!this.names.has(m.id)) this.names.set(m.id, m.id); } @On() h(m: { id: string; ns: readonly number[] }, from: Ref<Other>) { for (const _ of m.ns) if (this.names.has(m.id)) from.take({ id: this.names.get(m.id)!.trim() }); }`,
      direct: ["h"],
    },
    "an entry created for some messages and required for others": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (m.n > 1 && !this.votes.has(m.id)) this.votes.set(m.id, new Set()); if (m.client === "x") this.votes.get(m.id)!.add(from.id); }`,
      expected: ["opaque in h: this.votes.get(m.id)!.add"],
    },
    "a read of state that may throw": {
      body: `private readonly text = new MaxReg("0"); private readonly s = new Set<string>(); @On() h(${M}) { this.text.merge(m.id); if (this.s.has(m.id)) return; BigInt(this.text.value); }`,
      expected: ["opaque in h: BigInt(this.text.value)"],
    },
    "an entry that another handler must create": {
      body: `private readonly votes = new Map<string, Set<string>>(); private readonly s = new Set<string>(); @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); } @On() h(${M}) { this.s.add(m.id); this.votes.get(m.id)!.add(from.id); }`,
      expected: ["opaque in h: this.votes.get(m.id)!.add"],
    },
    "an entry read before its creation": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { const v = this.votes.get(m.id); if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); v!.add(from.id); }`,
      expected: ["opaque in h: v!.add(from.id)"],
    },
    "a deleted entry": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { this.votes.delete(m.id); this.votes.get(m.id)!.add(from.id); }`,
      expected: [
        "deletes in h: this.votes.delete(m.id) / this.votes.get(m.id)!.add(from.id)",
        "opaque in h: this.votes.get(m.id)!.add",
      ],
    },
    "an entry created for only some messages": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (m.n > 1 && !this.votes.has(m.id)) this.votes.set(m.id, new Set()); this.votes.get(m.id)!.add(from.id); }`,
      expected: ["opaque in h: this.votes.get(m.id)!.add"],
    },
    "a present key with a missing value": {
      body: `private readonly names = new Map<string, string>(); private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (!this.names.has(m.id)) this.names.set(m.id, m.id + "!"); this.votes.get(this.names.get(m.id)!)!.add(from.id); }`,
      expected: [
        "state-in-output in h: this.votes.get(this.names.get(m.id)!)!.add(from.id) / this.names.get(m.id)",
        "opaque in h: this.votes.get(this.names.get(m.id)!)!.add",
      ],
    },
    "an exception that depends only on the message": {
      body: `private readonly s = new Set<string>(); @On() h(${M}) { if (m.n < 0) throw new Error("negative"); this.s.add(m.id); }`,
    },
    "an entry created first for each of several keys": {
      body: `private readonly votes = new Map<string, Set<string>>(); @On() h(m: { ids: readonly string[] }, from: Ref<Other>) { for (const id of m.ids) { if (!this.votes.has(id)) this.votes.set(id, new Set()); this.votes.get(id)!.add(from.id); } }`,
    },
  });
});

import { testEach, type Case } from "./support/component.ts";

const VOTES = `private readonly votes = new Map<string, Set<string>>(); private readonly done = new Set<string>();`;
const VOTE = `const v = this.votes.get(m.id) ?? new Set<string>(); this.votes.set(m.id, v.add(from.id));`;
const M = `m: { id: string; client: string; n: number }, from: Ref<Other>`;

const REFUSED: { readonly [name: string]: Case } = {
  // not-a-join
  "the last writer wins": {
    body: `private last = ""; @On() h(${M}) { this.last = m.id; }`,
    expected: ["not-a-join in h: this.last = m.id"],
  },
  "the first writer wins": {
    body: `private readonly owner = new Map<string, string>(); @On() h(${M}) { if (!this.owner.has(m.id)) this.owner.set(m.id, m.client); }`,
    expected: ["not-a-join in h: this.owner.set(m.id, m.client)"],
  },
  "the first writer wins by ??=": {
    body: `private readonly owner: Record<string, string> = {}; @On() h(${M}) { this.owner[m.id] ??= m.client; }`,
    expected: ["not-a-join in h: this.owner[m.id] ??= m.client"],
  },
  "the first element wins": {
    body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set([from.id])); }`,
    expected: ["not-a-join in h: this.votes.set(m.id, new Set([from.id]))"],
  },
  "a maximum outside a register, and a value beside it": {
    body: `private b = 0; private value = ""; @On() h(${M}) { if (m.n > this.b) { this.b = m.n; this.value = m.id; } }`,
    expected: ["not-a-join in h: this.b = m.n", "not-a-join in h: this.value = m.id"],
  },
  "a maximum that compares only one property": {
    body: `private b = { n: 0, id: "" }; @On() h(${M}) { if (m.n > this.b.n) this.b = { n: m.n, id: m.id }; }`,
    expected: ["not-a-join in h: this.b = { n: m.n, id: m.id }"],
  },
  "a list": {
    body: `private readonly log: string[] = []; @On() h(${M}) { this.log.push(m.id); }`,
    expected: ["not-a-join in h: this.log.push(m.id)"],
  },
  "a mark that is set and cleared": {
    body: `private busy = false; @On() h(${M}) { this.busy = true; } @On() g(${M}) { this.busy = false; }`,
    expected: ["not-a-join in g: this.busy = false / this.busy = true"],
  },
  "two outcomes with one mark": {
    body: `private readonly done = new Set<string>();
      @On() commit(${M}) { if (!this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.id).done({ id: m.id }); } }
      @On() abort(${M}) { if (!this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.id).failed({ id: m.id }); } }`,
    expected: ["not-a-join in abort: this.done.add(m.id) / this.done.add(m.id)"],
  },
  "a replaced container": {
    body: `private readonly votes = new Map<string, Set<string>>(); @On() h(${M}) { this.votes.set(m.id, new Set()); this.votes.get(m.id)!.add(from.id); }`,
    expected: ["not-a-join in h: this.votes.set(m.id, new Set())"],
  },
  // counts
  "a decrement": { body: `private n = 0; @On() h(${M}) { this.n -= 1; }`, expected: ["counts in h: this.n -= 1"] },
  "a decrement by --": {
    body: `private readonly entries: Record<string, { acks: number }> = {}; @On() h(${M}) { const x = (this.entries[m.id] ??= { acks: 0 }); x.acks--; }`,
    expected: ["counts in h: x.acks--"],
  },
  "a sum of fractions in a map": {
    body: `private readonly n = new Map<string, number>(); @On() h(${M}) { this.n.set(m.id, (this.n.get(m.id) ?? 0) + 0.1); }`,
    expected: ["counts in h: this.n.set(m.id, (this.n.get(m.id) ?? 0) + 0.1)"],
  },
  // deletes
  "a deletion": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); } @On() g(${M}) { this.s.delete(m.id); }`,
    expected: ["deletes in g: this.s.delete(m.id) / this.s.add(m.id)"],
  },
  "a deletion at the decision": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2 && !this.done.has(m.id)) { this.done.add(m.id); this.votes.delete(m.id); } }`,
    expected: ["deletes in h: this.votes.delete(m.id) / v.add(from.id)"],
  },
  "clearing all entries": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); } @On() g() { this.s.clear(); }`,
    expected: ["deletes in g: this.s.clear() / this.s.add(m.id)"],
  },
  // state-in-output
  "a number in a payload": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); from.take({ id: String(this.s.size) }); }`,
    direct: ["h"],
    expected: ["state-in-output in h: from.take({ id: String(this.s.size) }) / this.s.size"],
  },
  "a destination from an entry": {
    body: `private readonly known = new Map<string, { client: string }>(); @On() learn(${M}) { if (!this.known.has(m.id)) this.known.set(m.id, { client: m.client }); } @On() ask(${M}) { const e = this.known.get(m.id); if (!e) return; this.clients.at(e.client).done({ id: m.id }); }`,
    direct: ["ask"],
    expected: [
      "not-a-join in learn: this.known.set(m.id, { client: m.client })",
      "state-in-output in ask: this.clients.at(e.client).done({ id: m.id }) / e.client",
    ],
  },
  "a key from the state": {
    body: `private readonly b = new MaxReg(0); private readonly s = new Set<number>(); @On() h(${M}) { this.s.add(this.b.value); } @On() g(m: { b: number }) { this.b.merge(m.b); }`,
    expected: ["state-in-output in h: this.s.add(this.b.value) / this.b.value"],
  },
  "a value from the state": {
    body: `private readonly b = new MaxReg(0); private readonly s = new Map<string, number>(); @On() h(${M}) { this.s.set(m.id, this.b.value); } @On() g(m: { b: number }) { this.b.merge(m.b); }`,
    expected: ["state-in-output in h: this.s.set(m.id, this.b.value) / this.b.value"],
  },
  "a value from the state, at a key from the state": {
    body: `private readonly b = new MaxReg(0); private readonly c = new MaxReg(0); private readonly s = new Map<number, number>(); @On() h(${M}) { this.s.set(this.c.value, this.b.value); } @On() g(m: { b: number }) { this.b.merge(m.b); this.c.merge(m.b); }`,
    expected: ["state-in-output in h: this.s.set(this.c.value, this.b.value) / this.b.value"],
  },
  // not-monotone
  "a negation": {
    body: `private readonly cancelled = new Set<string>(); @On() cancel(${M}) { this.cancelled.add(m.id); } @On() ship(${M}) { if (!this.cancelled.has(m.id)) from.take({ id: m.id }); }`,
    direct: ["ship"],
    expected: ["not-monotone in ship: !this.cancelled.has(m.id) / from.take({ id: m.id })"],
  },
  "below a bound": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); if (this.s.size < 3) from.take({ id: m.id }); }`,
    direct: ["h"],
    expected: ["not-monotone in h: this.s.size < 3 / from.take({ id: m.id })"],
  },
  "the else branch of a threshold": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2) { if (this.done.has(m.id)) return; this.done.add(m.id); this.only.take({ id: m.id }); } else from.take({ id: m.id }); }`,
    expected: ["not-monotone in h: v.size >= 2 / from.take({ id: m.id })"],
  },
  "an exact size without a mark": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size === 2) this.only.take({ id: m.id }); }`,
    expected: ["not-monotone in h: v.size === 2 / this.only.take({ id: m.id })"],
  },
  "an exact size with another condition": {
    body: `${VOTES} private readonly open = new Set<string>(); @On() o(${M}) { this.open.add(m.id); }
      @On() h(${M}) { ${VOTE} if (v.size === 2 && this.open.has(m.id) && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "not-monotone in h: v.size === 2 && this.open.has(m.id) && !this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in h: v.size === 2 && this.open.has(m.id) && !this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "a fire-once send in a loop over the message": {
    body: `private readonly done = new Set<string>(); @On() h(m: { ids: readonly string[] }) { for (const id of m.ids) if (!this.done.has(id)) { this.done.add(id); for (const _ of m.ids) this.only.take({ id }); } }`,
    expected: ["not-monotone in h: !this.done.has(id) / this.only.take({ id })"],
  },
  "a stale ballot": {
    body: `private readonly b = new MaxReg(0); @On() h(${M}) { if (m.n >= this.b.value) from.take({ id: m.id }); } @On() g(m: { b: number }) { this.b.merge(m.b); }`,
    direct: ["h"],
    expected: ["not-monotone in h: m.n >= this.b.value / from.take({ id: m.id })"],
  },
  "an effect suppressed once an entry exists": {
    body: `private readonly closed = new Set<string>(); private readonly s = new Set<string>(); @On() close(${M}) { this.closed.add(m.id); } @On() h(${M}) { if (this.closed.has(m.id)) return; this.s.add(m.id); } @On() ask(${M}) { if (this.s.has(m.id)) from.take({ id: m.id }); }`,
    direct: ["ask"],
    expected: ["not-monotone in h: this.closed.has(m.id) / this.s.add(m.id)"],
  },
  // not-once
  "a threshold without a mark": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2) this.only.take({ id: m.id }); }`,
    expected: ["not-once in h: this.only.take({ id: m.id }) / v.size >= 2"],
  },
  "a repeated broadcast": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (this.others.ids.every((id) => v.has(id))) this.only.take({ id: m.id }); }`,
    direct: ["h"],
    expected: ["not-once in h: this.only.take({ id: m.id }) / this.others.ids.every((id) => v.has(id))"],
  },
  // not-of-key
  "a column of the last message": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2 && !this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.id).done({ id: m.id, value: m.client }); } }`,
    expected: ["not-of-key in h: this.clients.at(m.id).done({ id: m.id, value: m.client }) / this.done.add(m.id)"],
  },
  "a destination from the last message": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2 && !this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.client).done({ id: m.id }); } }`,
    expected: ["not-of-key in h: this.clients.at(m.client).done({ id: m.id }) / this.done.add(m.id)"],
  },
  "a reply to the last sender": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= 2 && !this.done.has(m.id)) { this.done.add(m.id); from.take({ id: m.id }); } }`,
    expected: ["not-of-key in h: from.take({ id: m.id }) / this.done.add(m.id)"],
  },
  "a condition on the last message": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (m.n > 3 && v.size >= 2 && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "not-of-key in h: this.done.add(m.id) / v.add(from.id)",
      "not-of-key in h: this.only.take({ id: m.id }) / v.add(from.id)",
    ],
  },
  "a threshold taken from the message": {
    body: `${VOTES} @On() h(${M}) { ${VOTE} if (v.size >= m.n && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "not-of-key in h: this.done.add(m.id) / v.size >= m.n && !this.done.has(m.id)",
      "not-of-key in h: this.only.take({ id: m.id }) / v.size >= m.n && !this.done.has(m.id)",
    ],
  },
  "one of several messages with the same key": {
    body: `private readonly done = new Set<string>(); @On() h(m: { order: { id: string; sku: string } | { id: string; refund: number } }) { if (!this.done.has(m.order.id)) { this.done.add(m.order.id); this.clients.at(m.order.id).done({ id: m.order.id, value: m.order }); } }`,
    expected: [
      "not-of-key in h: this.clients.at(m.order.id).done({ id: m.order.id, value: m.order }) / this.done.add(m.order.id)",
    ],
  },
  "a message with undeclared properties": {
    body: `private readonly done = new Set<string>(); @On() h(m: { id: string; [name: string]: string }) { if (!this.done.has(m.id)) { this.done.add(m.id); this.clients.at(m.id).done({ id: m.id, value: m }); } }`,
    expected: ["not-of-key in h: this.clients.at(m.id).done({ id: m.id, value: m }) / this.done.add(m.id)"],
  },
  "an ambiguous key": {
    body: `private readonly done = new Set<string>(); @On() h(${M}) { const k = \`\${m.id}\${m.client}\`; if (!this.done.has(k)) { this.done.add(k); this.only.take({ id: m.id }); } }`,
    expected: ["not-of-key in h: this.only.take({ id: m.id }) / this.done.add(k)"],
  },
  "an effect only for messages after the threshold": {
    body: `${VOTES} private readonly late = new Set<string>(); @On() h(${M}) { ${VOTE} if (v.size >= 2) this.late.add(from.id); }`,
    expected: ["not-of-key in h: this.late.add(from.id) / v.size >= 2"],
  },
  // edge-triggered
  "two conditions tested in only one handler": {
    body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>();
      @On() left(${M}) { this.a.add(m.id); if (this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }
      @On() right(${M}) { this.b.add(m.id); }`,
    expected: [
      "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
      "edge-triggered in left: this.a.has(m.id) && this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
    ],
  },
  "a test before the update": {
    body: `private readonly s = new Set<string>(); private readonly t = new Set<string>(); @On() h(${M}) { if (this.s.size >= 2) this.t.add("two"); this.s.add(m.id); }`,
    expected: ["edge-triggered in h: this.s.size >= 2 / this.s.add(m.id)"],
  },
  "an addition only to an existing entry": {
    body: `private readonly votes = new Map<string, Set<string>>(); @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); } @On() h(${M}) { this.votes.get(m.id)?.add(from.id); }`,
    expected: ["edge-triggered in h: this.votes.get(m.id) / this.votes.set(m.id, new Set())"],
  },
  "a flag in an entry that another handler creates": {
    body: `private readonly entries = new Map<string, { open: boolean }>();
      @On() make(${M}) { if (!this.entries.has(m.id)) this.entries.set(m.id, { open: true }); }
      @On() close(${M}) { const e = this.entries.get(m.id); if (e?.open) { e.open = false; this.only.take({ id: m.id }); } }`,
    expected: [
      "edge-triggered in close: e?.open / this.entries.set(m.id, { open: true })",
      "edge-triggered in close: e?.open / this.entries.set(m.id, { open: true })",
    ],
  },
  "a property created with its entry": {
    body: `private readonly entries = new Map<string, { votes?: Set<string> }>(); private readonly done = new Set<string>();
      @On() make(${M}) { if (!this.entries.has(m.id)) this.entries.set(m.id, { votes: new Set() }); }
      @On() ask(${M}) { if (this.entries.get(m.id)?.votes && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "not-monotone in ask: this.entries.get(m.id)?.votes && !this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in ask: this.entries.get(m.id)?.votes && !this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "an element created with its entry": {
    body: `private readonly entries = new Map<string, { names: Set<string> }>(); private readonly done = new Set<string>();
      @On() make(${M}) { if (!this.entries.has(m.id)) this.entries.set(m.id, { names: new Set([m.id]) }); }
      @On() ask(${M}) { if ((this.entries.get(m.id)?.names.size ?? 0) > 0 && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "edge-triggered in ask: (this.entries.get(m.id)?.names.size ?? 0) > 0 && !this.done.has(m.id) / this.entries.set(m.id, { names: new Set([m.id]) })",
      "edge-triggered in ask: (this.entries.get(m.id)?.names.size ?? 0) > 0 && !this.done.has(m.id) / this.entries.set(m.id, { names: new Set([m.id]) })",
    ],
  },
  "a flag that reads as cleared while its entry is absent": {
    body: `private readonly entries = new Map<string, { open: boolean }>(); private readonly done = new Set<string>();
      @On() make(${M}) { if (!this.entries.has(m.id)) this.entries.set(m.id, { open: true }); }
      @On() ask(${M}) { if (!this.entries.get(m.id)?.open && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }
      @On() close(${M}) { if (!this.entries.has(m.id)) this.entries.set(m.id, { open: true }); this.entries.get(m.id)!.open = false; }`,
    expected: [
      "not-monotone in ask: !this.entries.get(m.id)?.open && !this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in ask: !this.entries.get(m.id)?.open && !this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "different messages for the same condition": {
    body: `private readonly a = new Set<string>(); private readonly b = new Set<string>(); private readonly done = new Set<string>();
      @On() left(${M}) { this.a.add(m.id); if (this.b.has(m.id) && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }
      @On() right(${M}) { this.b.add(m.id); if (this.a.has(m.id) && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: "right" }); } }`,
    expected: [
      "edge-triggered in left: this.b.has(m.id) && !this.done.has(m.id) / this.b.add(m.id)",
      "edge-triggered in right: this.a.has(m.id) && !this.done.has(m.id) / this.a.add(m.id)",
      "not-a-join in right: this.done.add(m.id) / this.done.add(m.id)",
    ],
  },
  "a set that is created with one element and gains another": {
    body: `private readonly entries = new Map<string, { names: Set<string> }>(); private readonly done = new Set<string>();
      @On() h(${M}) { let e = this.entries.get(m.id); if (!e) { e = { names: new Set([m.id]) }; this.entries.set(m.id, e); } e.names.add(from.id); if (e.names.size === 1 && !this.done.has(m.id)) { this.done.add(m.id); this.only.take({ id: m.id }); } }`,
    expected: [
      "not-monotone in h: e.names.size === 1 && !this.done.has(m.id) / this.done.add(m.id)",
      "not-monotone in h: e.names.size === 1 && !this.done.has(m.id) / this.only.take({ id: m.id })",
    ],
  },
  "a counter that increases by two": {
    body: `private n = 0; @On() h(${M}) { this.n += 1; this.n += 1; if (this.n === 3) this.only.take({ id: "three" }); } @On() g(${M}) { this.n += 1; if (this.n === 3) this.only.take({ id: "three" }); }`,
    direct: ["h", "g"],
    expected: ['not-monotone in h: this.n === 3 / this.only.take({ id: "three" })'],
  },
  // order-observed
  "the first of a set": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); from.take({ id: [...this.s][0]! }); }`,
    direct: ["h"],
    expected: ["order-observed in h: from.take({ id: [...this.s][0]! }) / this.s"],
  },
  "sends to every entry each time": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { this.s.add(m.id); for (const id of this.s) this.only.take({ id }); }`,
    direct: ["h"],
    expected: ["not-once in h: this.only.take({ id }) / this.s"],
  },
  ...Object.fromEntries(
    [
      [
        "after a loop with an early exit",
        `for (const _ of this.s) return; from.take({ id: m.id });`,
        "not-monotone in h: return; / from.take({ id: m.id })",
      ],
      [
        "through a helper that searches",
        `if (!this.isAny()) from.take({ id: m.id });`,
        "not-monotone in h: !this.isAny() / from.take({ id: m.id })",
      ],
      [
        "counted in a loop",
        `let n = 0; for (const _ of this.s) n += 1; if (n < 3) from.take({ id: m.id });`,
        "not-monotone in h: n < 3 / from.take({ id: m.id })",
      ],
      [
        "recorded in a callback",
        `let is = false; this.s.forEach(() => { is = true; }); if (!is) from.take({ id: m.id });`,
      ],
    ].map(
      ([name = "", body = "", blocker = "order-observed in h: from.take({ id: m.id }) / this.s"]): [string, Case] => [
        `no entries, ${name}`,
        {
          body: `private readonly s = new Set<string>(); private isAny(): boolean { for (const _ of this.s) return true; return false; }
      @On() add(${M}) { this.s.add(m.id); } @On() h(${M}) { ${body} }`,
          direct: ["h"],
          expected: [blocker],
        },
      ],
    ),
  ),
  "one reply if a set is not empty": {
    body: `private readonly votes = new Map<string, Set<string>>(); @On() add(${M}) { ${VOTE} } @On() h(${M}) { const v = this.votes.get(m.id); if (v === undefined) return; for (const _ of v) { from.take({ id: m.id }); return; } }`,
    direct: ["h"],
    expected: ["order-observed in h: from.take({ id: m.id }) / v"],
  },
  "a string in the order of entries": {
    body: `private readonly s = new Set<string>(); private t = ""; @On() h(${M}) { this.s.add(m.id); } @On() g() { this.t = [...this.s].join(); }`,
    expected: ["order-observed in g: this.t = [...this.s].join() / this.s"],
  },
  // timer and opaque
  "setting a timer": {
    body: `private readonly t = timers<"late">(); @On() h(${M}) { this.t.late.set(10, m.id); } @After("late") late(id: string) { this.only.take({ id }); }`,
    expected: ["timer in late: late"],
  },
  "opaque code": {
    body: `private readonly s = new Set<string>(); @On() h(${M}) { try { this.s.add(m.id); } finally { this.s.add("x"); } }`,
    expected: ['opaque in h: try { this.s.add(m.id); } finally { this.s.add("x"); }'],
  },
  "a required entry": {
    body: `private readonly votes = new Map<string, Set<string>>(); @On() open(${M}) { if (!this.votes.has(m.id)) this.votes.set(m.id, new Set()); } @On() h(${M}) { this.votes.get(m.id)!.add(from.id); }`,
    expected: ["opaque in h: this.votes.get(m.id)!.add"],
  },
  "an exception that depends on state": {
    body: `private readonly s = new Set<string>(); private readonly t = new Set<string>(); @On() h(${M}) { this.s.add(m.id); if (this.s.size >= 3) throw new Error("full"); this.t.add(m.id); }`,
    expected: ["not-monotone in h: this.s.size >= 3 / this.t.add(m.id)", 'opaque in h: throw new Error("full");'],
  },
  "a drain": {
    body: `private readonly log = new Map<number, string>(); private next = 0; @On() h(m: { slot: number }) { this.log.set(m.slot, String(m.slot)); while (this.log.has(this.next)) { this.only.take({ id: String(this.next) }); this.next += 1; } }`,
    expected: [
      "state-in-output in h: this.only.take({ id: String(this.next) }) / this.next",
      "not-monotone in h: this.log.has(this.next) / this.next += 1",
    ],
  },
};

describe("refuses code that depends on order", () => {
  testEach(REFUSED);
});

/** Handler bodies and their expected slices, for `sliceStatements.full.test.ts`. */
export const HANDLERS: readonly (readonly [body: string, found: readonly string[]])[] = [
  ["this.votes.set(this.box.label, new Set([[...this.open].join()]));", ["stored-copy"]],
  ["const x = m.id; while (Number(BigInt(x)) + this.next > 1) { this.done.add(x); }", ["this.done.add(x); <- x"]],
  [
    "this.members.at(this.careful(m.id)).tell({ id: this.both(m.value), n: this.epoch + this.next + m.n });",
    [
      "this.members.at(this.careful(m.id)).tell({ id: this.both(m.value), n: this.epoch + this.next + m.n }); <- open = this.careful(m.id) <- next = this.both(m.value) <- n = this.epoch + this.next + m.n",
    ],
  ],
  [
    "this.shared(m.id); for (const o of this.open) { this.votes.get(o)?.add(from.id); } const x1 = from.id;",
    ["this.done.add(id); <- id", "for (const o of this.open) { this.votes.get(o)?.add(from.id); } <- open = this.open"],
  ],
  [
    "const x = (m.list === m.list ? m.id : from.id); const n1 = this.next; this.log.set(m.n, { value: m.id, acks: m.list });",
    [
      "all: const x = (m.list === m.list ? m.id : from.id); const n1 = this.next; this.log.set(m.n, { value: m.id, acks: m.list }); <- m.list.id.n <- next = this.next",
    ],
  ],
  [
    "if (this.old(this.careful(this.careful(from.id)))) return; from.decided({ id: m.list.join() }); let v1 = this.epoch; if (this.open.has(m.id)) v1 += 1;",
    [
      "from.decided({ id: m.list.join() }); let v1 = this.epoch; if (this.open.has(m.id)) v1 += 1; <- m.list.id <- epoch = this.epoch <- isInOpen = this.open.has(m.id)",
    ],
  ],
  [
    "const x = (m.list === m.list ? (this.next++ > 1 ? from.id : m.id) : String(1)); switch (m.item.n) { case 1: this.log.set(m.n, { value: m.id, acks: m.list }); }",
    [
      "const x = (m.list === m.list ? (this.next++ > 1 ? from.id : m.id) : String(1)); switch (m.item.n) { case 1: this.log.set(m.n, { value: m.id, acks: m.list }); } <- m.list.id.item.n <- next = m.list === m.list ? (this.next++ > 1 ? from.id : m.id) : String(1)",
    ],
  ],
  [
    "m.list.forEach((q1) => { this.members.at(this.box.label).tell({ id: from.id, n: this.members.size }); const x2 = m.list.map((x) => x + String(this.epoch)).join(); });",
    ["this.members.at(this.box.label).tell({ id: from.id, n: this.members.size });"],
  ],
  [
    "for (const o of this.open) { if ((!Number(BigInt(m.list.map((x) => x + String(this.epoch)).join())) > 1 && this.done.has(o))) return; this.timers.expire.set(10, m.id); }",
    ["this.timers.expire.set(10, m.id); <- m.id"],
  ],
  [
    'if (this.done.has("x")) return; for (const p1 of this.members) { this.done.add(this.box.label); p1.tell({ id: m.value, n: this.votes.size }); if (this.open.has(p1.id)) return; this.votes.get(p1.id)?.add(p1.id); }',
    [
      "this.done.add(this.box.label); p1.tell({ id: m.value, n: this.votes.size }); <- m.value <- &p1",
      "this.votes.get(p1.id)?.add(p1.id); <- &p1",
    ],
  ],
  [
    "m.list.forEach((q) => { if (this.votes.get(this.box.label) !== undefined) { for (const p1 of this.members) { from.decided({ id: String(m.n), n: this.open.size }); } if (this.open.has(m.id)) return; } }); this.done.add(m.id);",
    [
      "for (const p1 of this.members) { from.decided({ id: String(m.n), n: this.open.size }); } if (this.open.has(m.id)) return; <- m.n.id <- n = this.open.size <- isInOpen = this.open.has(m.id)",
      "this.done.add(m.id); <- m.id",
    ],
  ],
  [
    "this.box.tags = new Set(m.list); if (this.next++ > 1) return; for (const p of this.members) { { this.votes.set(p.id, new Set([p.id])); } from.decided({ id: m.id, n: this.members.size }); if (this.open.has(m.value)) break; }",
    [
      "this.box.tags = new Set(m.list); <- m.list",
      "for (const p of this.members) { { this.votes.set(p.id, new Set([p.id])); } from.decided({ id: m.id, n: this.members.size }); if (this.open.has(m.value)) break; } <- m.id.value <- isInOpen = this.open.has(m.value)",
    ],
  ],
  [
    'this.mixed(m.value); this.members.ids.forEach((q) => this.timers.expire.set(10, q)); if (this.open.has(String(1))) { m.list.forEach((q1) => { this.box.tags.add(m.value); }); } let v2 = m.n; if (Number(BigInt("x")) > 1) v2 += 1;',
    [
      "this.done.add(id); <- id",
      "this.members.ids.forEach((q) => this.timers.expire.set(10, q)); if (this.open.has(String(1))) { m.list.forEach((q1) => { this.box.tags.add(m.value); }); } <- m.list.value <- open = this.open.has(String(1))",
    ],
  ],
  [
    "if ((this.open.has(m.id) && this.done.has([...this.done].filter((x) => this.open.has(x)).join()))) { const p = this.members.at(String(Number(BigInt(this.box.label)))); this.members.ids.forEach((q1) => this.box.label = [...this.open].join()); }",
    ["this.members.ids.forEach((q1) => this.box.label = [...this.open].join()); <- open = [...this.open].join()"],
  ],
  [
    "if (this.open.has(m.id)) { for (const p of this.members) { if (this.next + this.box.part.n > 1) return; } } else { from.decided({ id: m.list.map((x) => x + String(this.epoch)).join(), n: m.n + this.votes.size }); if (this.done.has(from.id)) return; } this.shared(String(m.n));",
    [
      "from.decided({ id: m.list.map((x) => x + String(this.epoch)).join(), n: m.n + this.votes.size }); <- m.list.n <- epoch = m.list.map((x) => x + String(this.epoch)).join()",
      "this.done.add(id); <- id",
    ],
  ],
  [
    "m.list.forEach((q) => { const e1 = { value: from.id, acks: m.list }; }); this.done.add(m.id); { this.done.add([...this.open].join()); for (let i4 = m.n; i4 < 3; i4++) { m.list.forEach((q5) => { this.done.add(q5); }); if (this.old(m.id)) { this.journal.append({ id: m.id }); } } }",
    [
      "this.done.add(m.id); <- m.id",
      "this.done.add([...this.open].join()); <- open = [...this.open].join()",
      "m.list.forEach((q5) => { this.done.add(q5); }); <- m.list",
    ],
  ],
  [
    "if (m.list === m.list) { this.log.set(this.next++, { value: (m.n > 1 ? m.id : String(m.n)), acks: [m.value] }); } else { const n = m.n; for (let i1 = this.next; i1 < 3; i1++) { const x2 = (this.open.has(m.id) ? [...this.open].filter((x) => x > m.id).join() : m.id); this.votes.delete(String(i1)); } }",
    [
      "this.log.set(this.next++, { value: (m.n > 1 ? m.id : String(m.n)), acks: [m.value] }); <- m.n.id.value <- next = this.next++",
      "this.votes.delete(String(i1)); <- i1",
    ],
  ],
  [
    "for (const p of this.members) { this.done.add(p.id); if (this.next > 1) { from.decided({ id: m.id }); } else { this.members.ids.forEach((q1) => this.log.set(this.next, { value: p.id, acks: [m.list.map((x) => x + String(this.epoch)).join()] })); m.list.forEach((q2) => { from.decided({ id: m.id, n: 1 }); }); } if (this.done.has(p.id)) break; }",
    [
      "this.done.add(p.id); <- &p",
      "from.decided({ id: m.id }); <- m.id",
      "this.members.ids.forEach((q1) => this.log.set(this.next, { value: p.id, acks: [m.list.map((x) => x + String(this.epoch)).join()] })); m.list.forEach((q2) => { from.decided({ id: m.id, n: 1 }); }); <- m.list.id <- &p <- next = this.next <- epoch = m.list.map((x) => x + String(this.epoch)).join()",
    ],
  ],
];

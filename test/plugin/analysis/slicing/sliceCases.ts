/** Handler bodies with their expected slices and hoisted operands, or their blockers. */
export const CASES: readonly (readonly [body: string, found: readonly string[], members?: string])[] = [
  // A loop remains upstream if its header has an effect, or its body tests upstream state.
  ["while (this.epoch++ < 3) this.done.add(m.id);", ["this.done.add(m.id);"]],
  ["for (let i = this.epoch++; i < 3; i++) this.done.add(m.id + String(i));", ["this.done.add(m.id + String(i));"]],
  [
    "for (const p of this.members) this.done.add(p.id + String(this.next));",
    ["this.done.add(p.id + String(this.next)); after next = p.id + String(this.next)"],
  ],
  ["for (const p of this.members) if (this.open.has(p.id)) this.done.add(p.id);", ["this.done.add(p.id);"]],
  [
    "for (const p of this.members) { this.done.add(p.id); break; } this.epoch += 1;",
    ["for (const p of this.members) { this.done.add(p.id); break; }"],
  ],
  [
    "for (const p of this.members) { if (p.id === m.id) break; this.done.add(p.id); this.epoch += 1; }",
    ["this.done.add(p.id);"],
  ],
  [
    "for (const x of String(BigInt(m.id))) this.done.add(x); this.epoch += 1;",
    ["for (const x of String(BigInt(m.id))) this.done.add(x); after value = String(BigInt(m.id))"],
  ],
  [
    "do { this.done.add(m.id + String(this.next)); } while (m.n > this.epoch); this.open.clear();",
    ["this.done.add(m.id + String(this.next)); after next = m.id + String(this.next)"],
  ],
  // An early return moves only together with all the code that it skips.
  ["if (this.done.has(m.id)) return; this.done.add(m.id); this.epoch += 1;", ["this.done.add(m.id);"]],
  ["if (m.n > 1) { if (this.done.has(m.id)) return; this.done.add(m.id); } this.epoch += 1;", ["this.done.add(m.id);"]],
  [
    "this.epoch += 1; if (m.n > 1) { this.next += 1; if (this.done.has(m.id)) return; this.done.add(m.id); }",
    ["if (this.done.has(m.id)) return; this.done.add(m.id);"],
  ],
  [
    "if (m.n > 1) { this.next += 1; if (m.n > 2) { this.next += 1; if (this.done.has(m.id)) return; this.done.add(m.id); } } this.epoch += 1;",
    ["this.done.add(m.id);"],
  ],
  [
    "if (this.note(m.id)) this.epoch += 1;",
    ["this.done.add(id);"],
    "private note(id: string): boolean { if (this.done.has(id)) return true; this.done.add(id); return false; }",
  ],
  [
    "if (this.note(m.id) === undefined) this.epoch += 1;",
    ["this.done.add(id);"],
    "private note(id: string): string | undefined { if (this.done.has(id)) return; this.done.add(id); return id; }",
  ],
  [
    "this.note(m.id); this.next += 1;",
    ["this.done.add(id);"],
    "private note(id: string): void { { if (this.done.has(id)) return; this.done.add(id); } this.epoch += 1; }",
  ],
  // A conditionally evaluated expression is not hoisted.
  [
    "this.epoch += 1; if (this.done.has(m.id)) return; from.decided({ id: m.id, n: this.next++ });",
    ["from.decided({ id: m.id, n: this.next++ }); after next = this.next++"],
  ],
  ['this.epoch += 1; this.done.add(this.done.size > 1 ? String(this.next) : "x");', ["conditional"]],
  // A plain field is hoisted all the same, if the test of downstream state could not move otherwise.
  [
    "this.epoch += 1; if (this.done.has(m.id)) return; from.decided({ id: m.id, n: this.next });",
    ["if (this.done.has(m.id)) return; from.decided({ id: m.id, n: this.next }); after next = this.next"],
  ],
  [
    'this.epoch += 1; this.done.add(this.open.has(m.id) ? String(this.done.size) : "x");',
    ['this.done.add(this.open.has(m.id) ? String(this.done.size) : "x"); after isInOpen = this.open.has(m.id)'],
  ],
  // Expressions that read state of both components.
  [
    "this.epoch += 1; this.done.add(String(this.done.size + this.next));",
    ["this.done.add(String(this.done.size + this.next)); after next = this.next"],
  ],
  [
    "this.epoch += 1; this.done.add([...this.open].filter((x) => this.done.has(x)).join());",
    ["this.done.add([...this.open].filter((x) => this.done.has(x)).join()); after open = this.open"],
  ],
  [
    "this.epoch += 1; this.done.add([...this.done].filter((x) => this.open.has(x)).join() + String(this.next));",
    ["mixes done and open: [...this.done].filter((x) => this.open.has(x))"],
  ],
  [
    "this.votes.delete(String((this.done.add(m.id), this.next))); this.epoch += 1;",
    ["this.votes.delete(String((this.done.add(m.id), this.next))); after next = this.next"],
  ],
  [
    "this.done.add(String((this.epoch = m.n))); this.next += 1;",
    ["this.done.add(String((this.epoch = m.n))); after value = String((this.epoch = m.n))"],
  ],
  [
    "this.epoch += 1; this.done.add([...this.open].filter((x) => x > m.id).join());",
    [
      "this.done.add([...this.open].filter((x) => x > m.id).join()); after open = [...this.open].filter((x) => x > m.id).join()",
    ],
  ],
  // An expression that may throw is hoisted, unless the whole handler moves.
  [
    "this.epoch += 1; this.done.add(String(BigInt(m.id)));",
    ["this.done.add(String(BigInt(m.id))); after value = String(BigInt(m.id))"],
  ],
  ["this.done.add(String(BigInt(m.id)));", ["this.done.add(String(BigInt(m.id)));"]],
  [
    "this.done.add(String(BigInt(m.id))); this.epoch += 1;",
    ["this.done.add(String(BigInt(m.id))); after value = String(BigInt(m.id))"],
  ],
  [
    "this.done.add(String(this.next)); this.members.ids.forEach((id) => { this.done.add(String(BigInt(id))); }); this.epoch += 1;",
    [
      "this.done.add(String(this.next)); after next = String(this.next)",
      "this.done.add(String(BigInt(id))); after value = String(BigInt(id))",
    ],
  ],
  [
    "if (this.done.size > 1) for (const p of this.members) this.votes.delete(String(this.next)); this.epoch += 1;",
    ["for (const p of this.members) this.votes.delete(String(this.next)); after next = String(this.next)"],
  ],
  // A helper that a loop header calls is sliced once.
  [
    "while (this.note(m.id)) this.open.add(m.id);",
    ["this.done.add(id);"],
    "private note(id: string): boolean { this.epoch += 1; this.done.add(id); return this.epoch < 3; }",
  ],
  // Callbacks.
  [
    "this.epoch += 1; this.members.ids.forEach((id) => this.done.add(id));",
    ["this.members.ids.forEach((id) => this.done.add(id));"],
  ],
  ["this.epoch += 1; this.members.ids.forEach((id) => this.done.add(id + String(this.next)));", ["reads"]],
  ["if ([m.id].some((id) => { this.done.add(id); return id === m.value; })) this.epoch += 1;", ["this.done.add(id);"]],
  // Variables.
  [
    "const n = this.next++; this.done.add(m.id + String(n)); from.decided({ id: m.id, n });",
    ["const n = this.next++; this.done.add(m.id + String(n)); from.decided({ id: m.id, n }); after next = this.next++"],
  ],
  ["const n = this.next++; this.epoch = n; from.decided({ id: m.id, n });", ["from.decided({ id: m.id, n });"]],
  [
    "let n = 0; if (this.open.has(m.id)) n = 1; from.decided({ id: m.id, n }); this.epoch = n;",
    ["from.decided({ id: m.id, n });"],
  ],
  [
    "const x = m.n; const y = x + 1; this.done.add(String(y)); this.epoch += 1;",
    ["const x = m.n; const y = x + 1; this.done.add(String(y));"],
  ],
  [
    "const x = m.n; this.epoch += x; const y = x + 1; this.done.add(String(y));",
    ["const y = x + 1; this.done.add(String(y));"],
  ],
  ["const x = this.next; if (x > 1) return; this.done.add(m.id); this.epoch += 1;", ["this.done.add(m.id);"]],
  ["const x = m.n; this.done.add(m.id); this.epoch += 1;", ["this.done.add(m.id);"]],
  [
    "this.done.add(m.id); this.votes.delete(m.id); const x = m.n; this.epoch += 1;",
    ["this.done.add(m.id); this.votes.delete(m.id);"],
  ],
  ["const { n, value } = m; this.done.add(value); this.epoch += 1;", ["const { n, value } = m; this.done.add(value);"]],
  [
    "const x = m.value; this.done.add(x); const y = x + m.id; this.epoch += 1;",
    ["const x = m.value; this.done.add(x); const y = x + m.id;"],
  ],
  [
    'const was = this.votes.delete(m.id); this.done.add(was ? m.id + String(this.next) : "x"); const y = m.n; this.epoch += y;',
    [
      'this.done.add(was ? m.id + String(this.next) : "x"); after next = was ? m.id + String(this.next) : "x"',
      "inner-name",
    ],
  ],
  [
    "const who = from; this.epoch += 1; from.decided({ id: m.id }); who.decided({ id: m.id });",
    ["from.decided({ id: m.id });", "who.decided({ id: m.id });"],
  ],
  [
    "for (const p of this.members) { this.epoch += 1; this.log.set(m.n, { value: p.id, acks: [] }); p.tell({ id: m.id, n: 1 }); }",
    ["this.log.set(m.n, { value: p.id, acks: [] }); p.tell({ id: m.id, n: 1 });"],
  ],
  [
    "const a = { n: 1 }; const b = [a]; this.epoch += 1; this.done.add(String(this.next + b.indexOf(a))); for (const x of b) this.done.add(String(x.n + a.n)); this.epoch += 1;",
    [
      "this.done.add(String(this.next + b.indexOf(a))); for (const x of b) this.done.add(String(x.n + a.n)); after next = String(this.next + b.indexOf(a))",
    ],
  ],
  // A captured object must not be stored downstream under any alias.
  [
    'const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; let alias = { value: "", acks: ["x"] }; if (m.n > 1) alias = entry; this.log.set(m.n, alias);',
    ["stored-copy"],
  ],
  [
    "const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; [entry].forEach((one) => { this.log.set(m.n, one); });",
    ["stored-copy"],
  ],
  [
    "const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; this.note(m.n, entry);",
    ["stored-copy"],
    "private note(n: number, one: { value: string; acks: string[] }): void { this.log.set(n, one); }",
  ],
  [
    "const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; const all = new Map<number, { value: string; acks: string[] }>(); all.set(1, entry); this.log.set(m.n, all.get(1)!);",
    ["stored-copy"],
  ],
  [
    'const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; const n = entry.acks.length; this.log.set(n, { value: "", acks: [] });',
    ['const n = entry.acks.length; this.log.set(n, { value: "", acks: [] });'],
  ],
  [
    "const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; const ids = new Set<string>(); ids.add(entry.value); this.votes.set(m.id, ids);",
    ["const ids = new Set<string>(); ids.add(entry.value); this.votes.set(m.id, ids);"],
  ],
  [
    "const entry = { value: m.value, acks: [from.id] }; this.epoch += entry.acks.length; this.log.delete(entry.acks.length);",
    ["this.log.delete(entry.acks.length);"],
  ],
  // Blocks and branches.
  ["if (this.open.has(m.id)) this.done.add(m.id); else this.epoch += 1;", ["this.done.add(m.id);"]],
  [
    'if (this.done.has(m.id)) this.done.add("x"); else this.done.add(m.id); this.epoch += 1;',
    ['if (this.done.has(m.id)) this.done.add("x"); else this.done.add(m.id);'],
  ],
  ["{ this.done.add(m.id); } this.epoch += 1;", ["{ this.done.add(m.id); }"]],
  ["{ this.done.add(m.id); this.epoch += 1; }", ["this.done.add(m.id);"]],
  ["if (m.n > 1) { { this.done.add(m.id); } this.epoch += 1; }", ["{ this.done.add(m.id); }"]],
  ["for (const p of this.members) { { this.done.add(p.id); } this.epoch += 1; }", ["{ this.done.add(p.id); }"]],
  ["switch (m.n) { case 1: this.done.add(m.id); break; default: this.epoch += 1; }", ["this.done.add(m.id);"]],
  // Helpers.
  [
    "this.note(m.id); this.epoch += 1;",
    ["this.done.add(id + String(this.next)); after next = id + String(this.next)"],
    "private note(id: string): void { this.done.add(id + String(this.next)); }",
  ],
  [
    "if (this.note(m.id)) from.decided({ id: m.id }); this.epoch += 1;",
    ["from.decided({ id: m.id });"],
    "private note(id: string): boolean { return this.open.has(id); }",
  ],
  [
    "this.done.add(this.note(m.id)); this.epoch += 1;",
    ["this.done.add(this.note(m.id)); after next = this.note(m.id)"],
    "private note(id: string): string { this.next += 1; return id + String(this.next); }",
  ],
  [
    "this.done.add(this.note(m.id)); this.epoch += 1;",
    ["this.done.add(this.note(m.id)); after value = this.note(m.id)"],
    "private note(id: string): string { return String(BigInt(id)); }",
  ],
  [
    "this.log.set(this.epoch, { value: this.note(m.id), acks: [] }); this.open.clear();",
    [
      "this.log.set(this.epoch, { value: this.note(m.id), acks: [] }); after epoch = this.epoch after value = this.note(m.id)",
    ],
    "private note(id: string): string { this.next += 1; return id + String(this.next); }",
  ],
  [
    "this.done.add(this.note(m.id)); this.epoch += 1;",
    ["this.done.add(this.note(m.id)); after open = this.note(m.id)"],
    'private note(id: string): string { if (this.open.has(id)) throw new Error("x"); return id; }',
  ],
];

/** Other ways to write the fixtures with an executor. Each variant replaces some text in one of them. */
import { readFixture, type Fixture } from "../../support/fixtures.ts";

type Replacement = readonly [from: string | RegExp, to: string];

export interface Variant {
  readonly fixture: string;
  readonly replacements: readonly Replacement[];
}

export function sourcesOfVariant(name: string, { fixture, replacements }: Variant): Pick<Fixture, "name" | "files"> {
  const { files } = readFixture(fixture);
  const text = replacements.reduce((before, [from, to]) => {
    const after = before.replace(from, to);
    if (after === before) throw new Error(`${fixture} has no ${String(from)}.`);
    return after;
  }, files["protocol.ts"] ?? "");
  const protocol = text.replace(
    /^import .*/m,
    'import { Ask, Durable, On, OnRecover, peers, Role, type Ref } from "riven";',
  );
  return { name: name.replaceAll(/\W+/g, "-"), files: { ...files, "protocol.ts": protocol } };
}

const variantOf =
  (fixture: string) =>
  (...replacements: readonly Replacement[]): Variant => ({ fixture, replacements });
const leader = variantOf("raft-leader-resolves-promises");
const follower = variantOf("raft-follower-with-snapshots");
const total = variantOf("request-with-a-held-total");

const member = (text: string): Replacement => [/\}\s*$/, `${text}\n}`];
/** Replaces the code with which the leader applies an entry and answers its request. */
const applying = (text: string): Replacement => [
  /const \{ index, key, text \}[^]*?waiting.delete\(index\);/,
  `const index = this.applied++; ${text}`,
];
const answering = (text: string): Replacement => ["this.waiting.get(index)?.(value.length);", text];
const waiting = (text: string): Replacement => [/return new Promise.*/, text];
const reading = (text: string): Replacement => ['return this.data.get(key) ?? "";', text];
const installing = (text: string): Replacement => [/this.data.clear\(\);\s*for.*/, text];
const listing = (text: string): Replacement => [/\[\.\.\.this.data\].sort.*?1\)\)/, text];
const ASYNC: Replacement = ["@Ask() write", "@Ask() async write"];
const PROMISE = "new Promise<number>((resolve) => this.waiting.set(entry.index, resolve))";
const APPLY = member(`private apply(entry: Entry): number {
  const value = (this.data.get(entry.key) ?? "") + entry.text;
  this.data.set(entry.key, value);
  return value.length;
}`);
const WAITERS: readonly Replacement[] = [
  [
    "(length: number) => void>",
    "{ resolve: (length: number) => void; reject: (error: Error) => void; timer?: ReturnType<typeof setTimeout> }>",
  ],
  member(`@On() deposed(_: { term: number }): void {
    for (const { reject } of this.waiting.values()) reject(new Error("not the leader"));
  }`),
];
const WITH_REJECT = waiting(
  "return new Promise((resolve, reject) => { this.waiting.set(entry.index, { resolve, reject }); });",
);
const AS_RECORD: readonly Replacement[] = [
  ["readonly data = new Map<string, string>()", "data: Record<string, string> = {}"],
  [/this.data.get\(key\)/g, "this.data[key]"],
  [/this.data.set\(key, value\)/g, "this.data[key] = value"],
];

export const ACCEPTED: { readonly [name: string]: Variant } = {
  "a helper, and waiters that a deposed leader rejects": leader(
    APPLY,
    ...WAITERS,
    WITH_REJECT,
    applying(`
    const entry = this.log[index]!;
    const result = this.apply(entry);
    const waiter = this.waiting.get(index);
    if (waiter !== undefined) { this.waiting.delete(index); waiter.resolve(result); }`),
  ),
  "waiters with a timeout": leader(
    APPLY,
    ...WAITERS,
    waiting(`return new Promise((resolve, reject) => {
      const timer = setTimeout(() => { this.waiting.delete(entry.index); reject(new Error("late")); }, 100);
      this.waiting.set(entry.index, { resolve, reject, timer });
    });`),
    applying(`
    const entry = this.log[index]!;
    if (!entry) break;
    const result = this.apply(entry);
    const waiter = this.waiting.get(index);
    if (!waiter) continue;
    clearTimeout(waiter.timer);
    waiter.resolve(result);`),
  ),
  "an entry that no variable holds": leader(
    APPLY,
    applying("const result = this.apply(this.log[index]!); this.waiting.get(index)?.(result);"),
  ),
  "a helper inside the call of the resolver": leader(
    APPLY,
    applying(`
    const entry = this.log[index]!;
    const resolve = this.waiting.get(index);
    if (entry && resolve) resolve(this.apply(entry));`),
  ),
  "properties of the entry": leader(
    applying(`
    const entry = this.log[index]!;
    const value = (this.data.get(entry.key) ?? "") + entry.text;
    this.data.set(entry.key, value);
    this.waiting.get(entry.index)?.(value.length);`),
  ),
  "a helper that destructures and answers": leader(
    applying("this.apply(this.log[index]!);"),
    member(`private apply({ index, key, text }: Entry): void {
    this.data.set(key, (this.data.get(key) ?? "") + text);
    const resolve = this.waiting.get(index);
    this.waiting.delete(index);
    resolve?.(this.data.get(key)?.length ?? 0);
  }`),
  ),
  "a helper that answers": leader(
    answering("this.respond(index, value.length);"),
    member("private respond(index: number, length: number): void { this.waiting.get(index)?.(length); }"),
  ),
  "a record as the reply": leader(
    ["Promise<number>", "Promise<{ index: number; value: string; applied: number }>"],
    ["(length: number)", "(result: { index: number; value: string; applied: number })"],
    answering("this.waiting.get(index)?.({ index, value, applied: this.applied });"),
  ),
  "an awaited promise": leader(ASYNC, waiting(`return await ${PROMISE};`)),
  "two requests that may commit at once": leader(
    [
      /@Ask\(\) write(.*)/,
      `@Ask() async write$1 return this.propose(m); }
      @Ask() touch(m: { key: string }): Promise<number> { return this.propose({ key: m.key, text: "" }); }
      private propose$1`,
    ],
    waiting(`const done = ${PROMISE}; this.advance(); return done;`),
    ["while (2 * ", "this.advance(); } private advance(): void { while (1 + 2 * "],
  ),
  "a union of commands": leader(
    [
      "interface Entry { index: number; key: string; text: string }",
      `type Command = { op: "put"; key: string; text: string } | { op: "drop"; key: string } | { op: "get"; key: string };
    interface Entry { index: number; command: Command }`,
    ],
    ["m: { key: string; text: string }", "m: { command: Command }"],
    ["key: m.key, text: m.text", "command: m.command"],
    applying(
      "const entry = this.log[index]!; const result = this.apply(entry.command); this.waiting.get(index)?.(result);",
    ),
    member(`private apply(command: Command): number {
      switch (command.op) {
        case "put": this.data.set(command.key, command.text); return 1;
        case "drop": return this.data.delete(command.key) ? 1 : 0;
        case "get": return this.data.get(command.key)?.length ?? -1;
      }
    }`),
  ),
  "a loop over the committed entries": leader(
    APPLY,
    applying(`for (const entry of this.log.slice(index, this.applied)) {
    const result = this.apply(entry); this.waiting.get(entry.index)?.(result); }`),
  ),
  "a queue of entries": leader(
    APPLY,
    applying(
      "const entry = this.log.shift(); if (!entry) break; const result = this.apply(entry); this.waiting.get(entry.index)?.(result);",
    ),
  ),
  "a command beside its resolver": leader(
    APPLY,
    ["(length: number) => void>", "{ entry: Entry; resolve: (length: number) => void }>"],
    ["entry.index, resolve)", "entry.index, { entry, resolve })"],
    applying(
      "const waiter = this.waiting.get(index); if (!waiter) break; this.waiting.delete(index); waiter.resolve(this.apply(waiter.entry));",
    ),
  ),
  "a stored record as the reply": leader(
    ["Promise<number>", "Promise<{ text: string } | undefined>"],
    ["(length: number)", "(old: { text: string } | undefined)"],
    ["Map<string, string>", "Map<string, { text: string }>"],
    [/(read\(.*\)): string/, "$1: { text: string } | string"],
    applying(
      "const { key, text } = this.log[index]!; const old = this.data.get(key); this.data.set(key, { text }); this.waiting.get(index)?.(old);",
    ),
  ),
  "a helper that counts the applied entries": leader(
    applying("const result = this.apply(this.log[index]!); this.waiting.get(index)?.(result);"),
    APPLY,
    ["return value.length;", "this.applied = entry.index + 1; $&"],
  ),
  "a follower that passes the entry to a helper": follower(
    [/const \{ client, key, text \}[^]*?value.length \}\);/, "this.apply(entry);"],
    member(`private apply(entry: Entry): void {
      switch (entry.text) {
        case "": this.data.clear(); break;
        default: this.data.set(entry.key, entry.text);
      }
      this.clients.at(entry.client).applied({ key: entry.key, length: this.data.get(entry.key)?.length ?? 0 });
    }`),
  ),
  "a snapshot in a variable": follower([
    /if \(m.term === this.term\) from.image.*/,
    `if (m.term !== this.term) return;
    const pairs: [string, string][] = [];
    for (const key of [...this.data.keys()].sort()) pairs.push([key, this.data.get(key) ?? ""]);
    from.image({ index: this.applied, pairs });`,
  ]),
  "a follower whose state machine is a class": follower(
    installing("this.data.restore(m.pairs);"),
    listing("this.data.pairs()"),
    ["new Map<string, string>()", "new Store()"],
    [
      "interface Entry",
      `class Store {
      private readonly values = new Map<string, string>();
      get(key: string): string | undefined { return this.values.get(key); }
      set(key: string, value: string): void { this.values.set(key, value); }
      restore(pairs: [string, string][]): void { this.values.clear(); for (const [key, value] of pairs) this.values.set(key, value); }
      pairs(): [string, string][] { return [...this.values].sort((a, b) => (a[0] < b[0] ? -1 : 1)); }
    }
    interface Entry`,
    ],
  ),
  "a helper that clears for some commands": leader(
    applying("const result = this.apply(this.log[index]!); this.waiting.get(index)?.(result);"),
    APPLY,
    ["const value =", 'if (entry.text === "") { this.data.clear(); return 0; } $&'],
  ),
  "a snapshot that is merged": follower(["this.data.clear();", ""]),
  "a durable log": leader(["private readonly log: Entry[]", "@Durable() private readonly log: Entry[]"]),
  "a leader with a record": leader(...AS_RECORD),
  "a read that returns early or throws": leader(
    reading(`
    if (this.applied < this.log.length) throw new Error("behind");
    if (key === "") return "none";
    const value = this.data.get(key);
    if (value === undefined) throw new RangeError(key);
    if (value.length > 2) return key;
    return value;`),
  ),
  "a read before an upstream write": leader(
    reading("const value = this.data.get(key); this.copies.delete(-1); return value ?? key;"),
  ),
  "an async read in a helper": leader(
    [/read\((.*)\): string/, "async read($1): Promise<string>"],
    reading("return this.find(key);"),
    member('private find(key: string): string { this.copies.delete(-1); return this.data.get(key) ?? ""; }'),
  ),
  "requests that count and list": leader(
    member(`
    @Ask() size(): { applied: number; keys: number } { return { applied: this.applied, keys: this.data.size }; }
    @Ask() keys(): string[] { if (this.applied === 0) return []; return [...this.data.keys()].sort(); }`),
  ),
  "a state machine in a class": leader(
    [
      "interface Entry",
      `class Store {
      private readonly values = new Map<string, { text: string }>();
      get(key: string): string | undefined { return this.values.get(key)?.text; }
      apply({ key, text }: Entry): number {
        if (text === "") return Number(this.values.delete(key));
        this.values.set(key, { text });
        return text.length;
      }
    }
    interface Entry`,
    ],
    ["new Map<string, string>()", "new Store()"],
    applying(
      "const entry = this.log[index]!; if (!entry) break; const result = this.data.apply(entry); this.waiting.get(index)?.(result);",
    ),
  ),
  "a command in the log that clears": follower([
    "const value =",
    'if (text === "") { this.data.clear(); continue; } const value =',
  ]),
  "a follower with helpers": follower(
    APPLY,
    [
      /const \{ client, key, text \}[^]*?value.length \}\);/,
      "this.clients.at(entry.client).applied({ key: entry.key, length: this.apply(entry) });",
    ],
    installing("this.restore(m.pairs);"),
    listing("this.pairs()"),
    member(`private restore(pairs: [string, string][]): void { this.data.clear(); pairs.forEach(([key, value]) => { this.data.set(key, value); }); }
    private pairs(): [string, string][] { return Array.from(this.data.entries()).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0)); }`),
  ),
  "a follower that answers requests": follower(
    [/@On\(\) install(.*): void/, "@Ask() install$1: boolean"],
    ["<= this.applied) return;", "<= this.applied) return false;"],
    installing("$& return true;"),
    [
      /@On\(\) snapshot[^]*from.image\((.*)\);/,
      "@Ask() snapshot(m: { term: number }): { index: number; pairs: [string, string][] } | null { if (m.term !== this.term) return null; return $1;",
    ],
  ),
  "a durable follower with an election timer": follower(
    ["private term", "private timer?: ReturnType<typeof setTimeout>; @Durable() private term"],
    ["private timer?", "@OnRecover() resume(): void { this.timer = setTimeout(() => { this.term++; }, 100); } $&"],
    ["private readonly log", "@Durable() $&"],
    ["if (!ok) return;", "$& clearTimeout(this.timer); this.timer = setTimeout(() => { this.term++; }, 100);"],
  ),
  "a follower with a record": follower(
    ...AS_RECORD,
    ["this.data.clear()", "this.data = {}"],
    ["[...this.data]", "Object.entries(this.data)"],
  ),
  "a snapshot that replaces the map": follower(["readonly data", "data"], installing("this.data = new Map(m.pairs);")),
  "a snapshot that replaces the record": follower(
    installing("this.data = Object.fromEntries(m.pairs);"),
    ...AS_RECORD,
    ["[...this.data]", "Object.entries(this.data)"],
  ),
  "a reply that depends on the total": total(["return true;", "return this.sum > 2;"]),
  "a request without a result": total(
    [/pay(.*): boolean/, "async pay$1: Promise<void>"],
    ["return false", "return"],
    ["return true;", ""],
  ),
};

export const REFUSED: { readonly [name: string]: Variant } = {
  "a result that the asked handler uses": leader(ASYNC, waiting(`return 1 + (await ${PROMISE});`)),
  "a result that a callback uses": leader(
    waiting(`const done = ${PROMISE}; void done.then((n) => this.copies.delete(n)); return done;`),
  ),
  "a promise that is returned after a wait": leader(
    ASYNC,
    waiting(`const done = ${PROMISE}; await new Promise((wake) => setTimeout(wake, 5)); return done;`),
  ),
  "a promise that a retry shares": leader(
    member(
      "private last: Promise<number> | undefined; @Ask() retry(): Promise<number> | number { return this.last ?? 0; }",
    ),
    waiting(`return (this.last = ${PROMISE});`),
  ),
  "a rejection by the state machine": leader(
    ...WAITERS,
    WITH_REJECT,
    answering(`const waiter = this.waiting.get(index);
    if (value.length > 2) waiter?.reject(new RangeError(key)); else waiter?.resolve(value.length);`),
  ),
  "a helper whose result is compared too": leader(
    applying("const n = this.apply(this.log[index]!); this.waiting.get(index)?.(n); if (n > 9) break;"),
    APPLY,
    ["return value.length;", "this.applied = entry.index + 1; $&"],
  ),
  "a wrapped resolver": leader(
    waiting("return new Promise((resolve) => this.waiting.set(entry.index, (n) => resolve(n + 1)));"),
  ),
  "one result for several resolvers": leader(
    answering("for (const resolve of this.waiting.values()) resolve(value.length);"),
  ),
  "a result that decides whether to answer": leader(
    answering('if (value !== "") this.waiting.get(index)?.(value.length);'),
  ),
  "a result that stays upstream too": leader(answering("$& this.copies.delete(value.length);")),
  "a wait before the answer": leader(
    [/@On\(\) stored(.*)void/, "@On() async stored$1Promise<void>"],
    answering("await new Promise((wake) => setTimeout(wake, 5)); $&"),
  ),
  "an answer in a timer": leader(answering("setTimeout(() => { $& }, 5);")),
  "an operand that changes before the answer": leader(
    answering("this.applied++; this.waiting.get(index)?.(value.length + this.applied);"),
  ),
  "a helper that changes the answer": leader(
    answering("this.respond(index, value.length);"),
    member("private respond(index: number, n: number): void { this.waiting.get(index)?.(n + 1); }"),
  ),
  "a reply that a later entry changes": leader(
    ["Promise<number>", "Promise<string[]>"],
    ["(length: number)", "(texts: string[])"],
    ["Map<string, string>", "Map<string, string[]>"],
    reading("return key;"),
    applying(
      "const { key, text } = this.log[index]!; const texts = this.data.get(key) ?? []; texts.push(text); this.data.set(key, texts); this.waiting.get(index)?.(texts);",
    ),
  ),
  "a request that another handler calls": leader(
    member("@Ask() length(m: { key: string }): number { this.copies.delete(this.read(m).length); return 0; }"),
  ),
  "a read inside try": leader(reading('try { return this.data.get(key)!.trim(); } catch { return "none"; }')),
  "a read that decides an upstream write": leader(
    reading('if (this.data.has(key)) return "yes"; this.applied++; return "no";'),
  ),
  "a command that copies between keys": follower(["this.data.get(key)", "this.data.get(text)"]),
  "a snapshot in insertion order": follower(listing("[...this.data]")),
  "a limit on the number of entries": follower(["this.data.set(key, value);", "if (this.data.size < 2) $&"]),
  "a durable executor": follower(["private readonly data", "@Durable() $&"]),
};

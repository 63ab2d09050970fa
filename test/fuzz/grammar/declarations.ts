/**
 * The declarations that productions refer to. A program contains those that it mentions, in this order. Where a name has
 * several declarations, the program's variant selects one, and the first is the plainest.
 */
type Declarations = Readonly<Record<string, string | readonly string[]>>;

function failure(statements: string): string {
  return `class Failure extends Error {
    constructor(readonly all: number[]) { super("failed"); ${statements} }
    get code(): number { return this.all.length; }
    keyFor(key: string): string { return key; }
  }`;
}

function missing(statements: string): string {
  return `class Missing extends Failure {
    constructor(all: number[]) { super(all); ${statements} }
    override get code(): number { return -1; }
    override keyFor(_: string): string { return "a"; }
  }`;
}

export const MODULE: Declarations = {
  randomUUID: 'import { randomUUID } from "node:crypto";',
  createHash: 'import { createHash } from "node:crypto";',
  createHmac: 'import { createHmac } from "node:crypto";',
  randomBytes: 'import { randomBytes } from "node:crypto";',
  randomInt: 'import { randomInt } from "node:crypto";',
  timingSafeEqual: 'import { timingSafeEqual } from "node:crypto";',
  logger: "export const logger = sink(console);",
  Entry: "interface Entry { name: string; count: number; tags: string[]; note?: string }",
  LIMIT: [
    "const LIMIT: number = 2;",
    "export const LIMIT = [1, 2].length;",
    "let LIMIT = 0; for (const x of [1, 2]) LIMIT += x;",
  ],
  PREFIX: 'export const PREFIX: string = "p";',
  PATTERN: ["const PATTERN = /a/;", "const PATTERN = /a/g;"],
  NAMES: 'const NAMES = ["a", "c"];',
  TABLE: [
    "const TABLE: Record<string, number> = { a: 1, b: 2 };",
    "const TABLE: Record<string, number> = Object.freeze({ a: 1 });",
  ],
  SETTINGS: [
    "const SETTINGS = { base: 2, get scaled(): number { return this.base * 2; } };",
    "const SETTINGS = { base: 2, get scaled(): number { return this.base++; } };",
  ],
  Level: "enum Level { Low, High = Low + 2 }",
  Colour: 'enum Colour { Red = "a" }',
  Names: 'namespace Names { const mark = "n"; export function prefixed(key: string): string { return mark + key; } }',
  identity: "export function identity<T>(x: T): T { return x; }",
  // A promise that an exception leaves unawaited must not end the process.
  handled: "function handled<T>(promise: Promise<T>): Promise<T> { promise.catch(() => {}); return promise; }",
  second: "export function second(_: string, y: string): string { return y; }",
  orDefault: 'export const orDefault = (key = "b"): string => key;',
  double: "const double = (x: number): number => x * 2;",
  adder: "function adder(total: number): (x: number) => number { return (x) => (total += x); }",
  sum: "function sum(...all: number[]): number { let total = 0; for (const x of all) total += x; return total; }",
  depth: "function depth(n: number): number { return n > 0 ? depth(n - 1) + 1 : 0; }",
  hash: "export function hash(text: string): number { let h = 0; for (let i = 0; i < text.length; i++) h = (h * 31 + text.charCodeAt(i)) >>> 0; return h; }",
  shard: 'export function shard(key: string): string { return key === "c" ? "a" : key; }',
  trusted: "export const trusted = pure((key: string): string => String(key).slice(0, 1));",
  tagged: 'export const tagged = injective((key: string): string => "t" + key);',
  Item: [
    "class Item { count = 0; tags: string[] = []; constructor(public name: string) {} raise(by: number): number { return (this.count += by); } }",
    "class Item { count = 0; tags: string[] = []; constructor(public name: string) {} raise = (by: number): number => (this.count += by); }",
  ],
  newEntry: [
    "function newEntry(name: string): Entry { return { name, count: 0, tags: [] }; }",
    "function newEntry(name: string): Entry { return new (class { count = 0; tags: string[] = []; constructor(public name: string) {} })(name); }",
  ],
  Shelf: `class Shelf {
    step = 1;
    readonly hats: Record<string, number> = {};
    constructor(public coats = new Map<string, number>()) {}
    get view(): Map<string, number> { return this.coats; }
    bump(key: string): this { this.coats.set(key, (this.coats.get(key) ?? 0) + this.step); return this; }
    readonly put = (key: string, value: number): void => { this.hats[key] = value; };
  }`,
  Clerk: `class Clerk {
    constructor(readonly shelf: Shelf, private readonly owner: { countOf(key: string): number }) {}
    count(key: string): number { return this.owner.countOf(key) + (this.shelf.hats[key] ?? 0); }
  }`,
  DEFAULT_ENTRY: 'const DEFAULT_ENTRY = newEntry("d");',
  Meter: `class Meter {
    static unit = 1;
    static { Meter.unit += 1; }
    #total: number;
    constructor(start: number) { this.#total = start; }
    get total(): number { return this.#total; }
    set total(total: number) { this.#total = total; }
    add(x: number): number { return (this.#total += x); }
  }`,
  Label: [
    "class Label { constructor(readonly of: Entry) {} toString(): string { return this.of.name; } toJSON(): unknown { return this.of.tags; } }",
    "class Label { constructor(readonly of: Entry) {} valueOf(): number { return this.of.count; } toJSON(): undefined {} }",
    "class Label { constructor(readonly of: Entry) {} toString(): string { return String(this.of.count++); } }",
  ],
  Refusal: `class Refusal extends Error {
    constructor(readonly code: number) { super("refused"); Object.setPrototypeOf(this, new.target.prototype); Error.captureStackTrace(this); }
  }`,
  Failure: [
    failure("Object.setPrototypeOf(this, Failure.prototype);"),
    failure("Object.setPrototypeOf(this, new.target.prototype); this.name = new.target.name;"),
    failure("this.name = this.constructor.name; Object.setPrototypeOf(this, Failure.prototype);"),
    failure("Object.setPrototypeOf(this, (() => new.target)().prototype);"),
  ],
  Missing: [
    missing("Object.setPrototypeOf(this, Missing.prototype);"),
    missing("Object.setPrototypeOf(this, new.target.prototype); this.name = this.constructor.name;"),
    missing("if (all.length > 1) Object.setPrototypeOf(this, Missing.prototype);"),
    missing(
      "this.name = this.keyFor(this.name); Object.setPrototypeOf(this, Missing.prototype); this.name += this.code;",
    ),
    missing(""),
  ],
  Expired: [
    "class Expired extends Missing { override keyFor(key: string): string { return super.keyFor(key) + key; } }",
    'class Expired extends Missing { constructor(all: number[]) { super(all); Object.setPrototypeOf(this, Expired.prototype); } override keyFor(): string { return "b"; } }',
  ],
  Gauge: `class Gauge extends Meter {
    constructor(start: number, private readonly history: number[]) { super(start); }
    override add(x: number): number { this.history.push(x); return super.add(x); }
  }`,
};

function field(name: string, type: string, ...initial: readonly string[]): Declarations {
  return { [name]: initial.map((value) => `private ${name}: ${type} = ${value};`) };
}

export const MEMBERS: Declarations = {
  clients: "private readonly clients = peers(() => Client);",
  trail: "private readonly trail = journal<{ site: number; value: unknown }>();",
  alarms: 'private readonly alarms = timers<"due">(); @After("due") fired(key: string): void {}',
  node: "private readonly node = self();",
  hits: "private hits = 0;",
  metrics: "private readonly metrics = { seen: 0, most: 0 };",
  prefix: ['private readonly prefix: string = "a";', "private readonly prefix = PREFIX + LIMIT;"],
  limit: [
    "private limit = 2;",
    "constructor(private limit: number = 3) {}",
    "private limit: number; constructor(make: () => number = () => LIMIT) { this.limit = make(); }",
    "private limit: number; constructor() { this.limit = LIMIT + 1; }",
    "private limit = 2; constructor() { console.log(new.target.name, `${this.constructor.name}!`); }",
    'private limit = 2; constructor() { if ((new.target as unknown) === Meter) throw new Error("abstract"); }',
  ],
  ...field("weights", "Map<string, number>", 'new Map([["a", 1], ["b", 2]])'),
  ...field("fallback", "Entry", 'newEntry("f")', "DEFAULT_ENTRY"),
  ...field(
    "counts",
    "Map<string, number>",
    "new Map()",
    'new Map([["a", 1]])',
    "new Map(this.weights)",
    "this.weights",
  ),
  ...field("seen", "Set<string>", "new Set()", "new Set(NAMES)"),
  ...field("done", "Set<string>", "new Set()", "this.seen"),
  ...field("scores", "Record<string, number>", "{}", "{ a: 1 }", "{ ...TABLE }"),
  ...field(
    "rack",
    "{ coats: Map<string, number>; hats: Record<string, number> }",
    "{ coats: new Map(), hats: {} }",
    "{ coats: this.counts, hats: { b: 1 } }",
  ),
  ...field("shelf", "Shelf", "new Shelf()", "new Shelf().bump(PREFIX)", "new Shelf(this.counts)"),
  ...field(
    "spare",
    "Shelf",
    "new Shelf()",
    "this.shelf",
    "LIMIT > 1 ? this.shelf : new Shelf()",
    "new Shelf(this.shelf.coats)",
  ),
  clerk: [
    "private readonly clerk: Clerk = new Clerk(this.shelf, { countOf: (key) => this.countOf(key) });",
    "private readonly clerk: Clerk = new Clerk(new Shelf(), this); /* this.countOf */",
    "private readonly clerk: Clerk = new Clerk(this.spare, this); /* this.countOf */",
  ],
  ...field("items", "Map<string, Item>", "new Map()", 'new Map([["a", new Item("a")]])'),
  ...field(
    "entries",
    "Map<string, Entry>",
    "new Map()",
    'new Map([["a", newEntry("a")], ["b", newEntry("b")]])',
    "new Map(NAMES.map((name) => [name, newEntry(name)]))",
    "new Map(NAMES.map((name) => [name, this.fallback]))",
    '((tags: string[]) => new Map(["a", "b"].map((name) => [name, { name, count: 0, tags }])))([])',
  ),
  ...field("archive", "Map<string, Entry>", "new Map()", "new Map(this.entries)"),
  ...field(
    "lists",
    "Map<string, number[]>",
    "new Map()",
    'new Map([["a", [1]], ["b", []]])',
    '((list: number[]) => new Map([["a", list], ["b", list]]))([1])',
  ),
  ...field("nested", "Map<string, Map<string, number>>", "new Map()", 'new Map([["a", new Map([["b", 1]])]])'),
  members: ["private readonly members = new GrowSet<string>();", "private readonly members = new GrowSet(NAMES);"],
  votes: "private readonly votes = new Tally<string>();",
  once: "private readonly once = new Once();",
  highest: "private readonly highest = new GrowMap<string, MaxReg<number>>(() => new MaxReg<number>(0));",
  shares: "private readonly shares = new GrowMap<string, Counter>(() => new Counter());",
  ...field("callbacks", "Map<string, (x: number) => number>", "new Map()"),
  ...field("faults", "Map<string, Failure>", "new Map()", 'new Map([["a", new Failure([1])]])'),
  ...field("total", "number", "0"),
  ...field("last", "string", '"a"'),
  ...field("open", "boolean", "false"),
  ...field("stats", "{ hits: number; owner: string }", '{ hits: 0, owner: "a" }'),
  ...field("current", "Entry", 'newEntry("c")', "this.fallback"),
  ...field("queue", "number[]", "[]", "[2, 1]"),
  ...field("log", "Entry[]", "[]", 'new Array<Entry>(2).fill(newEntry("l"))'),
  doubled:
    "private get doubled(): number { return this.limit * 2; } private set doubled(x: number) { this.limit = x / 2; }",
  view: "private get view(): Map<string, number> { return this.counts; }",
  keyOf: "private keyOf({ k }: Message): string { return k; }",
  countOf: "countOf(key: string): number { return this.counts.get(key) ?? 0; }",
  read: "private readonly read = (key: string): number => this.scores[key] ?? 0;",
  bump: "private bump(key: string, by = 1): void { this.counts.set(key, this.countOf(key) + by); }",
  entryOf:
    "private entryOf(key: string): Entry { let entry = this.entries.get(key); if (entry === undefined) { entry = newEntry(key); this.entries.set(key, entry); } return entry; }",
  itemOf:
    "private itemOf(key: string): Item { const item = this.items.get(key) ?? new Item(key); this.items.set(key, item); return item; }",
  listOf:
    "private listOf(key: string): number[] { if (!this.lists.has(key)) this.lists.set(key, []); return this.lists.get(key)!; }",
  innerOf:
    "private innerOf(key: string): Map<string, number> { const inner = this.nested.get(key) ?? new Map<string, number>(); this.nested.set(key, inner); return inner; }",
};

/** For each field, what it holds under the message's key. */
export const OBSERVATIONS: Declarations = {
  ...Object.fromEntries(
    ["counts", "entries", "archive", "lists", "nested"].map((name) => [name, `this.${name}.get(m.k)`]),
  ),
  ...Object.fromEntries(["seen", "done", "members", "once"].map((name) => [name, `this.${name}.has(m.k)`])),
  ...Object.fromEntries(["highest", "shares"].map((name) => [name, `this.${name}.get(m.k)?.value`])),
  scores: "this.scores[m.k]",
  rack: "this.rack.coats.get(m.k), this.rack.hats[m.k]",
  ...Object.fromEntries(
    ["shelf", "spare"].map((name) => [name, `this.${name}.coats.get(m.k), this.${name}.hats[m.k]`]),
  ),
  items: "this.items.get(m.k)?.count",
  votes: "this.votes.count(m.k)",
};

/** The type of each column, and the values that messages carry in it, as source text. */
export const COLUMNS: Readonly<Record<string, readonly [type: string, ...values: string[]]>> = {
  k: ["k: string", '"a"', '"b"', '"c"'],
  j: ["j: string", '"a"', '"b"', '"c"', '""'],
  n: ["n: number", "1", "0", "2", "3", "-1"],
  flag: ["flag: boolean", "true", "false"],
  note: ["note?: string", "undefined", '"b"'],
  big: ["big: bigint", "0n", "3n"],
  names: ["names: string[]", '["b", "a"]', "[]", '["c"]'],
  numbers: ["numbers: number[]", "[1, 2]", "[]", "[3, 0, 1]"],
  bytes: ["bytes: Uint8Array", "new Uint8Array([97, 1])"],
  data: [
    "data: any",
    ...["[1, 2]", "new Float64Array([0.5, 2])", "new Uint8Array([3, 0])", "new BigInt64Array([1n])"],
    ...['["a", [1]]', "[]", "{ length: 1 }"],
  ],
  pair: ["pair: [string, number]", '["a", 1]', '["b", 0]'],
  entries: [
    "entries: Entry[]",
    '[{ name: "b", count: 1, tags: [] }, { name: "a", count: 2, tags: ["c"] }, { name: "c", count: 0, tags: [], note: "a" }]',
    "[]",
    '[{ name: "a", count: 3, tags: [] }]',
  ],
  entry: ["entry: Entry", '{ name: "b", count: 1, tags: ["a"] }', '{ name: "a", count: 2, tags: [], note: "c" }'],
};

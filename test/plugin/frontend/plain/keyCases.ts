/** Services with computed keys, helper objects and several keys, each with its routes or the codes of its refusal. */
import type { Case } from "./cases.ts";

type Cases = { readonly [title: string]: Case };

const COUNTS = "private readonly counts = new Map<string | number, number>();";
const CRYPTO = 'import { createHash, createHmac, randomBytes, randomUUID } from "node:crypto";';

/** A service whose method reads and writes the entry of a key, which it writes out twice. */
const keyedBy = (key: string, before = "", parameters = "a: string, b: string, n: number"): string =>
  `${COUNTS} @Ask() run(${parameters}): void { ${before} this.counts.set(${key}, (this.counts.get(${key}) ?? 0) + 1); }`;

const accepted = (key: string, module = "", members = ""): Case => ({
  expected: key,
  module,
  members: keyedBy(key) + members,
});

const refused = (key: string, before = "", module = ""): Case => ({
  expected: "RVN305",
  module,
  members: keyedBy(key, before, "a: string, b: string, n: number, list: string[]"),
});

export const COMPUTED: Cases = {
  "methods of strings": accepted("a.trim().toLowerCase()"),
  arithmetic: accepted("n % 16"),
  "an element": accepted('a.split("/")[0]'),
  "a sorted pair": accepted('[a, b].sort().join(":")'),
  "a condition": accepted("a < b ? a + b : b + a"),
  "a pattern and a callback": accepted('a.replace(/[A-Z]/g, (letter) => "_" + letter.toLowerCase() + b)'),
  "an optional chain": accepted('a.match(/x+/)?.[0].length ?? "none"'),
  "a class of the library": accepted("new URL(a).hostname"),
  "a day": accepted("new Date(n).toISOString().slice(0, 10)"),
  JSON: accepted("JSON.stringify({ a, n })"),
  "a hash": accepted('createHash("sha256").update(a).digest("hex")', CRYPTO),
  "a function with statements": accepted(
    "shardOf(a)",
    `function shardOf(text: string, shards = 8): number {
      let hash = 0; for (let i = 0; i < text.length; i++) hash = (hash * 31 + text.charCodeAt(i)) | 0;
      if (hash < 0) return -hash % shards; return hash % shards; }`,
  ),
  "a function that changes its own objects": accepted(
    "digest(a)",
    `${CRYPTO} function digest(text: string) { const hash = createHash("md5"); hash.update(text); return hash.digest("hex"); }`,
  ),
  "a `pure` function": accepted("normal(a)", "const normal = pure((text: string) => text.normalize());"),
  "a package inside `pure`": accepted(
    "measure(a)",
    'import MagicString from "magic-string"; const measure = pure((text: string) => new MagicString(text).length());',
  ),
  "a private method with branches": accepted(
    "this.#keyOf(a)",
    "",
    'private readonly prefix = "u"; #keyOf(name: string) { if (name === "") return "nobody"; return this.prefix + name; }',
  ),
  "an exported function without a translation": accepted(
    "hostOf(a)",
    "export function hostOf(url: string) { try { return new URL(url).host; } catch { return url; } }",
  ),
  "the same function without an export": refused(
    "hostOf(a)",
    "",
    "function hostOf(url: string) { try { return new URL(url).host; } catch { return url; } }",
  ),
  "a number and its text": {
    expected: "n",
    members: `${COUNTS} private seen = new Set<string>();
    @Ask() run(n: number): void { this.counts.set(n, 1); this.seen.add(String(n)); }`,
  },
  "a constant from the environment": {
    expected: "PREFIX+':'+a",
    module: 'const PREFIX = process.env["PREFIX"] ?? "app";',
    members: keyedBy("`${PREFIX}:${a}`"),
  },
  "settings of the constructor": accepted(
    'createHmac("sha1", this.options.secret).update(a).digest("hex")',
    CRYPTO,
    "constructor(private readonly options: { secret: string }) {}",
  ),
  "a default": { expected: "a", members: keyedBy("a", "", 'a = "all"') },
  "defaults in a pattern": {
    expected: "tenant+'/'+argument1.user",
    members: keyedBy("`${tenant}/${user}`", "", '{ tenant = "main", user }: { tenant?: string; user: string }'),
  },
  "a pattern for an array": { expected: "head", members: keyedBy("head", 'const [head] = a.split("/");') },
  "a parameter that is normalised": { expected: "a.trim()", members: keyedBy("a", "a = a.trim();") },
  "a variable with a guarded assignment": {
    expected: "key",
    members: keyedBy("key", 'let key = a; if (key.endsWith("/")) key = key.slice(0, -1);'),
  },
  "a use before and one after an assignment": {
    expected: "RVN303",
    members: keyedBy("a", "this.counts.delete(a); a = a.trim();"),
  },
  "a timer before an assignment": {
    expected: "RVN303",
    members: keyedBy("a", "setTimeout(() => this.counts.delete(a)); a = b;"),
  },
  "an assignment in a loop": refused("a", "for (const part of list) a += part;"),
  "an array that is changed": refused("parts[0]", 'const parts = a.split("/"); parts.shift();'),
  "an array inside another that is changed": refused("pair.join()", "const pair = [[a], [b]]; pair[0].push(b);"),
  "the clock": refused("Math.floor(Date.now() / n)"),
  "the clock in a function": refused(
    "slot(n)",
    "",
    "export const slot = (n: number) => { try { return Date.now() % n; } catch { return 0; } };",
  ),
  chance: refused("a.slice(Math.random())"),
  "a function that logs": refused(
    "logged(a)",
    "",
    "function logged(a: string) { if (a) return a; console.log(a); return ''; }",
  ),
  "a key from an entry": { expected: "RVN303", members: keyedBy("a.repeat(this.counts.get(a) ?? 0)") },
  "drawn bytes, and their hash": {
    expected: "(any), hash(token)",
    module: `${CRYPTO} const hash = pure((text: string) => createHash("sha256").update(text).digest("hex"));`,
    members: `${COUNTS} @Ask() open() { const token = randomBytes(32).toString("hex"); this.counts.set(hash(token), 1); return token; }
      @Ask() close(token: string): void { this.counts.delete(hash(token)); }`,
  },
  "a drawn id with a prefix": {
    expected: "(any)",
    module: CRYPTO,
    members: `${COUNTS} @Ask() open() { const id = \`s_\${randomUUID()}\`; this.counts.set(id, 1); return id; }`,
  },
  "two draws in one key": refused("randomUUID() + randomUUID()", "", CRYPTO),
};

const REPOSITORY = `class Repository<T> {
  readonly #rows = new Map<string, T>();
  find(id: string): T | undefined { return this.#rows.get(id); }
  save(id: string, row: T): this { this.#rows.set(id, row); return this; }
  remove(id: string): boolean { return this.#rows.delete(id); }
  all() { return this.#rows.entries(); }
  get count(): number { return this.#rows.size; }
}`;
const USERS = "private readonly users = new Repository<{ due: number }>();";
const DEFAULT_MAP = `class DefaultMap<K, V> extends Map<K, V> {
  constructor(private readonly make: () => V) { super(); }
  override get(key: K): V { if (!this.has(key)) super.set(key, this.make()); return super.get(key)!; }
}`;

const withUsers = (expected: string, members: string, module = ""): Case => ({
  expected,
  module: REPOSITORY + module,
  members: `${USERS} @Ask() put(id: string): void { this.users.save(id, { due: 1 }); } ${members}`,
});

export const HELPERS: Cases = {
  "two instances of a generic class": withUsers(
    "id, order, (gather orders.#rows size)",
    `#orders = new Repository<number>(); private orders = new Repository<number>();
    @Ask() buy(order: string): void { this.orders.save(order, 1); this.#orders.remove(order); }
    @Ask() count(): number { return this.orders.count; }`,
  ),
  "a sweep and a list through a method": withUsers(
    "id, (each), (concatenate)",
    `@Ask() sweep(now: number): void { for (const [id, { due }] of this.users.all()) if (due < now) this.users.remove(id); }
    @Ask() ids() { return [...this.users.all()].map(([id]) => id); }`,
  ),
  "a repository that two helpers share": withUsers(
    "id, name",
    "private readonly accounts = new Accounts(this.users); @Ask() close(name: string): void { this.accounts.close(name); }",
    `class Log { private readonly lines: Repository<string>; constructor() { this.lines = new Repository(); } add(id: string) { this.lines.save(id, ""); } }
    class Accounts { private readonly log = new Log(); constructor(private readonly users: Repository<{ due: number }>) {}
      close(id: string): void { this.users.remove(id); this.log.add(id); } }`,
  ),
  "a helper with a timer": {
    expected: "id",
    module: `class Cache { private readonly due = new Map<string, number>();
      constructor() { setInterval(() => this.sweep(), 1000).unref(); }
      put(id: string) { this.due.set(id, Date.now()); }
      private sweep() { for (const [id, due] of this.due) if (due < Date.now()) this.due.delete(id); } }`,
    members: "private readonly cache = new Cache(); @Ask() put(id: string): void { this.cache.put(id); }",
  },
  "a second key inside a helper": withUsers(
    "RVN303",
    "@Ask() move(a: string, b: string) { this.users.remove(a); this.users.remove(b); }",
  ),
  "a helper that is stored": withUsers("RVN315", "@Ask() drop(a: string, b: string) { [this.users][0].remove(b); }"),
  "a helper that a result of its method leaks": withUsers(
    "RVN315",
    "@Ask() two(a: string, b: string) { this.users.save(a, { due: 1 }).remove(b); }",
  ),
  "a helper that the constructor hands out": withUsers("RVN315", "private readonly view = { users: this.users };"),
  "a second instance that no field holds": withUsers(
    "RVN301",
    "private readonly shards = [new Repository<number>()]; @Ask() add(id: string) { this.shards[0].save(id, 1); }",
  ),
  "a helper with a counter": {
    expected: "RVN301",
    module:
      "class Tickets { private last = 0; private all = new Map<string, number>(); take(id: string) { this.all.set(id, ++this.last); } }",
    members: "private readonly tickets = new Tickets(); @Ask() take(id: string): void { this.tickets.take(id); }",
  },
  "a subclass of Map": {
    expected: "id, (concatenate), (gather lists entries)",
    module: DEFAULT_MAP,
    members: `private readonly lists = new DefaultMap<string, number[]>(() => []);
      @Ask() add(id: string): void { this.lists.get(id).push(1); }
      @Ask() ids() { return [...this.lists.keys()]; }
      @Ask() longest() { return Math.max(...[...this.lists.values()].map(({ length }) => length)); }`,
  },
  "a subclass of Map that evicts": {
    expected: "RVN302",
    module: `class Recent extends Map<string, number> {
      override set(key: string, n: number) { if (this.size > 9) this.delete(this.keys().next().value!); return super.set(key, n); } }`,
    members: "private readonly recent = new Recent(); @Ask() add(id: string): void { this.recent.set(id, 1); }",
  },
  "a subclass of Map that counts": {
    expected: "RVN301",
    module: "class Counting extends Map<string, number> { hits = 0; hit(key: string) { this.set(key, ++this.hits); } }",
    members: "private readonly all = new Counting(); @Ask() add(id: string): void { this.all.hit(id); }",
  },
  "a method that the constructor and a call use to replace a field": {
    expected: "RVN302",
    members: `private all!: Map<string, number>; constructor() { this.reset(); }
      @Ask() reset(): void { this.all = new Map(); } @Ask() add(id: string): void { this.all.set(id, 1); }`,
  },
};

const DOCUMENTS =
  "private readonly used = new Map<string, number>(); private readonly texts = new Map<string, string>();";
const saving = (expected: string, body: string, members = ""): Case => ({
  expected,
  members: `${DOCUMENTS} @Ask() save(tenant: string, name: string): void { ${body} } ${members}`,
});
const reading = (expected: string, result: string): Case => ({
  expected: `id, ${expected}`,
  members: `${COUNTS} @Ask() put(id: string): void { this.counts.set(id, 1); }
    @Ask() read(a: string, b: string, list: string[]) { ${result} }`,
});

export const SEVERAL_KEYS: Cases = {
  "a tenant, and its documents": saving(
    "tenant split by /, path split by /",
    "this.used.set(tenant, 1); this.texts.set(`doc/${tenant}/${name}`, name);",
    "@Ask() drop(path: string): void { this.texts.delete(path); }",
  ),
  "a rest that comes from an entry": saving(
    "tenant split by :",
    "const n = this.used.get(tenant) ?? 0; this.used.set(tenant, n + 1); this.texts.set(`${tenant}:${n}`, name);",
  ),
  "a tenant without a separator": saving("RVN303", "this.used.set(tenant, 1); this.texts.set(tenant + name, name);"),
  "a tenant at the end": saving("RVN303", "this.used.set(tenant, 1); this.texts.set(`${name}/${tenant}`, name);"),
  "two prefixes of different lengths in one field": saving(
    "RVN303",
    "this.used.set(tenant, 1); this.used.set(`all/${tenant}`, 1);",
  ),
  "two keys": reading(
    "(gather counts entries [a] [b.trim()])",
    "return this.counts.get(a) === this.counts.get(b.trim());",
  ),
  "a list of keys": reading(
    "(gather counts keys [id.trim()])",
    "return list.filter((id) => this.counts.has(id.trim()));",
  ),
  "a key that an entry names": reading("(gather counts entries)", "return this.counts.get(this.counts.get(a) ?? b);"),
  "a key from two rounds": reading(
    "(gather counts keys)",
    "let last!: string; for (const id of list) { if (this.counts.has(last + id)) return id; last = id; }",
  ),
};

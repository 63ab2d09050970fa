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
  "a field that is built on first use": {
    expected: "RVN305",
    members: `private pepper?: string; ${keyedBy("this.pepper + a", 'this.pepper ??= "p".repeat(3);')}`,
  },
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
    'private readonly prefix = "u"; #keyOf(name: string) { if (name === "") return "guest"; return this.prefix + name; }',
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
  "a variable that two branches assign": {
    expected: "key",
    members: keyedBy("key", "let key: string; if (n > 0) key = a; else key = b;"),
  },
  "a variable that only `else` assigns": refused("key", "let key = a; if (n > 0) b.trim(); else key = b;"),
  "a getter": {
    expected: "this.prefix + a",
    members: `${keyedBy("this.prefix + a")} private get prefix() { return "p:"; }`,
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
  "a key that is given or drawn": {
    expected: "a",
    module: CRYPTO,
    members: keyedBy("key", "const key = a ?? randomUUID().slice(9);", "a?: string"),
  },
  "the id in a changed copy of an entry": {
    expected: "id, id",
    members: `private users = new Map<string, { id: string; name: string }>();
      private save(user: { id: string; name: string }) { this.users.set(user.id, user); }
      @Ask() add(id: string) { this.save({ id, name: "" }); }
      @Ask() rename(id: string, name: string) { const user = this.users.get(id); if (user) this.save({ ...user, name }); }`,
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
  "a repository and a Map that a constructor receives": {
    expected: "id, name",
    module: `${REPOSITORY} class Logic { constructor(private readonly users: Repository<number>, private readonly tags = new Set<string>()) {}
      add(id: string) { this.users.save(id, 1); this.tags.add(id); } }`,
    members: `private readonly logic = new Logic(new Repository()); private readonly state = { seen: new Set<string>(), most: 3 };
      @Ask() add(id: string): void { this.logic.add(id); } @Ask() see(name: string): void { this.state.seen.add(name); }`,
  },
  "a received Map that the constructor also hands out": {
    expected: "RVN302",
    module: `class Logic { readonly view; constructor(private readonly tags: Set<string>) { this.view = [tags]; } add(id: string) { this.tags.add(id); } }`,
    members: "private readonly logic = new Logic(new Set()); @Ask() add(id: string): void { this.logic.add(id); }",
  },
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

const ofRooms = (expected: string, value: string): Case => ({
  expected,
  module: "class Room { moves = 0; score() { return this.moves * 2; } get half() { return this.moves / 2; } }",
  members: `private rooms = new Map<string, Room>(); @Ask() open(id: string) { this.rooms.set(id, new Room()); }
    @Ask() sorted() { return [...this.rooms.values()].map((room) => ${value}).sort(); }`,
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
  "a drawn key whose segment is constant": saving(
    "RVN305",
    "this.used.set(tenant, 1); this.texts.set(`${tenant}/${name}`, name);",
    "@Ask() draft(): void { this.texts.set(`drafts/${crypto.randomUUID()}`, ''); }",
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
  "a listing that a Set selects": reading(
    "(concatenate)",
    "const wanted = new Set<string | number>(list); return [...this.counts.keys()].filter((id) => wanted.has(id));",
  ),
  "a list of keys": reading(
    "(gather counts keys [id.trim()])",
    "return list.filter((id) => this.counts.has(id.trim()));",
  ),
  "the fields of instances whose class is not exported": ofRooms("id, (gather rooms entries)", "room.moves"),
  "a method of such instances": ofRooms("id, (gather rooms entries)", "room.score()"),
  "a getter of such instances": ofRooms("id, (gather rooms entries)", "room.half"),
  "the class of such instances": ofRooms("RVN302", "room instanceof Room"),
  "a key that an entry names": reading("(gather counts entries)", "return this.counts.get(this.counts.get(a) ?? b);"),
  "a key from two rounds": reading(
    "(gather counts keys)",
    "let last!: string; for (const id of list) { if (this.counts.has(last + id)) return id; last = id; }",
  ),
};

const SESSIONS = `private readonly sessions = new Map<string, { due: number; json: string; hits: { at: number }[] }>();
  private readonly names = new Map<string, string>();
  @Ask() open(id: string, json: string): void { this.sessions.set(id, { due: 1, json, hits: [] }); this.names.set(id, id); }`;
const sweeping = (expected: string, body: string, module = ""): Case => ({
  expected: expected.startsWith("RVN") ? expected : `id, ${expected}`,
  module,
  base: "EventEmitter",
  members: `${SESSIONS} @Ask() sweep(now: number, ids: string[]) { ${body} }`,
});
/** A sweep that removes the entries for which a test holds. */
const removing = (expected: string, test: string, module = ""): Case =>
  sweeping(expected, `for (const [id, session] of this.sessions) if (${test}) this.sessions.delete(id);`, module);

const REMOVE_IF = `function removeIf(map: Map<string, string>, test: (value: string) => boolean): void {
  for (const [key, value] of map) if (test(value)) map.delete(key); }`;

export const SWEEPS: Cases = {
  "an expiry": removing("(each)", "Math.max(session.due, 0) < Date.now() || session.json.trim().length === 0"),
  "a guarded element": removing("(each)", "session.hits.length > 0 && session.hits[0].at < now"),
  "the entry that the loop has reached": removing("(each)", "this.sessions.get(id)!.due < now"),
  "`JSON.parse`": removing("RVN302", "JSON.parse(session.json) === null"),
  "a constructor that parses": removing("RVN302", "new URL(session.json).port"),
  "a date that may be invalid": removing("RVN302", 'new Date(session.due).toISOString() < "2020"'),
  "an assertion of presence": removing("RVN302", "this.names.get(id)!.length > 3"),
  "an element that may be absent": removing("RVN302", "session.hits[0].at < now"),
  "such an element in a pattern": sweeping(
    "RVN302",
    "for (const [id, { hits }] of this.sessions) { const [first] = hits; if (first.at < now) this.sessions.delete(id); }",
  ),
  "a format with constant options": removing("(each)", 'session.due.toLocaleString("en", { style: "percent" }) === ""'),
  "a format whose locale an entry gives": removing("RVN302", 'session.due.toLocaleString(session.json) === ""'),
  "a Set that each round would build again": sweeping(
    "RVN302",
    'const kept = new Set(ids); for (const id of this.names.keys()) if (!kept.has(id)) this.emit("gone", id);',
  ),
  "such a Set where the order does not show": sweeping(
    "(each)",
    "const kept = new Set(ids); for (const id of this.names.keys()) if (!kept.has(id)) this.names.delete(id);",
  ),
  "a function that decodes": removing(
    "RVN302",
    "isOld(id)",
    'const isOld = (id: string) => decodeURIComponent(id) === "";',
  ),
  "a `pure` function": removing("RVN302", "isOld(id)", "const isOld = pure((id: string) => BigInt(id) > 1n);"),
  "a callback of the library": removing("RVN302", "[id].map(decodeURIComponent).length > 0"),
  "keys that `forEach` takes from a list": sweeping(
    "(each)",
    "const keys = [...this.names.keys()]; keys.forEach((id) => { if (this.names.get(id)) this.names.delete(id); });",
  ),
  "a round in a `try`": sweeping(
    "(each)",
    `for (const [id, { json }] of this.sessions)
      try { if (!JSON.parse(json).ok) throw new Error("Old."); } catch { this.sessions.delete(id); }`,
  ),
  "a `throw` before the loop": sweeping("(each)", 'if (now < 0) throw new Error("Early."); this.sessions.clear();'),
  events: sweeping(
    "(each ordered)",
    'for (const id of [...this.sessions.keys()]) this.emit("closed", id); this.sessions.clear();',
  ),
  "a count": sweeping(
    "(each sum)",
    "if (now < 0) return 0; let count = 0; for (const [id, { due }] of this.sessions) if (due < now) { this.sessions.delete(id); count++; } return count;",
  ),
  "a difference of sizes": sweeping(
    "(each sum)",
    "const before = this.names.size; this.names.clear(); return before - this.names.size;",
  ),
  "a count that a round reads": sweeping(
    "RVN302",
    "let count = 0; for (const id of this.names.keys()) if (count++ < 3) this.names.delete(id);",
  ),
  "a count in an event": sweeping(
    "RVN302",
    'let count = 0; for (const id of this.names.keys()) { this.names.delete(id); count++; } this.emit("swept", count);',
  ),
  "a count that decides": sweeping(
    "RVN302",
    "let count = 0; for (const _ of this.names) count++; if (count > 3) this.names.clear();",
  ),
  "a sum of fractions": sweeping(
    "RVN302",
    "let sum = 0; for (const [id, { due }] of this.sessions) { sum += due; this.sessions.delete(id); } return sum;",
  ),
  "a list of what was removed": sweeping(
    "(each list ordered)",
    "const gone: string[] = []; for (const [id, { due }] of this.sessions) if (due < now) { this.sessions.delete(id); gone.push(id); } return gone;",
  ),
  "a list that a second loop removes": sweeping(
    "(each sum)",
    "const old = [...this.sessions].filter(([, { due }]) => due < now).map(([id]) => id); for (const id of old) this.sessions.delete(id); return old.length;",
  ),
  "a list that is cut": sweeping(
    "RVN302",
    "const old = [...this.names.keys()]; old.length = 3; for (const id of old) this.names.delete(id);",
  ),
  "a list that a second loop inserts again": sweeping(
    "RVN302",
    "const all = [...this.names.keys()]; this.names.clear(); for (const id of all) this.names.set(id, id);",
  ),
  "a list of keys in the arguments": sweeping(
    "(each id.trim() same)",
    "for (const id of ids) this.names.set(id.trim(), id); return ids.length;",
  ),
  "such a list with events and a count": sweeping(
    "(each an element of ids sum ordered)",
    'let count = 0; ids.forEach((id) => { if (this.names.delete(id)) { count++; this.emit("gone", id); } }); return count;',
  ),
  "such a list with a result for each key": sweeping(
    "(each an element of ids list ordered)",
    "return ids.map((id) => this.names.delete(id));",
  ),
  "a predicate from outside the loop": sweeping(
    "(each)",
    "removeIf(this.names, (name) => name.length > now);",
    REMOVE_IF,
  ),
  "a predicate that counts": sweeping("RVN302", "let left = 3; removeIf(this.names, () => left-- > 0);", REMOVE_IF),
  "such a list with a second key": sweeping(
    "RVN305",
    'for (const id of ids) this.names.set(id, this.names.get(id + "x") ?? "");',
  ),
  "such a list that each entry keeps": sweeping("RVN305", "for (const id of ids) this.names.set(id, [...ids].join());"),
  "such a list with positions": sweeping(
    "RVN305",
    "ids.forEach((id, index) => { this.names.set(id, String(index)); });",
  ),
};

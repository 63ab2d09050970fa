/** Services that call the application, or change what it has sent. Each title has the codes of its errors, if any. */
import type { Case } from "./cases.ts";

type Cases = { readonly [title: string]: Omit<Case, "expected"> & { readonly expected?: string } };

const TYPES = `interface Db { run(sql: string): void; save(id: string): Promise<void>; load(id: string): Promise<Account>; maybe(): void | Promise<void> }
  interface Account { credits: number; name: string; tags: string[] }
  interface Item { sku: string; count: number; tags: string[] }
  interface Socket { send(text: string): void }`;

/** A service with a handle, a port and two keyed fields, and a method with this body. */
const method = (
  body: string,
  { parameters = "", helpers = "", kind = "async", top = "" } = {},
): Omit<Case, "expected"> => ({
  module: `${TYPES} ${top}`,
  base: "EventEmitter",
  members: `private readonly items = new Map<string, Item>(); private readonly carts = new Map<string, Item[]>();
    private readonly store = port<{ put(id: string): Promise<Account> }>("store");
    constructor(private readonly db: Db) { super(); }
    @Ask() clear(id: string): void { this.items.delete(id); this.carts.delete(id); }
    @Ask() ${kind} run(id: string, ${parameters}) { ${body} } ${helpers}`,
});
const refused = (expected: string, ...given: Parameters<typeof method>): Cases[string] => ({
  expected,
  ...method(...given),
});

const SYNC = { kind: "" };
const CALLBACK = { parameters: "done: () => void" };
const ITEM = { parameters: "item: Item" };
const DURABLE = { helpers: "@Durable() private readonly names = new Set<string>();" };
const STORE = "this.items.set(id, item);";
const CART = "const cart = this.carts.getOrInsert(id, []); const line = cart.find(({ sku }) => sku === item.sku);";

export const CALLS: Cases = {
  "a void call before a write": refused("RVN197", "this.db.run(id); this.items.delete(id);", SYNC),
  "a void call at the end": refused("RVN197", "this.items.delete(id); this.db.run(id);"),
  "a void call in a durable service": refused("RVN197", "this.db.run(id);", DURABLE),
  "a transaction": refused("RVN197, RVN197", 'this.db.run("begin"); this.db.run("commit");', SYNC),
  "a call that may be void": refused("RVN197", "void Promise.resolve(this.db.maybe()).catch(console.error);"),
  "an optional callback": refused("RVN197", "done?.();", { parameters: "done?: () => void" }),
  "an optional socket": refused("RVN197", "socket?.send(id);", { parameters: "socket?: Socket" }),
  "a method without its object": refused("RVN197", "const { run } = this.db; run(id);"),
  "a callback for a timer": refused("RVN197", "setTimeout(done);", CALLBACK),
  "a callback in an awaited loop": refused("RVN197", "await [1, 2].forEach(done);", CALLBACK),
  "void calls in `Promise.all`": refused("RVN197", "await Promise.all([id].map((sql) => this.db.run(sql)));"),
  "a void call whose helper is not awaited": refused("RVN197", "await this.log(id); this.log(id);", {
    helpers: "private log(id: string): void { return this.db.run(id); }",
  }),
  "a void call that is returned from a `try`": refused("RVN197", "try { return this.db.run(id); } catch { return; }"),
  "a void call that a timer returns": refused("RVN197", "setTimeout(() => this.db.run(id));"),
  "a dropped promise": refused("RVN197", "this.db.save(id);"),
  "a promise that is marked `void`": refused("RVN197", "void this.db.save(id);"),
  "a dropped chain of a port": refused("RVN197", "this.store.put(id).then(() => this.items.delete(id));"),
  "a promise that `forEach` drops": refused("RVN197", "[id].forEach((key) => this.db.save(key));"),
  "a promise that the caller of a helper drops": refused("RVN197", "this.save(id);", {
    helpers: "private save(id: string) { return this.db.save(id); }",
  }),
  "the result of a sink": refused("RVN197", "return (await sink(this.db).load(id)).credits;"),
  "a handle for a package": {
    ...refused("RVN197", "watch(id, done);", { ...CALLBACK, top: 'import { watch } from "./parser.js";' }),
    options: '{ isolated: ["items"] }',
  },
  "a sink that the constructor calls": {
    expected: "RVN196",
    members: "constructor(ready: () => void) { sink(ready)(); } @Ask() run(): void {}",
  },
  "awaited void calls": method("await this.db.run(id); await (id && done()); await this.db.maybe();", CALLBACK),
  "an awaited void call in a durable service": method("try { await this.db.run(id); } catch { return; }", DURABLE),
  "a void call that the method returns": method("this.items.delete(id); return this.db.run(id);", SYNC),
  "a void call that an awaited helper returns": method("await this.log(id);", {
    helpers: "private log(id: string): void { return this.db.run(id); }",
  }),
  "void calls as continuations": method("await this.db.save(id).then(done).then(() => this.db.run(id));", CALLBACK),
  "promises that are handled or awaited later": method(`this.db.save(id).catch(console.error);
    const loading = this.db.load(id); await Promise.all([loading, ...[id].map((key) => this.store.put(key))]);`),
  sinks: method("sink(this.db).run(id); void sink(this.db).save(id); setTimeout(sink(done));", CALLBACK),
  "a parameter whose type alone is a sink": refused("RVN197", "socket.send(id);", {
    parameters: "socket: Sink<Socket>",
    top: 'import type { Sink } from "riven";',
  }),
  "a Set of sinks": method(
    "const all = this.of(id); if (!all.delete(sink(socket))) all.add(sink(socket)); for (const each of all) each.send(id);",
    {
      parameters: "socket: Socket",
      helpers: `private readonly rooms = new Map<string, Set<Socket>>();
        private of(id: string) { return this.rooms.getOrInsert(id, new Set()); }`,
    },
  ),
  "the sink of a stored handle": method("this.of(id).socket = socket; sink(this.of(id).socket).send(id);", {
    parameters: "socket: Socket",
    helpers: `private readonly seats = new Map<string, { socket?: Socket }>();
      private of(id: string) { return this.seats.getOrInsert(id, {}); }`,
  }),
};

const TELL = { helpers: "private tell(name: string): void { this.emit(name); }" };

export const EVENTS: Cases = {
  "an error event": refused("RVN199", 'this.emit("error", new Error(id));'),
  "an error event in a durable service": refused("RVN199", 'this.emit("error", new Error(id));', DURABLE),
  "an error event in a constant": refused("RVN199", 'const name: string = "error"; this.emit(name);'),
  "an error event in a union": refused("RVN199", "this.emit(kind);", { parameters: 'kind: "done" | "error"' }),
  "an error event in an enum": refused("RVN199", "this.emit(Name.Failed);", { top: 'enum Name { Failed = "error" }' }),
  "an error event through a helper": refused("RVN199", 'this.tell("done"); this.tell("error");', TELL),
  "a name from the caller": refused("RVN199", "this.emit(id);"),
  "other names through a helper": method('this.tell("done"); this.tell(id ? "a" : "b");', TELL),
  "names with a prefix": method('this.emit(`room:${id}`); const name = id + "/left"; this.emit(name);'),
  "a `catch` for a listener": refused("RVN196", 'try { this.emit("sent", JSON.stringify(id)); } catch { return; }'),
  "a wide `catch` that makes a result": refused(
    "RVN196",
    'try { JSON.parse(id); this.emit("sent"); } catch { return 1; }',
  ),
  "a wide `catch` that sets a flag": refused(
    "RVN196",
    'let ok = true; try { JSON.parse(id); [id].forEach((key) => this.emit("sent", key)); } catch { ok = false; } return ok;',
  ),
  "the `catch` of a promise": refused(
    "RVN196",
    'void this.db.save(id).then(() => { this.emit("sent"); }).catch(() => this.items.delete(id));',
  ),
  "a wide `catch` that logs and throws": method(`try { JSON.parse(id); this.emit("sent"); }
    catch (cause) { console.error(cause); if (cause instanceof SyntaxError) throw new Error("No JSON.", { cause }); }`),
  "a `catch` beside events that it never saw": method(
    'try { await this.db.save(id); setTimeout(() => this.emit("late")); } catch { this.items.delete(id); } this.emit("sent");',
  ),
};

const joining = (later: string): Parameters<typeof method> => [
  "this.clients.set(id, client);",
  {
    top: "export class Client { isOpen = true; close() { this.isOpen = false; } label() { return String(this.isOpen); } }",
    parameters: "client: Client",
    helpers: `private clients = new Map<string, Client>(); @Ask() later(id: string) { return this.clients.get(id)?.${later}; }`,
  },
];

export const WRITES: Cases = {
  "a stored instance that changes itself": refused("RVN198", ...joining("close()")),
  "a stored instance that is only read": method(...joining("label()")),
  "a changed reply": refused("RVN198", "const account = await this.db.load(id); return --account.credits;"),
  "a changed part of a port's reply": refused("RVN198", "const { tags } = await this.store.put(id); tags.push(id);"),
  "a reply that a continuation changes": refused(
    "RVN198",
    "await this.db.load(id).then((account) => account.tags.sort());",
  ),
  "a change before the store": refused("RVN198", `item.count = 1; ${STORE}`, ITEM),
  "a change after the store": refused("RVN198", `${STORE} item.count = 1;`, ITEM),
  "a change in a durable service": refused("RVN198", `item.count = 1; ${STORE}`, { ...ITEM, ...DURABLE }),
  "a change through the state": refused("RVN198", `${STORE} this.items.get(id)!.count++;`, ITEM),
  "a change through the state, by helpers": refused("RVN198", "this.put(id, item); this.bump(id);", {
    ...ITEM,
    helpers: `private put(id: string, item: Item) { ${STORE} } private bump(id: string) { this.items.get(id)!.tags.push(id); }`,
  }),
  "a change of the entry or the argument": refused("RVN198", "this.items.getOrInsert(id, item).count++;", ITEM),
  "a change of a shallow copy's part": refused(
    "RVN198",
    "const own = { ...item }; own.tags.push(id); this.items.set(id, own);",
    ITEM,
  ),
  "a change in a loop that stores": refused(
    "RVN198",
    `for (const item of all) { ${CART} if (line) line.count++; else cart.push(item); }`,
    { parameters: "all: Item[]" },
  ),
  "a change by a constructor": refused("RVN198", `new Line(item).bump(); ${STORE}`, {
    ...ITEM,
    top: "class Line { constructor(private item: Item) {} bump() { this.item.count++; } }",
  }),
  "a change by `Object.assign`": refused("RVN198", `this.items.set(id, Object.assign(item, { count: 1 }));`, ITEM),
  "a shifted queue": refused("RVN198", "return queue.shift();", { parameters: "queue: string[]" }),
  "a sorted list": refused("RVN198", "return list.sort()[0];", { parameters: "list: number[]" }),
  "a default": refused("RVN198", "options.most ??= 2; return options.most;", {
    parameters: "options: { most?: number }",
  }),
  "a changed argument that holds the key": {
    expected: "RVN198",
    members: `private readonly orders = new Map<string, { id: string; at?: number }>();
      @Ask() put(order: { id: string; at?: number }) { order.at = 1; this.orders.set(order.id, order); return { order }; }`,
  },
  "a change by another method": method(STORE, {
    ...ITEM,
    helpers: "@Ask() bump(id: string) { this.items.get(id)!.count++; }",
  }),
  "a change in the other branch": method(`${CART} if (line) line.count += item.count; else cart.push(item);`, ITEM),
  "a change after an early return": method(
    `if (!this.items.has(id)) { ${STORE} return; } this.items.get(id)!.tags.push(...item.tags);`,
    ITEM,
  ),
  "a change of the previous entry": method(`const old = this.items.get(id); ${STORE} if (old) old.count = 0;`, ITEM),
  "a change of earlier elements": method(`${CART} cart.forEach((other) => other.count++); cart.push(item);`, ITEM),
  "a change in a timer": method(`${STORE} setTimeout(() => item.count++, 5);`, ITEM),
  "a created entry": method(
    "let cart = this.carts.get(id); if (!cart) this.carts.set(id, (cart = [])); cart.push(item); cart.sort(); cart.shift();",
    ITEM,
  ),
  "a change through an entry's class": method("this.baskets.getOrInsert(id, new Basket()).add(item);", {
    ...ITEM,
    top: `class Basket { lines = new Map<string, Item>();
      add(item: Item) { const line = this.lines.get(item.sku); if (line) line.count += item.count; else this.lines.set(item.sku, item); } }`,
    helpers: "private readonly baskets = new Map<string, Basket>();",
  }),
  "a list beside a reply": method(
    "const [{ name }, own] = await Promise.all([this.db.load(id), Promise.resolve([id])]); own.push(name); return own;",
  ),
  "changed copies": method(
    `const own = { ...item, tags: [...item.tags] }; own.count++; own.tags.sort(); this.items.set(id, own);
     const account = structuredClone(await this.db.load(id)); account.tags.pop();
     const { name, tags } = await this.db.load(id); return [name.trim(), tags.toSorted().pop(), tags.filter(Boolean).sort()];`,
    ITEM,
  ),
};

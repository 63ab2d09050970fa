/** Small services, each with the routes of its methods or the codes of its refusal. */

export interface Case {
  readonly expected: string;
  readonly members: string;
  /** The code before the class. */
  readonly module?: string;
  readonly options?: string;
  readonly base?: string;
  /** A module that imports the service's as `./self.ts`. */
  readonly application?: string;
}

type Cases = { readonly [title: string]: Case };

const COUNTS = "private readonly counts = new Map<string, number>();";
const LISTS = "private readonly lists = new Map<string, string[]>();";
const SET = `${COUNTS} @Ask() put(id: string, n: number): void { this.counts.set(id, n); }`;
const ROOMS = `private readonly rooms = new Map<string, Room>();
  @Ask() open(id: string): void { const room = new Room(id); this.rooms.set(room.id, room); }`;
const ROOM = "class Room { moves = 0; constructor(readonly id: string) {} move(): number { return ++this.moves; } }";

const PLANS = "export const PLANS = { free: { most: 1 }, pro: { most: 9 } };";
const USERS = `private readonly users = new Map<string, { plan: { most: number } }>();
  @Ask() join(id: string): void { this.users.set(id, { plan: PLANS.pro }); }`;

/** A service that stores the value of an expression. */
const storing = (value: string, before = ""): string =>
  `${COUNTS} @Ask() take(id: string): void { ${before} this.counts.set(id, ${value}); }`;

/** A service whose second method has this body. */
const withBody = (body: string): string => `${SET} @Ask() run(a: string, b: string) { ${body} }`;

export const KEYS: Cases = {
  "a path, through a destructured parameter": {
    expected: "argument1.order.sku",
    members: `${COUNTS} @Ask() buy({ order: { sku } }: { order: { sku: string } }): void { this.counts.set(sku, 1); }`,
  },
  "a template, from a free function": {
    expected: "id, a+':'+b",
    module: "const keyOf = (x: string, y: string): string => `${x}:${y}`;",
    members: withBody('this.counts.set(keyOf(a, b), this.counts.get(a + ":" + b) ?? 0);'),
  },
  "private names, arrow fields and bound methods": {
    expected: "id",
    members: `#counts = new Map<string, number>();
      #bump = (key: string): void => { this.#counts.set(key, 1); };
      constructor() { super(); this.drop = this.drop.bind(this); }
      drop(key: string): void { this.#counts.delete(key); }
      @Ask() hit(id: string): void { this.#bump(id); setTimeout(this.drop.bind(this, id), 5); }`,
    base: "EventEmitter",
  },
  "records, Sets and Maps with different kinds of key": {
    expected: "user, room, n",
    members: `private tags: Record<string, string[]> = {}; private open = new Set<string>();
      private nested: Map<number, Map<string, number>>;
      constructor() { this.nested = new Map(); }
      @Ask() tag(user: string, tag: string): void { if (!(user in this.tags)) delete this.tags[user]; (this.tags[user] ??= []).push(tag); }
      @Ask() enter(room: string): void { this.open.add(room); }
      @Ask() put(n: number, inner: string): void { this.nested.getOrInsertComputed(n, () => new Map()).set(inner, 1); }`,
  },
  "a field that is passed to a helper, or named by a constant": {
    expected: "id, id",
    module: `function ensure<K, V>(map: Map<K, V>, key: K, make: () => V): V {
      let value = map.get(key); if (value === undefined) map.set(key, (value = make())); return value; }`,
    members: `${LISTS} @Ask() add(id: string): void { ensure(this.lists, id, () => []).push("x"); }
      @Ask() drop(id: string): void { const { lists } = this; const same = lists; same.delete(id); }`,
  },
  "a timer that sets itself again": {
    expected: "id, a",
    members: `${withBody("this.tick(a);")} private tick(key: string): void { this.counts.set(key, 1); setTimeout(() => this.tick(key), 5); }`,
  },
  "a local function, and a continuation": {
    expected: "id, a",
    members: withBody(
      "const drop = (key: string) => this.counts.delete(key); return Promise.resolve().then(() => drop(a));",
    ),
  },
  "the id that an entry knows": {
    expected: "id, name",
    module: ROOM,
    members: `${ROOMS} @Ask() close(name: string): void { const room = this.rooms.get(name); if (room) this.rooms.delete(room.id); }`,
  },
  "an entry that calls back with its key": {
    expected: "id",
    module: "class Lease { constructor(private onEnd: () => void) { setTimeout(() => this.onEnd(), 5); } }",
    members: `private leases = new Map<string, Lease>();
      @Ask() open(id: string): void { this.leases.set(id, new Lease(() => { this.leases.delete(id); })); }`,
  },
  "a drawn key": {
    expected: "(any)",
    members: `${COUNTS} @Ask() open(): string { const id = crypto.randomUUID(); this.counts.set(id, 0); return id; }`,
  },
  "no state": { expected: "(any)", members: "@Ask() double(n: number): number { return 2 * n; }" },
  "a `by` that agrees": { expected: "id", options: '{ by: "id" }', members: SET },
  "a `by` that differs": { expected: "RVN304", options: '{ by: "n" }', members: SET },
  "two keys": { expected: "RVN303", members: withBody("this.counts.set(a, 1); this.counts.set(b, 1);") },
  "a second key in a timer": {
    expected: "RVN303",
    members: withBody("this.counts.set(a, 1); setTimeout(() => this.counts.delete(b));"),
  },
  "a key that is assigned": { expected: "id, a", members: withBody("if (b) a = b; this.counts.set(a, 1);") },
  "a key that a closure assigns": {
    expected: "RVN305",
    members: withBody("let key = a; [b].forEach((one) => { key = one; }); this.counts.set(key, 1);"),
  },
  "a key that grows in a recursion": {
    expected: "RVN305",
    members: `${withBody("this.up(a);")} private up(key: string): void { this.counts.set(key, 1); if (key.length < 9) this.up(key + "/"); }`,
  },
  "a key with a default": {
    expected: "id",
    members: `${COUNTS} @Ask() hit(id = "all"): void { this.counts.set(id, 1); }`,
  },
  "a path that is changed through an alias": {
    expected: "RVN305, error RVN198",
    module: 'function reset(one: { id: string }): void { one.id = "x"; }',
    members: `${COUNTS} @Ask() hit(m: { id: string }): void { reset(m); this.counts.set(m.id, 1); }`,
  },
  "an id that one store does not keep": {
    expected: "RVN303",
    module: ROOM,
    members: `${ROOMS} @Ask() copy(id: string, other: string): void { this.rooms.set(id, new Room(other)); }
      @Ask() close(name: string): void { const room = this.rooms.get(name); if (room) this.rooms.delete(room.id); }`,
  },
  "an id that is changed": {
    expected: "RVN303",
    members: `private rooms = new Map<string, { id: string }>();
      @Ask() open(id: string): void { this.rooms.set(id, { id }); }
      @Ask() rename(id: string, to: string): void { const room = this.rooms.get(id)!; room.id = to; this.rooms.delete(room.id); }`,
  },
  "an object as the key": {
    expected: "RVN305, RVN179",
    members: "private seen = new Set<object>(); @Ask() see(one: { id: string }): void { this.seen.add(one); }",
  },
  "a function that is only named like `randomUUID`": {
    expected: "RVN305",
    module: "const randomUUID = (): string => String(Math.random());",
    members: `${COUNTS} @Ask() open(): void { this.counts.set(randomUUID(), 0); }`,
  },
  "an alias that a closure uses before its declaration": {
    expected: "RVN302",
    members: withBody("setTimeout(() => console.log(all.size)); const all = this.counts;"),
  },
  "a field that is replaced": { expected: "RVN302", members: withBody("(this as any).counts = new Map();") },
  "a field that `set` returns": { expected: "RVN302", members: withBody("this.counts.set(a, 1).set(b, 1);") },
  "a field that is stored in an object": {
    expected: "RVN302",
    members: withBody("({ all: this.counts }).all.set(b, 1);"),
  },
  "a field that the constructor hands out": {
    expected: "RVN302",
    members: `${SET} private readonly view = { counts: this.counts };`,
  },
  "a service that passes itself": {
    expected: "RVN315",
    module: 'function visit(service: { put(id: string, n: number): void }): void { service.put("x", 1); }',
    members: withBody("[this].forEach(visit);"),
  },
};

export const SPANNING: Cases = {
  "a size": { expected: "id, (gather counts size)", members: withBody("return this.counts.size;") },
  "sorted keys": { expected: "id, (gather counts keys)", members: withBody("return [...this.counts.keys()].sort();") },
  "a top ten": {
    expected: "id, (gather counts entries)",
    members: withBody("return [...this.counts].sort((x, y) => y[1] - x[1]).slice(0, 10);"),
  },
  "a read of two keys": {
    expected: "id, (gather counts entries [a] [b])",
    members: withBody("return this.counts.get(a) === this.counts.get(b);"),
  },
  "a list with positions": {
    expected: "id, (gather counts entries)",
    members: withBody("return [...this.counts.values()].map((n, index) => n + index);"),
  },
  "a list that may throw even if it is empty": {
    expected: "id, (gather counts entries)",
    members: withBody('if (a === "") throw new Error("Empty."); return [...this.counts.values()];'),
  },
  "a list of instances": {
    expected: "id, (concatenate), (concatenate)",
    module: ROOM,
    members: `${ROOMS} @Ask() busy(least: number) { return Array.from(this.rooms.values()).filter((room) => room.moves > least).map(({ id }) => id); }
      @Ask() all() { const out: string[] = []; for (const [id, room] of this.rooms) if (room.moves) out.push(id); return out; }`,
  },
  "a sum over instances": {
    expected: "id, (gather rooms entries)",
    module: ROOM,
    members: `${ROOMS} @Ask() total(): number { let sum = 0; for (const room of this.rooms.values()) sum += room.moves; return sum; }`,
  },
  "a sum over instances of an exported class": {
    expected: "id, (gather rooms entries)",
    module: `export ${ROOM}`,
    members: `${ROOMS} @Ask() total(): number { return [...this.rooms.values()].reduce((sum, room) => sum + room.moves, 0); }`,
  },
  "a list that `forEach` fills": {
    expected: "id, (concatenate)",
    members: withBody("const out: string[] = []; this.counts.forEach((n, id) => out.push(id + n)); return out;"),
  },
  "a sweep that stores or deletes": {
    expected: "id, (each)",
    members: withBody(
      "for (const [id, n] of this.counts) if (n < 1) this.counts.delete(id); else this.counts.set(id, n - 1);",
    ),
  },
  "a sweep that moves entries to the end": {
    expected: "RVN302",
    members: withBody("for (const [id, n] of [...this.counts]) { this.counts.delete(id); this.counts.set(id, n); }"),
  },
  "a sweep, and `clear`": {
    expected: "id, (each), (each)",
    module: ROOM,
    members: `${ROOMS} @Ask() sweep(most: number): void { for (const room of this.rooms.values()) if (room.move() > most) this.rooms.delete(room.id); }
      @Ask() reset(): void { this.rooms.clear(); }`,
  },
  "a sweep in a timer of the constructor": {
    expected: "id",
    members: `${SET} constructor() { setInterval(() => this.sweep(), 1000).unref(); }
      private sweep(): void { const now = Date.now(); this.counts.forEach((due, id) => { if (due < now) this.counts.delete(id); }); }`,
  },
  "a sweep that stops early": {
    expected: "RVN302",
    members: withBody("for (const id of this.counts.keys()) { this.counts.delete(id); break; }"),
  },
  "a sweep that numbers the entries": {
    expected: "RVN302",
    members: withBody("let n = 0; for (const id of this.counts.keys()) this.counts.set(id, n++);"),
  },
  "a sweep by position": {
    expected: "RVN302",
    members: withBody("[...this.counts.keys()].forEach((id, index) => { this.counts.set(id, index); });"),
  },
  "a sweep that gives all entries one array": {
    expected: "RVN302",
    members: `${LISTS} @Ask() add(id: string): void { this.lists.get(id)?.push("x"); }
      @Ask() reset(): void { const empty: string[] = []; for (const id of this.lists.keys()) this.lists.set(id, empty); }`,
  },
  "a sweep that may throw halfway": {
    expected: "RVN302",
    members: withBody(
      'for (const [id, n] of this.counts) { if (n < 0) throw new Error("Negative."); this.counts.delete(id); }',
    ),
  },
  "a sweep that adds to another Set": {
    expected: "RVN302, RVN305",
    members: `${withBody("for (const id of this.counts.keys()) this.idle.add(id);")} private idle = new Set<string>();`,
  },
  "a sweep that moves the members of a Set to the end": {
    expected: "RVN302",
    members: `private ids = new Set<string>();
      @Ask() renew(): void { for (const id of [...this.ids]) { this.ids.delete(id); this.ids.add(id); } }`,
  },
  "a sweep that only compares the time, through helpers": {
    expected: "id, (each)",
    module: "const now = () => Date.now(); function isDue(due: number, at: number) { return at - due > 0; }",
    members: withBody(
      "const at = Math.floor(now() / 1000); for (const [id, n] of this.counts) if (isDue(n, at)) this.counts.delete(id);",
    ),
  },
  "a sweep that stores one reading of the clock": {
    expected: "RVN302",
    members: withBody("const now = Date.now(); for (const id of this.counts.keys()) this.counts.set(id, now + 1);"),
  },
  "a list with one reading of the clock": {
    expected: "id, (gather counts entries)",
    members: withBody("const now = Date.now(); return [...this.counts.values()].filter((due) => due > now);"),
  },
  "a count of the entries that refer to a constant": {
    expected: "id, (each sum)",
    module: PLANS,
    members: `${USERS} @Ask() count() { return [...this.users.values()].filter(({ plan }) => plan === PLANS.pro).length; }`,
  },
  "a Set of the constants that entries refer to": {
    expected: "RVN302",
    module: PLANS,
    members: `${USERS} @Ask() count() { return new Set([...this.users.values()].map(({ plan }) => plan)).size; }`,
  },
  "comparisons that no copy affects": {
    expected: "id, (gather users entries), (concatenate)",
    module: PLANS,
    members: `${USERS} @Ask() count() { return [...this.users.values()].filter(({ plan }) => plan.most === PLANS.pro.most).length; }
      @Ask() list() { return [...this.users].filter(([, { plan }]) => plan === PLANS.pro).map(([id]) => id); }`,
  },
  "a limit on the size": { expected: "RVN302", members: withBody("if (this.counts.size < 9) this.counts.set(a, 1);") },
  "a read after a wait": {
    expected: "RVN302",
    members: `${SET} @Ask() async count(): Promise<number> { await 0; return this.counts.size; }`,
  },
  "a read that sorts an entry in place": {
    expected: "RVN302",
    members: `${LISTS} @Ask() put(id: string): void { this.lists.set(id, []); }
      @Ask() least() { return [...this.lists.values()].map((list) => list.sort()[0]).sort()[0]; }`,
  },
  "a timer of the constructor that emits once": {
    expected: "RVN302",
    base: "EventEmitter",
    members: `${SET} constructor() { super(); setInterval(() => this.emit("beat"), 1000); }`,
  },
};

export const FIELDS: Cases = {
  "settings that entries read, and copies that they change": {
    expected: "id",
    module: `interface Rules { size: number; colours: string[] }
      class Board { cells: number[]; left: string[]; own;
        constructor(readonly rules: Rules) { this.cells = Array(rules.size).fill(rules.size); this.left = [...rules.colours]; this.own = { ...rules, colours: [] as string[] }; }
        play(): void { this.cells[0]++; this.left.pop(); this.own.colours.push("red"); this.own.size++; } }`,
    members: `private boards = new Map<string, Board>(); constructor(private readonly rules: Rules) {}
      @Ask() play(id: string): void { this.boards.getOrInsert(id, new Board(this.rules)).play(); }`,
  },
  "settings that an entry changes": {
    expected: "RVN301",
    module: "class Deck { constructor(private cards: string[]) {} draw() { return this.cards.pop(); } }",
    members: `private decks = new Map<string, Deck>(); constructor(private readonly rules: { cards: string[] }) {}
      @Ask() draw(id: string) { return this.decks.getOrInsert(id, new Deck(this.rules.cards)).draw(); }`,
  },
  "a shallow copy of settings": {
    expected: "RVN301",
    members: `${storing("{ ...this.rules }.cards.push(id)")} constructor(private readonly rules: { cards: string[] }) {}`,
  },
  "a counter": { expected: "RVN301", members: `${storing("++this.next")} private next = 0;` },
  "a helper with state": {
    expected: "RVN301",
    module: "class Ids { #last = 0; get next(): number { return ++this.#last; } }",
    members: `${storing("this.ids.next")} private ids = new Ids();`,
  },
  "a closure of the constructor": {
    expected: "RVN301",
    members: `${storing("this.next()")} private next: () => number; constructor() { let n = 0; this.next = () => ++n; }`,
  },
  "a conversion that counts": {
    expected: "RVN301",
    members: `${storing("+this.clock")} private clock = { n: 0, valueOf() { return ++this.n; } };`,
  },
  "an `instanceof` that counts": {
    expected: "RVN301",
    module: "class First { static [Symbol.hasInstance](one: { n: number }): boolean { return ++one.n === 1; } }",
    members: `${storing("Number(this.desk instanceof First)")} private desk = { n: 0 };`,
  },
  "a view of shared bytes": {
    expected: "RVN301",
    members: `${storing("new DataView(this.bytes.buffer).getUint8(0)", "this.bytes.subarray(0, 1)[0]++;")} private bytes = new Uint8Array(4);`,
  },
  "a pattern with a position": {
    expected: "RVN301",
    members: `${storing("Number(this.word.test(id))")} private word = /a/g;`,
  },
  "a method that reflection has replaced": {
    expected: "RVN315",
    module: `class Desk { n = 0; next(): number { return 0; } }
      Object.defineProperty(Desk.prototype, "next", { value(this: Desk) { return ++this.n; } });`,
    members: `${storing("this.desk.next()")} private desk = new Desk();`,
  },
  "an object of a package, even with `isolated`": {
    expected: "RVN301",
    options: '{ isolated: ["counts"] }',
    module: 'import MagicString from "magic-string";',
    members: `${storing("this.text.append(id).length()")} private text = new MagicString("");`,
  },
  "entries from the start": { expected: "RVN301", members: `${SET} constructor() { this.counts.set("a", 1); }` },
  "a value that the constructor draws": {
    expected: "id",
    members: `${storing("this.salt")} private salt = Math.random();`,
  },
  "a handle that the constructor calls": {
    expected: "RVN196",
    members: `${SET} constructor(ready: () => void) { ready(); }`,
  },
  "the result of `emit`": { expected: "RVN196", base: "EventEmitter", members: storing('Number(this.emit("taken"))') },
  "an instance in an event": {
    expected: "RVN121",
    base: "EventEmitter",
    module: ROOM,
    members: storing("1", 'this.emit("opened", new Room(id));'),
  },
  "a handle that is returned": { expected: "RVN121", members: "@Ask() echo(notify: () => void) { return notify; }" },
  "a socket with properties": {
    expected: "RVN121",
    members:
      "@Ask() greet(socket: { open: boolean; send(text: string): void }): void { if (socket.open) socket.send(''); }",
  },
  "a durable field": { expected: "hosted", members: `@Durable() ${SET}` },
  "`borrows`": { expected: "hosted", options: '{ borrows: ["put"] }', members: SET },
  "a class that stays whole": {
    expected: "(any)",
    options: "{ ahead: { vote: (text) => isValid(text) } }",
    module: "const isValid = pure((text: string): boolean => text.length > 3);",
    members:
      "private votes = 0; @Ask() vote(text: string): void { if (isValid(text)) process.nextTick(() => this.votes++); }",
  },
  "a predictor that changes the state": {
    expected: "RVN260",
    options: "{ ahead: { vote: function () { this.votes++; } } }",
    members: "votes = 0; @Ask() vote(): number { return this.votes; }",
  },
};

/** A service whose second method receives objects and a handle, and has this body. */
const receiving = (body: string): string =>
  `${SET} @Ask() run(user: { id: string; score: number; tags: string[] }, others: { id: string; score: number }[], peer: { send(text: string): void; find(): Promise<{ id: string }> }) { ${body} }`;

const ISSUES = {
  module: 'import { parse, type Issue } from "./parser.js";',
  options: "{ isolated: [] }",
};

const emitting = (statement: string): Omit<Case, "expected"> => ({
  base: "EventEmitter",
  members: `@Ask() async load(id: string): Promise<void> { const sent = Promise.resolve(id); ${statement} }`,
});

export const COPIES: Cases = {
  "an event whose result is the value of an ignored promise": {
    expected: "(any)",
    ...emitting('await sent.then((text) => this.emit("sent", text)).finally(() => undefined);'),
  },
  "an event whose result a later callback gets": {
    expected: "RVN196",
    ...emitting('await sent.then((text) => this.emit("sent", text)).then((isHeard) => console.log(isHeard));'),
  },
  "an instance of a package's class in a result": {
    ...ISSUES,
    expected: "RVN121",
    members: "@Ask() check(text: string): { issue: Issue | null } { return parse(text); }",
  },
  "a record of its properties": {
    ...ISSUES,
    expected: "(any)",
    members: "@Ask() check(text: string) { const { issue } = parse(text); return { issue: issue && { ...issue } }; }",
  },
  "a search for an argument": { expected: "RVN179", members: receiving("return others.indexOf(user);") },
  "arguments as keys": { expected: "RVN179", members: receiving("return new Set(others).size;") },
  "an argument in a `switch`": {
    expected: "RVN179",
    module: 'export const ROOT = { id: "", score: 0 };',
    members: receiving("switch (others[0]) { case ROOT: return 1; default: return 0; }"),
  },
  "a reply in a generic comparison": {
    expected: "RVN179",
    module: "const same = <T>(a: T, b: T): boolean => Object.is(a, b);",
    members: receiving("return peer.find().then(async (first) => same(first, await peer.find()));"),
  },
  "an argument in a Set of an entry": {
    expected: "RVN179",
    members: `private rooms = new Map<string, Set<{ id: string }>>();
      @Ask() join(id: string, user: { id: string }): void { this.rooms.getOrInsert(id, new Set()).add(user); }`,
  },
  "comparisons of primitives, bytes and handles": {
    expected: "id, (any)",
    module: "const same = <T>(a: T, b: T): boolean => a === b;",
    members: receiving(`const { id } = user; const bytes = Buffer.from(id);
      return [same(id, others[0].id), others[0] === undefined, new Set(user.tags).has(id), bytes.includes(bytes), new Set([peer]).has(peer)];`),
  },
  "a search for an element that the same list has yielded": {
    expected: "id",
    members: `private carts = new Map<string, { sku: string }[]>();
      @Ask() toggle(id: string, item: { sku: string }): void {
        const list = this.carts.getOrInsert(id, []); const found = list.find(({ sku }) => sku === item.sku);
        if (found) list.splice(list.indexOf(found), 1); else list.push(item);
      }`,
  },
  "a search for an element of another list": {
    expected: "RVN179",
    members: receiving("const found = [user].find(({ id }) => id); return found && others.indexOf(found);"),
  },
  "a comparison of promises": {
    expected: "id",
    members: `private loads = new Map<string, Promise<{ text: string }>>();
      @Ask() async get(id: string, load: () => Promise<{ text: string }>) {
        const loading = this.loads.get(id) ?? load(); this.loads.set(id, loading);
        try { return await loading; } catch (error) { if (this.loads.get(id) === loading) this.loads.delete(id); throw error; }
      }`,
  },
  "an instance behind an interface": {
    expected: "RVN121",
    module: ROOM,
    members: "@Ask() open(id: string): { rooms: { id: string }[] } { return { rooms: [new Room(id)] }; }",
  },
  "the rest of an entry, without its instance": {
    expected: "(any)",
    module: ROOM,
    members: "@Ask() open(id: string) { const { room, ...rest } = { id, room: new Room(id) }; return rest; }",
  },
  "a handle as a key": {
    expected: "RVN305",
    members: "private all = new Set<() => void>(); @Ask() watch(notify: () => void): void { this.all.add(notify); }",
  },
};

const COUNTER = "const counter = (count = 0) => () => ++count; const next = counter();";
const FIRST = "let first = 0; export function startAt(n: number): void { first = n; }";

const LOGGER = 'import { pino } from "pino"; export const log = pino();';
const logging = (statements: string): string =>
  `${LISTS} @Ask() add(id: string): void { const list = [id]; this.lists.set(id, list); ${statements} }`;

export const MODULES: Cases = {
  "a variable": { expected: "RVN108", module: "let issued = 0;", members: storing("++issued") },
  "a static field": {
    expected: "RVN108",
    module: "class Ticket { static last = 0; n = ++Ticket.last; }",
    members: storing("new Ticket().n"),
  },
  "an alias": {
    expected: "RVN108",
    module: "const totals = { issued: 0 }; const bump = (all: { issued: number }): number => ++all.issued;",
    members: storing("bump(totals)"),
  },
  "a constant that enters an entry, and is changed there": {
    expected: "RVN108",
    module: "const NONE: string[] = [];",
    members: `${LISTS} @Ask() open(id: string): void { this.lists.set(id, NONE); } @Ask() add(id: string): void { this.lists.get(id)?.push(id); }`,
  },
  "a variable that a timer of the module changes": {
    expected: "RVN108",
    module: "let now = 0; setInterval(() => { now++; }, 1000);",
    members: storing("now"),
  },
  "a variable that a sink changes": {
    expected: "RVN108",
    module: "let total = 0; const meter = sink({ inc(): void { total++; } });",
    members: storing("total", "meter.inc();"),
  },
  "a value that is drawn while loading": {
    expected: "RVN102",
    module: "const salt = Math.floor(Math.random() * 1e6);",
    members: storing("salt"),
  },
  "a part of an export that only the application uses": {
    expected: "id, error RVN108",
    module: "export const LIMITS = { most: 1, requests: 0 };",
    members: storing("LIMITS.most"),
    application: 'import { LIMITS } from "./self.ts"; LIMITS.requests++;',
  },
  "a closure": { expected: "RVN315", module: COUNTER, members: storing("next()") },
  "a closure, with `isolated`": {
    expected: "id",
    options: '{ isolated: ["counts"] }',
    module: COUNTER,
    members: storing("next()"),
  },
  "a singleton": {
    expected: "RVN315",
    module: "class Sequence { #count = 0; next = (): number => ++this.#count; } const sequence = new Sequence();",
    members: storing("sequence.next()"),
  },
  "a file": {
    expected: "RVN315",
    module: 'import { statSync } from "node:fs";',
    members: storing('statSync("tickets").size'),
  },
  "a package": {
    expected: "RVN315",
    module: 'import MagicString from "magic-string";',
    members: storing("new MagicString(id).length()"),
  },
  "a package inside `pure`": {
    expected: "id",
    module:
      'import MagicString from "magic-string"; const measure = pure((text: string) => new MagicString(text).length());',
    members: storing("measure(id)"),
  },
  "a function that is not read, passed to `pure`": {
    expected: "id",
    module: 'import { getSystemErrorName } from "node:util"; const nameOf = pure(getSystemErrorName);',
    members: storing("nameOf(-2).length"),
  },
  "such a function beside its `pure` form": {
    expected: "RVN315",
    module: 'import { getSystemErrorName } from "node:util"; const nameOf = pure(getSystemErrorName);',
    members: storing("nameOf(-2).length + getSystemErrorName(-2).length"),
  },
  "a property of the global object": { expected: "RVN315", members: storing("(globalThis as any).next()") },
  "a function that is chosen by chance": {
    expected: "RVN315",
    module: "const pick = Math.random() < 0.5 ? () => 1 : () => 2;",
    members: storing("pick()"),
  },
  "a logger whose result is used": {
    expected: "RVN315",
    module: LOGGER,
    members: storing('Number(log.isLevelEnabled("info"))'),
  },
  "a package's object that receives an entry": {
    expected: "RVN315",
    module: LOGGER,
    members: logging("log.info({ list });"),
  },
  "a package's object that receives what the method then reads": {
    expected: "RVN315",
    module: LOGGER,
    members: logging("const row = { id }; log.info(row); list.push(row.id);"),
  },
  "a package's object that receives only new data": {
    expected: "id",
    module: LOGGER,
    members: logging("log.info({ id, list: [...list] }, list[0]);"),
  },
  "a sink that receives an entry": {
    expected: "id",
    module: LOGGER.replace("pino()", "sink(pino())"),
    members: logging("log.info({ list });"),
  },
  "a setter that the application calls": {
    expected: "id, error RVN108",
    module: FIRST,
    members: storing("first"),
    application: 'import { startAt as begin } from "./self.ts"; export class Admin { reset(): void { begin(100); } }',
  },
  "a setter that the application does not call": {
    expected: "id",
    module: FIRST,
    members: storing("first"),
    application: 'import { startAt } from "./self.ts"; console.log(typeof startAt);',
  },
  "an export that the application changes": {
    expected: "id, error RVN108",
    module: "export const LIMITS = { most: 1 };",
    members: storing("LIMITS.most"),
    application:
      'import * as all from "./self.ts"; import { LIMITS } from "./self.ts"; LIMITS.most = Object.keys(all).length;',
  },
  "a constant that the application reaches through a getter": {
    expected: "id, error RVN108",
    module: "const LIMITS = { most: 1 }; export const limits = () => LIMITS;",
    members: storing("LIMITS.most"),
    application: 'import { limits } from "./self.ts"; limits().most = 2;',
  },
};

export function sourceOf({ members, module = "", options = "", base }: Omit<Case, "expected">): string {
  return `import { EventEmitter } from "node:events";
    import { Ask, Durable, port, pure, Service, sink } from "riven";
    ${module}
    @Service(${options}) export class Subject ${base === undefined ? "" : `extends ${base}`} { ${members} }`;
}

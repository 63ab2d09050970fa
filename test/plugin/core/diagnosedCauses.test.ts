/** Refusals whose place or help must name the actual cause. */
import { openInMemory } from "../../support/openInMemory.ts";
import { compileProject } from "../../../plugin/pipeline.ts";
import { checkFixture, removeScratchFolder } from "../../support/fixtures.ts";
import { codesOf, expectCaught, refusalsOf, serverFixture } from "../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("recommends replacing the typed array that a sweep changes, and accepts that", () => {
  const members = (wipe: string): string => `private readonly leases = new Map<string, { bytes: Uint8Array }>();
    @Ask() put(m: { id: string }): void { this.leases.set(m.id, { bytes: new Uint8Array(4) }); }
    @Ask() wipe(): void { for (const lease of this.leases.values()) ${wipe}; }`;
  const { errors } = checkFixture(serverFixture(members("lease.bytes.fill(0)"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("replace the array")]);
  expect(codesOf(members("lease.bytes = new Uint8Array(4)"), BY_ID)).toEqual([]);
});

it("recommends branches for a computed method of a set, and accepts them", () => {
  const members = (change: string): string => `private readonly online = new Set<string>();
    @Ask() mark(m: { id: string; on: boolean }): void { ${change}; }`;
  const { errors } = checkFixture(serverFixture(members('this.online[m.on ? "add" : "delete"](m.id)'), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("call each method by its name")]);
  expect(codesOf(members("if (m.on) this.online.add(m.id); else this.online.delete(m.id)"), BY_ID)).toEqual([]);
});

it("marks the access whose key differs from that of the plan", () => {
  const members = `private readonly rooms = new Map<string, number>();
    @Ask() create(m: { id: string }): void { this.rooms.set(m.id, 1); }
    @Ask() get(m: { id: string }): number { return this.rooms.get(m.id.toUpperCase()) ?? 0; }`;
  expect(refusalsOf(members, "{ main: { by: (m) => m.id.toUpperCase(), into: 3 } }")).toEqual([
    'RVN322 at "this.rooms.set(m.id, 1)"',
  ]);
});

it("marks the input of a constructor that stores an object twice", () => {
  const members = `private readonly all = new Map<string, { id: string; born: number }>();
    private readonly own = { id: "own", born: Date.now() };
    constructor() { this.all.set(this.own.id, this.own); }
    @Ask() has(m: { id: string }): boolean { return this.all.has(m.id); }`;
  expect(refusalsOf(members, BY_ID)[0]).toBe('RVN315 at "Date.now()"');
});

it("recommends a fixed value for an initial entry that holds the time, and accepts that", () => {
  const members = (born: string): string => `private readonly all = new Map<string, number>();
    constructor() { this.all.set("own", ${born}); }
    @Ask() has(m: { id: string }): boolean { return this.all.has(m.id); }`;
  expect(checkFixture(serverFixture(members("Date.now()"), BY_ID)).errors).toMatchObject([
    { label: expect.stringContaining("in a collection") as string, help: expect.stringContaining("fixed") as string },
  ]);
  expect(codesOf(members("0"), BY_ID)).toEqual([]);
});

it("suggests only primitive columns, and takes the property of one member of a union for no misspelling", () => {
  const members = `private readonly all = new Set<string>();
    @Ask() put(m: { id: string; ref: string | { uri: string } }): void { this.all.add(m.id); }`;
  const by = (key: string): string => `{ main: { by: ${key}, into: 3 } }`;
  expect(checkFixture(serverFixture(members, by('"address"'))).errors[0]?.help).toBe("use `id`.");
  expect(codesOf(members, by('(m) => (typeof m.ref === "string" ? m.ref : m.ref.uri)'))).toEqual(["RVN305"]);
});

it("blames the constructor's clock reading for a field that handlers only read", () => {
  const members = `private readonly seen = new Set<string>(); private readonly started = Date.now();
    @Ask() hit(m: { id: string }): number { this.seen.add(m.id); return this.started; }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors).toMatchObject([
    { code: "RVN301", message: expect.stringContaining("an input of the constructor") as string },
  ]);
});

it("recommends `async` for a request without a result whose promise is used", () => {
  const members = `private readonly servers = peers(() => Server);
    @Ask() store(_: { id: string }): void {}
    @On() put(m: { id: string }): void { for (const one of this.servers) one.store(m).catch(() => 0); }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors[0]?.help).toContain("make `store` an `async` method");
});

it.each([
  ["constructor() { this.start(); }", []],
  ["constructor() { this.start(); } @Ask() begin(): void { this.start(); }", []],
  ["@Ask() begin(): void { this.start(); } @Ask() again(): void { this.start(); }", ["RVN165"]],
])("warns that a restart loses the timer of `%s` only if no constructor starts it again", (starter, codes) => {
  const protocol = `import { Ask, Durable, Role } from "riven";
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Cache { @Durable() private readonly all = new Set<string>(); private timer?: NodeJS.Timeout;
      ${starter} private start(): void { this.timer = setInterval(() => this.all.clear(), 500); }
      @Ask() put(m: { id: string }): void { this.all.add(m.id); clearInterval(this.timer); } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).toEqual(codes);
});

it.each(["m.id", "m.id.toLowerCase()"])("blames the key type of a `Map<any, number>` under the key `%s`", (key) => {
  const members = `private readonly all = new Map<any, number>(); @Ask() put(m: { id: string }): void { this.all.set(${key}, 1); }`;
  expect(checkFixture(serverFixture(members, "{ main: { into: 3 } }")).errors[0]?.help).toContain("strings or numbers");
});

it("does not warn of a frozen payload in a record of an injected store", () => {
  const store = `export interface Store { add(view: number, id: string): void }
    export class Votes implements Store { private votes: { [view: number]: string[] } = {};
      add(view: number, id: string): void { if (this.votes[view] === undefined) this.votes[view] = [id]; else this.votes[view].push(id); } }`;
  const protocol = `import { On, Role } from "riven"; ${store}
    @Role({ external: true }) export abstract class Web {}
    @Role() export class Replica { constructor(private readonly config: { store: Store }) {}
      @On() vote(m: { view: number; id: string }): void { this.config.store.add(m.view, m.id); } }`;
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": protocol }), { emit: false });
  expect(diagnostics.map(({ code }) => code)).not.toContain("RVN136");
});

it.each([
  ["@Durable()", "", ["RVN143"]],
  ["", "@Durable()", []],
])("refuses `%s` in a helper beside `%s` in its role", (inner, outer, codes) => {
  const table = `class Table { ${inner} private readonly all = new Set<string>(); add(id: string) { this.all.add(id); } }`;
  const members = `${outer} private readonly table = new Table(); @Ask() put(m: { id: string }): void { this.table.add(m.id); }`;
  expect(codesOf(members, BY_ID, table)).toEqual(codes);
});

it("refuses `@Forget` in a helper", () => {
  const table = `import { Forget } from "riven";
    class Table { @Forget((n: number) => n > 3) private readonly all = new Map<string, number>(); add(id: string) { this.all.set(id, 1); } }`;
  const members = "private readonly table = new Table(); @Ask() put(m: { id: string }): void { this.table.add(m.id); }";
  expect(codesOf(members, BY_ID, table)).toEqual(["RVN145"]);
});

it("does not claim that an element of a list of the message comes from the state", () => {
  const members = `private readonly all = new Map<string, number>();
    @Ask() put(m: { id: string }): void { this.all.set(m.id, 1); }
    @Ask() get(m: { id: string }): number { const ids = [m.id]; let n = 0; for (let i = 0; i < ids.length; i++) n += this.all.get(ids[i]!) ?? 0; return n; }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors[0]?.label).toContain("cannot show");
});

it("reports only the key if senders cannot evaluate a function that it calls", () => {
  const top =
    'export function spell(id: string) { let all = ""; for (const one of id) all += one.repeat(id.length - 9); return all; }';
  const members = `private readonly all = new Set<string>(); @Ask() put(m: { id: string }): void { this.all.add(spell(m.id)); }`;
  expect(codesOf(members, "{ main: { by: (m) => spell(m.id), into: 3 } }", top)).toEqual(["RVN420"]);
});

it.each([
  "for (const one of parsed.entries) n += one;",
  "n = parsed.keys.length;",
  "n = JSON.stringify([parsed.reverse]).length;",
])("says that `%s` may find a built-in method, and accepts the copy that it recommends", (statement) => {
  const members = (parsed: string): string => `private readonly sums = new Map<string, number>();
      @Ask() add(m: { id: string; text: string }): void { const parsed = ${parsed}; let n = 0; ${statement} this.sums.set(m.id, n); }`;
  const { errors } = checkFixture(serverFixture(members("JSON.parse(m.text)"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("{ ...JSON.parse(text) }")]);
  expect(codesOf(members("{ ...JSON.parse(m.text) }"), BY_ID)).toEqual([]);
});

it("blames the loop of a constructor that groups its argument into a record", () => {
  const members = `private readonly groups: Record<string, string[]> = {};
    constructor(ids: string[] = []) {
      for (const id of ids) { const group = this.groups[id]; if (group) group.push(id); else this.groups[id] = [id]; }
    }
    @Ask() add(m: { id: string }): void { (this.groups[m.id] ??= []).push(m.id); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("outside any loop")]);
});

it("does not claim that a handler sends nothing if it calls a function that opaque code has stored", () => {
  const members = `private readonly listeners: ((to: string) => void)[] = [];
    @On() listen(m: { texts: string[] }): void {
      for (const text of m.texts) this.listeners.push((to) => this.clients.at(to).got({ text }));
    }
    @On() ping(m: { to: string }): void { for (const listener of this.listeners) listener(m.to); }`;
  const { errors } = checkFixture(serverFixture(members, '{ out: { moves: ["ping -> Client.got"] } }'));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("outside the opaque code")]);
});

it("does not recommend moving a volatile field that a handler uses together with a durable one", () => {
  const members = `@Durable() private readonly records = new Map<string, number>();
    private readonly busy = new Set<string>();
    @Ask() put(m: { id: string }): void { if (!this.busy.has(m.id)) this.records.set(m.id, 1); this.busy.add(m.id); }
    @Ask() purge(): void { this.records.clear(); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([
    expect.stringContaining("move `purge` and its state to another role, or remove `busy`"),
  ]);
});

it("recommends a field of its own for a collection that a handler sweeps in a record with a getter, and accepts that", () => {
  const members = (field: string, all: string): string => `private readonly ${field};
    @Ask() put(m: { id: string }): void { ${all}.add(m.id); }
    @Every(100) sweep(): void { for (const id of ${all}) if (id === "") ${all}.delete(id); }`;
  const { errors } = checkFixture(
    serverFixture(members("state = { all: new Set<string>(), get kind() { return 1; } }", "this.state.all"), BY_ID),
  );
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("`state.all` a field of its own")]);
  expect(codesOf(members("all = new Set<string>()", "this.all"), BY_ID)).toEqual([]);
});

it.each([BY_ID, "{ main: { into: 3 } }"])("asks for the type of a sole parameter that is the key, in `%s`", (plan) => {
  const members = `private readonly all = new Set<string>(); @Ask() add(id: any): void { this.all.add(id); }`;
  const { errors } = checkFixture(serverFixture(members, plan));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("give `id` a primitive type")]);
});

describe("a stored value of the type `any`", () => {
  const scores = (type: string): string => `private readonly boards = new Map<string, { scores: ${type} }>();
    @Ask() add(m: { id: string; name: string }): boolean {
      const scores: Map<string, number> = this.boards.get(m.id)?.scores ?? new Map();
      const isNew = scores.get(m.name) === undefined;
      scores.set(m.name, 1);
      this.boards.set(m.id, { scores });
      return isNew;
    }`;

  it("is blamed at the call that Riven cannot analyse, and not at an earlier use", () => {
    const checked = checkFixture(serverFixture(scores("any"), BY_ID));
    expect(checked.errors.map(({ help }) => help)).toEqual([expect.stringContaining("declare the type")]);
    expect(refusalsOf(scores("any"), BY_ID)).toEqual(['RVN315 at "scores.set(m.name, 1)"']);
    expect(codesOf(scores("Map<string, number>"), BY_ID)).toEqual([]);
  });

  it("is traced to the handler that stores a clone of it", () => {
    const members = (seed: string): string => `private readonly tables: Record<string, Record<string, number>> = {};
      @Ask() ${seed}: void { this.tables[m.id] = structuredClone(m.rows) as Record<string, number>; }
      @Ask() put(m: { id: string; key: string }): void { (this.tables[m.id] ??= {})[m.key] = 1; }`;
    const { errors } = checkFixture(serverFixture(members("seed<T>(m: { id: string; rows: T })"), BY_ID));
    expect(errors).toMatchObject([{ code: "RVN315", label: expect.stringContaining("a type parameter") as string }]);
    expect(errors[0]?.related[0]?.span.line).toBe((errors[0]?.span.line ?? 0) - 1);
    expect(codesOf(members("seed(m: { id: string; rows: Record<string, number> })"), BY_ID)).toEqual([]);
  });

  it("is blamed at the write that a restart may drop", () => {
    const members = `@Durable() private readonly rows = new Map<string, any>();
      @Ask() put(m: { id: string; row: any }): void { this.rows.set(m.id, structuredClone(m.row)); }
      @Ask() mark(m: { id: string; name: string }): void { const row = this.rows.get(m.id); if (Array.isArray(row)) (row as any)[m.name] = 1; }`;
    const [error] = checkFixture(serverFixture(members, BY_ID)).errors;
    expect(error?.message).toContain("`Server` contains code");
    expect(refusalsOf(members, BY_ID)).toEqual(['RVN315 at "(row as any)[m.name] = 1"']);
  });
});

it.each([
  ["", true],
  ["@Durable()", false],
])("advises a JSON key for an ambiguous key of a `%s` field only if that would be accepted", (decorator, isAdvised) => {
  const members = (key: string): string => `${decorator} private readonly seen = new Set<string>();
    @On() see(m: { id: string; item: string }): void { this.seen.add(${key}); }`;
  const [error] = checkFixture(serverFixture(members('m.id + ":" + m.item'), BY_ID)).errors;
  expect([error?.code, error?.help?.includes("JSON.stringify")]).toEqual(["RVN321", isAdvised]);
  expect(codesOf(members("JSON.stringify([m.id, m.item])"), BY_ID)).toEqual(isAdvised ? [] : ["RVN325"]);
});

it("says how to declare a payload whose class comes from a package, and accepts that", () => {
  const errorsOf = (type: string) => {
    const { files } = serverFixture(`@On() put(m: { id: string; part: ${type} }): void {}`, "{}");
    const protocol = `import type { Part } from "./parts.js";\n${files["protocol.ts"] ?? ""}`;
    const parts = "export declare class Part { text?: string }";
    return checkFixture({ files: { "protocol.ts": protocol, "parts.d.ts": parts } }).errors;
  };
  expect(errorsOf("Part").map(({ help }) => help)).toEqual([expect.stringContaining("`Pick<Part, keyof Part>`")]);
  expect(errorsOf("Pick<Part, keyof Part>")).toEqual([]);
});

it("marks the key that has lost its type, and not the declaration of the collection", () => {
  const members = (key: string): string => `private readonly rows = new Map<string, { id: string }>();
    @Ask() has(m: { id: string }): boolean { return this.rows.has(m.id); }
    @Ask() put(m: { id: string }): void {
      const copy = JSON.parse(JSON.stringify(m)) as { id: string };
      if (!this.rows.has(m.id)) this.rows.set(${key}, copy);
    }`;
  expect(refusalsOf(members("copy.id"), BY_ID)).toEqual(['RVN301 at "this.rows.set(copy.id, copy)"']);
  expect(codesOf(members("m.id"), BY_ID)).toEqual([]);
});

it("marks the store by which a frozen payload enters the state, and not one that moves it", () => {
  const { files } = serverFixture(
    `private readonly rooms = new Map<string, { players: { name: string; ready: boolean }[] }>();
    @On() leave(m: { id: string; name: string }): void {
      const room = this.rooms.get(m.id);
      if (room) room.players = room.players.filter((one) => one.name !== m.name);
    }
    @On() open(m: { id: string; players: { name: string; ready: boolean }[]; tags: string[] }): void { this.rooms.set(m.id, { ...m }); }
    @On() ready(m: { id: string }): void { for (const one of this.rooms.get(m.id)?.players ?? []) one.ready = true; }`,
    "{}",
  );
  const source = files["protocol.ts"] ?? "";
  const { diagnostics } = compileProject(openInMemory({ "protocol.ts": source }));
  const stores = diagnostics.filter(({ code }) => code === "RVN136").flatMap(({ related }) => related);
  expect(stores.map(({ span }) => source.slice(span.start, span.end))).toEqual([expect.stringContaining("{ ...m }")]);
});

it.each(["put(m: { id: string }): this", "async put(m: { id: string }): Promise<this>", "put(m: { id: string })"])(
  "says what to return in place of `this` from `%s`",
  (signature) => {
    const members = `private readonly ids = new Set<string>(); @Ask() ${signature} { this.ids.add(m.id); return this; }`;
    expect(checkFixture(serverFixture(members, BY_ID)).errors[0]).toMatchObject({
      code: "RVN121",
      help: expect.stringContaining("return nothing") as string,
    });
  },
);

it("asks for a public constructor of a singleton", () => {
  expect(checkFixture(serverFixture("private constructor() {}", "{}")).errors[0]).toMatchObject({
    code: "RVN100",
    help: expect.stringContaining("public constructor") as string,
  });
});

it("reports nothing about the keys of a setting that comes from the environment", () => {
  const members = `private limit = Number(process.env["LIMIT"]); private readonly spent = new Map<string, number>();
    @Ask() left(m: { id: string }): number[] { return [this.limit, this.spent.get(m.id) ?? 0]; }
    @Ask() reset(m: { id: string }): void { this.spent.delete(m.id); }`;
  expect(codesOf(members, BY_ID).filter((code) => code.startsWith("RVN3"))).toEqual(["RVN315"]);
});

it("recommends two calls if one call of a helper object has both effects, and accepts them", () => {
  const top = `class Helper {
    entries: number[] = []; state = "locked";
    add(n: number): void { this.entries.push(n); }
    unlock(): void { this.state = "open"; }
    commit(n: number): void { this.entries.push(n); this.state = "open"; }
  }`;
  const errors = (body: string): readonly unknown[] => {
    const members = `private readonly h = new Helper(); @On() commit(m: { n: number }): void { ${body} }`;
    return checkFixture(serverFixture(members, '{ log: { moves: ["h.entries"] } }', top)).errors.map(
      ({ help }) => help,
    );
  };
  expect(errors("this.h.commit(m.n);")).toEqual([expect.stringContaining("split the function")]);
  expect(errors("this.h.add(m.n); this.h.unlock();")).toEqual([]);
});

it("asks for the initial value of a collection that a handler creates, and accepts that", () => {
  const members = (field: string): string => `private ${field};
    @Ask() connect(): void { this.polls = new Map(); }
    @Ask() put(m: { id: string }): void { this.polls.set(m.id, 1); }`;
  const { errors } = checkFixture(serverFixture(members("polls!: Map<string, number>"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("as its initial value")]);
  expect(codesOf(members("polls = new Map<string, number>()"), BY_ID)).toEqual([]);
});

it("asks to convert the index of a write that may be missing, and accepts that", () => {
  const members = (index: string): string => `private readonly votes = new Map<string, number[]>();
    @Ask() count(m: { id: string; order: number[] }): void { const all = [0, 0]; all[${index}] = 1; this.votes.set(m.id, all); }`;
  const { errors } = checkFixture(serverFixture(members("m.order[0]!"), BY_ID));
  expect(errors.map(({ label }) => label)).toEqual([expect.stringContaining("may be `undefined`")]);
  expect(codesOf(members("Number(m.order[0])"), BY_ID)).toEqual([]);
});

describe("a sweep over rooms", () => {
  const helpFor = (body: string): readonly unknown[] => {
    const members = `private readonly rooms = new Map<string, { revision: number; seen: Map<string, number> }>();
      @Ask() join(m: { id: string; at: number }): void { this.rooms.set(m.id, { revision: 0, seen: new Map([["a", m.at]]) }); }
      @Ask() sweep(m: { before: number }): number {
        let removed = 0;
        for (const room of this.rooms.values()) { let changed = false; ${body} if (changed) room.revision += 1; }
        return removed;
      }`;
    return checkFixture(serverFixture(members, BY_ID)).errors.map(({ help }) => help);
  };
  const removing = (extra: string): string =>
    `for (const [user, at] of room.seen) if (at < m.before) { room.seen.delete(user); ${extra} changed = true; }`;

  it("is asked to count outside its inner loop, and is accepted then", () => {
    expect(helpFor(removing("removed += 1;"))).toEqual([expect.stringContaining("Count outside an inner loop")]);
    expect(helpFor(`removed += [...room.seen.values()].filter((at) => at < m.before).length; ${removing("")}`)).toEqual(
      [],
    );
  });
});

it("marks the unanalysed code in a base class", () => {
  const { files } = serverFixture(
    "@Ask() has(m: { id: string }): boolean { return this.keys > 0; }",
    BY_ID,
    "class Base { protected readonly keys = Reflect.ownKeys(this).length; }",
  );
  const source = (files["protocol.ts"] ?? "").replace("class Server", "class Server extends Base");
  const { errors } = checkFixture({ files: { ...files, "protocol.ts": source } });
  expect(errors.map(({ span }) => source.slice(span.start, span.end))).toContainEqual(
    expect.stringContaining("Reflect.ownKeys"),
  );
});

it("says that the elements of an array have no keys", () => {
  const members = `private readonly seen = new Map<string, number>(); private readonly hits: number[] = [];
    @Ask() put(m: { id: string }): void { this.seen.set(m.id, 1); }
    @Ask() hit(m: { at: number }): void { this.hits.push(m.at); }
    @Ask() drop(): void { this.seen.clear(); this.hits.splice(0, this.seen.size); }
    @Ask() count(m: { at: number }): number { return this.hits.filter((at) => at > m.at).length; }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors.map(({ message }) => message)).toContainEqual(
    expect.stringContaining("`count` uses the array `hits`"),
  );
});

it("blames the handler whose key includes the clock, also if the plan names no key", () => {
  const members = `private readonly counts = new Map<string, number>();
    @Ask() increment(m: { key: string }): void { this.counts.set(m.key, (this.counts.get(m.key) ?? 0) + 1); }
    @Ask() window(m: { key: string }): number { return this.counts.get(\`\${m.key}:\${Math.floor(Date.now())}\`) ?? 0; }`;
  expect(refusalsOf(members, "{ main: { into: 3 } }")).toEqual([expect.stringContaining("Date.now()")]);
});

it("says that an `@Ask` handler is never split, and accepts the same code in an `@On` handler", () => {
  const members = (
    decorator: string,
  ): string => `private readonly a = new Set<string>(); private readonly b = new Set<string>();
    ${decorator} put(m: { id: string }): void { this.a.add(m.id); this.b.add(m.id); }`;
  const plan = '{ other: { moves: ["b"] } }';
  const { errors } = checkFixture(serverFixture(members("@Ask()"), plan));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("`@On()`")]);
  expect(codesOf(members("@On()"), plan)).toEqual([]);
});

it("recommends deleting in a loop in place of a filtered copy", () => {
  const members = `private ages = new Map<string, number>();
    @Ask() put(m: { id: string; age: number }): void { this.ages.set(m.id, m.age); }
    @Ask() prune(): void { this.ages = new Map([...this.ages].filter(([, age]) => age < 9)); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("delete its entries in a loop")]);
});

it.each([
  ['console.warn("first");', []],
  ["this.seen.delete(m.id);", ["RVN301"]],
])("treats a flag that guards `%s` as a sink only if that is a log", (guarded, codes) => {
  const members = `private readonly seen = new Set<string>(); private hasWarned = false;
    @Ask() put(m: { id: string }): boolean {
      this.seen.add(m.id);
      if (!this.hasWarned) { ${guarded} this.hasWarned = true; }
      return this.seen.has(m.id);
    }`;
  expect(codesOf(members, BY_ID)).toEqual(codes);
});

it("finds a counterexample if a flag that guards a log also decides a reply", async () => {
  const members = `private readonly seen = new Set<string>(); private hasWarned = false;
    @Ask() put(m: { id: string }): boolean {
      this.seen.add(m.id);
      if (!this.hasWarned) { console.warn("first"); this.hasWarned = true; return false; }
      return true;
    }`;
  await expectCaught(members, BY_ID);
});

it("finds a counterexample if a local set holds the objects of other keys", async () => {
  const members = `private readonly entries = new Map<string, { at: number }>();
    @Ask() put(m: { id: string; at: number }): number {
      this.entries.set(m.id, { at: m.at });
      return new Set(this.entries.values()).size;
    }`;
  await expectCaught(members, BY_ID);
});

describe("a key function of one handler", () => {
  const members = (other: string): string => `private readonly counts = new Map<string, number>();
    @Ask({ parameters: ["name"] }) add(name: string): void { this.counts.set(name.toLowerCase(), 1); }
    @Ask({ parameters: ["name", "id"] }) get(name: ${other}, id: string): number { return this.counts.get(id) ?? 0; }`;
  const plan = (get: string): string => `{ main: { into: 3, by: { add: (m) => m.name.toLowerCase(), get: ${get} } } }`;

  it.each(["string | undefined", "number"])("ignores that another handler's parameter of that name is `%s`", (type) => {
    expect(codesOf(members(type), plan('"id"'))).toEqual([]);
  });

  it("must not fail on that handler's own parameter", () => {
    expect(codesOf(members("string | undefined"), plan("(m) => m.name.toLowerCase()"))).toEqual(["RVN420"]);
  });

  it("cannot use a parameter of another handler", () => {
    const components = '{ main: { into: 3, by: { add: (m) => m.id.toLowerCase(), get: "id" } } }';
    expect(codesOf(members("string"), components)).toEqual(["RVN420"]);
  });
});

it("accepts a local set of objects", () => {
  const members = `private readonly lists = new Map<string, { at: number }[]>();
    @Ask() put(m: { id: string; at: number }): number {
      const list = [...(this.lists.get(m.id) ?? []), { at: m.at }];
      const old = new Set(list.filter(({ at }) => at < m.at));
      this.lists.set(m.id, list.filter((one) => !old.has(one)));
      return old.size;
    }`;
  expect(codesOf(members, BY_ID)).toEqual([]);
});

it("does not take a static method for the handler that has its name", () => {
  const members = `private readonly seen = new Set<string>();
    static make(id: string): string { return "id-" + id; }
    @Ask() make(m: { id: string }): string { this.seen.add(m.id); return Server.make(m.id); }`;
  expect(compileProject(openInMemory(serverFixture(members, BY_ID).files)).diagnostics).toEqual([]);
});

it("marks the function that a constructor stores in a loop", () => {
  const members = `private readonly hooks: Record<string, () => string> = {};
    constructor() { for (const id of ["a", "b"]) this.hooks[id] = () => id + String(this.clients.size); }
    @Ask() hit(m: { id: string }): string | undefined { return this.hooks[m.id]?.(); }`;
  expect(refusalsOf(members, BY_ID)[0]).toBe('RVN315 at "() => id + String(this.clients.size)"');
});

it("asks for the type of the column that holds a key", () => {
  const members = `private readonly seen = new Set<string>();
    @Ask() hit(m: { command: string; payload: any }): void { this.seen.add(m.payload?.id); }`;
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }"));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("declare the type of the column")]);
});

it.each([
  ['static readonly #name = "a";', 0],
  ['#toString(): string { return "a"; }', 0],
  ['readonly #name = "a";', 1],
  ['static readonly #label = "a"; readonly label = "b";', 1],
])("offers to rename `%s` only if the new name hides no member", (member, fixes) => {
  const { errors } = checkFixture(serverFixture(`${member} @Ask() get(m: { id: string }): void {}`, BY_ID));
  expect(errors.map((error) => [error.code, error.fixes.length])).toEqual([["RVN109", fixes]]);
});

it("reports a durable field that is static, which would throw when its module loads", () => {
  expect(codesOf("@Durable() static count = 1; @Ask() get(m: { id: string }): void {}", BY_ID)).toEqual(["RVN143"]);
});

it("says where a timer belongs that a durable field holds, and accepts it there", () => {
  const members = (
    decorator: string,
  ): string => `${decorator} private readonly timers = new Map<string, ReturnType<typeof setTimeout>>();
    @Ask() put(m: { id: string }): void { this.timers.set(m.id, setTimeout(() => this.timers.delete(m.id), 5)); }`;
  const { errors } = checkFixture(serverFixture(members("@Durable()"), BY_ID));
  expect(errors.map(({ help }) => help)).toContainEqual(expect.stringContaining("`@OnRecover`"));
  expect(codesOf(members(""), BY_ID)).toEqual([]);
});

it.each([
  [
    "@Ask() add(): void { this.rooms.set(`${Date.now()}-${randomUUID()}`, 1); }",
    'import { randomUUID } from "node:crypto";',
    "use the random id alone",
  ],
  [
    "@Ask() put(m: { id: string }): Promise<string> { return hex(m.id); }",
    "declare const encode: (text: string) => string; export const hex = pure(async (text: string) => encode(text));",
    "not `async`",
  ],
  ["@Ask() has = (m: { id: string }) => this.rooms.has(m.id);", "", "a handler must be a method"],
  [
    "@Ask() put(m: { id: string }): void { this.rooms.set(m.id, first([1]) > 0 ? 1 : 0); }",
    "declare const head: <T>(all: T[]) => T; export const first = pure(head);",
    "declare that result with concrete types",
  ],
])("says what to change in `%s`", (member, top, help) => {
  const members = `private readonly rooms = new Map<string, number>(); ${member}
    @Ask() get(m: { id: string }): number { return this.rooms.get(m.id) ?? 0; }`;
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }", top));
  expect(errors[0]?.help).toContain(help);
});

it("blames the code through which an error class has escaped, and not that class", () => {
  const members = `@Ask() async get(m: { id: string }): Promise<void> { throw new Missing(m.id); }
    @Ask() put(m: { id: string }): void { Object.assign(this.get(m), m); }`;
  const top = "class Missing extends Error {}";
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }", top));
  expect(errors.map(({ label }) => label)).toEqual([expect.stringContaining("not a record")]);
});

it("recommends declaring the property that a cast supplies as a key, and accepts that", () => {
  const members = (more: string): string => `private readonly seen = new Map<string, Set<number>>();
    private readonly nodes = peers(() => Server);
    @On({ external: true }) add(m: { id: string; ${more} }): void {
      this.seen.set(m.id, (this.seen.get(m.id) ?? new Set<number>()).add((m as typeof m & { n: number }).n));
      for (const node of this.nodes.others) node.add({ ...m, id: "next" }); }`;
  const { errors } = checkFixture(serverFixture(members(""), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("declare that property")]);
  expect(codesOf(members("n: number"), BY_ID)).toEqual([]);
});

it("recommends a map for an array that is searched by id", () => {
  const members = `private readonly users: { id: string }[] = [];
    @Ask() add(m: { id: string }): void { this.users.push({ id: m.id }); }
    @Ask() has(m: { id: string }): boolean { return this.users.some(({ id }) => id === m.id); }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors[0]?.help).toContain("`Map`");
});

it("places the cause of a repeated `bind` in the author's code", () => {
  const members = `private readonly routes = new Map<string, (id: string) => string>();
    constructor(names: string[]) { for (const name of names) this.routes.set(name, this.echo.bind(this)); }
    private echo(id: string): string { return id; }
    @Ask() run(m: { id: string }): string | undefined { return this.routes.get(m.id)?.(m.id); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors).not.toEqual([]);
  expect(JSON.stringify(errors)).not.toContain("<library>");
});

describe("a record that a method uses as a whole", () => {
  const STORE = `private store: Record<string, { until: number }> = {};
    @Ask() put(m: { id: string; until: number }): void { this.store[m.id] = { until: m.until }; }`;
  const sweep = (dot: string): string => `constructor() { setInterval(() => {
    for (const key in this.store) if (this.store[key]${dot}until === 0) delete this.store[key]; }, 9); }`;
  const prune = (time: string): string => `@Ask() prune(m: { text: string; now: number }): void { const now = ${time};
    for (const [key, { until }] of Object.entries(this.store)) if (until < now) delete this.store[key]; }`;

  it.each([
    ["`table[key]?.until`", sweep("!."), sweep("?.")],
    ["pass the time as a number", prune("Date.parse(m.text)"), prune("m.now")],
    [
      "a sorted list",
      "@Ask() dump() { return Promise.resolve(this.store); }",
      "@Ask() dump() { return Object.entries(this.store).sort(([a], [b]) => (a < b ? -1 : 1)); }",
    ],
  ])("gets the help %s, which works", (text, wrong, right) => {
    const { errors } = checkFixture(serverFixture(STORE + wrong, "{ main: { into: 2 } }"));
    expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining(text)]);
    expect(codesOf(STORE + right, BY_ID)).toEqual([]);
  });
});

it("asks for a required column if an optional one keys the state", () => {
  const members =
    "private readonly seen = new Set<string | undefined>(); @On() put(m: { key?: string }): void { this.seen.add(m.key); }";
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 2 } }"));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("make `key` required")]);
});

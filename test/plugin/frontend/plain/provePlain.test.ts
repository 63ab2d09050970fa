import type { PlainVerdict } from "../../../../plugin/frontend/plain/provePlain.ts";
import { COPIES, FIELDS, KEYS, MODULES, sourceOf, SPANNING } from "./cases.ts";
import { GAME_SERVER } from "./gameServer.ts";
import { proveAll, summarise } from "./proveAll.ts";

const GROUPS = {
  keys: KEYS,
  "methods that span keys": SPANNING,
  "fields and arguments": FIELDS,
  copies: COPIES,
  modules: MODULES,
};
const CASES = Object.values(GROUPS).flatMap((group) => Object.values(group));

const DESCRIBED = {
  "values.ts": sourceOf({
    module: `export class Money { constructor(readonly cents: number) {} plus(other: Money) { return new Money(this.cents + other.cents); } }
      export class Overdrawn extends Error {}
      interface Store { save(id: string): Promise<void> }`,
    members: `private totals = new Map<string, Money>(); private tags = new Map<string, { tags: string[] }>();
      private store = port<Store>("store");
      @Ask() charge(id: string, price: Money, notify?: (cents: number) => void): Money {
        const total = this.totals.get(id)?.plus(price) ?? price;
        this.totals.set(id, total); this.tags.set(id, { tags: [] }); notify?.(total.cents); void this.store.save(id);
        return total;
      }
      @Ask() entry(id: string) { return this.tags.get(id); }
      @Ask() copy(id: string) { return { ...this.tags.get(id) }; }`,
  }),
  "passed.ts": sourceOf({
    module: 'import { watch } from "./parser.js";',
    options: '{ isolated: ["latest"] }',
    members: `private latest = new Map<string, Uint8Array>();
      @Ask() relay(id: string, send: (bytes: Uint8Array) => void): void { watch(id, (bytes) => send(bytes)); }
      @Ask() keep(id: string, send: (bytes: Uint8Array) => void): void {
        watch(id, (bytes) => { this.latest.set(id, bytes); send(bytes); });
      }`,
  }),
  "stored.ts": sourceOf({
    members: `@Durable() private lists = new Map<string, string[]>();
      @Ask() put(id: string, items: string[]): string[] { const list = [...items]; this.lists.set(id, list); return list; }
      @Ask() copy(id: string): string[] { return [...(this.lists.get(id) ?? [])]; }`,
  }),
  "results.ts": sourceOf({
    module: "export class Denied { constructor(readonly wait: number) {} }",
    members: `private carts = new Map<string, { items: string[] }>();
      @Ask() open(id: string) { let cart = this.carts.get(id); if (!cart) { cart = { items: [] }; this.carts.set(id, cart); } return cart; }
      @Ask() items(id: string) { const cart = this.carts.get(id) ?? { items: [] }; this.carts.set(id, cart); return cart.items; }
      @Ask() live(id: string) { const cart = this.carts.get(id); if (!cart?.items.length) { this.carts.delete(id); return; } return cart; }
      @Ask() lease(id: string) { setTimeout(() => this.carts.delete(id)); return this.carts.get(id); }
      @Ask() take(id: string) { const cart = this.carts.get(id); this.carts.delete(id); return cart; }
      @Ask() swap(id: string) { const cart = this.carts.get(id); this.carts.set(id, { items: [] }); return cart; }
      @Ask() deny(earlier: Denied) { return new Denied(earlier.wait + 1); }`,
  }),
  "neighbours.ts": sourceOf({
    module: `class Shelf { private carts = new Map<string, { items: string[] }>();
      put(id: string) { this.carts.set(id, { items: [] }); } get(id: string) { return this.carts.get(id); } drop(id: string) { this.carts.delete(id); } }`,
    members: `private open = new Shelf(); private saved = new Shelf(); private lists = new Map<string, string[]>();
      @Ask() put(id: string) { this.open.put(id); this.saved.put(id); this.lists.set(id + "/a", []); this.lists.set(id + "/b", []); }
      @Ask() take(id: string) { const cart = this.open.get(id); this.open.drop(id); return cart; }
      @Ask() otherShelf(id: string) { const cart = this.saved.get(id); this.open.drop(id); return cart; }
      @Ask() sameKey(id: string) { const list = this.lists.get(id + "/a"); this.lists.delete(id + "/a"); return list; }
      @Ask() otherKey(id: string) { const list = this.lists.get(id + "/a"); this.lists.delete(id + "/b"); return list; }`,
  }),
  "parts.ts": sourceOf({
    module: "interface Job { tags: string[] } interface Queue { jobs: Job[]; named: Map<string, Job>; uses: number }",
    members: `private queues = new Map<string, Queue>();
      private of(id: string): Queue { return this.queues.getOrInsertComputed(id, () => ({ jobs: [], named: new Map(), uses: 0 })); }
      private copy(job: Job): Job { return { ...job, tags: [...job.tags] }; }
      @Ask() add(id: string, job: Job): void { this.of(id).jobs.push(this.copy(job)); }
      @Ask() name(id: string, name: string): void { this.of(id).named.set(name, { tags: [] }); }
      @Ask() list(id: string) { return [...this.of(id).jobs]; }
      @Ask() orEmpty(id: string) { return this.queues.get(id)?.jobs ?? []; }
      @Ask() async page(id: string) { return { ids: [id], rows: this.of(id).jobs.map((job) => ({ ...job })) }; }
      @Ask() capped(id: string) { const { jobs } = this.of(id); jobs.shift(); return jobs.slice(); }
      @Ask() rotate(id: string) { const { jobs } = this.of(id); const job = jobs.shift(); if (job) jobs.push(job); return job; }
      @Ask() touch(id: string) { const queue = this.of(id); this.queues.delete(id); this.queues.set(id, queue); return queue; }
      @Ask() use(id: string) { const queue = this.of(id); if (++queue.uses > 9) this.queues.delete(id); return queue; }
      @Ask() peek(id: string, end?: { why: string }) { const queue = this.of(id); if (end) this.queues.delete(id); return queue; }
      @Ask() reset(id: string) { const queue = this.of(id); queue.jobs = []; return queue.jobs; }
      @Ask() other(id: string, a: string, b: string) { const { named } = this.of(id); named.delete(a); return named.get(b); }
      @Ask() first(id: string) { return this.copy(this.of(id).jobs[0]); }
      @Ask() clone(id: string) { return structuredClone(this.of(id)); }
      @Ask() next(id: string) { return this.of(id).jobs.shift(); }
      @Ask() drain(id: string) { const queue = this.of(id); const { jobs } = queue; queue.jobs = []; return { jobs }; }
      @Ask() claim(id: string, name: string) { const { named } = this.of(id); const job = named.get(name); named.delete(name); return job; }
      @Ask() close(id: string) { const queue = this.queues.get(id); if (queue) this.queues.delete(id); return { ...queue }; }`,
  }),
  "sent.ts": sourceOf({
    module: "interface Room { seats: string[] } type Notify = (room: Room) => void;",
    base: "EventEmitter",
    members: `private rooms = new Map<string, Room>();
      constructor(private store: { save(id: string, room: Room): void; log(room: Room): void }) { super(); }
      private tell(name: "left" | "joined", ...values: unknown[]): void { this.emit(name, ...values); }
      @Ask() open(id: string): void { const room = { seats: [] }; this.rooms.set(id, room); this.emit("opened", id, { room, at: [1] }); }
      @Ask() join(id: string): void { this.tell("joined", this.rooms.get(id)); }
      @Ask() show(id: string): void { this.emit("shown", structuredClone(this.rooms.get(id))); }
      @Ask() close(id: string): void { const room = this.rooms.get(id); this.rooms.delete(id); this.emit("closed", room); }
      @Ask() save(id: string): void { this.store.save(id, this.rooms.get(id)!); this.store.log({ seats: [] }); }
      @Ask() watch(id: string, blank: Notify, later: Notify): void { blank({ seats: [] }); setTimeout(later, 1, this.rooms.get(id)!); }`,
  }),
  "readLater.ts": sourceOf({
    module:
      "interface Row { id?: number; tags: string[] } type Store = Record<'stamp' | 'help' | 'each' | 'drop' | 'copy', (row: Row) => Promise<void>>;",
    base: "EventEmitter",
    members: `private rows = new Map<string, number>();
      constructor(private store: Store) { super(); }
      private async help(row: Row): Promise<void> { await this.store.help(row); }
      @Ask() async stamp(id: string) { const row: Row = { tags: [] }; await this.store.stamp(row); this.rows.set(id, row.id ?? 0); }
      @Ask() async helped() { const tags: string[] = []; await this.help({ tags }); return tags.length; }
      @Ask() async poll() { const row: Row = { tags: [] }; while (row.id === undefined) await this.store.each(row); }
      @Ask() async drop() { const row: Row = { tags: [] }; row.id = 1; await this.store.drop(row); }
      @Ask() async copy() { const row: Row = { tags: [] }; await this.store.copy(structuredClone(row)); return row.id; }
      @Ask() leave(): boolean { const event = { isCancelled: false }; this.emit("leaving", event); return event.isCancelled; }`,
  }),
  "durable.ts": sourceOf({
    module: 'import { Every } from "riven";',
    base: "EventEmitter",
    members: `@Durable() private days: { visits: number[] }[] = [];
      @Every(1000) turn(): void { this.days.push({ visits: [] }); this.emit("turned", this.days[0]); }
      @Ask() list() { return [...this.days]; }
      @Ask() fill(counts: number[]): void { counts.push(this.days.length); }`,
  }),
  "events.ts": sourceOf({
    module: "export class Room { moves = 0; }",
    base: "EventEmitter<{ opened: [unknown] }>",
    members: '@Ask() open(): void { this.emit("opened", new Room()); }',
  }),
  "help.ts": sourceOf({
    members: `private seen = new Set<string>(); private timer = setInterval(() => this.seen.clear(), 1000);
      @Ask() see(id: string, hooks: { done(): void; skipped?(): void }): void { this.seen.add(id); hooks.done(); }
      @Ask() close(): void { clearInterval(this.timer); }`,
  }),
  "constants.ts": sourceOf({
    module: `const LITERAL = 3; const salt = process.env.SALT ?? Math.random(); const WORD = /a/;
      export const formats = new Map<string, { join(text: string): string }>();
      formats.set("lines", { join: (text) => text + "\\n" });
      const unused = sink(console); const meter = sink({ inc(): void {} });`,
    members: `@Ask() format(text: string) { meter.inc(); return [formats.get(text)?.join(text), salt, LITERAL, WORD.test(text)]; }`,
  }),
  "promised.ts": sourceOf({
    options: '{ isolated: ["texts"] }',
    module: 'import MagicString from "magic-string"; import { readFile } from "node:fs/promises";',
    members: `private texts: Record<string, MagicString> = {};
      @Ask() async load(id: string) { this.texts[id] = new MagicString(await readFile(id, "utf8")); }`,
  }),
};

const ENTITIES = {
  "match.ts": sourceOf({
    members: `private stones: number[] = []; private turn = 0; constructor(private size: number) {}
      @Ask() place(point: number): number { this.stones.push(point % this.size); return ++this.turn; }
      @Ask() record(): number[] { return [...this.stones]; }`,
  }),
  "letter.ts": sourceOf({
    module: 'import MagicString from "magic-string";',
    base: "MagicString",
    members:
      'constructor() { super("Dear"); } @Ask() add(line: string): number { return this.append(line).toString().length; }',
  }),
  "wiki.ts": sourceOf({
    options: '{ by: "id" }',
    members: `private pages: { id: string }[] = [];
      @Ask() remove(id: string): void { this.pages = this.pages.filter((page) => page.id !== id); }`,
  }),
};

let verdicts: ReadonlyMap<string, PlainVerdict>;

beforeAll(() => {
  const files = CASES.flatMap((sample, index): (readonly [string, string])[] => {
    const name = `case${String(index)}.ts`;
    const application = sample.application?.replaceAll("./self.ts", `./${name}`);
    return [[name, sourceOf(sample)], ...(application === undefined ? [] : [[`use-${name}`, application] as const])];
  });
  const withoutScores = GAME_SERVER["game.ts"]
    .replaceAll(/ {2}@Ask\(\) (?:async load|async save|leaderboard)[^]*?\n {2}\}\n/g, "")
    .replaceAll(/.*\bscores\b.*\n/g, "");
  const withSink = GAME_SERVER["game.ts"]
    .replace(/ {2}private scores.*\n/, "")
    .replaceAll(/@Ask\(\) (?=async load|async save|leaderboard)/g, "")
    .replace(/this\.scores\.set.*/, "scoring.add(user);")
    .replaceAll("this.scores", "scores.points");
  const game = {
    ...GAME_SERVER,
    "edited.ts": withoutScores,
    "delegating.ts": `import { scores, scoring } from "./scores.ts";\n${withSink}`,
    "scores.ts": `import { sink } from "riven";
      class Scores { points = new Map<string, number>(); add(user: string) { this.points.set(user, (this.points.get(user) ?? 0) + 1); } }
      export const scores = new Scores(); export const scoring = sink(scores);`,
  };
  const unpromised = { "unpromised.ts": DESCRIBED["promised.ts"].replace('{ isolated: ["texts"] }', "") };
  const parser = `export class Issue { line: number } export function parse(text: string): { issue: Issue | null };
    export function watch(id: string, listener: (bytes: Uint8Array) => void): void;`;
  verdicts = proveAll({
    ...Object.fromEntries(files),
    "parser.d.ts": parser,
    ...game,
    ...unpromised,
    ...DESCRIBED,
    ...ENTITIES,
  });
}, 120_000);

function proved(file: string): Extract<PlainVerdict, { kind: "proved" }> {
  const verdict = verdicts.get(file);
  if (verdict?.kind !== "proved") throw new Error(`${file}: ${summarise(verdict)}`);
  return verdict;
}

function resultsOf(file: string): object {
  return Object.fromEntries((proved(file).service.state?.results ?? []).map(([name, parts]) => [String(name), parts]));
}

function diagnosticsOf(file: string): Extract<PlainVerdict, { kind: "refused" }>["diagnostics"] {
  const verdict = verdicts.get(file);
  return verdict?.kind === "refused" ? verdict.diagnostics : [];
}

describe.each(Object.entries(GROUPS))("the proof of %s", (_group, cases) => {
  it.each(Object.entries(cases))("decides on %s", (_title, sample) => {
    expect(summarise(verdicts.get(`case${String(CASES.indexOf(sample))}.ts`))).toBe(sample.expected);
  });
});

it("depends on the application only where no comparison at run time would see its write", () => {
  const searchedBy = (module: string): readonly string[] => {
    const index = CASES.findIndex((sample) => sample.application !== undefined && sample.module?.includes(module));
    return proved(`case${String(index)}.ts`).searched.map((path) => path.replace(/.*\/|\d+/g, ""));
  };
  expect(searchedBy("export function startAt")).toEqual(["use-case.ts"]);
  expect(searchedBy("export const LIMITS = { most: 1 };")).toEqual([]);
});

it("gives help for an optional method of a handle, and for a method that cancels an interval", () => {
  expect(diagnosticsOf("help.ts").map(({ help }) => help)).toEqual([
    expect.stringContaining("make `skipped` required"),
    expect.stringContaining("`stop` cancels the intervals"),
  ]);
});

describe("the game server", () => {
  it("is refused only for its scores", () => {
    expect(diagnosticsOf("game.ts")).toMatchObject([
      { code: "RVN303", message: "`createRoom` uses `scores` by a second key" },
    ]);
  });

  it("is accepted with the sink that the refusal advises, and methods that delegate", () => {
    expect(diagnosticsOf("game.ts")[0]?.help).toContain("`sink(object)`");
    expect(proved("delegating.ts").service.sinks.map(({ name }) => name)).toContain("scoring");
  });

  it("is accepted without them", () => {
    const { service, promised, inputs } = proved("edited.ts");
    expect(summarise(verdicts.get("edited.ts"))).toBe("(any), roomId, roomId, roomId, (concatenate)");
    expect(service).toMatchObject({
      keyed: ["rooms"],
      drawsKeys: true,
      parameters: [{ name: "db", handle: { findProfile: "promise" } }],
      constants: [{ name: "config", value: { name: "config" } }],
      sinks: [{ name: "log", methods: ["info"] }],
    });
    expect(service.classes.map(({ name }) => name)).toEqual(expect.arrayContaining(["GameError", "ZodError"]));
    expect(promised).toEqual([]);
    expect(inputs.filter((path) => /\/(?:db|path|game)\.ts$/.test(path))).toHaveLength(2);
  });
});

describe("the description of a service", () => {
  it("tells instances, handles and the state from data", () => {
    const { methods, classes, ports } = proved("values.ts").service;
    expect(methods["charge"]).toMatchObject({
      parameters: [
        { schema: { kind: "string" } },
        { holdsInstances: true },
        { handle: { "": "void" }, optional: true },
      ],
    });
    expect(resultsOf("values.ts")).toMatchObject({ entry: true, copy: [["tags", true]] });
    expect(classes.map(({ name }) => name)).toEqual(["Money", "Overdrawn"]);
    expect(ports).toEqual(["store"]);
  });

  it("finds the state in the results of a hosted service", () => {
    expect(verdicts.get("stored.ts")).toMatchObject({ kind: "hosted", state: { results: [["put", true]] } });
  });

  it("marks a package's value as state only if the service stores it", () => {
    expect(proved("passed.ts").service.state?.handles?.map(({ member }) => member)).toEqual(["keep"]);
  });

  it("marks a result as state only if it stays there", () => {
    expect(resultsOf("results.ts")).toEqual({ open: true, items: true, live: true, lease: true });
  });

  it("marks an entry as state if the method removes only one under another key, or in another helper", () => {
    expect(resultsOf("neighbours.ts")).toEqual({ otherShelf: true, otherKey: true });
  });

  it("marks the parts of a new result that are state, and none that the method has copied or taken out", () => {
    expect(resultsOf("parts.ts")).toEqual({
      list: [[null, true]],
      orEmpty: true,
      page: [["rows", [[null, [["tags", true]]]]]],
      capped: [[null, true]],
      rotate: true,
      touch: true,
      use: true,
      peek: true,
      reset: true,
      other: true,
    });
  });

  it("marks the state in events, and in the calls of each handle", () => {
    const { events = [], handles } = proved("sent.ts").service.state ?? {};
    expect(Object.fromEntries(events)).toEqual({
      opened: [["2", [["room", true]]]],
      joined: [[null, true]],
      left: [[null, true]],
    });
    expect(handles).toEqual([
      { member: "constructor", index: 0, calls: [["save", [["1", true]]]] },
      { member: "watch", index: 2, calls: [[null, [["0", true]]]] },
    ]);
  });

  it("marks what a method may read after it has sent it, and nothing that it has dropped or copied", () => {
    const { events, handles: [store] = [] } = proved("readLater.ts").service.state ?? {};
    expect(events).toEqual([["leaving", [["1", true]]]]);
    expect(Object.fromEntries(store?.calls ?? [])).toEqual({
      stamp: [["0", true]],
      help: [["0", [["tags", true]]]],
      each: [["0", true]],
    });
  });

  it("marks the state that a durable service hands out, and refuses its filled argument", () => {
    const verdict = verdicts.get("durable.ts");
    expect(verdict?.kind === "hosted" && verdict.state).toEqual({
      results: [["list", [[null, true]]]],
      events: [["turned", [["1", true]]]],
    });
    expect(summarise(verdict)).toBe("hosted, error RVN198");
  });

  it("keeps the class of a mutable instance in an event, whatever its type says", () => {
    expect(proved("events.ts").service.classes).toMatchObject([{ name: "Room" }]);
  });

  it("keeps a class without methods in a result, and takes it as a record", () => {
    const { methods, classes } = proved("results.ts").service;
    expect(classes).toMatchObject([{ name: "Denied" }]);
    expect(methods["deny"]?.parameters[0]?.holdsInstances).toBeUndefined();
  });

  it("lists the constants that may differ between threads, and the sinks", () => {
    const { constants, sinks } = proved("constants.ts").service;
    expect(constants).toMatchObject([{ value: { name: "formats" } }, { name: "salt", beside: { name: "Subject" } }]);
    expect(sinks).toMatchObject([{ name: "meter", site: { module: "constants", index: 1 } }]);
  });

  it("lists what `isolated` covers", () => {
    expect(proved("promised.ts").promised.toSorted()).toEqual(["`fs/promises`", "`magic-string`"]);
  });

  it("names all of that in one diagnostic, without the promise", () => {
    const messages = diagnosticsOf("unpromised.ts").map(({ message }) => message);
    expect(messages).toEqual([expect.stringMatching(/uses `[^`]+` and `[^`]+`, which/)]);
  });
});

describe("a class that is one entity", () => {
  it("gets one diagnostic, whose wrapper is accepted", () => {
    const wrapped = Object.entries(ENTITIES).map(([file, source]) => {
      const diagnostics = diagnosticsOf(file);
      expect(diagnostics).toMatchObject([{ code: "RVN301", fixes: [] }]);
      const wrapper = diagnostics[0]?.help?.split("\n\n")[1] ?? "";
      return [file, `${source.replaceAll(/@(?:Service|Ask)\([^)]*\)/g, "")}\n${wrapper}`] as const;
    });
    const wrappers = proveAll(Object.fromEntries(wrapped));
    expect(Object.keys(ENTITIES).map((file) => summarise(wrappers.get(file)))).toEqual(["key, key", "key", "key"]);
  }, 60_000);
});

/** Requests that concern all keys of a partitioned service. Each row adds handlers to one service. */
import { join } from "node:path";
import { instances, system, type RewrittenSystem } from "riven/runtime";
import { LocalCluster } from "../../../runtime/tcp/process/localCluster.ts";
import {
  checkFixture,
  findMismatches,
  openFixture,
  removeScratchFolder,
  writeToScratchFolder,
} from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { codesOf, expectCaught, expectVerified, serverFixture } from "../../../support/serverFixture.ts";
import { byTier, nightlyOnly } from "../../../support/tier.ts";

afterAll(removeScratchFolder);

const BY_ID = "sort((a, b) => (a.id < b.id ? -1 : 1))";
const ALL = "[...this.rooms.values()]";

interface Extras {
  readonly durable?: true;
  readonly classes?: string;
}

function service(name: string, members: string, { durable, classes = "" }: Extras = {}) {
  const files = {
    "protocol.ts": `import { Ask, Durable, On, OnRecover, OnStart, peer, Role } from "riven";
interface Room { id: string; seats: number }
@Role({ external: true }) export abstract class Client {}
${classes}
@Role() export class Rooms {
  ${durable ? "@Durable()" : ""} private rooms = new Map<string, Room>();
  @Ask() put(m: Room): void { this.rooms.set(m.id, { id: m.id, seats: m.seats }); }
  @Ask() get(m: { id: string }): Room | undefined { return this.rooms.get(m.id); }
  ${members}
}`,
    "riven.plan.ts": `import { plan } from "riven";
import { Rooms } from "./protocol.ts";
export default [plan(Rooms, { main: { by: "id", into: 3 } })];`,
  };
  return { name: name.replaceAll(/\W+/g, "-"), files };
}

const PRUNE = `@Ask() prune(m: { least: number }): { removed: number } {
  const before = this.rooms.size;
  for (const [id, room] of this.rooms) if (room.seats < m.least) this.rooms.delete(id);
  return { removed: before - this.rooms.size };
}`;
const LIST = `@Ask() list(): Room[] { return ${ALL}.${BY_ID}; }`;

/** Each table is reachable by two paths, and holds its players twice. */
const TABLES = `private readonly tables = new Map<string, { id: string; stake: number; players: { name: string; chips: number }[] }>();
  private readonly open = new Map<string, { id: string; stake: number }>();
  @Ask() sit(m: { id: string; name: string }): void {
    const table = this.tables.get(m.id) ?? { id: m.id, stake: 0, players: [] };
    const player = { name: m.name, chips: 0 };
    table.players.push(player, player);
    this.tables.set(m.id, table);
    this.open.set(m.id, table);
  }
  @Ask() win(m: { id: string }): void { for (const player of this.tables.get(m.id)?.players ?? []) player.chips++; }
  @Ask() raise(m: { id: string; by: number }): void { const table = this.open.get(m.id); if (table) table.stake = m.by / m.by; }`;
const BY_STAKE = "sort((a, b) => a.stake - b.stake || (a.id < b.id ? -1 : 1))";

const ACCEPTED: readonly (readonly [name: string, members: string, extras?: Extras])[] = [
  ["clears", "@Ask() reset(): void { this.rooms.clear(); }"],
  [
    "rethrows from a `catch` that cannot be reached",
    `@Ask() async reset(): Promise<void> { try { this.rooms.clear(); } catch { throw new Error("failed"); } }`,
  ],
  [
    "guards code that cannot throw",
    `@Ask() reset(): boolean { try { this.rooms.clear(); return true; } catch { return false; } }
    @Ask() prune(): void {
      for (const [id, room] of this.rooms) try { if (room.seats < 1) this.rooms.delete(id); } catch (error) { console.error(error); }
    }`,
  ],
  [
    "uses what an optional chain has found",
    `private notes = new Map<string, { tag?: { kind: string; words: string[] } | undefined }>();
    @Ask() note(m: { id: string; tag?: { kind: string; words: string[] } }): void { this.notes.set(m.id, { tag: m.tag }); }
    @Ask() ids(m: { only?: { prefix?: string } }): string[] {
      return [...this.notes.keys()].filter((id) => !(m.only?.prefix && !id.startsWith(m.only.prefix))).sort();
    }
    @Ask() count(): number { return [...this.notes.values()].filter((one) => one.tag?.kind === "a" && one.tag.words.length > 0).length; }`,
  ],
  [
    "clears an index through which another request looks entries up",
    `private seats = new Map<string, number>(); private index = new Map<string, string>();
    @Ask() book(m: { id: string; seat: string; guest: string; n: number }): void {
      this.seats.set(JSON.stringify([m.id, m.seat]), m.n);
      this.index.set(JSON.stringify([m.id, m.guest]), m.seat);
    }
    @Ask() find(m: { id: string; guest: string }): number | undefined {
      const seat = this.index.get(JSON.stringify([m.id, m.guest]));
      return seat === undefined ? undefined : this.seats.get(JSON.stringify([m.id, seat]));
    }
    @Ask() reset(): void { this.seats.clear(); this.index.clear(); }`,
  ],
  [
    "lists strings that may repeat",
    `@Ask() initials(m: { all: boolean }): string[] {
      const found: string[] = [];
      for (const [id, room] of this.rooms) {
        if (room.seats > 1) found.push(id.slice(0, 1));
        else if (m.all) found.push(room.id, \`\${room.seats}\`);
      }
      return found.sort();
    }`,
  ],
  ["replaces the map", `@Ask() reset(): string { this.rooms = new Map(); return "OK"; }`],
  ["replaces a durable map", "@Ask() reset(): void { this.rooms = new Map(); }" + LIST, { durable: true }],
  [
    "replaces a record",
    `private names: Record<string, string> = {};
    @Ask() name(m: { id: string; name: string }): string | undefined { const old = this.names[m.id]; this.names[m.id] = m.name; return old; }
    @Ask() reset(): number { const count = Object.keys(this.names).length; this.names = {}; return count; }`,
  ],
  ["counts", "@Ask() count(): number { return this.rooms.size; }"],
  [
    "counts matches",
    `@Ask() count(m: { least: number }): number { return ${ALL}.filter((r) => r.seats > m.least).length; }`,
  ],
  ["lists keys", "@Ask() ids(): string[] { return Array.from(this.rooms.keys()).sort(); }"],
  [
    "returns one of several lists",
    `@Ask() list(m: { seats?: number; none: boolean }): Room[] {
      if (m.none) return [];
      if (m.seats !== undefined) return ${ALL}.filter((room) => room.seats === m.seats).${BY_ID};
      return ${ALL}.${BY_ID};
    }`,
  ],
  [
    "returns an error, an empty result or a count",
    `@Ask() clear(m: { mode: "bad" | "dry" | "wet" }): { error?: string; removed?: number } {
      if (m.mode === "bad") return { error: "unknown mode" };
      if (m.mode === "dry") return { removed: 0 };
      const removed = this.rooms.size;
      this.rooms.clear();
      return { removed };
    }`,
  ],
  [
    "returns null or a list and a count",
    `@Ask() list(m: { allowed: boolean }): { rooms: Room[]; total: number } | null {
      return m.allowed ? { rooms: ${ALL}.${BY_ID}, total: this.rooms.size } : null;
    }`,
  ],
  [
    "prunes by looking each key up",
    "@Ask() prune(): void { for (const id of this.rooms.keys()) if (this.rooms.get(id)!.seats < 1) this.rooms.delete(id); }",
  ],
  [
    "prunes a record by its keys",
    `private seen: Record<string, { at: number }> = {};
    @Ask() see(m: { id: string }): void { this.seen[m.id] = { at: Date.now() }; }
    @Ask() prune(): void { for (const id of Object.keys(this.seen)) if (this.seen[id]!.at < Date.now()) delete this.seen[id]; }
    @Ask() sweep(): void { for (const id in this.seen) if (this.seen[id]!.at < 9) delete this.seen[id]; }`,
  ],
  [
    "filters by the clock",
    `@Ask() list(): { id: string }[] { return ${ALL}.filter((r) => r.seats < Date.now()).map(({ id }) => ({ id })).${BY_ID}; }`,
  ],
  ["prunes and lists", PRUNE + LIST],
  ["prunes and lists durable entries", PRUNE + LIST, { durable: true }],
  [
    "counts in a loop",
    `@Ask() prune(m: { least: number }): number {
      let removed = 0;
      for (const [id, room] of this.rooms) if (room.seats < m.least) { this.rooms.delete(id); removed++; }
      return removed;
    }`,
  ],
  [
    "rejects or searches",
    `@Ask() search(m: { least: number; valid: boolean }): { found: Room[]; total: number; least: number } {
      if (!m.valid) throw new RangeError("invalid " + String(m.least));
      const found = ${ALL}.filter((room) => room.seats >= m.least).${BY_ID};
      return { found, total: found.length, least: m.least };
    }`,
  ],
  [
    "awaits its own code",
    `@Ask() async reset(): Promise<number> { const size = await this.size(); this.rooms.clear(); return size; }
    private async size(): Promise<number> { return this.rooms.size; }`,
  ],
  [
    "returns the promises of its own code",
    `@Ask() reset(): Promise<number> { return this.empty(); }
    @Ask() async count(m: { all: boolean }): Promise<number> { return m.all ? this.size() : 0; }
    private async empty(): Promise<number> { const size = await this.size(); this.rooms.clear(); return size; }
    private async size(): Promise<number> { return this.rooms.size; }`,
  ],
  [
    "changes a setting",
    `private limit = 1;
    @Ask() setLimit(m: { limit: number }): number { const old = this.limit; this.limit = m.limit; return old; }
    @Ask() fits(m: { id: string }): boolean { return (this.rooms.get(m.id)?.seats ?? 0) < this.limit; }`,
  ],
  [
    "lists entries that timers delete",
    `${LIST} @Ask() expire(m: { id: string }): void { setTimeout(() => this.rooms.delete(m.id), 10); }`,
  ],
  [
    "describes instances",
    `private readonly games = new Map<string, Game>();
    @Ask() open(m: { id: string }): void { this.games.set(m.id, new Game(m.id)); }
    @Ask() join(m: { id: string; player: string }): void { this.games.get(m.id)?.players.push(m.player); }
    @Ask() list(): Room[] { return [...this.games.values()].map((game) => game.describe()).${BY_ID}; }`,
    {
      classes: `class Game {
        readonly players: string[] = [];
        constructor(readonly id: string) {}
        describe(): Room { return { id: this.id, seats: this.players.length }; }
      }`,
    },
  ],
  [
    "lists entries that are updated by copying",
    `${LIST} @Ask() resize(m: Room): void {
      const room = this.rooms.get(m.id);
      if (room) this.rooms.set(m.id, { ...room, seats: m.seats });
    }`,
  ],
  [
    "lists entries under random ids",
    `${LIST} @Ask() create(m: { seats: number }): string {
      const room = { id: crypto.randomUUID(), seats: m.seats };
      this.rooms.set(room.id, room);
      return room.id;
    }`,
  ],
  [
    "lists entries that are aliased",
    `${TABLES} @Ask() list() { return [...this.tables.values()].filter((table) => table.stake > 0).${BY_ID}; }`,
  ],
  [
    "searches the aliased parts of entries",
    `${TABLES} @Ask() count(): number { return [...this.tables.values()].filter((table) => table.players.some((one) => one.chips > 1)).length; }`,
  ],
  [
    "answers another role",
    LIST,
    {
      classes: `@Role() export class Lobby {
        private readonly rooms = peer(() => Rooms);
        @Ask() async first(): Promise<Room | undefined> { return (await this.rooms.list())[0]; }
      }`,
    },
  ],
];

it.each(ACCEPTED.map(([name, members, extras]) => [name, service(name, members, extras)] as const))(
  "partitions a service whose request %s",
  async (_, fixture) => {
    const checked = checkFixture(fixture);
    expect(checked.errors.map(({ message, label }) => `${message}: ${String(label)}`)).toEqual([]);
    // Replicating a collection would be safe too, but useless.
    expect(checked.files.map(({ text }) => text).join()).toMatch(/replicates: \[("limit")?\]/);
    const { counterexample, runs } = await verifyGenerated(fixture, checked, 700);
    expect(counterexample).toBeUndefined();
    expect(runs).toBeGreaterThan(0);
  },
);

it.each([
  ["lists in insertion order", `list(): Room[] { return ${ALL}; }`, "RVN335", "this.rooms"],
  [
    "counts distinct values",
    `kinds(): number { return new Set(${ALL}.map((r) => r.seats)).size; }`,
    "RVN302",
    "this.rooms",
  ],
  ["adds a constant to a count", "next(): number { return this.rooms.size + 1; }", "RVN302", "this.rooms.size"],
  ["returns a page", `page(): Room[] { return ${ALL}.${BY_ID}.slice(0, 1); }`, "RVN302", "this.rooms"],
  ...[
    ["counts from 1", "let n = 1; for (const _ of this.rooms) n++;"],
    ["stops counting", "let n = 0; for (const _ of this.rooms) { n++; break; }"],
    ["caps a count", "let n = 0; for (const _ of this.rooms) if (n < 1) n++;"],
    ["counts pairs", "let n = 0; for (const _ of this.rooms) for (const __ of this.rooms) n++;"],
  ].map(([name = "", code = ""]) => [name, `count(): number { ${code} return n; }`, "RVN302", "this.rooms"]),
  [
    "returns a count or a constant",
    "count(m: { real: boolean }): number { return m.real ? this.rooms.size : 1; }",
    "RVN302",
    "this.rooms.size",
  ],
  ...[
    ["returns a record with a count or a constant", "{ n: 1 }"],
    ["returns a record with a count or a column", "{ n: m.n + 1 }"],
    ["returns a record with a count or a copied constant", "{ ...{ n: 0 }, ...m }"],
  ].map(([name = "", other = ""]) => [
    name,
    `count(m: { real: boolean; n: number }): { n: number } { return m.real ? { n: this.rooms.size } : ${other}; }`,
    "RVN302",
    "this.rooms.size",
  ]),
  ["tests for emptiness", "isEmpty(): boolean { return this.rooms.size === 0; }", "RVN302", "this.rooms.size"],
  [
    "puts a count into an error",
    "reset(m: { force: boolean }): void { if (!m.force) throw new Error(String(this.rooms.size)); this.rooms.clear(); }",
    "RVN337",
    "this.rooms.size",
  ],
])("refuses a request that %s, and the verifier refutes it", async (name, member, code, at) => {
  const fixture = service(name, `@Ask() ${member}`);
  const check = openFixture(fixture);
  expect(findMismatches(check(false), [{ code, at }])).toEqual([]);
  expect((await verifyGenerated(fixture, check(true), 30_000)).counterexample).toBeDefined();
});

it.each([
  ["drains", `drain(): string[] { const ids = [...this.rooms.keys()].sort(); this.rooms.clear(); return ids; }`],
  [
    "throws after an await",
    `async reset(m: { fail: boolean }): Promise<void> { this.rooms.clear(); await null; if (m.fail) throw new Error("late"); }`,
  ],
  [
    "returns a promise that fails",
    `async reset(m: { fail: boolean }): Promise<void> { return this.empty(m.fail); }
    private async empty(fail: boolean): Promise<void> { this.rooms.clear(); if (fail) throw new Error("late"); }`,
  ],
])("keeps the effects of a request that %s", async (name, member) => {
  const fixture = service(name, `@Ask() ${member}`);
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { counterexample, brokenOutput } = await verifyGenerated(
    fixture,
    checked,
    byTier({ standard: 900, nightly: 5000 }),
  );
  expect({ counterexample, brokenOutput }).toEqual({});
});

it.each([
  [
    "limits the size, and not the list beside it",
    `ids(): string[] { return [...this.rooms.keys()].sort(); } @Ask() drop(m: Room): void { if (this.rooms.size > 9) this.rooms.delete(m.id); }`,
    "RVN302",
    "this.rooms.size",
  ],
  ...[
    ["has deleted", "for (const id of this.rooms.keys()) { this.rooms.delete(id); void this.rooms.get(id)!.seats; }"],
    [
      "has cleared",
      "const ids = [...this.rooms.keys()]; this.rooms.clear(); for (const id of ids) void this.rooms.get(id)!.seats;",
    ],
    [
      "visits twice",
      "for (const id of this.rooms.keys()) for (const _ of m.all) if (this.rooms.get(id)!.seats) this.rooms.delete(id);",
    ],
  ].map(([name = "", code = ""]) => [
    `looks up an entry that it ${name}`,
    `prune(m: { all: number[] }): void { ${code} }`,
    "RVN337",
    "this.rooms.get(id)",
  ]),
  [
    "waits for a timer",
    "async reset(): Promise<void> { await new Promise((resolve) => setTimeout(resolve, 1)); this.rooms.clear(); }",
    "RVN302",
    "this.rooms.clear()",
  ],
])("refuses a request that %s", (name, member, code, at) => {
  expect(findMismatches(checkFixture(service(name, `@Ask() ${member}`)), [{ code, at }])).toEqual([]);
});

it.each([
  [
    "sorts by a value that an alias can make NaN",
    `@Ask() list() { return [...this.tables.values()].${BY_STAKE}; }`,
    "RVN335",
  ],
  [
    "sorts by an id that an alias can change",
    `@Ask() list() { return [...this.tables.values()].${BY_ID}; }
    @Ask() rename(m: { id: string }): void { const table = this.open.get(m.id); if (table) table.id = "same"; }`,
    "RVN335",
  ],
  [
    "writes to aliased entries",
    "@Ask() reset(): void { for (const table of this.tables.values()) table.stake = 0; }",
    "RVN302",
  ],
  [
    "gives all entries one player",
    `@Ask() seat(): void { const player = { name: "bank", chips: 0 }; for (const table of this.tables.values()) table.players = [player]; }`,
    "RVN302",
  ],
])("refuses a request that %s", (name, members, code) => {
  expect(checkFixture(service(name, TABLES + members)).errors.map((error) => error.code)).toEqual([code]);
});

it.each([
  ["throws", 'if (room.seats > 1) throw new Error("full");'],
  ["calls a function that may throw", '"x".repeat(room.seats);'],
])("refuses a sweep inside `try` that %s, and would stop only its own partition", (name, statement) => {
  const members = `@Ask() prune(): void {
    try { for (const [id, room] of this.rooms) { ${statement} this.rooms.delete(id); } } catch {}
  }`;
  const { errors } = checkFixture(service(name, members));
  expect(errors.map(({ code, help }) => [code, help])).toEqual([
    ["RVN302", expect.stringContaining("a `try` may stay")],
  ]);
});

it.each(["m.only?.prefix === undefined && id === m.only!.prefix", "m.only?.prefix && id === m.only.inner!.prefix"])(
  "does not take `%s` for safe",
  (test) => {
    const members = `@Ask() ids(m: { only?: { prefix?: string; inner?: { prefix: string } } }): string[] {
      return [...this.rooms.keys()].filter((id) => id !== "" && ${test}).sort();
    }`;
    expect(checkFixture(service("chain", members)).errors.map(({ code }) => code)).toEqual(["RVN337"]);
  },
);

it.each([
  ["JSON.parse(JSON.stringify(m.data))", [["RVN337", expect.stringContaining("`structuredClone`")]]],
  ["structuredClone(JSON.parse(String(m.data)))", [["RVN337", expect.stringContaining("JSON text")]]],
  ["structuredClone(m.data)", []],
  ["JSON.stringify(m.data)", []],
])("lists stored values of `%s` only if they can be encoded, and says how", (copy, expected) => {
  const members = `private blobs = new Map<string, { id: string; data: unknown }>();
    @Ask() save(m: { id: string; data: unknown }): void { this.blobs.set(m.id, { id: m.id, data: ${copy} }); }
    @Ask() list() { return [...this.blobs.values()].${BY_ID}; }`;
  const { errors } = checkFixture(serverFixture(members, '{ main: { by: "id", into: 3 } }'));
  expect(errors.map(({ code, help }) => [code, help])).toEqual(expected);
});

it("blames a key that one entry supplies for another, and not the request that clears them", () => {
  const members = `private links = new Map<string, string>();
    @Ask() link(m: { id: string; to: string }): void { this.links.set(m.id, m.to); }
    @Ask() follow(m: { id: string }): string | undefined { return this.links.get(this.links.get(m.id) ?? ""); }
    @Ask() reset(): void { this.links.clear(); }`;
  const { errors } = checkFixture(serverFixture(members, '{ main: { by: "id", into: 3 } }'));
  expect(errors.map(({ code }) => code)).toEqual(["RVN305"]);
});

it.each(["room.seats", "room.seats > 1 ? room.id : room.seats", "[room.id].slice(1)"])(
  "does not take `%s` for a string, whose ties no caller could see",
  (element) => {
    const members = `@Ask() list() { return ${ALL}.map((room) => (${element})).sort(); }`;
    expect(checkFixture(service("texts", members)).errors.map(({ code }) => code)).toEqual(["RVN335"]);
  },
);

it("recommends `@Every` for a sweep that a start handler repeats", () => {
  const members = `private timer?: ReturnType<typeof setInterval>;
  @OnStart() begin(): void { this.timer = setInterval(() => { for (const id of this.rooms.keys()) this.rooms.delete(id); }, 10); }
  @Ask() count(): number { return this.rooms.size; }`;
  const { errors } = checkFixture(service("repeats", members));
  expect(errors.map(({ code, help }) => [code, help])).toEqual([["RVN338", expect.stringContaining("@Every")]]);
});

describe("a request that can run on every partition is not blamed", () => {
  it("for a recovery handler that stops early", () => {
    const members = `${LIST} @Ask() drop(m: { id: string }): void { this.rooms.delete(m.id); }
    @OnRecover() resume(): void { for (const id of this.rooms.keys()) { setTimeout(() => this.rooms.delete(id), 10); if (id === "a") break; } }`;
    const [error, ...others] = checkFixture(service("recovers", members, { durable: true })).errors;
    expect([error?.code, others]).toEqual(["RVN334", []]);
    expect(error?.label).toBe("this ends the loop");
  });

  it("for a keyed handler that sweeps", () => {
    const members = `private connected = false;
    @Ask() connect(): void { this.connected = true; }
    @Ask() take(m: { id: string }): boolean {
      if (!this.connected) throw new Error("not connected");
      for (const [id, room] of this.rooms.entries()) if (room.seats === 0) this.rooms.delete(id);
      return this.rooms.has(m.id);
    }`;
    const checked = checkFixture(service("sweeps", members));
    expect(findMismatches(checked, [{ code: "RVN302", at: "this.rooms.entries()" }])).toEqual([]);
    expect(checked.errors[0]?.otherRefusals?.[0]?.message).toContain("`connected` has no key");
  });

  it("for the order of keyed requests", () => {
    const { files } = service("ordered", "@Ask() reset(): void { this.rooms = new Map(); }");
    const ordered = files["protocol.ts"].replace("{ Ask,", "{ Ask, Fifo,").replaceAll("@Ask()", "@Fifo() @Ask()");
    const { errors } = checkFixture({ files: { ...files, "protocol.ts": ordered } });
    expect(errors).not.toEqual([]);
    for (const { help } of errors) expect(help).toContain("remove `@Fifo`");
  });
});

it.each<readonly [name: string, member: string]>([
  [
    "throws",
    `reset(m: { k: number; b: boolean; xs: string[] }): number { this.rooms.clear(); if (m.b) throw new Error("x"); return 1; }`,
  ],
  ...nightlyOnly([
    "returns too much",
    `reset(m: { s: string }): string { this.rooms.clear(); return m.s.padEnd(17e6, "x"); }
    @Ask() count(): number { return this.rooms.size; }`,
  ]),
])("keeps durable entries through crashes if a request clears them and then %s", async (name, member) => {
  const fixture = service(name, `@Ask() ${member}`, { durable: true });
  const { counterexample, runs } = await verifyGenerated(fixture, checkFixture(fixture), 900);
  expect(counterexample).toBeUndefined();
  expect(runs).toBeGreaterThan(0);
});

it("gives an application one merged reply over TLS", async () => {
  const fixture = service("cluster", PRUNE + LIST, { durable: true });
  const folder = writeToScratchFolder(fixture, checkFixture(fixture));
  const { Rooms, Client } = (await import(join(folder, "protocol.ts"))) as {
    Rooms: new () => Record<"put" | "prune" | "list", (m: unknown) => unknown>;
    Client: new () => object;
  };
  const { default: rewritten } = (await import(join(folder, "rewritten/index.ts"))) as { default: RewrittenSystem };
  const cluster = await LocalCluster.plan({
    system: system({ name: "rooms", roles: [instances(Rooms, ["rooms"])] }),
    rewritten,
  });
  try {
    await cluster.up();
    const client = await cluster.connect(Client);
    const ask = (handler: "put" | "prune" | "list", m?: unknown) =>
      client.ask(Rooms, "rooms", handler, m, { deadline: 60_000 });
    const rooms = "abcdefghij".split("").map((id, seats) => ({ id, seats }));
    await Promise.all(rooms.toReversed().map((room) => ask("put", room)));
    expect(await Promise.all([ask("list"), ask("list")])).toEqual([rooms, rooms]);
    expect(await ask("prune", { least: 7 })).toEqual({ removed: 7 });
    expect(await ask("list")).toEqual(rooms.slice(7));
  } finally {
    await cluster.close();
  }
});

it("marks the access to one entry that keeps a loop from running on every partition", () => {
  const members = `private readonly a = new Map<string, number>(); private readonly b = new Map<string, number>();
    @Ask() put({ id }: { id: string }): boolean { this.a.set(id, 1); this.b.set(id, 1); return this.a.has(id); }
    @Ask() purge({ id }: { id: string }): void {
      this.a.delete(id);
      for (const [key] of this.b) if (key.startsWith(id)) this.b.delete(key);
    }`;
  const { errors } = checkFixture(serverFixture(members, '{ main: { by: "id", into: 3 } }'));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("split `purge`")]);
});

it.each(["this.rooms.clear();", "this.rooms = new Map();"])(
  "marks the entry that a request stores after `%s`",
  (empty) => {
    const reset = `@Ask() reset(): void { ${empty} this.rooms.set("lobby", { id: "lobby", seats: 0 }); }`;
    const { errors } = checkFixture(service(empty, reset));
    expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("split `reset`")]);
  },
);

it("reports the type error behind a key function that cannot be evaluated", () => {
  const members = `private readonly n = new Map<string, number>();
    @On() put(m: { id: string }): void { this.n.set(m.id, 1); }`;
  const { errors } = checkFixture(serverFixture(members, "{ main: { by: (m) => m.user.id, into: 3 } }"));
  expect(errors.map(({ code }) => code)).toEqual(["RVN100"]);
});

describe("a count in nested loops", () => {
  const counting = (
    body: string,
    initial = "0",
  ): string => `private readonly rooms = new Map<string, Map<string, number>>();
    @Ask() join(m: { id: string; user: string; at: number }): void {
      this.rooms.set(m.id, (this.rooms.get(m.id) ?? new Map<string, number>()).set(m.user, m.at));
    }
    @Ask() count(m: { before: number }): number {
      let n = ${initial};
      for (const [id, users] of this.rooms) { ${body} }
      return n;
    }`;
  const PLAN = '{ main: { by: "id", into: 3 } }';

  it.each([
    "users.forEach((at) => { if (at < m.before) n += 1; });",
    `for (const [user, at] of users) { if (at >= m.before) continue; users.delete(user); n++; }
      if (users.size === 0) this.rooms.delete(id);`,
    "n++; for (const at of users.values()) if (at < m.before) n++;",
  ])("is accepted: %s", async (body) => {
    await expectVerified(counting(body), PLAN);
  });

  it.each([
    ["for (const at of users.values()) if (n < 3) n++;"],
    ["for (const other of this.rooms.values()) n++;"],
    ["n = 0; for (const at of users.values()) n++;"],
    ["for (const at of users.values()) { n++; if (at < m.before) return n; }"],
    ["for (const at of users.values()) n++;", "1"],
  ])("is refused: %s", (body, initial = "0") => {
    expect(codesOf(counting(body, initial), PLAN)).toEqual(["RVN302"]);
  });

  it("is refused if it adds numbers that may be fractions", () => {
    expect(codesOf(counting("for (const at of users.values()) n += at;"), PLAN)).toEqual(["RVN335"]);
  });

  it("is caught by the verifier if it pairs the entries of different partitions", async () => {
    await expectCaught(counting("for (const other of this.rooms.values()) n++;"), PLAN);
  });
});

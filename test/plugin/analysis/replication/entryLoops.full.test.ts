/** Handlers that loop over the entries of a partitioned map, and the receivers of what they list. */
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

const BY_KEY = '{ main: { by: "key", into: 3 } }';
const QUEUES = `private queues = new Map<string, { items: number[]; sum: number }>();
  @On() put(m: { key: string; items: number[] }): void { this.queues.set(m.key, { items: [...m.items], sum: 0 }); }
  @Ask() get(m: { key: string }) { return this.queues.get(m.key); }`;
const sweep = (statements: string): string =>
  `${QUEUES} @On() sweep(): void { const all = [...this.queues.values()]; let total = 0; for (const queue of all) { ${statements} } }`;

it.each([
  "if (queue.items.length > 1) queue.items.shift();",
  "let sum = 0; for (const item of queue.items) sum += item; queue.sum = sum;",
])("replicates a sweep that runs `%s`", (statements) => expectVerified(sweep(statements), BY_KEY));

it.each([
  "queue.items.splice(all.length);",
  "for (const item of queue.items) total += item; queue.sum = total;",
  "let sum = 0; for (const other of all) sum += other.items.length; queue.sum = sum;",
  "queue.sum = all[0]?.sum ?? 0;",
])("refuses a sweep that runs `%s`", (statements) => expect(codesOf(sweep(statements), BY_KEY)).toEqual(["RVN334"]));

describe("collections whose keys have different separators", () => {
  const PREFIXED = `private a = new Map<string, number>(); private b = new Map<string, number>();
    @On() putA(m: { key: string; n: number }): void { this.a.set("a:" + m.key, m.n + Math.random()); }
    @On() putB(m: { key: string; n: number }): void { this.b.set("b/" + m.key, m.n + Math.random()); }
    @Ask() has(m: { key: string }) { return [this.a.has("a:" + m.key), this.b.has("b/" + m.key)]; }`;

  it.each([
    "@On() sweep(): void { for (const [k, n] of this.a) if (n > 1) this.a.delete(k); for (const [k, n] of this.b) if (n < 1) this.b.delete(k); }",
    "@On() reset(): void { this.a.clear(); this.b.clear(); }",
    "@Ask() size() { return this.a.size + this.b.size; }",
  ])("replicates `%s`", (handler) => expectVerified(PREFIXED + handler, BY_KEY));

  it.each([
    "@On() sweep(): void { for (const k of this.a.keys()) this.b.delete(k); }",
    "@On() sweep(): void { for (const k of [...this.a.keys()]) if (this.b.has(k)) this.a.delete(k); }",
    "@Ask() both() { return [...this.a.keys()].filter((k) => this.b.has(k)).length; }",
  ])("refuses `%s`", (handler) => expect(codesOf(PREFIXED + handler, BY_KEY)).toEqual(["RVN334"]));
});

it("does not assume that a record keeps the order of a sort", () => {
  const list =
    "@Ask() keys() { return Object.keys(Object.fromEntries([...this.queues].sort((a, b) => (a[0] < b[0] ? -1 : 1)))); }";
  expect(codesOf(QUEUES + list, BY_KEY)).toEqual(["RVN302"]);
});

it.each([
  ["this.keys.has(m.key)", true],
  ["[...this.keys][0] === m.key", false],
])("seals a list whose receiver answers a request with `%s`: %s", (answer, isAccepted) => {
  const top = `@Role() export class Mirror {
    private keys = new Set<string>();
    @On() sync(m: { keys: string[] }): void { for (const key of m.keys) this.keys.add(key); }
    @Ask() has(m: { key: string }): boolean { return ${answer}; }
  }`;
  const push =
    "private mirror = peer(() => Mirror); @On() push(): void { this.mirror.sync({ keys: [...this.queues.keys()] }); }";
  expect(codesOf(QUEUES + push, BY_KEY, top)).toEqual(isAccepted ? [] : ["RVN335"]);
});

it("lists entries whose timers the keyed handlers clear", async () => {
  const members = `private leases = new Map<string, { timer: ReturnType<typeof setTimeout> }>();
    @On() renew(m: { key: string }): void {
      const lease = this.leases.get(m.key);
      if (lease !== undefined) clearTimeout(lease.timer);
      this.leases.set(m.key, { timer: setTimeout(() => this.leases.delete(m.key), 100) });
    }
    @Ask() keys() { return [...this.leases.keys()].sort((a, b) => (a < b ? -1 : 1)); }`;
  await expectVerified(members, BY_KEY);
});

describe("entries that hold one object twice", () => {
  const members = `private games = new Map<string, { players: { score: number }[]; last: { score: number } }>();
    @On() start(m: { key: string }): void { const last = { score: 0 }; this.games.set(m.key, { players: [last], last }); }
    @On() win(m: { key: string }): void { const game = this.games.get(m.key); if (game) game.last.score += 1; }
    @Ask() score(m: { key: string }) { return this.games.get(m.key)?.players[0]?.score; }`;

  it.each(["@On() reset(): void { this.games.clear(); }", "@Ask() count() { return this.games.size; }"])(
    "allow `%s`",
    (handler) => expectVerified(members + handler, BY_KEY),
  );

  it("do not allow a sweep that stores one object in all of them", () => {
    const reset =
      "@On() reset(): void { const last = { score: 0 }; for (const game of this.games.values()) game.last = last; }";
    expect(codesOf(members + reset, BY_KEY)).toEqual(["RVN302"]);
  });
});

describe("entries that `Object.assign` patches", () => {
  const members = (
    patch: string,
  ): string => `private users = new Map<string, { id: string; name: string; age: number; tags: string[] }>();
    @On() add(m: { key: string }): void { this.users.set(m.key, { id: m.key, name: "", age: 0, tags: [] }); }
    @On() edit(m: { key: string; patch: { name?: string; age?: number } }): void {
      const user = this.users.get(m.key); if (user) Object.assign(user, ${patch});
    }
    @On() tag(m: { key: string }): void { this.users.get(m.key)?.tags.push("new"); }
    @Ask() list() { return [...this.users.values()].filter(({ tags }) => tags.includes("new")).sort((a, b) => (a.id < b.id ? -1 : 1)); }`;

  it.each(["m.patch", "{ ...m.patch, age: 1 }, { tags: [] }"])(
    "keep the types of their properties after `%s`",
    (patch) => expectVerified(members(patch), BY_KEY),
  );

  it.each(['m.patch, { id: "x" }', '{ [m.key]: "x" }'])("lose their key after `%s`", (patch) =>
    expect(codesOf(members(patch), BY_KEY)).toEqual([expect.stringMatching(/^RVN3/)]),
  );
});

describe("a service with dates, sets and timers", () => {
  const ROOMS = `private rooms = new Map<string, { id: string; at: number; since: Date; users: Set<string>; topic?: string }>();
    private timers = new Map<string, ReturnType<typeof setTimeout>>();
    @On() open(m: { key: string; user: string; topic?: string }): void {
      this.rooms.set(m.key, { id: m.key, at: Date.now() + 5, since: new Date(), users: new Set([m.user]), ...(m.topic && { topic: m.topic }) });
    }
    @On() expire(m: { key: string }): void { this.timers.set(m.key, setTimeout(() => this.rooms.delete(m.key), 20)); }
    @Ask() has(m: { key: string }) { return this.rooms.has(m.key); }`;
  const list = (order: string, rest = ""): string =>
    `@Ask() list() { return [...this.rooms.values()].sort((a, b) => ${order} (a.id < b.id ? -1 : 1))${rest}; }`;
  const BY_TIME = list("b.at - a.at ||");
  const BY_DATE = list("b.since.getTime() - a.since.getTime() ||");
  const AS_TEXT = list("", ".map(({ id, since }) => ({ id, since: since.toISOString() }))");
  const change = (assignment: string): string =>
    `@On() move(m: { key: string; n: number }): void { const room = this.rooms.get(m.key); if (room) ${assignment}; }`;

  it.each([
    BY_TIME,
    BY_DATE,
    AS_TEXT,
    BY_TIME + change("this.rooms.set(m.key, { ...room, ...m })"),
    BY_DATE + change("{ room.at = m.n; this.rooms.set(m.key, room); }"),
    list("", ".map((room) => ({ ...room }))") + change('room.users.add("x")'),
    list("", ".map(({ id, at }) => structuredClone({ id, at }))"),
    "@Ask() clear(): Promise<number> { const { size } = this.rooms; this.rooms.clear(); return Promise.resolve(size); }",
    `@Ask() count() { let n = this.timers.size; for (const { topic, users } of this.rooms.values()) {
      if (topic) n++; else n += users.has("a") ? 1 : 0; } return n; }`,
    `@Ask() busy() { let n = 0; for (const { users } of this.rooms.values()) {
      let isBusy = false; for (const user of users) if (user > "a") isBusy = true; if (isBusy) n++; } return n; }`,
    "@On() prune(): void { for (const [id, room] of this.rooms) if (room.since < new Date()) this.rooms.delete(id); }",
    "@On() leave(m: { user: string }): void { for (const room of this.rooms.values()) room.users.delete(m.user); }",
    "@Ask() users() { return [...this.rooms.values()].reduce((sum, room) => sum + room.users.size, 0); }",
    "@On() keep(): void { for (const timer of this.timers.values()) clearTimeout(timer); this.timers.clear(); }",
  ])("replicates `%s`", (handler) => expectVerified(ROOMS + handler, BY_KEY));

  it.each([
    [BY_TIME + change("room.at = m.n / m.n"), "RVN335"],
    [BY_TIME + change('this.rooms.set(m.key, { ...room, id: "" })'), "RVN335"],
    ["@Ask() count() { let n = 1; for (const _ of this.rooms) n++; return n; }", "RVN302"],
    [BY_DATE + change("room.since = new Date(m.n)"), "RVN335"],
    [AS_TEXT + change("room.since = new Date(m.n)"), "RVN337"],
    ["@Ask() age() { return [...this.rooms.values()].reduce((sum, room) => sum + room.at / 3, 0); }", "RVN335"],
    ["@Ask() pairs() { let n = 0; for (const _ of this.rooms) n += this.rooms.size; return n; }", "RVN302"],
    ["@On() keep(): void { for (const timer of this.timers.values()) { clearTimeout(timer); break; } }", "RVN334"],
  ])("refuses `%s`", (handlers, code) => expect(codesOf(ROOMS + handlers, BY_KEY)).toEqual([code]));
});

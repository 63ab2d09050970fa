/** The help for a handler that visits every entry. */
import { checkFixture } from "../../../../support/fixtures.ts";
import { codesOf, serverFixture } from "../../../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("recommends replacing the typed array that a sweep changes, and accepts that", () => {
  const members = (wipe: string): string => `private readonly leases = new Map<string, { bytes: Uint8Array }>();
    @Ask() put(m: { id: string }): void { this.leases.set(m.id, { bytes: new Uint8Array(4) }); }
    @Ask() wipe(): void { for (const lease of this.leases.values()) ${wipe}; }`;
  const { errors } = checkFixture(serverFixture(members("lease.bytes.fill(0)"), BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("replace the array")]);
  expect(codesOf(members("lease.bytes = new Uint8Array(4)"), BY_ID)).toEqual([]);
});

it("does not recommend moving a volatile field that a handler uses together with a durable one", () => {
  const members = `@Durable() private readonly records = new Map<string, number>();
    private readonly busy = new Set<string>();
    @Ask() put(m: { id: string }): void { if (!this.busy.has(m.id)) this.records.set(m.id, 1); this.busy.add(m.id); }
    @Ask() purge(): void { for (const id of this.busy) this.records.delete(id); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([
    expect.stringContaining("move `purge` and its state to another class, or remove `busy`"),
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

it("recommends deleting in a loop in place of a filtered copy", () => {
  const members = `private ages = new Map<string, number>();
    @Ask() put(m: { id: string; age: number }): void { this.ages.set(m.id, m.age); }
    @Ask() prune(): void { this.ages = new Map([...this.ages].filter(([, age]) => age < 9)); }`;
  const { errors } = checkFixture(serverFixture(members, BY_ID));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("delete its entries in a loop")]);
});

describe("a record that a method uses as a whole", () => {
  const STORE = `private store: Record<string, { until: number }> = {};
    @Ask() put(m: { id: string; until: number }): void { this.store[m.id] = { until: m.until }; }`;
  const sweep = (test: string): string => `constructor() { setInterval(() => {
    for (const key in this.store) if (${test}) delete this.store[key]; }, 9); }`;
  const prune = (time: string): string => `@Ask() prune(m: { text: string; now: number }): void { const now = ${time};
    for (const [key, { until }] of Object.entries(this.store)) if (until < now) delete this.store[key]; }`;

  it("is swept in an interval, unless one entry can end the loop with an exception", () => {
    expect(codesOf(STORE + sweep("this.store[key]!.until === 0"), BY_ID)).toEqual([]);
    expect(codesOf(STORE + sweep("BigInt(this.store[key]!.until) === 0n"), BY_ID)).not.toEqual([]);
    expect(codesOf(STORE + sweep("delete this.store[key] && this.store[key]!.until"), BY_ID)).not.toEqual([]);
  });

  it.each([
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

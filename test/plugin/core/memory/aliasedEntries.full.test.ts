/** Initial objects to which a handler gives a second path inside their own field. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectCaught, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const PLAN = '{ main: { by: "user", into: 3 } }';
const server = (blank: string, type: string, entry: string, result: string): string => `
  private readonly state = { blank: ${blank}, users: new Map<string, ${type}>() };
  @Ask() hit(m: { user: string }): number {
    if (!this.state.users.has(m.user)) this.state.users.set(m.user, ${entry});
    const own = this.state.users.get(m.user)!;
    return ${result};
  }`;
const LIST = "[] as number[]";

it.each([
  ["a default list", server(LIST, "number[]", "this.state.blank", "own.push(1)")],
  [
    "a default inside a new record",
    server(LIST, "{ list: number[] }", "{ list: this.state.blank }", "own.list.push(1)"),
  ],
  ["a default that it appends", server(LIST, "number[][]", "[]", "(own.push(this.state.blank), own[0]!.push(1))")],
  [
    "a map of defaults",
    server(`new Map([["x", ${LIST}]])`, "Map<string, number[]>", "this.state.blank", 'own.get("x")!.push(1)'),
  ],
  ["its own map", server("0", "{ all: Map<string, object> }", "{ all: this.state.users }", "own.all.size")],
])("refuses to partition if every entry holds %s", (_, members) =>
  expect(codesOf(members, PLAN)).toEqual([expect.stringMatching(/^RVN30[12]$/)]),
);

it("refuses an entry that leads to its map, and that has lost its place", () => {
  const members = `private readonly users = new Map<string, Entry>();
    @Ask() async hit(m: { user: string }): Promise<number> {
      if (!this.users.has(m.user)) this.users.set(m.user, { all: this.users });
      return (await Promise.resolve(this.users.get(m.user)!)).all.size;
    }`;
  expect(codesOf(members, PLAN, "interface Entry { all: Map<string, Entry> }")).toEqual(["RVN302"]);
});

describe("an injected store", () => {
  const STORE = `export class Store {
    readonly blank: number[] = [];
    readonly users = new Map<string, { first: number[]; now: number[] }>();
    find(user: string) { return this.users.get(user); }
  }`;
  const aliasing = (list: string): string => `constructor(private readonly store: Store = new Store()) {}
    @Ask() hit(m: { user: string }): number {
      const own = this.store.find(m.user);
      if (own === undefined) return 0;
      own.now = ${list};
      return own.now.push(1);
    }`;

  it("is partitioned if its aliases stay under their keys", () => expectVerified(aliasing("own.first"), PLAN, STORE));

  it.each(["this.store.blank", 'this.store.find("a")!.first'])("is refused if every entry may hold `%s`", (list) =>
    expect(codesOf(aliasing(list), PLAN, STORE)).toEqual([expect.stringMatching(/^RVN30/)]),
  );
});

it("does not separate a list from the result of a `pure` function that may hold it in an undeclared property", async () => {
  const top = `export const view = pure((items: number[]): { total: number } => { const all = { total: Reflect.ownKeys(items).length, items }; return all; });`;
  const members = (source: string): string => `private readonly items = [0]; private readonly first = view(${source});
    @Ask() add(): void { this.items.push(1); }
    @Ask() show(): { total: number } { return this.first; }`;
  const apart = '{ viewer: { moves: ["show"] } }';
  expect(codesOf(members("[0]"), apart, top)).toEqual([]);
  await expectCaught(members("this.items"), apart, top);
});

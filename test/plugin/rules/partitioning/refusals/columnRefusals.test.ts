/** The place and the help of a refusal that concerns the column or the type of a key. */
import { checkFixture } from "../../../../support/fixtures.ts";
import { codesOf, refusalsOf, serverFixture } from "../../../../support/serverFixture.ts";

const BY_ID = '{ main: { by: "id", into: 3 } }';

it("suggests only primitive columns, and takes the property of one member of a union for no misspelling", () => {
  const members = `private readonly all = new Set<string>();
    @Ask() put(m: { id: string; ref: string | { uri: string } }): void { this.all.add(m.id); }`;
  const by = (key: string): string => `{ main: { by: ${key}, into: 3 } }`;
  expect(checkFixture(serverFixture(members, by('"address"'))).errors[0]?.help).toBe("use `id`.");
  expect(codesOf(members, by('(m) => (typeof m.ref === "string" ? m.ref : m.ref.uri)'))).toEqual(["RVN305"]);
});

it.each(["m.id", "m.id.toLowerCase()"])("blames the key type of a `Map<any, number>` under the key `%s`", (key) => {
  const members = `private readonly all = new Map<any, number>(); @Ask() put(m: { id: string }): void { this.all.set(${key}, 1); }`;
  expect(checkFixture(serverFixture(members, "{ main: { into: 3 } }")).errors[0]?.help).toContain("strings or numbers");
});

it("does not claim that an element of a list of the message comes from the state", () => {
  const members = `private readonly all = new Map<string, number>();
    @Ask() put(m: { id: string }): void { this.all.set(m.id, 1); }
    @Ask() get(m: { id: string }): number { const ids = [m.id]; let n = 0; for (let i = 0; i < ids.length; i++) n += this.all.get(ids[i]!) ?? 0; return n; }`;
  expect(checkFixture(serverFixture(members, BY_ID)).errors[0]?.label).toContain("cannot show");
});

it.each([BY_ID, "{ main: { into: 3 } }"])("asks for the type of a sole parameter that is the key, in `%s`", (plan) => {
  const members = `private readonly all = new Set<string>(); @Ask() add(id: any): void { this.all.add(id); }`;
  const { errors } = checkFixture(serverFixture(members, plan));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("give `id` a primitive type")]);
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

it("asks for the type of the column that holds a key", () => {
  const members = `private readonly seen = new Set<string>();
    @Ask() hit(m: { command: string; payload: any }): void { this.seen.add(m.payload?.id); }`;
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 3 } }"));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("declare the type of the column")]);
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

it("asks for a required column if an optional one keys the state", () => {
  const members =
    "private readonly seen = new Set<string | undefined>(); @On() put(m: { key?: string }): void { this.seen.add(m.key); }";
  const { errors } = checkFixture(serverFixture(members, "{ main: { into: 2 } }"));
  expect(errors.map(({ help }) => help)).toEqual([expect.stringContaining("make `key` required")]);
});

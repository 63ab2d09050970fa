/** Routes and owners for keys of the less usual types. */
import { removeScratchFolder } from "../../../support/fixtures.ts";
import { codesOf, expectVerified } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

it.each(["_ % 3", "1 / _"])("does not equate a number with the parse of its text under the function %s", (image) => {
  const count = (key: string): string => `this.counts.set(${key}, (this.counts.get(${key}) ?? 0) + 1);`;
  const members = `private counts = new Map<string, number>();
    @On() byKey(m: { key: string }): void { ${count("m.key")} }
    @On() byParts(m: { a: number; b: number }): void { ${count("`${m.a}/${m.b}`")} }`;
  const parsed = image.replace("_", 'Number(m.key.slice(0, m.key.indexOf("/")))');
  const by = `{ byKey: (m: { key: string }) => ${parsed}, byParts: (m: { a: number }) => ${image.replace("_", "m.a")} }`;
  expect(codesOf(members, `{ main: { by: ${by}, into: 3 } }`)).not.toEqual([]);
});

it.each([
  ["new Map<string | number, number>()", "this.table.set(m.name, 1);"],
  ["{ inner: new Map<string, number>() }", "this.table.inner.set(m.name, 1);"],
  ["new Tally<number>()", "this.table.add(m.n, m.name);"],
])("emits the owners of the durable table %s", (initial, statement) => {
  const members = `@Durable() private readonly table = ${initial}; @On() put(m: { name: string; n: number }): void { ${statement} }`;
  expect(codesOf(members, "{ main: { by: (m: { name: string }) => m.name.toLowerCase(), into: 3 } }")).toEqual([]);
});

it("verifies a durable tally that is partitioned by source", async () => {
  const members = `@Durable() private readonly table = new Tally<number>();
    @On() put(m: { n: number; name: string }, from: Ref<Client>): void {
      from.got({ text: String(this.table.has(m.n, m.name)) });
      this.table.add(m.n, m.name);
    }`;
  await expectVerified(members, '{ main: { by: "name", into: 3 } }');
});

it("routes by a declared column of a payload that also has an index signature", () => {
  const members = `private seen = new Set<string>();
    @On() put(m: { id: string; [name: string]: unknown }): void { if (!this.seen.has(m.id)) this.seen.add(m.id); }`;
  expect(codesOf(members, '{ main: { by: "id", into: 3 } }')).toEqual([]);
});

it.each(["private log: string[] = [];", '@Durable() private log = ["a", "b", "c", "d"];'])(
  "verifies the array `%s`, partitioned by index",
  async (field) => {
    const members = `${field} @On() put(m: { i: number; v: string }): void { this.log[m.i] = m.v; }
    @On() get(m: { i: number }, from: Ref<Client>): void { from.got({ text: this.log[m.i] ?? "" }); }`;
    await expectVerified(members, '{ main: { by: "i", into: 3 } }');
  },
);

it("routes by a function whose parameter is a union of literals", async () => {
  const top =
    'export function sum(k: "a" | "b"): number { let n = 0; for (const c of k) n += c.charCodeAt(0); return n; }';
  const members =
    '@Durable() private table = new Map<string, number>(); @On() put(m: { k: "a" | "b" }): void { this.table.set(m.k, 1); }';
  await expectVerified(members, '{ main: { by: (m: { k: "a" | "b" }) => sum(m.k), into: 3 } }', top);
});

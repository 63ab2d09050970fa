/** A type parameter stands for every subtype of its constraint, so its values keep their further properties. */
import { openInMemory } from "../../../support/openInMemory.ts";
import { readProtocol } from "../../../../plugin/frontend/read/readProtocol.ts";
import { deriveSchema } from "../../../../plugin/frontend/schema/deriveSchema.ts";
import { findMismatch } from "../../../../runtime/schema/findMismatch.ts";
import { withoutUndeclared } from "../../../../tools/simulator/workload/withoutUndeclared.ts";
import { checkFixture, removeScratchFolder } from "../../../support/fixtures.ts";
import { verifyGenerated } from "../../../support/generatedClients.ts";
import { codesOf, serverFixture } from "../../../support/serverFixture.ts";

afterAll(removeScratchFolder);

const ITEM = { id: "a", name: "Ada" };

/** Returns the value that a handler receives if a client sends `value`, or undefined if the message is rejected. */
function received(parameters: string, type: string, value: unknown): unknown {
  const open = openInMemory({
    "protocol.ts": `import { On, Role } from "riven";
      interface Tree { id: string; children: Tree[] }
      @Role() export class Store${parameters} { @On() put(m: { value: ${type} }): void { console.log(m); } }`,
  });
  const { roles, definitions } = deriveSchema(open, readProtocol(open));
  const schema = roles["Store"]?.handlers["put"]?.payload ?? { kind: "undefined" };
  const sent = withoutUndeclared(schema, { value }, definitions);
  return findMismatch(schema, sent, definitions) === undefined ? (sent as { value: unknown }).value : undefined;
}

it.each([
  ["<T extends { id: string }>", "T", ITEM],
  ["<T extends { id: string }>", "T[]", [ITEM]],
  ["<T extends { id: string }[]>", "T", [ITEM]],
  ["<T extends { inner: { id: string } }>", "T", { inner: ITEM, more: 1 }],
  ["<T extends { inner: { id: string } }>", 'T["inner"]', ITEM],
  ["<T extends Tree>", "T", { ...ITEM, children: [{ ...ITEM, children: [] }] }],
  ["<T extends { id: string }>", "Partial<T>", { name: "Ada" }],
  ["<T extends { id: string; at: number }>", 'Omit<T, "at">', ITEM],
  ["<T extends { id: string }>", 'Omit<T, "id"> & { id?: string }', ITEM],
  ["<T>", "Readonly<T>", 1],
  ["<T>", "Readonly<Partial<T>>", [ITEM]],
  ["<T extends {}>", "Readonly<T>", ITEM],
  ["<T extends { [P in keyof T]: T[P] }>", "T", "a"],
  ["<T extends string | Tree>", "Readonly<T>", "a"],
  ["<T extends Tree[]>", "Readonly<T>", [{ ...ITEM, children: [] }]],
  ["<T>", "T & { id: string }", ITEM],
  ["<K extends string>", "Record<K, string>", ITEM],
])("a role with `%s` receives all properties of a `%s`", (parameters, type, value) => {
  expect(received(parameters, type, value)).toEqual(value);
});

it("still checks the properties of the constraint", () => {
  expect(received("<T extends { id: string }>", "T", { id: 1 })).toBeUndefined();
  expect(received("<T>", "Readonly<T> & { id: string }", { id: 1 })).toBeUndefined();
  expect(received("<T extends { id: string }>", "Partial<T>", 1)).toBeUndefined();
  expect(received("<T extends string | Tree>", "Readonly<T>", 1)).toBeUndefined();
});

it("keeps a type closed where it is not a constraint", () => {
  const tree = { id: "a", children: [] };
  const wide = { ...tree, name: "Ada" };
  expect(received("<T extends Tree>", "[T, Tree, T]", [wide, wide, wide])).toEqual([wide, tree, wide]);
});

it.each(["", "@Durable()"])("partitions a generic store %s", async (decorator) => {
  const { name, files } = serverFixture(
    `${decorator} private readonly items = new Map<string, T>();
    @Ask() put(item: T): void { this.items.set(item.id, item); }
    @Ask() patch(m: { id: string; patch: Partial<T> }): void {
      const item = this.items.get(m.id);
      if (item !== undefined) this.items.set(m.id, { ...item, ...m.patch, id: m.id });
    }
    @Ask() list(): T[] { return [...this.items.values()].sort((a, b) => (a.id < b.id ? -1 : 1)); }`,
    '{ main: { by: "id", into: 3 } }',
  );
  const protocol = files["protocol.ts"]?.replace("class Server", "class Server<T extends { id: string }>") ?? "";
  const fixture = { name, files: { ...files, "protocol.ts": protocol } };
  const checked = checkFixture(fixture);
  expect(checked.errors).toEqual([]);
  const { counterexample, brokenOutput } = await verifyGenerated(fixture, checked, 1500);
  expect(counterexample ?? brokenOutput).toBeUndefined();
});

it.each([
  ["alone", ""],
  [
    "beside a wrapper",
    `export class Logged<V> implements Cache<V> {
      constructor(private readonly inner: Cache<V>) {}
      set(key: string, value: V): void { this.inner.set(key, value); }
      sweep(isOld: (value: V) => boolean): void { this.inner.sweep(isOld); }
    }`,
  ],
])("gives an injected store the type argument of its interface, %s", (_, wrapper) => {
  const top = `export interface Cache<V> { set(key: string, value: V): void; sweep(isOld: (value: V) => boolean): void }
    export class Memory<V> implements Cache<V> {
      private readonly all = new Map<string, V>();
      set(key: string, value: V): void { this.all.set(key, value); }
      sweep(isOld: (value: V) => boolean): void { for (const [key, value] of this.all) if (isOld(value)) this.all.delete(key); }
    } ${wrapper}`;
  const members = `constructor(private readonly cache: Cache<{ until: number }>) {}
    @Ask() put(m: { key: string; until: number }): void { this.cache.set(m.key, { until: m.until }); }
    @Every(1000) sweep(): void { this.cache.sweep(({ until }) => new Date(until) < new Date()); }`;
  expect(codesOf(members, "{ main: { into: 3 } }", top)).toEqual([]);
});

it.each([
  ["string | number, string", ["RVN301"]],
  ["string, string", []],
])("gives one parameter the arguments of `Table<%s>` only if they agree", (given, codes) => {
  const top = `export interface Table<K, V> { hasNumber(key?: K): boolean }
    export class Same<V> implements Table<V, V> {
      constructor(private readonly first: V) {}
      hasNumber(): boolean { return typeof this.first === "number"; }
    }`;
  const members = `private n = 0; private readonly ids = new Set<string>();
    constructor(private readonly table: Table<${given}>) {}
    @Ask() put(m: { id: string }): number { this.ids.add(m.id); return this.table.hasNumber() ? this.n++ : 0; }`;
  expect(codesOf(members, '{ main: { by: "id", into: 3 } }', top)).toEqual(codes);
});

it("routes by a key whose constraint is generic itself", () => {
  const members = `private readonly rooms = new Map<string, number>();
    @Ask({ parameters: ["key"] }) put<P extends Record<string, number>, K extends Extract<keyof P, string>>(key: K): void { this.rooms.set(key, 1); }`;
  expect(codesOf(members, '{ main: { by: "key", into: 3 } }')).toEqual([]);
});

import { ChangeWatch } from "../../../../runtime/state/constants/changeWatch.ts";

function watch(object: object, onlyMethods = false): ChangeWatch {
  const created = new ChangeWatch([{ object, onlyMethods, nameOf: (path) => ["TABLE", ...path].join(".") }]);
  expect(created.look()).toBeUndefined();
  return created;
}

it.each<readonly [string, object, (object: never) => unknown]>([
  ["the sign of a zero", { a: 0, b: -0, c: NaN }, (record: { b: number }) => (record.b = 0)],
  ["a deleted property", { a: undefined }, (record: { a?: undefined }) => delete record.a],
  ["a new prototype", {}, (record: object) => Reflect.setPrototypeOf(record, {})],
  ["a first element", [], (list: number[]) => list.push(1)],
  ["a replaced member", new Set([1]), (set: Set<number>) => set.delete(1) && set.add(2)],
  ["a replaced value", new Map([[1, 1]]), (map: Map<number, number>) => map.set(1, 2)],
])("notices %s at the next look", (_, object, change) => {
  const watched = watch(object);
  change(object as never);
  expect(watched.look()?.message).toMatch(/^TABLE\S* has changed since the start/);
});

it("eventually notices a change in a large table", () => {
  const table = new Map(Array.from({ length: 1000 }, (_, key) => [key, key]));
  const watched = watch(table);
  table.set(500, 0);
  while (watched.look() === undefined);
  expect(watched.look()?.message).toMatch(/^TABLE has changed/);
});

it("lets static fields change, and still notices a method", () => {
  class Counter {
    static count = 0;
    readonly id = 0;
    static next(): number {
      return ++this.count;
    }
  }
  class Heir extends Counter {}
  const [base, heir] = [watch(Counter, true), watch(Heir, true)];
  expect([Counter.next(), Heir.next(), base.look(), heir.look()]).toEqual([1, 2, undefined, undefined]);
  Heir.next = () => 0;
  expect(heir.look()?.message).toMatch(/^TABLE.next has changed/);
});

describe("large data", () => {
  const keys = Array.from({ length: 1000 }, (_, key) => key);

  it.each<readonly [string, object, (object: never) => unknown]>([
    ["an element", [...keys], (list: number[]) => (list[500] = -0)],
    ["a member", new Set(keys), (set: Set<number>) => set.delete(999) && set.add(-1)],
    ["a value", new Map(keys.entries()), (map: Map<number, number>) => map.set(500, 0)],
    ["a new property", Object.fromEntries(keys.entries()), (record: { eve?: number }) => (record.eve = 1)],
    ["a byte", Uint8Array.from(keys), (bytes: Uint8Array) => bytes.fill(0, 999)],
    ["the path of a URL", new URL("https://example.com"), (url: URL) => (url.pathname = "/a")],
  ])("shows a change of %s at the next look", (_, object, change) => {
    const watched = watch(object);
    change(object as never);
    expect(watched.look()?.message).toMatch(/^TABLE\S* has changed since the start/);
  });
});

import { GrowSet } from "../../../../../decorators/index.ts";
import { DurableState } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../../../../runtime/parts/membrane/createMembrane.ts";

function start<T extends object>(instance: T, durable: readonly string[] = ["state"]): T {
  createMembrane(instance, { durable: { state: new DurableState(durable) } });
  return instance;
}

class Table {
  constructor(readonly rows: unknown) {}
}

it.each<[string, (shared: object) => object, RegExp]>([
  ["a volatile field", (shared) => ({ state: { shared }, other: shared }), /state shares .* the field other/],
  ["another durable field", (shared) => ({ state: shared, second: [shared] }), /state shares .* the field second/],
  ["a helper object", (shared) => ({ state: shared, table: new Table(shared) }), /the field table/],
  ["a frozen record", (shared) => ({ state: shared, other: Object.freeze({ shared }) }), /the field other/],
  ["a symbol-named field", (shared) => ({ state: shared, [Symbol("s")]: shared }), /the field Symbol\(s\)/],
  ["the same field", (shared) => ({ state: [shared, shared] }), /state holds the same mutable object twice/],
])("refuses a durable container that is also reachable from %s", (_, create, reason) => {
  for (const shared of [new Map(), [], {}, new Uint8Array(1), new GrowSet<number>()]) {
    expect(() => start(create(shared), ["state", "second"])).toThrow(reason);
  }
});

it("accepts a shared frozen value, and aliases between volatile fields", () => {
  const [frozen, cache] = [Object.freeze({ limit: 1 }), new Map()];
  expect(() => start({ state: [frozen, frozen], limits: frozen, cache, alias: cache })).not.toThrow();
});

it("fails a closure that captured a durable container, but not one that captured the instance", () => {
  class Store {
    readonly state = { counts: new Map([["a", 1]]), keys: ["a"], seen: 0 };
    readonly read = (): number | undefined => this.state.counts.get("a");
    readonly readCaptured: () => unknown;
    readonly writeCaptured: () => unknown;

    constructor() {
      const { counts, keys } = this.state;
      this.readCaptured = () => counts.get("a");
      this.writeCaptured = () => keys.push("b");
    }
  }
  const store = start(new Store());
  expect(store.read()).toBe(1);
  expect(store.readCaptured).toThrow(/field state is used under another name/);
  expect(store.writeCaptured).toThrow(/not extensible/);
});

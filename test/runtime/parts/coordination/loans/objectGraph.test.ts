import { inspect } from "node:util";
import * as fc from "fast-check";
import { applyChanges, Copy, pack, type Graph } from "../../../../../runtime/parts/coordination/loans/objectGraph.ts";
import { createMembrane } from "../../../../support/observedHost.ts";
import { copyPayload } from "../../../../../runtime/wire/codec/copyPayload.ts";

const NAMES = { classes: new Map(), findNode: undefined };

function createState() {
  const shared = { n: 0 };
  return {
    shared,
    map: new Map<number, unknown>([
      [2, shared],
      [1, NaN],
    ]),
    set: new Set([3, 0, 1]),
    list: [shared, 1, [2]] as unknown[],
    record: { k1: shared, 2: 0, k0: undefined } as Record<string, unknown>,
    bytes: new Uint8Array(4),
    date: new Date(5),
  };
}

type State = ReturnType<typeof createState>;

const WRITES: readonly ((state: State, n: number) => unknown)[] = [
  ({ shared }) => shared.n++,
  (state, n) => (state.shared = { n }),
  ({ map, list }, n) => map.set(n, list[n]),
  ({ map }, n) => map.delete(n),
  ({ set }, n) => set.delete(n) || set.add(n),
  ({ list, shared }, n) => (list[2 * n] = { shared, list }),
  ({ list }, n) => list.splice(n, 1),
  ({ list }) => list.reverse(),
  ({ record, shared }, n) => (record[n] = record[`k${String(n)}`] = shared),
  ({ record }, n) => Reflect.deleteProperty(record, `k${String(n)}`),
  ({ record }, value) =>
    Object.defineProperty(record, "__proto__", { value, enumerable: true, writable: true, configurable: true }),
  ({ bytes }, n) => (bytes[n] = 7),
  ({ date }, n) => date.setTime(n),
];

it("gives the state the values, orders and aliases that the same writes give it directly", async () => {
  const writes = fc.array(fc.tuple(fc.constantFrom(...WRITES), fc.nat(3)), { maxLength: 8 });
  const print = (state: unknown): unknown => [inspect(state, { depth: null }), pack(state as object, NAMES)];
  await fc.assert(
    fc.property(fc.array(writes, { maxLength: 3 }), (loans) => {
      const [direct, instance] = [createState(), { state: createState() }];
      const membrane = createMembrane(instance, { tracksAll: true });
      for (const loan of loans) {
        membrane.begin();
        const copy = new Copy(copyPayload(pack({ state: instance.state }, NAMES)) as Graph, NAMES);
        for (const [write, n] of loan) for (const state of [direct, copy.root["state"] as State]) write(state, n);
        const changes = copy.packChanges(() => undefined);
        if (changes !== undefined) applyChanges(instance, copyPayload(changes) as Graph, NAMES);
        membrane.conclude();
        membrane.commit();
      }
      expect(print(membrane.peek("state"))).toEqual(print(direct));
    }),
    { numRuns: 300 },
  );
});

it("lends a list to which a client's index has added a property", () => {
  const instance = { acks: Object.assign(["a"], { [-1]: "b" }) };
  const copy = new Copy(pack(instance, NAMES), NAMES);
  (copy.root["acks"] as string[]).push("c");
  applyChanges(instance, copy.packChanges(() => undefined) ?? [], NAMES);
  expect(Object.entries(instance.acks)).toEqual(Object.entries({ 0: "a", 1: "c", [-1]: "b" }));
});

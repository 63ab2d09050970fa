import * as fc from "fast-check";
import { DurableState } from "../../../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../../../../runtime/parts/membrane/createMembrane.ts";
import type { StateMembrane } from "../../../../../runtime/state/membrane.ts";
import { activations, copyOf, dump, perform, Sample } from "../../../state/stateSteps.ts";
import { encodeChanges } from "./encodeChanges.ts";

type Field = keyof Sample;
const FIELDS: readonly Field[] = ["count", "map", "set", "list", "record", "bytes"];

interface Incarnation {
  readonly sample: Sample;
  readonly state: DurableState;
  readonly membrane: StateMembrane;
}

/** Restores a sample from a log, and starts a new log with a snapshot. */
function begin(durable: readonly Field[], log: readonly Uint8Array[]): Incarnation & { readonly log: Uint8Array[] } {
  const sample = new Sample();
  const state = new DurableState(durable);
  const membrane = createMembrane(sample, { durable: { state } });
  state.restore(log);
  return { sample, state, membrane, log: [state.encodeSnapshot()] };
}

/** Prints fields for comparison, treating an array's holes as undefined elements. */
function printFields(fields: readonly Field[], view: object): unknown {
  return fields.map((field) => [field, JSON.stringify(withoutHoles(dump(Reflect.get(view, field))))]);
}

function withoutHoles(dumped: unknown): unknown {
  if (!Array.isArray(dumped)) return dumped === undefined ? "undefined" : dumped;
  if (dumped[0] !== "list") return dumped.map(withoutHoles);
  const elements = new Map(
    (dumped.slice(2) as readonly (readonly [string, unknown])[]).map(([i, v]) => [Number(i), v]),
  );
  return ["list", ...Array.from({ length: dumped[1] as number }, (_, i) => withoutHoles(elements.get(i)))];
}

describe.each<readonly [string, readonly Field[]]>([
  ["all fields are durable", FIELDS],
  ["some fields are durable", ["map", "list", "count"]],
])("the log, when %s,", (_name, durable) => {
  it("restores the same state after any activations, failures, snapshots and crashes", async () => {
    await fc.assert(
      fc.property(
        activations,
        fc.array(fc.constantFrom("continue", "snapshot", "crash"), { maxLength: 6 }),
        (all, events) => {
          let incarnation = begin(durable, []);
          let plain = new Sample();
          for (const [index, { steps, fails }] of all.entries()) {
            const before = copyOf(plain);
            incarnation.membrane.begin();
            for (const step of steps) {
              perform(incarnation.membrane.view, step);
              perform(plain, step);
            }
            if (fails) {
              incarnation.membrane.rollback();
              plain = before;
            } else {
              incarnation.membrane.conclude();
              const record = encodeChanges(incarnation.state);
              incarnation.membrane.commit();
              if (record !== undefined) incarnation.log.push(record);
            }
            const event = events[index];
            if (event === "snapshot")
              incarnation.log.splice(0, incarnation.log.length, incarnation.state.encodeSnapshot());
            if (event === "crash") {
              incarnation = begin(durable, incarnation.log);
              const lost = new Sample();
              for (const field of durable) Reflect.set(lost, field, plain[field]);
              plain = copyOf(lost);
            }
            expect(printFields(durable, begin(durable, incarnation.log).membrane.view)).toEqual(
              printFields(durable, plain),
            );
          }
        },
      ),
      { numRuns: 500 },
    );
  });
});

describe("durable state", () => {
  class Ledger {
    balances: unknown = new Map<string, number>([["a", 1]]);
    note?: string;
  }

  function ledger(log: readonly Uint8Array[] = []): {
    readonly state: DurableState;
    readonly object: Ledger;
    readonly membrane: StateMembrane;
  } {
    const object = new Ledger();
    const state = new DurableState(["balances", "note"]);
    const membrane = createMembrane(object, { durable: { state } });
    state.restore(log);
    membrane.begin();
    return { state, object: membrane.view as Ledger, membrane };
  }

  it("logs no record for an activation that changed only volatile state", () => {
    const { state, object } = ledger();
    state.encodeSnapshot();
    (object.balances as Map<string, number>).get("a");
    Reflect.set(object, "other", 1);
    expect(encodeChanges(state)).toBeUndefined();
  });

  it("preserves the order of properties when one is deleted and defined again", () => {
    const { state, object, membrane } = ledger();
    object.balances = { first: 1, second: 2 };
    membrane.commit();
    const log = [state.encodeSnapshot()];
    membrane.begin();
    const balances = object.balances as Record<string, number>;
    Reflect.deleteProperty(balances, "first");
    balances["first"] = 3;
    membrane.conclude();
    log.push(encodeChanges(state) ?? new Uint8Array());
    expect(Object.entries(ledger(log).object.balances as object)).toEqual([
      ["second", 2],
      ["first", 3],
    ]);
  });

  it("costs a few bytes for a change, however large the state", () => {
    const { state, object, membrane } = ledger();
    const balances = object.balances as Map<string, number>;
    for (let i = 0; i < 10_000; i++) balances.set(`account ${String(i)}`, i);
    membrane.commit();
    expect(state.encodeSnapshot().length).toBeGreaterThan(100_000);
    membrane.begin();
    balances.set("account 77", 5);
    expect(encodeChanges(state)?.length).toBeLessThan(30);
  });

  it.each<readonly [string, unknown, RegExp]>([
    ["a function", () => 0, /would hold a function/],
    ["an instance", new WeakMap(), /would hold an instance of WeakMap/],
    ["an object as a key", new Map([[{}, 1]]), /an object as a key/],
  ])("refuses %s, and remains usable", (_name, value, reason) => {
    const { state, object, membrane } = ledger();
    state.encodeSnapshot();
    object.balances = value;
    expect(() => encodeChanges(state)).toThrow(reason);
    membrane.rollback();
    membrane.begin();
    (object.balances as Map<string, number>).set("b", 2);
    expect(encodeChanges(state)).toBeDefined();
  });

  it("refuses the log of another class", () => {
    const state = new DurableState(["gone"]);
    createMembrane({ gone: 1 }, { durable: { state } });
    const log = [state.encodeSnapshot()];
    expect(() => ledger(log)).toThrow(/has a durable field gone, and the class has none of that name/);
  });

  it("keeps the initial value of a new field", () => {
    const state = new DurableState(["note"]);
    createMembrane({ note: "stored" }, { durable: { state } });
    const { object } = ledger([state.encodeSnapshot()]);
    expect([object.note, dump(object.balances)]).toEqual(["stored", ["map", ["a", 1]]]);
  });
});

import * as fc from "fast-check";
import { Counter, GrowMap, GrowSet, MaxReg, Once, Tally } from "../../../decorators/index.ts";
import { encodePayload } from "../../../runtime/wire/codec/payloadEncoder.ts";
import { DurableState } from "../../../runtime/parts/durable/durability/durableState.ts";
import { createMembrane } from "../../support/observedHost.ts";
import type { StateMembrane } from "../../../runtime/state/membrane.ts";
import { contentsOf, latticeActivations, Ledger, applyStep } from "../../decorators/latticeSteps.ts";
import { encodeChanges } from "../parts/durable/durability/encodeChanges.ts";

const NAMES = Object.keys(new Ledger()) as readonly (keyof Ledger)[];

describe("the state of lattices", () => {
  it("reflects exactly the committed activations, and is visible to the observer", async () => {
    await fc.assert(
      fc.property(latticeActivations, (activations) => {
        const membrane = createMembrane(new Ledger(), {
          observer: { onRead: () => undefined, onWrite: () => undefined },
        });
        const view = membrane.view as Ledger;
        const plain = new Ledger();
        for (const { steps, fails } of activations) {
          membrane.begin();
          for (const step of steps) applyStep(view, step);
          if (fails) {
            membrane.rollback();
          } else {
            membrane.commit();
            for (const step of steps) applyStep(plain, step);
          }
          expect(contentsOf(view)).toEqual(contentsOf(plain));
          expect(view.fired).toBe(plain.fired);
        }
      }),
    );
  });

  it("is recovered after any sequence of activations, failures, snapshots and crashes", async () => {
    const events = fc.array(fc.constantFrom("go on", "snapshot", "crash"), { maxLength: 8 });
    await fc.assert(
      fc.property(latticeActivations, events, (activations, after) => {
        let incarnation = begin([]);
        const plain = new Ledger();
        for (const [index, { steps, fails }] of activations.entries()) {
          incarnation.membrane.begin();
          for (const step of steps) applyStep(incarnation.membrane.view as Ledger, step);
          if (fails) {
            incarnation.membrane.rollback();
          } else {
            incarnation.membrane.conclude();
            const record = encodeChanges(incarnation.state);
            incarnation.membrane.commit();
            if (record !== undefined) incarnation.log.push(record);
            for (const step of steps) applyStep(plain, step);
          }
          if (after[index] === "snapshot")
            incarnation.log.splice(0, incarnation.log.length, incarnation.state.encodeSnapshot());
          if (after[index] === "crash") incarnation = begin(incarnation.log);
          expect(contentsOf(begin(incarnation.log).membrane.view as Ledger)).toEqual(contentsOf(plain));
          expect(contentsOf(incarnation.membrane.view as Ledger)).toEqual(contentsOf(plain));
        }
      }),
    );
  });

  it("rejects stored content of another kind", () => {
    const before = new DurableState(["votes"]);
    createMembrane({ votes: new Set() }, { durable: { state: before } });
    const after = new DurableState(["votes"]);
    createMembrane({ votes: new Tally() }, { durable: { state: after } });
    expect(() => {
      after.restore([before.encodeSnapshot()]);
    }).toThrow("The stored value is not valid content for a Tally.");
  });
});

interface Incarnation {
  readonly membrane: StateMembrane;
  readonly state: DurableState;
  readonly log: Uint8Array[];
}

function begin(log: readonly Uint8Array[]): Incarnation {
  const state = new DurableState(NAMES);
  const membrane = createMembrane(new Ledger(), { durable: { state } });
  state.restore(log);
  return { membrane, state, log: [state.encodeSnapshot()] };
}

describe("observed accesses", () => {
  /** Lists the cells that an activation touches, excluding the fields themselves. */
  function cells(instance: Ledger, before: (ledger: Ledger) => void, act: (ledger: Ledger) => void): readonly string[] {
    const lines: string[] = [];
    const print = (kind: string, field: string, keys: readonly unknown[], aspect: string): void => {
      if (keys.length > 0 || aspect !== "value") lines.push(`${kind} ${[field, ...keys].join(".")}:${aspect}`);
    };
    const membrane = createMembrane(instance, {
      observer: {
        onRead: ({ field, keys }, aspect) => {
          print("read", field, keys, aspect);
        },
        onWrite: ({ field, keys }, aspect, _value, commutes) => {
          print(commutes ? "commute" : "write", field, keys, aspect);
        },
      },
    });
    for (const run of [before, act]) {
      lines.length = 0;
      membrane.begin();
      run(membrane.view as Ledger);
      membrane.commit();
    }
    return lines;
  }
  const nothing = (): void => undefined;

  it("name the cells of the lattice's container", () => {
    expect(cells(new Ledger(), nothing, ({ seen }) => seen.add("a"))).toEqual([
      "write seen.a:value",
      "commute seen:size",
      "write seen:order",
    ]);
    expect(cells(new Ledger(), nothing, ({ seen }) => seen.has("a"))).toEqual(["read seen.a:value"]);
    expect(
      cells(
        new Ledger(),
        ({ votes }) => {
          votes.add("b", "p");
        },
        ({ votes }) => votes.reached("b", 2),
      ),
    ).toEqual(["read votes.b:value", "read votes.b:size"]);
    expect(
      cells(new Ledger(), nothing, ({ high }) => {
        high.merge(1);
      }),
    ).toEqual(["read high.value:value", "write high.value:value"]);
  });

  it("follow nested lattices", () => {
    expect(
      cells(
        new Ledger(),
        ({ nested }) => {
          nested.at("k").at(1).merge(1);
        },
        ({ nested }) => {
          nested.at("k").at(1).merge(2);
        },
      ),
    ).toEqual([
      "read nested.k:value",
      "read nested.k.1:value",
      "read nested.k.1.value:value",
      "write nested.k.1.value:value",
    ]);
  });
});

describe("the placement of a lattice", () => {
  function run(instance: object, act: (view: never) => void): () => void {
    const membrane = createMembrane(instance, {});
    return () => {
      membrane.begin();
      act(membrane.view as never);
      membrane.commit();
    };
  }

  it("is fixed by its initialiser", () => {
    const assign = run({ seen: new GrowSet() }, (self: { seen: GrowSet<string> }) => {
      self.seen = new GrowSet();
    });
    expect(assign).toThrow("seen is a GrowSet and cannot be reassigned, because lattices are monotone.");
    const late = run({ seen: undefined }, (self: { seen: unknown }) => {
      self.seen = new GrowSet();
    });
    expect(late).toThrow("A GrowSet can be stored only in the field whose initialiser creates it, or in a GrowMap.");
  });

  it("excludes other containers", () => {
    const put = run({ map: new Map() }, (self: { map: Map<string, Once> }) => self.map.set("a", new Once()));
    expect(put).toThrow("A Once can be stored only in the field");
    const start = run({ map: new Map([["a", new Counter()]]) }, (self: { map: Map<string, Counter> }) =>
      self.map.get("a"),
    );
    expect(start).toThrow("A Counter can be stored only in the field");
  });

  it("permits self-assignment", () => {
    const seen = new GrowSet<string>();
    const keep = run({ seen }, (self: { seen: GrowSet<string> }) => {
      self.seen = self.seen;
    });
    expect(keep).not.toThrow();
  });

  it.each([
    [new GrowSet(), "payload.it is a GrowSet, which cannot leave its node. Send its members: [...set]."],
    [new MaxReg(0), "payload.it is a MaxReg, which cannot leave its node. Send its value: register.value."],
    [
      new GrowMap(() => new Once()),
      "payload.it is a GrowMap, which cannot leave its node. Send the entries that the receiver needs: map.at(key).",
    ],
    [new Counter(), "payload.it is a Counter, which cannot leave its node. Send its value: counter.value."],
    [new Tally(), "payload.it is a Tally, which cannot leave its node. Send the count for a key: tally.count(key)."],
    [new Once(), "payload.it is a Once, which cannot leave its node. Send the flag for a key: once.has(key)."],
  ])("excludes messages", (it, message) => {
    expect(() => encodePayload({ it })).toThrow(message);
    const membrane = createMembrane({ it }, {});
    expect(() => encodePayload({ it: (membrane.view as { it: unknown }).it })).toThrow(message);
  });
});

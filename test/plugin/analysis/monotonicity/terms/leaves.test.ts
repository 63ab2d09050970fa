import { leavesOf } from "../../../../../plugin/analysis/monotonicity/terms/leaves.ts";
import type { Shape } from "../../../../../plugin/model/protocol.ts";
import type { Term } from "../../../../../plugin/model/term.ts";
import { cell, column, mapField, role } from "../../../../support/model.ts";

const SCALAR: Shape = { kind: "scalar" };
const one: Term = { kind: "literal", value: 1 };

function named(...names: readonly string[]): Shape {
  return { kind: "record", fields: Object.fromEntries(names.map((name) => [name, SCALAR])) };
}

function call(name: string, ...args: readonly Term[]): Term {
  return { kind: "pure", name, args, injective: false };
}

function object(fields: { readonly [name: string]: Term }, ...spreads: readonly Term[]): Term {
  return { kind: "record", spreads, fields };
}

/** Lists each leaf's path below the field, and its new value. */
function leaves(shape: Shape, value: Term | undefined): readonly (readonly [readonly Term[], Term])[] | undefined {
  const field = { ...mapField("ballot", 0), is: { kind: "state", shape } } as const;
  return leavesOf(role([field], []), cell("ballot", []), value)?.map(({ stored, next }) => [stored.keys, next]);
}

function key(value: string | number): Term {
  return { kind: "literal", value };
}

describe("leavesOf", () => {
  it("finds the properties of objects however they are built", () => {
    const parts = named("n", "id");
    expect(leaves(SCALAR, column("n"))).toEqual([[[], column("n")]]);
    expect(leaves(parts, column("ballot"))).toEqual([
      [[key("n")], column("ballot", "n")],
      [[key("id")], column("ballot", "id")],
    ]);
    expect(leaves(parts, object({ n: one }, column("ballot")))).toEqual([
      [[key("n")], one],
      [[key("id")], column("ballot", "id")],
    ]);
    expect(leaves(parts, call("parse", column("text")))).toEqual([
      [[key("n")], call(".n", call("parse", column("text")))],
      [[key("id")], call(".id", call("parse", column("text")))],
    ]);
    expect(
      leaves({ kind: "record", fields: { ballot: parts } }, object({ ballot: object({ n: one, id: one }) })),
    ).toEqual([
      [[key("ballot"), key("n")], one],
      [[key("ballot"), key("id")], one],
    ]);
  });

  it("uses numeric keys only for tuples", () => {
    expect(leaves(named("0", "1"), call("array", column("n"), one))).toEqual([
      [[key(0)], column("n")],
      [[key(1)], one],
    ]);
    expect(leaves(named("12", "a1", "1a"), column("parts"))?.map(([keys]) => keys)).toEqual([
      [key(12)],
      [key("a1")],
      [key("1a")],
    ]);
  });

  it("returns undefined if a property is unknown or not plain data", () => {
    const parts = named("n", "id");
    expect(leaves(parts, undefined)).toBeUndefined();
    expect(leaves(parts, object({ n: one }))).toBeUndefined();
    expect(leaves(parts, object({ n: one }, column("a"), column("b")))).toBeUndefined();
    expect(leaves(parts, one)).toBeUndefined();
    expect(leaves({ kind: "set" }, column("ids"))).toBeUndefined();
  });
});

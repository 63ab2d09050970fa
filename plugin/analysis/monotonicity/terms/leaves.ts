import { lookUp } from "../../../model/lookUp.ts";
import { comprehensionOf, tupleOf } from "../../../model/comprehension.ts";
import type { Role, Shape } from "../../../model/protocol.ts";
import { pure, type Cell, type Term } from "../../../model/term.ts";
import { shapeAt } from "./locations.ts";
import { simplify } from "./normaliseTerms.ts";

/** One scalar in a written value: the cell that stores it, and its new value. */
export interface Leaf {
  readonly stored: Pick<Cell, "field" | "keys">;
  readonly next: Term;
}

/**
 * Lists the scalars that a write of `value` sets. Returns undefined unless the value consists only of scalars and
 * records.
 */
export function leavesOf(role: Role, cell: Cell, value: Term | undefined): readonly Leaf[] | undefined {
  const shape = shapeAt(role, cell);
  return shape === undefined || value === undefined ? undefined : partsOf(shape, cell, simplify(value));
}

function partsOf(shape: Shape, stored: Leaf["stored"], next: Term): readonly Leaf[] | undefined {
  if (shape.kind === "scalar") return [{ stored, next }];
  if (shape.kind !== "record") return undefined;
  const parts = Object.entries(shape.fields).map(([name, inside]) => {
    const value = propertyOf(next, name);
    const keys: readonly Term[] = [
      ...stored.keys,
      { kind: "literal", value: /^\d+$/.test(name) ? Number(name) : name },
    ];
    return value === undefined ? undefined : partsOf(inside, { field: stored.field, keys }, value);
  });
  const known = parts.filter((part) => part !== undefined);
  return known.length < parts.length ? undefined : known.flat();
}

/** Returns the term that lowering would produce for a property of `value`. */
function propertyOf(value: Term, name: string): Term | undefined {
  switch (value.kind) {
    case "payload":
      return { kind: "payload", path: [...value.path, name] };
    case "record": {
      const [only, ...others] = value.spreads;
      if (lookUp(value.fields, name) !== undefined) return lookUp(value.fields, name);
      return only === undefined || others.length > 0 ? undefined : propertyOf(only, name);
    }
    case "pure":
      if (comprehensionOf(value) !== undefined) return tupleOf(value)?.[Number(name)];
      return pure(`.${name}`, value);
    default:
      return undefined;
  }
}

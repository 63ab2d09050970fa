/** Derives from a component's writes which of its values are monotone. */
import type { Role } from "../../model/protocol.ts";
import type { Cell, Term } from "../../model/term.ts";
import type { CellMeaning } from "./terms/formula.ts";
import type { ClassifiedWrite, LatticeUpdate } from "./joins.ts";
import {
  initiallyPresent,
  isInside,
  isOptional,
  locationOf,
  valuesAt,
  sameLocation,
  shapeAt,
} from "./terms/locations.ts";
import { isSamePlace } from "./terms/normaliseTerms.ts";
import type { MonotoneState } from "./monotoneGuards.ts";

export function monotoneStateOf(role: Role, writes: readonly ClassifiedWrite[], meaning: CellMeaning): MonotoneState {
  const isOfCounter = ({ field, keys, aspect }: Cell): boolean => {
    const around = shapeAt(role, { field, keys: aspect === "value" ? keys.slice(0, -1) : keys });
    return around?.kind === "map" && around.lattice === "Counter";
  };
  const updatesOf = (cell: Cell): readonly LatticeUpdate[] => {
    const here = locationOf(role, cell);
    return writes.filter(({ effect }) => sameLocation(locationOf(role, effect.cell), here)).map(({ update }) => update);
  };
  return {
    meaning,
    range(cell) {
      if (cell.aspect === "size" || cell.aspect === "has") return "finite";
      if (isOfCounter(cell)) return "number";
      if (!updatesOf(cell).some(({ kind }) => kind === "max")) return "finite";
      const shape = shapeAt(role, cell);
      return shape?.kind === "scalar" && shape.gives === "string" ? "text" : "number";
    },
    value(cell) {
      // Each source's contribution to a `Counter` is a maximum and is never negative.
      if (isOfCounter(cell)) return "count";
      const updates = updatesOf(cell);
      const [first] = updates;
      if (first === undefined || updates.some(({ kind }) => kind !== first.kind)) return undefined;
      if (first.kind === "max") return updates.every((one) => one.kind === "max" && one.rises) ? "max" : undefined;
      if (first.kind !== "count") return undefined;
      const hasNonNegativeDefault = updates.every((update) => update.kind === "count" && Number(update.from) >= 0);
      return hasNonNegativeDefault && startsNonNegative(role, writes, cell) ? "count" : "max";
    },
    missing(cell, present = []) {
      if (cell.aspect !== "value" && cell.aspect !== "size") return undefined;
      const shape = shapeAt(role, cell);
      if (shape?.kind === "scalar" && shape.optional === true) return "null";
      if (present.some((entry) => alwaysHolds(role, entry, cell))) return undefined;
      return locationOf(role, cell).includes("*") || isOptional(role, cell) ? "undefined" : undefined;
    },
  };
}

/** Tests whether a cell is an entry, or lies at a path of required properties inside it. */
function alwaysHolds(role: Role, entry: Cell, { field, keys }: Cell): boolean {
  const location = locationOf(role, { field, keys });
  const isRequired = (i: number): boolean => {
    const shape = shapeAt(role, { field, keys: keys.slice(0, i + 1) });
    return location[i + 1] !== "*" && shape !== undefined && shape.kind !== "opaque" && shape.optional !== true;
  };
  return (
    isSamePlace(entry, { field, keys: keys.slice(0, entry.keys.length) }) &&
    keys.every((_, i) => i < entry.keys.length || isRequired(i))
  );
}

/**
 * Tests whether a counter starts at zero or above, in the initial state and in every object that is created around it.
 */
function startsNonNegative(role: Role, writes: readonly ClassifiedWrite[], cell: Cell): boolean {
  const here = locationOf(role, cell);
  const isCount = (start: Term | undefined): boolean =>
    start?.kind === "literal" && typeof start.value === "number" && start.value >= 0;
  return (
    initiallyPresent(role, here).every(isCount) &&
    writes.every(({ effect, update }) => {
      const at = locationOf(role, effect.cell);
      if ((update.kind !== "create" && update.kind !== "value") || update.value.kind !== "record") return true;
      if (at.length >= here.length || !isInside(here, at)) return true;
      return valuesAt(update.value, here.slice(at.length)).every(isCount);
    })
  );
}

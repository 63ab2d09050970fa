/**
 * Decides from all of a component's writes which stored numbers only rise, and which may be missing. A threshold on
 * such a number stays true once it is true.
 *
 * Accepted, because every write to `high` takes a maximum:
 *
 *     private readonly high = new MaxReg(0);
 *     @On() raise(m: { n: number }) {
 *       this.high.merge(m.n);
 *       if (this.high.value >= 10 && !this.told) { this.told = true; this.log.noted({ id: "ten" }); }
 *     }
 *
 * Refused, because a constant is a join too, but may lower the number:
 *
 *     private high = 20;
 *     @On() settle(m: {}) {
 *       this.high = 5;
 *       if (this.high >= 10 && !this.told) { this.told = true; this.log.noted({ id: "ten" }); }
 *     }
 */
import type { Role } from "../../model/protocol.ts";
import type { Cell, Term } from "../../model/term.ts";
import type { CellMeaning } from "./terms/formula.ts";
import type { ClassifiedWrite, LatticeUpdate } from "./joins.ts";
import {
  mayBeNullish,
  initiallyPresent,
  isOptional,
  isStrictlyInside,
  locationOf,
  valuesAt,
  sameLocation,
  shapeAt,
} from "./terms/locations.ts";
import { isWithinCell } from "./terms/normaliseTerms.ts";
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
      if (first.kind === "max")
        return updates.every((update) => update.kind === "max" && update.rises) ? "max" : undefined;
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
    return location[i + 1] !== "*" && !mayBeNullish(shape);
  };
  return isWithinCell({ field, keys }, entry) && keys.every((_, i) => i < entry.keys.length || isRequired(i));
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
      if (!isStrictlyInside(here, at)) return true;
      return valuesAt(update.value, here.slice(at.length)).every(isCount);
    })
  );
}

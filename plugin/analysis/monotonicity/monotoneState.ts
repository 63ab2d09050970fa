/** Derives from a component's writes which of its values are monotone. */
import type { Role } from "../../model/protocol.ts";
import type { Cell, Term } from "../../model/term.ts";
import type { CellMeaning } from "./terms/formula.ts";
import type { ClassifiedWrite } from "./joins.ts";
import {
  initiallyPresent,
  isInside,
  isOptional,
  locationOf,
  valuesAt,
  sameLocation,
  shapeAt,
} from "./terms/locations.ts";
import type { MonotoneState } from "./monotoneGuards.ts";

export function monotoneStateOf(role: Role, writes: readonly ClassifiedWrite[], meaning: CellMeaning): MonotoneState {
  return {
    meaning,
    value(cell) {
      const keys = cell.aspect === "value" ? cell.keys.slice(0, -1) : cell.keys;
      const around = shapeAt(role, { field: cell.field, keys });
      // Each source's contribution to a `Counter` is a maximum and is never negative.
      if (around?.kind === "map" && around.lattice === "Counter") return "count";
      const here = locationOf(role, cell);
      const updates = writes
        .filter(({ effect }) => sameLocation(locationOf(role, effect.cell), here))
        .map(({ update }) => update);
      const [first] = updates;
      if (first === undefined || updates.some(({ kind }) => kind !== first.kind)) return undefined;
      if (first.kind === "max") return updates.every((one) => one.kind === "max" && one.rises) ? "max" : undefined;
      if (first.kind !== "count") return undefined;
      const hasNonNegativeDefault = updates.every((update) => update.kind === "count" && Number(update.from) >= 0);
      return hasNonNegativeDefault && startsNonNegative(role, writes, cell) ? "count" : "max";
    },
    missing(cell) {
      if (cell.aspect !== "value" && cell.aspect !== "size") return undefined;
      const shape = shapeAt(role, cell);
      if (shape?.kind === "scalar" && shape.optional === true) return "null";
      return locationOf(role, cell).includes("*") || isOptional(role, cell) ? "undefined" : undefined;
    },
  };
}

/** Tests whether a counter starts at zero or above, in the initial state and in every object that is created around it. */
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

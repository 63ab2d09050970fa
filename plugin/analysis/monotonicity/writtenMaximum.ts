/** Recognises writes that keep a maximum, through a preceding test or `Math.max`. */
import { distinct } from "../../model/lists.ts";
import type { Role } from "../../model/protocol.ts";
import { cellsRead, sameTerm, sameTerms, type Cell, type Primitive, type Term } from "../../model/term.ts";
import { termsIn } from "./terms/formula.ts";
import { isOutdated } from "./isOutdated.ts";
import { mayBeIncomparable } from "./mayBeIncomparable.ts";
import { isOfType } from "./terms/isOfType.ts";
import { leavesOf, type Leaf } from "./terms/leaves.ts";
import { isOptional, locationOf, shapeAt } from "./terms/locations.ts";
import { defaultsIn, findMaximum, isStoredValue, type Maximum } from "./maximum.ts";
import { isNeverNaN } from "./terms/notANumber.ts";
import { isSamePlace, nameTerm, readsState } from "./terms/normaliseTerms.ts";
import { impliedBy, isWrite, type Guard, type WriteView } from "./views.ts";

export interface WrittenMaximum {
  /** Names the starting value and the order of the components. Writes that agree on it commute. */
  readonly of: string;
  /** The written cell is the most significant component. Any other falls when a more significant one rises. */
  readonly rises: boolean;
  /** The guards that implement the comparison. */
  readonly comparisons: readonly Guard[];
}

/**
 * Returns the maximum that a write keeps, alone or together with writes under the same guards, or undefined if it keeps
 * none.
 */
export function writtenMaximum(
  role: Role,
  view: WriteView,
  value: Term,
  tests: readonly Guard[],
): WrittenMaximum | undefined {
  const { cell } = view.effect;
  if (value.kind === "pure" && value.name === "Math.max") {
    const own = { stored: cell, isOptional: isOptional(role, cell), orNull: mayBeNull(role, cell) };
    const others = value.args.filter((arg) => !isStoredValue(arg, own));
    if (others.length !== value.args.length - 1 || others.some(readsState)) return undefined;
    if (typeAt(role, cell) !== "number") return undefined;
    const parts = others.map((next) => ({ stored: cell, next }));
    if (!parts.every((part) => isOrdered(role, view, part))) return undefined;
    const [start] = defaultsIn(value, parts.length === 0 ? [] : [own]);
    if (start === undefined && isOptional(role, cell)) return undefined;
    // No number is below minus infinity, so any first value is accepted.
    const isLowest = start?.kind === "literal" && start.value === -Infinity;
    const first = start === undefined ? "nothing" : isLowest ? "anything" : "larger";
    return {
      of: nameMaximum(role, parts.slice(0, 1), start === undefined ? [] : [start], first),
      rises: true,
      comparisons: [],
    };
  }
  const beside = view.handler.effects.filter(
    (other): other is WriteView =>
      isWrite(other) &&
      other.effect.operation === "set" &&
      impliedBy(other.guards, view.guards) &&
      impliedBy(view.guards, other.guards),
  );
  const leaves = beside.map(({ effect }) => leavesOf(role, effect.cell, effect === view.effect ? value : effect.value));
  const readsLeaf = (term: Term, { stored }: Leaf): boolean => cellsRead(term).some((one) => isSamePlace(one, stored));
  const comparisons = view.guards.filter(({ formula }) =>
    termsIn(formula).some((term) => leaves.flat().some((leaf) => leaf !== undefined && readsLeaf(term, leaf))),
  );
  const formulas = [...comparisons, ...tests].map(({ formula }) => formula);
  const tested = formulas.flatMap(termsIn);
  const group = leaves.map((parts) =>
    parts?.every((leaf) => tested.some((term) => readsLeaf(term, leaf))) ? parts : [],
  );
  const own = group[beside.findIndex(({ effect }) => effect === view.effect)] ?? [];
  const parts = group.flat().map((part) => ({
    ...part,
    depth: cell.keys.length,
    isOptional: isOptional(role, part.stored),
    orNull: mayBeNull(role, part.stored),
  }));
  if (own.length === 0 || !parts.every((part) => isOrdered(role, view, part))) return undefined;
  if (parts.length > 1 && !belongTogether(role, parts)) return undefined;
  // An entry that was absent may since have been created with a value in it.
  const isStale = (read: Cell): boolean =>
    isSamePlace(read, { field: cell.field, keys: cell.keys.slice(0, read.keys.length) }) &&
    isOutdated(view.handler, cell, view.effect, read);
  if (tested.flatMap(cellsRead).some(isStale)) return undefined;
  const maximum = findMaximum(parts, formulas);
  if (maximum === undefined) return undefined;
  const ordered = maximum.order.flatMap((i) => parts[i] ?? []);
  const defaults = ordered.map((part) =>
    distinct(
      tested.flatMap((term) => defaultsIn(term, [part])),
      sameTerm,
    ),
  );
  // With several defaults, the starting value is ambiguous.
  if (defaults.some((terms) => terms.length > 1)) return undefined;
  const rises = ordered[0] !== undefined && isSamePlace(ordered[0].stored, cell);
  return {
    of: nameMaximum(role, ordered, defaults.flat(), maximum.first),
    rises,
    comparisons: [...comparisons, ...tests],
  };
}

/**
 * Tests whether the scalars belong to one entry and are always present together. Otherwise their lexicographic order is
 * meaningless.
 */
function belongTogether(role: Role, parts: readonly Leaf[]): boolean {
  const [first, ...others] = parts.map(({ stored }) =>
    stored.keys.filter((_, i) => locationOf(role, stored)[i + 1] === "*"),
  );
  return (
    !parts.some(({ stored }) => isOptional(role, stored)) &&
    others.every((keys) => first !== undefined && sameTerms(keys, first))
  );
}

/** @param defaults The default of each scalar that has one. */
function nameMaximum(role: Role, parts: readonly Leaf[], defaults: readonly Term[], first: Maximum["first"]): string {
  const start = { anything: ["or the first"], nothing: [], larger: defaults.map((term) => nameTerm(term, [])) };
  return [
    ...parts.map(({ stored }) => locationOf(role, stored).join("")),
    ...(parts.some(({ stored }) => mayBeMissing(role, stored)) ? start[first] : []),
  ].join();
}

/** Tests whether a cell may have no value yet: it is inside an entry, or its type is optional. */
function mayBeMissing(role: Role, stored: Leaf["stored"]): boolean {
  return locationOf(role, stored).includes("*") || isOptional(role, stored);
}

/**
 * Tests whether all candidates for a cell are totally ordered. Mixed numbers and strings are not: 9 < 10, "10" < "9",
 * and "a" is neither below nor above a number. NaN and `undefined` are also unordered.
 */
function isOrdered(role: Role, view: WriteView, { stored, next }: Leaf): boolean {
  const type = typeAt(role, stored);
  const columns = view.handler.handler.payload?.columns ?? [];
  return type !== undefined && isNeverNaN(next) && !mayBeIncomparable(view, next) && isOfType(columns, next, type);
}

export function typeAt(role: Role, stored: Leaf["stored"]): Primitive | undefined {
  const shape = shapeAt(role, stored);
  return shape?.kind === "scalar" ? shape.gives : undefined;
}

function mayBeNull(role: Role, stored: Leaf["stored"]): boolean {
  const shape = shapeAt(role, stored);
  return shape?.kind === "scalar" && shape.orNull === true;
}

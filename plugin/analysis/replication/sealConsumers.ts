/**
 * Whether a handler could tell in which order a column was put together. Parts of a sealed list come one after another, in the
 * order of the partitions, not in that in which the entries were made.
 *
 * A handler cannot tell when every use of the column is a loop in which each turn is about its own element: what it changes
 * is kept under a column that tells elements apart, or is a join (a maximum, an element of a set); it reads nothing of what
 * other turns change. Sizes, memberships, `some`, `every` and maxima of the whole do not depend on the order either. What is put
 * into a map or a set in such a loop stands there in an order that depends on it: so the same is asked of every
 * handler of the role that looks at all of that field.
 */
import type { Effect } from "../../model/effect.ts";
import { findRole, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, subterms, type Term } from "../../model/term.ts";
import { inferEffectFootprint, inferFootprint, termsOf } from "../footprints/inferFootprints.ts";
import type { Seal } from "./seals.ts";
import { shapeOf } from "./partitionedState.ts";
import { causesOfThrow } from "./throwSites.ts";

export interface OrderDependence {
  readonly handler: string;
  readonly span: Span;
  /** A field that has taken over the order of the column; undefined: the column itself. */
  readonly field: string | undefined;
}

/** Where something has an order that it should not have: a column, or all of a field. */
type Source =
  | ({ readonly kind: "column"; readonly path: readonly string[] } & Pick<Seal, "isList" | "isKey">)
  | { readonly kind: "field"; readonly field: string; readonly isMap: boolean };

/** @param seal The column that was put together. */
export function findOrderDependence(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  { column: { path }, isList, isKey }: Seal,
): OrderDependence | undefined {
  const fields = new Set<string>();
  const first = findOrderUse(protocol, role, handler, { kind: "column", path, isList, isKey }, fields);
  if (first !== undefined) return { handler: handler.name, span: first, field: undefined };
  for (const field of fields) {
    const source: Source = { kind: "field", field, isMap: shapeOf(role, field)?.kind === "map" };
    for (const other of role.handlers) {
      const span = findOrderUse(protocol, role, other, source, fields);
      if (span !== undefined) return { handler: other.name, span, field };
    }
  }
  return undefined;
}

/** Where a handler sees the order of a source; adds the fields that take it over. */
function findOrderUse(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  source: Source,
  orderedFields: Set<string>,
): Span | undefined {
  // It may look at the order of everything.
  const [opaque] = inferFootprint(role, handler).opaque;
  if (opaque !== undefined) return opaque.span;
  const { body } = handler;
  if (body === undefined) return undefined;
  const iterations: LoopEffect[] = [];
  for (const effect of body.effects) {
    const loops = effect.guard.filter(({ term, negated }) => !negated && isList(term, source));
    const [loop, inner] = loops;
    const isSafe =
      loop === undefined ? termsOf(effect).every((term) => isOrderFree(term, source)) : inner === undefined;
    if (!isSafe) return effect.span;
    if (loop !== undefined) iterations.push({ effect, loop: loop.term });
  }
  const thrown = body.throws.find(
    (site) => causesOfThrow(body, site)?.every((term) => isOrderFree(term, source)) !== true,
  );
  if (thrown !== undefined) return thrown.span;
  const seen = checkIterations(iterations, source) ?? iterations.find(({ effect }) => isOrdered(protocol, effect))?.effect.span;
  if (seen !== undefined) return seen;
  for (const { effect } of iterations) {
    const { writes } = inferEffectFootprint(effect);
    if (writes !== undefined && writes.keys.length > 0) orderedFields.add(writes.field);
  }
  return undefined;
}

/** Whether what is sent first arrives first. */
function isOrdered(protocol: Protocol, effect: Effect): boolean {
  if (effect.kind !== "send") return false;
  const handlers = effect.roles.flatMap((name) => findRole(protocol, name)?.handlers ?? []);
  return handlers.some(({ name, trigger }) => name === effect.message && trigger.kind === "message" && trigger.fifo);
}

function isSourceRead(field: string, depth: number, source: Source): boolean {
  return source.kind === "field" && field === source.field && depth === 0;
}

/** An effect in a loop over the source. */
interface LoopEffect {
  readonly effect: Effect;
  readonly loop: Term;
}

/**
 * Where it shows which turn comes first. What one turn changes, no other may see: it is kept under the own element's key, or it
 * is a join, and nobody looks at it before all turns are over.
 */
function checkIterations(iterations: readonly LoopEffect[], source: Source): Span | undefined {
  const isOwn = ({ loop }: LoopEffect, [key]: readonly Term[]): boolean =>
    key !== undefined && isIdentifying(key, loop, source);
  const joins = new Map<string, string | undefined>();
  const changed = new Set<string>();
  for (const iteration of iterations) {
    const { writes } = inferEffectFootprint(iteration.effect);
    if (writes === undefined) continue;
    changed.add(writes.field);
    if (!isOwn(iteration, writes.keys)) joins.set(writes.field, joinOf(iteration.effect));
  }
  for (const iteration of iterations) {
    const { effect, loop } = iteration;
    const { reads, writes } = inferEffectFootprint(effect);
    const isIndependent = termsOf(effect).every((term) => term === loop || isOfOwnIteration(term, loop, source));
    // Records of a journal stand one after another.
    if (!isIndependent || effect.kind === "append") return effect.span;
    const join = joinOf(effect);
    if (writes !== undefined && joins.has(writes.field) && (join === undefined || join !== joins.get(writes.field)))
      return effect.span;
    const listed = cellsRead(loop);
    const foreign = reads.find(({ cell }) => {
      const { field, keys } = cell;
      if (joins.has(field)) return field !== writes?.field;
      return changed.has(field) && !isOwn(iteration, keys) && !listed.includes(cell);
    });
    if (foreign !== undefined) return foreign.span;
  }
  return undefined;
}

/**
 * What a write does to a field that gives the same in whatever order it is done; undefined: it does not, or depends on what is
 * there in other ways.
 */
function joinOf(effect: Effect): string | undefined {
  if (effect.kind !== "write") return undefined;
  const { operation, cell, value } = effect;
  const isCurrentValue = (term: Term): boolean =>
    term.kind === "read" && term.cell.field === cell.field && term.cell.keys.length === 0;
  const isExtreme = cell.keys.length === 0 && value?.kind === "pure" && EXTREMES.has(value.name);
  const extreme = isExtreme && value.args.some(isCurrentValue) ? value : undefined;
  const others = termsOf(effect).flatMap((term) =>
    term === extreme ? extreme.args.filter((arg) => !isCurrentValue(arg)) : [term],
  );
  if (others.flatMap(cellsRead).some(({ field }) => field === cell.field)) return undefined;
  // Nested deeper, the order would be that of a piece of the field, which is not followed.
  return extreme?.name ?? (JOINS.has(operation) && cell.keys.length <= 1 ? operation : undefined);
}

const EXTREMES: ReadonlySet<string> = new Set(["Math.max", "Math.min"]);
const JOINS: ReadonlySet<string> = new Set(["add", "max", "delete"]);

/** The source itself, or what has its elements one by one. */
function isList(term: Term, source: Source): boolean {
  if (term.kind === "payload") return source.kind === "column" && isPath(term.path, source.path);
  if (term.kind === "read") return isSourceRead(term.cell.field, term.cell.keys.length, source) && isAll(term);
  if (term.kind !== "pure") return false;
  const [first, ...others] = term.args;
  // What goes by the position in a list, not by a key, is where the order is.
  const isOfPositions = [".keys", ".entries", "Object.keys", "Object.entries"].includes(term.name);
  if (isOfPositions && source.kind === "column" && source.isList) return false;
  if (isOfPositions || [".values", "Object.values", "array", "Array.from"].includes(term.name))
    return first !== undefined && others.length === 0 && isList(first, source);
  const isPerElement = term.name === ".map" || term.name === ".filter" || term.name === ".flatMap";
  return (
    isPerElement &&
    first !== undefined &&
    isList(first, source) &&
    others.every((one) => isOfOwnIteration(one, first, source))
  );
}

function isAll(term: Extract<Term, { readonly kind: "read" }>): boolean {
  return term.cell.aspect === "order" || term.cell.aspect === "entries";
}

const FOLDS: ReadonlySet<string> = new Set([".some", ".every", ".has", ".get", ".includes", ".size", ".length"]);

/** A value that is the same in whatever order the source is. */
function isOrderFree(term: Term, source: Source): boolean {
  if (!mentions(term, source)) return true;
  if (term.kind === "read") {
    const { keys, aspect } = term.cell;
    const isWhole = isSourceRead(term.cell.field, keys.length, source);
    return (!isWhole || aspect === "size") && keys.every((key) => isOrderFree(key, source));
  }
  if (term.kind === "pure") {
    const [first, ...others] = term.args;
    const list = first !== undefined && isList(first, source) ? first : undefined;
    if (FOLDS.has(term.name) && list !== undefined) {
      // `includes(value, 1)` leaves out whatever comes first.
      return others.length <= 1 && others.every((one) => isOfOwnIteration(one, list, source));
    }
    if (EXTREMES.has(term.name)) {
      return term.args.every((one) => isOrderFree(one, source) || isSpreadOfSource(one, source));
    }
    return term.args.every((one) => isOrderFree(one, source));
  }
  if (term.kind === "record") return subterms(term).every((subterm) => isOrderFree(subterm, source));
  return false;
}

/** `...list`, as arguments. */
function isSpreadOfSource(term: Term, source: Source): boolean {
  if (term.kind !== "pure" || term.name !== "...") return false;
  const [list] = term.args;
  return list !== undefined && isList(list, source);
}

/** Whether a value in a turn depends on the turn's own element, and otherwise not on the source's order. */
function isOfOwnIteration(term: Term, loop: Term, source: Source): boolean {
  if (term.kind === "element" && (term.of === loop || isSameRead(term.of, loop))) return true;
  // What is mixed may be about earlier turns.
  if (term.kind === "mixed") return false;
  if (isOrderFree(term, source)) return true;
  return subterms(term).length > 0 && subterms(term).every((subterm) => isOfOwnIteration(subterm, loop, source));
}

function isSameRead(one: Term, other: Term): boolean {
  return one.kind === "read" && other.kind === "read" && one.cell === other.cell;
}

/** Whether a value is different for each element of the source. */
function isIdentifying(term: Term, loop: Term, source: Source): boolean {
  const path = columnsOf(term, loop);
  return path !== undefined && isUniqueAt(path, loop, source);
}

/** Whether elements of a list have something different each at this path. Those of a list of values have nothing. */
function isUniqueAt(path: readonly string[], loop: Term, source: Source): boolean {
  // Iterating a map of the state directly, lowering gives its keys for the elements, not pairs.
  if (loop.kind !== "pure") return source.kind === "field" ? path.length === 0 : source.isKey(path);
  const [first] = loop.args;
  switch (loop.name) {
    case "array":
    case ".filter":
      if (first?.kind === "read") return isPath(path, source.kind === "field" && source.isMap ? ["0"] : []);
      return first !== undefined && isUniqueAt(path, first, source);
    case ".keys":
    case "Object.keys":
      return isPath(path, []);
    case ".entries":
    case "Object.entries":
      return isPath(path, ["0"]);
    default:
      return false;
  }
}

function columnsOf(term: Term, loop: Term): readonly string[] | undefined {
  if (term.kind === "element") return term.of === loop || isSameRead(term.of, loop) ? [] : undefined;
  if (term.kind !== "pure" || !/^\.\w+$/.test(term.name) || term.args.length !== 1) return undefined;
  const [of] = term.args;
  const before = of === undefined ? undefined : columnsOf(of, loop);
  return before === undefined ? undefined : [...before, term.name.slice(1)];
}

/** Whether a term has to do with the source, or with the whole that it is a part of. */
function mentions(term: Term, source: Source): boolean {
  if (term.kind === "unknown") return true;
  if (term.kind === "payload" && source.kind === "column") {
    const length = Math.min(term.path.length, source.path.length);
    return isPath(term.path.slice(0, length), source.path.slice(0, length));
  }
  if (term.kind === "read" && isSourceRead(term.cell.field, term.cell.keys.length, source)) return true;
  return subterms(term).some((subterm) => mentions(subterm, source));
}

function isPath(one: readonly string[], other: readonly string[]): boolean {
  return one.length === other.length && one.every((name, i) => name === other[i]);
}

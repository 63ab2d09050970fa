/**
 * Decides whether a receiver can observe the order of a sealed column. The merged list is in partition order, not in
 * insertion order.
 *
 * The order is unobservable if every use of the column is a loop with independent iterations. Each iteration writes
 * either under a key that is unique to its element or by a join (a maximum, or insertion into a set), and reads nothing
 * that other iterations write. Sizes, membership tests, `some`, `every` and maxima over the whole column are
 * order-independent too. A map or set that such a loop fills inherits the order, so the same condition applies to every
 * handler of the role that reads that whole field.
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
  /** The field that inherited the order. Undefined if the handler observes the column itself. */
  readonly field: string | undefined;
}

/** A collection whose order the rewrite changes: the column, or a field that inherited its order. */
type Source =
  | ({ readonly kind: "column"; readonly path: readonly string[] } & Pick<Seal, "isList" | "isKey">)
  | { readonly kind: "field"; readonly field: string; readonly isMap: boolean };

/** Finds a place where the receiving role can observe the order of a sealed column. */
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

/**
 * Finds a place where a handler observes the order of `source`. Adds the fields that inherit the order to
 * `orderedFields`.
 */
function findOrderUse(
  protocol: Protocol,
  role: Role,
  handler: Handler,
  source: Source,
  orderedFields: Set<string>,
): Span | undefined {
  // An opaque handler may observe any order.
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
  const seen =
    checkIterations(iterations, source) ?? iterations.find(({ effect }) => isOrdered(protocol, effect))?.effect.span;
  if (seen !== undefined) return seen;
  for (const { effect } of iterations) {
    const { writes } = inferEffectFootprint(effect);
    if (writes !== undefined && writes.keys.length > 0) orderedFields.add(writes.field);
  }
  return undefined;
}

/** Tests whether an effect sends to a `@Fifo` handler, which observes the order of sends. */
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
 * Finds a place that reveals the order of iterations. No iteration may observe another's write: each write must be
 * under the key of its own element, or be a join that is not read until the loop ends.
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
    // A journal records the order of its appends.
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
 * Returns the name of the commutative operation that a write applies to its field. Returns undefined if the write does
 * not commute, or depends on the field in another way.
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
  // At a deeper level, a nested collection would inherit the order, and the analysis tracks only whole fields.
  return extreme?.name ?? (JOINS.has(operation) && cell.keys.length <= 1 ? operation : undefined);
}

const EXTREMES: ReadonlySet<string> = new Set(["Math.max", "Math.min"]);
const JOINS: ReadonlySet<string> = new Set(["add", "max", "delete"]);

/** Tests whether a term is the source, or is derived from it element by element. */
function isList(term: Term, source: Source): boolean {
  if (term.kind === "payload") return source.kind === "column" && isPath(term.path, source.path);
  if (term.kind === "read") return isSourceRead(term.cell.field, term.cell.keys.length, source) && isAll(term);
  if (term.kind !== "pure") return false;
  const [first, ...others] = term.args;
  // The keys of a list are its indices, which reveal the order.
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

/** Tests whether a value is independent of the order of the source. */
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
      // A second argument, as in `includes(value, 1)`, skips elements by position.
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

/** Recognises the argument `...list`. */
function isSpreadOfSource(term: Term, source: Source): boolean {
  if (term.kind !== "pure" || term.name !== "...") return false;
  const [list] = term.args;
  return list !== undefined && isList(list, source);
}

/** Tests whether a value depends on the source's order only through the current element. */
function isOfOwnIteration(term: Term, loop: Term, source: Source): boolean {
  if (term.kind === "element" && (term.of === loop || isSameRead(term.of, loop))) return true;
  // An opaque term may depend on earlier iterations.
  if (term.kind === "opaque") return false;
  if (isOrderFree(term, source)) return true;
  return subterms(term).length > 0 && subterms(term).every((subterm) => isOfOwnIteration(subterm, loop, source));
}

function isSameRead(one: Term, other: Term): boolean {
  return one.kind === "read" && other.kind === "read" && one.cell === other.cell;
}

/** Tests whether a value differs for each element of the source. */
function isIdentifying(term: Term, loop: Term, source: Source): boolean {
  const path = columnsOf(term, loop);
  return path !== undefined && isUniqueAt(path, loop, source);
}

/**
 * Tests whether the elements of a list are pairwise distinct at `path`. This is never known for a list of map values.
 */
function isUniqueAt(path: readonly string[], loop: Term, source: Source): boolean {
  // When a map in state is iterated directly, lowering represents the elements as keys rather than pairs.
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

/** Tests whether a term involves the source, or an object that contains it. */
function mentions(term: Term, source: Source): boolean {
  if (term.kind === "opaque" && term.inputs === undefined) return true;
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

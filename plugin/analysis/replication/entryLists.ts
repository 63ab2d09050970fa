/**
 * Recognises lists and loops in which each element derives from a single partitioned entry. Such a list is the union of
 * the partitions' lists.
 */
import { comprehensionOf, loopOf, sortOf, tupleOf, type ComprehensionItem } from "../../model/comprehension.ts";
import type { Condition } from "../../model/effect.ts";
import { shapeOf } from "../../model/protocol.ts";
import { sameTerm, subterms, termsWithin, writtenKey, type Term } from "../../model/term.ts";
import {
  columnOf,
  identifyingColumns,
  isDivided,
  isWhole,
  type PartitionedState,
  isWallClock,
} from "./partitionedState.ts";
import { shapeAt } from "../monotonicity/terms/locations.ts";
import { asRead, isInEveryEntry } from "./totalOrder.ts";

/** An item with exactly one loop over partitioned entries. */
export interface EntryItem extends ComprehensionItem {
  /** The source of that loop. */
  readonly source: Term;
}

/** Tests whether a term reads all entries of a partitioned map or set. */
export function isAllEntries(term: Term, { role, fields }: PartitionedState): boolean {
  if (term.kind !== "read" || !fields.has(term.cell.field) || !isWhole(term.cell)) return false;
  const { kind } = shapeOf(role, term.cell.field) ?? {};
  return (term.cell.aspect === "order" || term.cell.aspect === "entries") && (kind === "map" || kind === "set");
}

/** Returns the items of a collection, or undefined unless each of its elements derives from a single entry. */
export function entryItems(term: Term, state: PartitionedState): readonly EntryItem[] | undefined {
  const sort = sortOf(term);
  if (sort !== undefined) {
    const items = isList(sort.list) ? entryItems(sort.list, state) : undefined;
    const sources = items?.map(({ source }) => source) ?? [];
    return sort.comparison === undefined || isOfOneEntry(sort.comparison, sources, state) ? items : undefined;
  }
  const all = comprehensionOf(term)?.items ?? [];
  const items = all.flatMap((item): readonly EntryItem[] => {
    const sources = [...item.sorted, ...item.loops.map(({ of }) => of)];
    const source = entrySource(sources, [item.element, ...item.conditions], state);
    return source === undefined ? [] : [{ ...item, source }];
  });
  return all.length > 0 && items.length === all.length ? items : undefined;
}

/**
 * Returns the source of the loop over entries that encloses an effect. Returns undefined unless there is exactly one,
 * and the guard and `operands` depend on no other entry.
 */
export function entryLoop(
  guard: readonly Condition[],
  operands: readonly Term[],
  state: PartitionedState,
): Term | undefined {
  const termsOf = (isLoop: boolean): readonly Term[] =>
    guard.filter(({ ofLoop, negated }) => (ofLoop === true && !negated) === isLoop).map(({ term }) => term);
  return entrySource(termsOf(true), [...termsOf(false), ...operands], state);
}

function entrySource(sources: readonly Term[], terms: readonly Term[], state: PartitionedState): Term | undefined {
  // A map or set merges equal elements of different partitions, so only a list has one element per iteration.
  const overEntries = sources.filter(
    (one) => isAllEntries(one, state) || (isList(one) && entryItems(one, state) !== undefined),
  );
  // A sorted list before a source only orders it, provided that it lists that source. Otherwise it is a loop itself.
  const source = overEntries.at(-1);
  const second = overEntries
    .slice(0, -1)
    .find((one) => sortOf(one) === undefined || !entryItems(one, state)?.every((item) => isSame(item.source, source)));
  if (source === undefined || second !== undefined) return undefined;
  const rest = [...sources.filter((one) => !overEntries.includes(one)), ...terms];
  return rest.every((term) => isOfOneEntry(term, [source], state, true)) ? source : undefined;
}

function isList(term: Term): boolean {
  return comprehensionOf(term)?.kind === "array" || sortOf(term) !== undefined;
}

/** Tests whether a term is the variable of a loop over `source`. */
export function isElementOf(term: Term, source: Term): boolean {
  return term.kind === "element" && isSame(term.of, source);
}

/** Compares the sources of loops. A read is identified by its cell object. */
function isSame(one: Term, other: Term | undefined): boolean {
  if (one.kind === "read" && other?.kind === "read") return one.cell === other.cell;
  return one === other || (other !== undefined && sameTerm(one, other));
}

/**
 * Tests whether a value depends neither on entries other than the current one, nor on their arrangement.
 *
 * @param admitsOpaque Accepts an opaque function of the entry's cells, such as the rest of a queue. The loop's variable
 *   must not be among its inputs, because there it may also stand for a whole list of entries.
 */
function isOfOneEntry(term: Term, sources: readonly Term[], state: PartitionedState, admitsOpaque = false): boolean {
  const isVariable = (one: Term): boolean => sources.some((source) => isElementOf(one, source));
  const inside = (one: Term): readonly Term[] => {
    const loop = loopOf(one);
    if (loop !== undefined) return [loop.of];
    return isVariable(one) ? [] : subterms(one);
  };
  return termsWithin(term, inside).every((one) => {
    if (one.kind !== "read" || !isDivided(state, one.cell.field))
      return (
        one.kind !== "opaque" || isWallClock(one.input) || (admitsOpaque && one.inputs?.some(isVariable) === false)
      );
    const [key] = one.cell.keys;
    if (key === undefined || !state.fields.has(one.cell.field)) return false;
    return sources.some((source) => isOwnKey(key, source, state));
  });
}

/** Tests whether a value is the key of the current entry in a loop over `source`. */
export function isOwnKey(term: Term, source: Term, state: PartitionedState): boolean {
  if (term.kind === "element") return isElementOf(term, source) && isAllEntries(source, state);
  if (term.kind !== "read" || !state.fields.has(term.cell.field)) return false;
  const [key, column, deeper] = term.cell.keys;
  if (key === undefined || column === undefined || deeper !== undefined || term.cell.aspect !== "value") return false;
  const isIdentifying = identifyingColumns(state.role, term.cell.field).some((name) => name === writtenKey(column));
  return isIdentifying && isOwnKey(key, source, state);
}

/** Lists the places in an item's element that always hold the key of its entry, with the term at each. */
export function keysIn({ element, source }: EntryItem, state: PartitionedState): readonly Place[] {
  // An element may hold the result of a failed lookup, which has no identifying column.
  const isPresent = (term: Term): boolean => term.kind !== "read" || isInEveryEntry(state.role, term.cell);
  return placesIn(element, (term) => isOwnKey(term, source, state) && isPresent(term), state);
}

interface Place {
  readonly path: readonly string[];
  readonly term: Term;
}

/** Lists the places in an element that hold a wanted value. */
export function placesIn(
  element: Term,
  isWanted: (term: Term) => boolean,
  { role }: PartitionedState,
): readonly Place[] {
  const columnsOf = (term: Term): readonly string[] => {
    if (term.kind === "record") return [...new Set([...Object.keys(term.fields), ...term.spreads.flatMap(columnsOf)])];
    const shape = term.kind === "read" && term.cell.aspect === "value" ? shapeAt(role, term.cell) : undefined;
    return shape?.kind === "record" ? Object.keys(shape.fields) : [];
  };
  const search = (given: Term | undefined, path: readonly string[]): readonly Place[] => {
    if (given === undefined) return [];
    if (given.kind === "pure" && given.op === "structuredClone") return search(given.args[0], path);
    const term = asRead(role, given);
    if (isWanted(term)) return [{ path, term }];
    return (
      tupleOf(term)?.flatMap((part, i) => search(part, [...path, String(i)])) ??
      columnsOf(term).flatMap((name) => search(columnOf(term, name), [...path, name]))
    );
  };
  return search(element, []);
}

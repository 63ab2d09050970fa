/**
 * Recognises lists and loops in which each element derives from a single partitioned entry. Such a list is the union of
 * the partitions' lists.
 *
 * Recognised, because each id is selected by its own entry:
 *
 *     @Ask() positive() { return [...this.rows].filter(([, n]) => n > 0).map(([id]) => id).sort(); }
 *
 * Not recognised, because the selection also depends on the entries of other partitions:
 *
 *     @Ask() large() { return [...this.rows].filter(([, n]) => n > this.rows.size).map(([id]) => id).sort(); }
 */
import { comprehensionOf, loopOf, sortOf, tupleOf, type ComprehensionItem } from "../../model/comprehension.ts";
import type { Condition } from "../../model/effect.ts";
import { shapeOf } from "../../model/protocol.ts";
import { isWallClock, sameTerm, subterms, termsWithin, writtenKey, type Term } from "../../model/term.ts";
import { columnOf, identifyingColumns, isDivided, isWhole, type PartitionedState } from "./partitionedState.ts";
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
  const listsEntries = term.cell.aspect === "order" || term.cell.aspect === "entries";
  return listsEntries && (kind === "map" || kind === "set");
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
    (candidate) => isAllEntries(candidate, state) || (isList(candidate) && entryItems(candidate, state) !== undefined),
  );
  // A sorted list before a source only orders it, provided that it lists that source. Otherwise it is a loop itself.
  const source = overEntries.at(-1);
  const onlyOrdersSource = (list: Term): boolean =>
    sortOf(list) !== undefined && entryItems(list, state)?.every((item) => isSame(item.source, source)) === true;
  if (source === undefined || !overEntries.slice(0, -1).every(onlyOrdersSource)) return undefined;
  const rest = [...sources.filter((looped) => !overEntries.includes(looped)), ...terms];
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
function isSame(first: Term, other: Term | undefined): boolean {
  if (first.kind === "read" && other?.kind === "read") return first.cell === other.cell;
  return first === other || (other !== undefined && sameTerm(first, other));
}

/**
 * Tests whether a value depends neither on entries other than the current one, nor on their arrangement.
 *
 * @param admitsOpaque Accepts an opaque function of the entry's cells, such as the rest of a queue. The loop's variable
 *   must not be among its inputs, because there it may also stand for a whole list of entries.
 */
function isOfOneEntry(term: Term, sources: readonly Term[], state: PartitionedState, admitsOpaque = false): boolean {
  const isVariable = (part: Term): boolean => sources.some((source) => isElementOf(part, source));
  const inside = (part: Term): readonly Term[] => {
    const loop = loopOf(part);
    if (loop !== undefined) return [loop.of];
    return isVariable(part) ? [] : subterms(part);
  };
  return termsWithin(term, inside).every((part) => {
    if (part.kind === "opaque") {
      const isOfCells = admitsOpaque && part.inputs?.some(isVariable) === false;
      return isWallClock(part.input) || isOfCells;
    }
    if (part.kind !== "read" || !isDivided(state, part.cell.field)) return true;
    const [key] = part.cell.keys;
    if (key === undefined || !state.fields.has(part.cell.field)) return false;
    return sources.some((source) => isOwnKey(key, source, state));
  });
}

/** Tests whether a value is the key of the current entry in a loop over `source`. */
export function isOwnKey(term: Term, source: Term, state: PartitionedState): boolean {
  if (term.kind === "element") return isElementOf(term, source) && isAllEntries(source, state);
  if (term.kind !== "read" || !state.fields.has(term.cell.field)) return false;
  const [key, column, deeper] = term.cell.keys;
  const isColumnOfEntry = key !== undefined && column !== undefined && deeper === undefined;
  if (!isColumnOfEntry || term.cell.aspect !== "value") return false;
  const isIdentifying = identifyingColumns(state.role, term.cell.field).some((name) => name === writtenKey(column));
  return isIdentifying && isOwnKey(key, source, state);
}

/** Lists the parts of an item's element that always hold the key of its entry. */
export function keysIn({ element, source }: EntryItem, state: PartitionedState): readonly ElementPart[] {
  // An element may hold the result of a failed lookup, which has no identifying column.
  const isPresent = (term: Term): boolean => term.kind !== "read" || isInEveryEntry(state.role, term.cell);
  return partsOf(element, (term) => isOwnKey(term, source, state) && isPresent(term), state);
}

/** A value within an element, such as `user.id` at the path `["id"]` of `{ id: user.id }`. */
interface ElementPart {
  readonly path: readonly string[];
  readonly term: Term;
}

/** Lists the parts of an element that hold a wanted value. */
export function partsOf(
  element: Term,
  isWanted: (term: Term) => boolean,
  { role }: PartitionedState,
): readonly ElementPart[] {
  const columnsOf = (term: Term): readonly string[] => {
    if (term.kind === "record") return [...new Set([...Object.keys(term.fields), ...term.spreads.flatMap(columnsOf)])];
    const shape = term.kind === "read" && term.cell.aspect === "value" ? shapeAt(role, term.cell) : undefined;
    return shape?.kind === "record" ? Object.keys(shape.fields) : [];
  };
  const search = (given: Term | undefined, path: readonly string[]): readonly ElementPart[] => {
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

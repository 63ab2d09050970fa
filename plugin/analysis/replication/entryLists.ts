/**
 * Recognises terms that list partitioned entries: `[...this.log]`, `this.log.values()`, and the results of `map` and
 * `filter` on them. If each element derives from a single entry, such a list is the union of the partitions' lists.
 */
import { subterms, writtenKey, type Cell, type Term } from "../../model/term.ts";
import {
  columnOf,
  identifyingColumns,
  isWhole,
  lacksColumn,
  shapeOf,
  type PartitionedState,
} from "./partitionedState.ts";

export interface EntryList {
  /** The term that the `of` of each element refers to. */
  readonly over: Term;
  readonly element: Element;
}

type Element =
  | { readonly kind: "key" | "entry" | "value"; readonly field: string }
  /** A function of an element of another list. */
  | { readonly kind: "computed"; readonly body: Term; readonly from: EntryList }
  /** The element derives from a single entry in an unknown way. */
  | { readonly kind: "unknown" };

/** Recognises a list in which every element derives from a single entry. Returns undefined for any other term. */
export function entryList(term: Term, state: PartitionedState): EntryList | undefined {
  if (term.kind === "read") return listOfField(term, term.cell, state);
  if (term.kind !== "pure") return undefined;
  const [first, ...others] = term.args;
  if (first === undefined) return undefined;
  switch (term.name) {
    case ".keys":
    case "Object.keys":
      return viewOf(term, first, "key", state);
    case ".values":
    case "Object.values":
      return viewOf(term, first, "value", state);
    case "Object.entries":
      return viewOf(term, first, "entry", state);
    case "array":
    case "Array.from":
      return union(term, state);
    case ".filter":
    case ".toSorted":
    case ".map":
    case ".flatMap": {
      const list = entryList(first, state);
      if (list === undefined || !others.every((one) => isOfOneEntry(one, list, state))) return undefined;
      return { over: term, element: elementAfter(term.name, list, others) };
    }
    default:
      return undefined;
  }
}

function elementAfter(method: string, list: EntryList, [body]: readonly Term[]): Element {
  if (method === ".filter" || method === ".toSorted") return list.element;
  return method === ".map" && body !== undefined ? { kind: "computed", body, from: list } : { kind: "unknown" };
}

function listOfField(term: Term, cell: Cell, state: PartitionedState): EntryList | undefined {
  const isAll = cell.aspect === "order" || cell.aspect === "entries";
  if (!state.fields.has(cell.field) || !isWhole(cell) || !isAll) return undefined;
  const shape = shapeOf(state.role, cell.field);
  if (shape?.kind !== "map" && shape?.kind !== "set") return undefined;
  return { over: term, element: { kind: shape.kind === "set" ? "key" : "entry", field: cell.field } };
}

function viewOf(term: Term, of: Term, kind: "key" | "value" | "entry", state: PartitionedState): EntryList | undefined {
  const list = of.kind === "read" ? entryList(of, state) : undefined;
  if (list?.element.kind === "key") return { over: term, element: list.element };
  return list?.element.kind === "entry" ? { over: term, element: { kind, field: list.element.field } } : undefined;
}

/** Recognises a list that is built by spreading other entry lists, or by pushing in loops over them. */
function union(term: Extract<Term, { readonly kind: "pure" }>, state: PartitionedState): EntryList | undefined {
  const lists = term.args.map((arg) => entryList(arg, state) ?? pushedInLoop(arg, state));
  const [first, ...others] = lists;
  if (first === undefined || lists.includes(undefined)) return undefined;
  const isOne = others.every((other) => other !== undefined && isSameElement(first.element, other.element));
  return { over: term, element: isOne ? first.element : { kind: "unknown" } };
}

/** Lowering executes a loop twice, so a pushed value occurs twice, differing only in its loop number. */
function isSameElement(one: Element, other: Element): boolean {
  const [a, b] = [one, other].map((element) => (element.kind === "computed" ? element.body : element));
  return isAlike(a, b);
}

/** Recognises `when(value, all of log, …)`: a value that a loop pushes for each entry that meets the conditions. */
function pushedInLoop(term: Term, state: PartitionedState): EntryList | undefined {
  if (term.kind !== "pure" || term.name !== "when") return undefined;
  const [value, ...conditions] = term.args;
  if (value === undefined) return undefined;
  const loops = conditions.flatMap((condition) => entryList(condition, state) ?? []);
  const [own, ...others] = loops;
  if (own === undefined || others.length > 0) return undefined;
  const rest = [value, ...conditions.filter((condition) => condition !== own.over)];
  return rest.every((one) => isOfOneEntry(one, own, state))
    ? { over: term, element: { kind: "computed", body: value, from: own } }
    : undefined;
}

function isElementOf(term: Term, { over }: EntryList): boolean {
  return term.kind === "element" && isSame(term.of, over);
}

/** Compares reads by identity, and terms derived from reads by structure. */
function isSame(one: Term, other: Term): boolean {
  return other.kind === "read" ? one.kind === "read" && one.cell === other.cell : isAlike(one, other);
}

/** Compares terms by structure, ignoring loop numbers. */
function isAlike(one: unknown, other: unknown): boolean {
  const [a, b] = [one, other].map((term) =>
    JSON.stringify(term, (name, value: unknown) => (name === "loop" && typeof value === "number" ? 0 : value)),
  );
  return a === b;
}

/** Tests whether the current entry is the only partitioned state that a value depends on. */
function isOfOneEntry(term: Term, list: EntryList, state: PartitionedState): boolean {
  return findForeignTerm(term, list, state) === undefined;
}

/** Finds a subterm that may depend on entries other than the current one, or on the arrangement of the entries. */
export function findForeignTerm(term: Term, list: EntryList, state: PartitionedState): Term | undefined {
  if (isElementOf(term, list)) return undefined;
  if (term.kind === "opaque") return term;
  if (term.kind === "read" && state.fields.has(term.cell.field)) {
    const [key, ...others] = term.cell.keys;
    if (key === undefined || !isOwnKey(key, list, state)) return term;
    return firstForeign(others, list, state);
  }
  return firstForeign(subterms(term), list, state);
}

function firstForeign(terms: readonly Term[], list: EntryList, state: PartitionedState): Term | undefined {
  for (const term of terms) {
    const found = findForeignTerm(term, list, state);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** Tests whether a value is the key of the current entry. */
export function isOwnKey(term: Term, list: EntryList, state: PartitionedState): boolean {
  const path = pathFrom(term, list);
  if (path !== undefined) return isKeyAt(path, list, state);
  if (term.kind !== "read" || !state.fields.has(term.cell.field)) return false;
  // When a map is iterated directly, its elements are its keys, and its values are reads under those keys.
  const [key, ...columns] = term.cell.keys;
  const isColumn = isKeyColumn(
    columns.map((column) => writtenKey(column) ?? ""),
    term.cell.field,
    state,
  );
  return isColumn && key !== undefined && isOwnKey(key, list, state);
}

/** Returns the property path from the list's element to a value, if the value is such a property. */
export function pathFrom(term: Term, list: EntryList): readonly string[] | undefined {
  if (isElementOf(term, list)) return [];
  if (term.kind !== "pure" || !/^\.\w+$/.test(term.name) || term.args.length !== 1) return undefined;
  const [of] = term.args;
  const before = of === undefined ? undefined : pathFrom(of, list);
  return before === undefined ? undefined : [...before, term.name.slice(1)];
}

/** Tests whether each element holds the key of its entry at `path`. */
export function isKeyAt(path: readonly string[], list: EntryList, state: PartitionedState): boolean {
  const { element } = list;
  switch (element.kind) {
    case "key":
      return path.length === 0;
    case "entry": {
      // When a map is iterated directly, lowering represents the elements as keys rather than pairs.
      if (list.over.kind === "read") return path.length === 0;
      const [first, ...columns] = path;
      return first === "0" ? columns.length === 0 : first === "1" && isKeyColumn(columns, element.field, state);
    }
    case "value":
      return isKeyColumn(path, element.field, state);
    case "computed": {
      const term = path.reduce<Term | undefined>(
        (value, name) => (value === undefined ? undefined : propertyOf(value, name, element.from, state)),
        element.body,
      );
      return term !== undefined && isOwnKey(term, element.from, state);
    }
    case "unknown":
      return false;
  }
}

function isKeyColumn(path: readonly string[], field: string, { role }: PartitionedState): boolean {
  return path.length === 1 && path.every((column) => identifyingColumns(role, field).includes(column));
}

/** Returns a property of the value that a callback produces. */
function propertyOf(value: Term, name: string, from: EntryList, { role }: PartitionedState): Term | undefined {
  if (value.kind === "record") {
    const named = value.fields[name];
    if (named?.kind !== "pure" || named.name !== "overridden") return columnOf(value, name);
    // In `{ slot, ...entry }`, a `slot` property of the entry would win.
    const [first, ...by] = named.args;
    const survives = by.every((one) => {
      const field = fieldOfEntry(one, from);
      return field !== undefined && lacksColumn(role, field, name);
    });
    return survives ? first : undefined;
  }
  // Only index 0 is certain: later elements may follow a spread of unknown length.
  const isList = value.kind === "pure" && (value.name === "array" || value.name === "entry");
  return isList && name === "0" ? value.args[0] : columnOf(value, name);
}

/** Returns the field of which a value is a whole entry, if any. */
function fieldOfEntry(term: Term, list: EntryList): string | undefined {
  if (term.kind === "read") return term.cell.keys.length === 1 ? term.cell.field : undefined;
  const isValue = list.element.kind === "entry" && pathFrom(term, list)?.join() === "1";
  return isValue ? list.element.field : undefined;
}

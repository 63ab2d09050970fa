/**
 * Lists of entries of what is spread, as terms: `[...this.log]`, `this.log.values()`, what `map` and `filter` make of them.
 * Such a list is the union of the lists that the partitions have, if each of its elements comes from one entry.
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

/** What is iterated over, once for each entry of a field. */
export interface EntryList {
  /** What elements are said to be of. */
  readonly over: Term;
  readonly element: Element;
}

/** What an element of the list is. */
type Element =
  | { readonly kind: "key" | "entry" | "value"; readonly field: string }
  /** A function of an element of another list. */
  | { readonly kind: "computed"; readonly body: Term; readonly from: EntryList }
  /** Of one entry, but nothing more is known. */
  | { readonly kind: "unknown" };

/** A term as a list with some elements for each entry, and all elements from one entry; undefined: it is none. */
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

/** A list that others were spread into, or that was filled in loops. */
function union(term: Extract<Term, { readonly kind: "pure" }>, state: PartitionedState): EntryList | undefined {
  const lists = term.args.map((arg) => entryList(arg, state) ?? pushedInLoop(arg, state));
  const [first, ...others] = lists;
  if (first === undefined || lists.includes(undefined)) return undefined;
  const isOne = others.every((other) => other !== undefined && isSameElement(first.element, other.element));
  return { over: term, element: isOne ? first.element : { kind: "unknown" } };
}

/** Lowering goes through a loop twice, so what is pushed in it is there twice; only the loop's number differs. */
function isSameElement(one: Element, other: Element): boolean {
  const [a, b] = [one, other].map((element) => (element.kind === "computed" ? element.body : element));
  return isAlike(a, b);
}

/** `when(value, all of log, …)`: what was pushed in a loop, once for each entry for which the conditions hold. */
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

/** An element of this list, in a turn or a callback. */
function isElementOf(term: Term, { over }: EntryList): boolean {
  return term.kind === "element" && isSame(term.of, over);
}

/** The same observation; for what was made of observations, the same made of the same fields. */
function isSame(one: Term, other: Term): boolean {
  return other.kind === "read" ? one.kind === "read" && one.cell === other.cell : isAlike(one, other);
}

/** The same, whatever the numbers of loops are. */
function isAlike(one: unknown, other: unknown): boolean {
  const [a, b] = [one, other].map((term) =>
    JSON.stringify(term, (name, value: unknown) => (name === "loop" && typeof value === "number" ? 0 : value)),
  );
  return a === b;
}

/** Whether a value in a turn depends, of all that is spread, on the turn's own entry alone. */
function isOfOneEntry(term: Term, list: EntryList, state: PartitionedState): boolean {
  return findForeignTerm(term, list, state) === undefined;
}

/** What in a term is about other entries than the turn's own, or how all of them are arranged. */
export function findForeignTerm(term: Term, list: EntryList, state: PartitionedState): Term | undefined {
  if (isElementOf(term, list)) return undefined;
  if (term.kind === "mixed" || term.kind === "unknown") return term;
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

/** Whether a value is the key of the turn's own entry. */
export function isOwnKey(term: Term, list: EntryList, state: PartitionedState): boolean {
  const path = pathFrom(term, list);
  if (path !== undefined) return isKeyAt(path, list, state);
  if (term.kind !== "read" || !state.fields.has(term.cell.field)) return false;
  // Elements of a map that is iterated directly are its keys; values are read by them.
  const [key, ...columns] = term.cell.keys;
  const isColumn = isKeyColumn(
    columns.map((column) => writtenKey(column) ?? ""),
    term.cell.field,
    state,
  );
  return isColumn && key !== undefined && isOwnKey(key, list, state);
}

/** The columns that lead from an element of a list to a value. */
export function pathFrom(term: Term, list: EntryList): readonly string[] | undefined {
  if (isElementOf(term, list)) return [];
  if (term.kind !== "pure" || !/^\.\w+$/.test(term.name) || term.args.length !== 1) return undefined;
  const [of] = term.args;
  const before = of === undefined ? undefined : pathFrom(of, list);
  return before === undefined ? undefined : [...before, term.name.slice(1)];
}

/** Whether elements of a list have the key of their entry at this path. */
export function isKeyAt(path: readonly string[], list: EntryList, state: PartitionedState): boolean {
  const { element } = list;
  switch (element.kind) {
    case "key":
      return path.length === 0;
    case "entry": {
      // Iterating a map directly, lowering gives its keys for the elements, not pairs.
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

/** The part of a value that a callback makes. */
function propertyOf(value: Term, name: string, from: EntryList, { role }: PartitionedState): Term | undefined {
  if (value.kind === "record") {
    const named = value.fields[name];
    if (named?.kind !== "pure" || named.name !== "overridden") return columnOf(value, name);
    // `{ slot, ...entry }`: the entry's own `slot` would win.
    const [first, ...by] = named.args;
    const survives = by.every((one) => {
      const field = fieldOfEntry(one, from);
      return field !== undefined && lacksColumn(role, field, name);
    });
    return survives ? first : undefined;
  }
  // What comes later in a list may stand behind any number of elements that were spread into it.
  const isList = value.kind === "pure" && (value.name === "array" || value.name === "entry");
  return isList && name === "0" ? value.args[0] : columnOf(value, name);
}

/** The field that a value is a whole entry of. */
function fieldOfEntry(term: Term, list: EntryList): string | undefined {
  if (term.kind === "read") return term.cell.keys.length === 1 ? term.cell.field : undefined;
  const isValue = list.element.kind === "entry" && pathFrom(term, list)?.join() === "1";
  return isValue ? list.element.field : undefined;
}

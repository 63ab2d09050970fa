/**
 * Decides whether a comparator puts a list in a total order, so that sorting the partitions' lists together gives the
 * original's list. It must compare columns that are never missing or NaN, each ascending or descending, and the last
 * must differ between any two elements.
 *
 * Accepted, because the key breaks each tie:
 *
 *     @Ask() top() { return [...this.rows].sort(([a, m], [b, n]) => n - m || (a < b ? -1 : 1)); }
 *
 * Refused, because entries with equal counts stay in the order of their insertion, which no partition knows:
 *
 *     @Ask() top() { return [...this.rows].sort(([, m], [, n]) => n - m); }
 *
 * Authors write comparators in many ways: subtraction, `?:`, `||` between tie-breakers, early returns. A comparator
 * observes only the relative order of its operands, so it is evaluated for every combination of less, equal and
 * greater.
 */
import type { Access, HandlerBody, WriteEffect } from "../../model/effect.ts";
import { lookUp } from "../../model/lookUp.ts";
import { entryFor, isOneOf, type Operator, type OperatorTable } from "../../model/operator.ts";
import { pureForm } from "../../model/pureForm.ts";
import { findStateField, startsEmpty, writesTo, type Handler, type Role } from "../../model/protocol.ts";
import {
  isWallClock,
  argumentsOf,
  mapSubterms,
  mayOverlap,
  termsWithin,
  writtenKey,
  type Cell,
  type Primitive,
  type Term,
} from "../../model/term.ts";
import { primitiveOfTerm } from "../dependencies/primitives.ts";
import { isAlwaysOfType } from "../monotonicity/terms/payloadPaths.ts";
import { hasOnlyOwnWrites, isEmpty, type PartitionedState } from "./partitionedState.ts";
import { isOptional, locationOf, sameLocation, shapeAt } from "../monotonicity/terms/locations.ts";
import { nameTerm } from "../monotonicity/terms/normaliseTerms.ts";
import { holdsNumber, isNeverNaN } from "../monotonicity/terms/notANumber.ts";
import { comprehensionOf, loopsIn } from "../../model/comprehension.ts";

interface SortColumn {
  /** The value of the column in the comparator's first argument. */
  readonly term: Term;
  readonly isDescending: boolean;
  /** The comparator subtracts the column, so it is a number. */
  readonly isSubtracted: boolean;
}

const MAX_COLUMNS = 4;

/**
 * Returns the columns by which a list is sorted, or undefined unless their order is total.
 *
 * @param state The role, with the fields that the handler lists on every partition, if it runs on all of them.
 * @param isUnique Tests whether a column differs between any two elements.
 * @param handler The handler that sorts, if the list may come from its message.
 */
export function sortOrder(
  state: PartitionedState,
  { list, comparison }: { readonly list: Term; readonly comparison: Term | undefined },
  isUnique: (column: Term) => boolean,
  handler?: Handler,
): readonly (SortColumn & { readonly type: Primitive })[] | undefined {
  const { role } = state;
  const typeOf = (term: Term): Primitive | undefined =>
    ORDERED.find((type) => handler !== undefined && isPresentColumn(handler, term, type)) ?? orderedTypeOf(state, term);
  if (comparison === undefined) {
    // Without a comparator, `sort` compares the elements as strings.
    const [item, second] = comprehensionOf(list)?.items ?? [];
    const term = list.kind === "payload" ? ({ kind: "element", loop: 0, of: list } as const) : item?.element;
    if (term === undefined || second !== undefined) return undefined;
    const isUniqueText = isUnique(term) && typeOf(term) === "string";
    return isUniqueText ? [{ term, isDescending: false, isSubtracted: false, type: "string" }] : undefined;
  }
  const order = findTotalOrder(comparison, (column) => isUnique(asRead(role, column)))?.map((column) => ({
    ...column,
    term: asRead(role, column.term),
  }));
  const typed = (order ?? []).flatMap((column) => {
    const type = typeOf(column.term) ?? (isUnique(column.term) ? typeOf(keyBeside(column.term)) : undefined);
    return type === undefined || (column.isSubtracted && type !== "number") ? [] : [{ ...column, type }];
  });
  return typed.length === order?.length ? typed : undefined;
}

/** Returns the key of the entry that contains a column. A column that identifies its entry equals that key. */
export function keyBeside(column: Term): Term {
  return column.kind === "read" ? (column.cell.keys[0] ?? column) : column;
}

/**
 * Returns the columns by which a comparator sorts, most significant first. The last one differs between any two
 * elements, so the order is total. The result for two equal elements does not matter.
 */
export function findTotalOrder(
  comparison: Term,
  isUnique: (column: Term) => boolean,
): readonly SortColumn[] | undefined {
  const pairs = termsWithin(comparison, (term) =>
    pairOf(term) === undefined && term.kind === "pure" ? term.args : [],
  );
  const found = pairs.flatMap((term) => pairOf(term) ?? []);
  const columns = [...new Map(found.map((pair) => [pair.name, pair.first])).entries()];
  if (loopsIn(comparison).length !== 2 || columns.length > MAX_COLUMNS) return undefined;
  const names = columns.map(([name]) => name);
  const unique = columns.filter(([, term]) => isUnique(term)).map(([name]) => name);
  const cases = names
    .reduce<readonly Relations[]>(
      (all, name) => all.flatMap((known) => [-1, 0, 1].map((sign) => ({ ...known, [name]: sign }))),
      [{}],
    )
    .filter((relations) => unique.every((name) => relations[name] !== 0));
  const order = new Map<string, SortColumn>();
  for (let open = cases; open.length > 0;) {
    const decides = (name: string, direction: number): boolean =>
      open.some((signs) => signs[name] !== 0) &&
      open.every(
        (signs) =>
          signs[name] === 0 || resultsOf(comparison, signs).every((sign) => sign === direction * (signs[name] ?? 0)),
      );
    const [name, term] = columns.find(([column]) => decides(column, 1) || decides(column, -1)) ?? [];
    if (name === undefined || term === undefined) return undefined;
    const isSubtracted = found.some((pair) => pair.name === name && pair.operator === "-");
    order.set(name, { term, isDescending: decides(name, -1), isSubtracted });
    open = open.filter((signs) => signs[name] === 0);
  }
  // Only the returned columns are checked for NaN and missing values, so the comparator must not evaluate any other.
  const ofReturnedColumns = (signs: Relations): Relations =>
    Object.fromEntries(Object.entries(signs).filter(([name]) => order.has(name)));
  const readsOthers = cases.some((signs) => resultsOf(comparison, ofReturnedColumns(signs)).includes(NaN));
  return readsOthers ? undefined : [...order.values()];
}

/** For each column, the sign of the first argument's value minus the second's. */
type Relations = { readonly [column: string]: number };

/** An operator that is applied to the same column of both arguments. */
interface Pair {
  readonly operator: Operator;
  readonly name: string;
  readonly first: Term;
  /** The second argument is on the left. */
  readonly isSwapped: boolean;
}

function pairOf(term: Term): Pair | undefined {
  const [left, right] = term.kind === "pure" && entryFor(OPERATORS, term.op) !== undefined ? term.args : [];
  if (term.kind !== "pure" || left === undefined || right === undefined) return undefined;
  const [[a, moreA], [b, moreB]] = [loopsIn(left), loopsIn(right)];
  const name = nameTerm(left, []);
  if (a === undefined || b === undefined) return undefined;
  const usesOneArgumentPerSide = a !== b && moreA === undefined && moreB === undefined;
  if (!usesOneArgumentPerSide || name !== nameTerm(right, [])) return undefined;
  return { operator: term.op, name, first: a < b ? left : right, isSwapped: b < a };
}

const OPERATORS: OperatorTable<(difference: number) => number | boolean> = {
  "-": (difference) => difference,
  "<": (difference) => difference < 0,
  "<=": (difference) => difference <= 0,
  ">": (difference) => difference > 0,
  ">=": (difference) => difference >= 0,
  "===": (difference) => difference === 0,
  "!==": (difference) => difference !== 0,
};

/** Returns the possible signs of the result. Equal values subtract to 0, or to NaN if they are infinite. */
function resultsOf(comparison: Term, relations: Relations): readonly number[] {
  const evaluate = (term: Term | undefined): readonly (number | boolean | undefined)[] => {
    if (term?.kind === "literal") return [typeof term.value === "number" ? term.value : undefined];
    if (term?.kind !== "pure") return [undefined];
    const pair = pairOf(term);
    if (pair !== undefined) {
      const sign = relations[pair.name];
      if (sign === undefined) return [undefined];
      const difference = sign * (pair.isSwapped ? -1 : 1);
      return pair.operator === "-" && difference === 0 ? [0, NaN] : [entryFor(OPERATORS, pair.operator)?.(difference)];
    }
    const [first, second, third] = term.args;
    return evaluate(first).flatMap((value) => {
      if (value === undefined) return [undefined];
      const isTrue = Boolean(value);
      if (term.op === "?:") return evaluate(isTrue ? second : third);
      if (term.op === "||" || term.op === "&&") return isTrue === (term.op === "||") ? [value] : evaluate(second);
      if (second === undefined && term.op === "-") return [-Number(value)];
      if (second === undefined) return [term.op === "!" ? !isTrue : undefined];
      // Only the sign of a difference is known, so it can be compared with zero alone.
      const isTest = second.kind === "literal" && second.value === 0 && entryFor(OPERATORS, term.op) !== undefined;
      return [isTest && typeof value === "number" ? entryFor(OPERATORS, term.op)?.(value) : undefined];
    });
  };
  return evaluate(comparison).map((result) => (typeof result === "number" ? Math.sign(result) : NaN));
}

/** Tests whether an element that derives from an entry is always a string. */
export function isText(state: PartitionedState, element: Term): boolean {
  const typed = (term: Term): Term => {
    if (term.kind === "pure") return mapSubterms(term, typed);
    return orderedTypeOf(state, term) === "string" ? { kind: "literal", value: "" } : term;
  };
  return primitiveOfTerm(undefined, typed(asRead(state.role, element))) === "string";
}

/**
 * Returns the type of a column of a field's entries, if its values are totally ordered: they are all strings, or all
 * numbers other than NaN. The column is the key of the entry, or a value in it.
 */
export function orderedTypeOf({ role, fields }: PartitionedState, column: Term): Primitive | undefined {
  const read = column.kind === "element" ? column.of : (dateOf(column) ?? column);
  if (read.kind !== "read" || (column.kind === "element" && read.cell.keys.length > 0)) return undefined;
  const { field } = read.cell;
  const writes = role.handlers
    .flatMap((handler) => writesTo(handler, field).map((write) => ({ handler, ...write })))
    .filter(({ operation }) => operation !== "delete" && operation !== "clear");
  // The runtime checks that an injected collection is empty only if every partition lists it; see
  // `findStartingEntries`.
  const isChecked = fields.has(field) && findStateField(role, field)?.mayStartEmpty === true;
  if (!startsEmpty(role, field) && !isChecked) return undefined;
  if (column.kind === "element") return orderedTypeOfKeys(role, read.cell, writes);
  return orderedTypeOfValues(role, read, dateOf(column) !== undefined, writes);
}

/** A write that may store a value, with its handler. */
type Store = WriteEffect & { readonly handler: Handler };

/** @param listing The read of all entries of the field. */
function orderedTypeOfKeys(role: Role, listing: Cell, writes: readonly Store[]): Primitive | undefined {
  const isExistingKey = (key: Term): boolean => listingOf({ ...listing, keys: [key] }) !== undefined;
  const insertsOnly = (type: Primitive, { handler, cell, value }: Store): boolean => {
    const [key] = cell.keys;
    if (key === undefined) return value !== undefined && isEmpty(value);
    // No validation excludes that a forwarded value is missing.
    if (termsWithin(key).some((part) => part.kind === "payload" && part.forwarded)) return false;
    const isTyped = primitiveOfTerm(handler, key) === type || isPresentColumn(handler, key, type);
    if (isExistingKey(key)) return true;
    if (!isTyped) return false;
    return type === "string" || (isNeverNaN(key) && holdsNumber(handler, key));
  };
  const written = ORDERED.find((type) => writes.every((write) => insertsOnly(type, write)));
  const { is } = findStateField(role, listing.field) ?? {};
  return written ?? (is?.kind === "state" && is.hasStringKeys ? "string" : undefined);
}

/** @param isDate The comparator calls `getTime()` on the value that it reads. */
function orderedTypeOfValues(
  role: Role,
  read: Extract<Term, { readonly kind: "read" }>,
  isDate: boolean,
  writes: readonly Store[],
): Primitive | undefined {
  if (read.cell.aspect !== "value" || !isInEveryEntry(role, read.cell)) return undefined;
  if (!isDate && read.gives !== "number") return read.gives === "string" ? "string" : undefined;
  if (!hasOnlyOwnWrites(shapeAt(role, read.cell))) return undefined;
  // By induction over the writes, a value that is read from the same column is not NaN either, unless it is missing.
  const assumed = (term: Term): Term => {
    // The clock is finite, which is all that matters here.
    if (isClock(term)) return { kind: "literal", value: 0 };
    if (term.kind === "configuration") return literalOf(role, term) ?? term;
    const [first, fallback] = argumentsOf(term, "??");
    const isOwn = first?.kind === "read" && sameLocation(locationOf(role, first.cell), locationOf(role, read.cell));
    return isOwn && fallback !== undefined && isNeverNaN(fallback)
      ? mapSubterms(term, () => assumed(fallback))
      : mapSubterms(term, assumed);
  };
  // The heap has shown that the column is present, so a value that lacks it is never the one that is stored.
  const isOrdered = (handler: Handler, given: Term, path: readonly Term[]): boolean => {
    const value = asRead(role, given);
    const name = path[0] && writtenKey(path[0]);
    if (value.kind === "record" && name !== undefined) {
      const own = lookUp(value.fields, name);
      return own
        ? isOrdered(handler, own, path.slice(1))
        : value.spreads.every((spread) => isOrdered(handler, spread, path));
    }
    if (value.kind === "read")
      return sameLocation(
        locationOf(role, { ...value.cell, keys: [...value.cell.keys, ...path] }),
        locationOf(role, read.cell),
      );
    if (value.kind === "pure" && isOneOf(value.op, ["?:", "??", "||"]))
      return value.args.slice(-2).every((alternative) => isOrdered(handler, alternative, path));
    if (value.kind === "payload") return isNeverNaN(value);
    if (!isDate) return isNeverNaN(assumed(value)) && holdsNumber(handler, assumed(value), path);
    const dateArguments = argumentsOf(value, "new Date");
    return dateArguments.length === 1 && dateArguments.every(isClock);
  };
  const isSafe = writes.every(({ handler, operation, cell, value }) => {
    if (value === undefined || !mayOverlap(cell, read.cell)) return true;
    if (cell.keys.length === 0 && isEmpty(value)) return true;
    if (operation !== "increment") return isOrdered(handler, value, read.cell.keys.slice(cell.keys.length));
    const addsFiniteStep = value.kind === "literal" && Number.isFinite(value.value);
    return !isDate && cell.keys.length > 1 && addsFiniteStep;
  });
  return isSafe ? "number" : undefined;
}

/** Returns the stored date of `date.getTime()`. */
export function dateOf(term: Term): Term | undefined {
  const [date] = argumentsOf(term, ".getTime");
  return date?.kind === "read" ? asValue(date) : undefined;
}

/** A read of a whole date has the aspect of a collection, although it has no entries. */
export function asValue(term: Term): Term {
  return term.kind === "read" && term.cell.aspect === "order"
    ? { ...term, cell: { ...term.cell, aspect: "value" } }
    : term;
}

function isClock(term: Term): boolean {
  return term.kind === "opaque" && isWallClock(term.input);
}

/** Describes a property of a shallow copy of an entry as a read of that entry's property. */
export function asRead(role: Role, term: Term): Term {
  const [entry, key] = term.kind === "pure" ? term.args : [];
  const form = term.kind === "pure" ? pureForm(term) : undefined;
  // A property that is named like a member of the library, such as `at`, has the form of an index.
  const quoted = term.kind === "pure" && term.op === "[]" && key?.kind === "literal" ? key.value : undefined;
  const name = form?.kind === "property" ? form.name : quoted;
  if (typeof name !== "string" || entry?.kind !== "read" || entry.cell.aspect !== "value") return term;
  const cell: Cell = { ...entry.cell, keys: [...entry.cell.keys, { kind: "literal", value: name }] };
  const shape = shapeAt(role, entry.cell)?.kind === "record" ? shapeAt(role, cell) : undefined;
  return shape?.kind === "scalar" ? { kind: "read", cell, ...(shape.gives && { gives: shape.gives }) } : term;
}

/** Returns the value of a setting that is a whole field, if the source fixes it. */
function literalOf(role: Role, { field, path }: Extract<Term, { readonly kind: "configuration" }>): Term | undefined {
  const initial = role.fields.find(({ name }) => name === field)?.initial;
  return path === `this.${field}` && initial?.kind === "literal" ? initial : undefined;
}

/**
 * Tests whether a cell exists for every element of a list. A missing value ties with all others, which makes a
 * comparator intransitive. The key must come from a loop over the cell's own field, the entry must still exist, and
 * only required properties may lead into it.
 */
export function isInEveryEntry(role: Role, cell: Cell): boolean {
  const listed = listingOf(cell);
  if (listed === undefined || isOptional(role, cell) || locationOf(role, cell).includes("*", 2)) return false;
  return !role.handlers.some(({ body }) => body !== undefined && readsRemovedEntry(body, listed));
}

/** Returns the read of all entries that supplies the first key of a cell in the same field. */
function listingOf({ field, keys: [key] }: Cell): Cell | undefined {
  const listed = key?.kind === "element" && key.of.kind === "read" ? key.of.cell : undefined;
  return listed?.field === field && listed.keys.length === 0 ? listed : undefined;
}

/** Tests whether a handler may remove an entry after listing its key and before reading its value. */
function readsRemovedEntry({ reads, effects }: HandlerBody, listed: Cell): boolean {
  const start = reads.find(({ cell }) => cell === listed);
  const removals = effects
    .filter((effect) => effect.kind === "write")
    .filter(({ id, cell }) => cell.field === listed.field && id >= (start?.after ?? 0))
    .filter(({ operation, cell }) => operation === "delete" || cell.keys.length === 0);
  const precedes = (removal: WriteEffect, { after = Infinity, iterations = [] }: Access): boolean => {
    // A shared loop repeats the read after the removal, unless each iteration removes only its own entry.
    const loops = listingOf(removal.cell) === listed ? iterations.slice(0, -1) : iterations;
    return removal.id < after || loops.some((loop) => removal.iterations?.includes(loop) === true);
  };
  // A read inside a removed entry throws, or finds the object that was listed.
  return reads.some(
    (read) =>
      read.cell.keys.length === 1 &&
      listingOf(read.cell) === listed &&
      removals.some((removal) => precedes(removal, read)),
  );
}

const ORDERED: readonly Primitive[] = ["string", "number"];

function isPresentColumn({ payload }: Handler, term: Term, type: Primitive): boolean {
  return isAlwaysOfType(payload?.columns ?? [], term, type);
}

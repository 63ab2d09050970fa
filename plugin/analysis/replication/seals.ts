/**
 * Finds the *seals* of a message: the columns that list the entries of a partitioned field. Each partition sends its
 * own entries, and the receiver's runtime merges them: it concatenates lists and takes the union of maps, sets and
 * records. If the sender sorts the list, this file also writes the comparator by which the merge restores that order.
 *
 * `ids` is a seal, because it is the union of the partitions' keys:
 *
 *     @On() list(_: {}, from: Ref<Client>) { from.listed({ ids: [...this.rows.keys()].sort() }); }
 *
 * This column is none, because the first ten keys of all are not the union of each partition's first ten:
 *
 *     @On() list(_: {}, from: Ref<Client>) { from.listed({ ids: [...this.rows.keys()].sort().slice(0, 10) }); }
 */
import { comprehensionOf, sortOf } from "../../model/comprehension.ts";
import type { SealedColumn } from "../../model/component.ts";
import type { Access, HandlerBody, SendEffect, WriteEffect } from "../../model/effect.ts";
import { samePath } from "../../model/lists.ts";
import { findStateField, sendsIn, shapeOf, type Handler, type Protocol, type Role } from "../../model/protocol.ts";
import type { Span } from "../../model/span.ts";
import { cellsRead, mayOverlap, type Cell, type Term } from "../../model/term.ts";
import { receiversOf } from "../../model/variants.ts";
import { comparatorOf } from "../footprints/origins.ts";
import { entryItems, isOwnKey, keysIn, type EntryItem, partsOf } from "./entryLists.ts";
import { columnOf, dependsOnPartitioned, isWhole, type PartitionedState } from "./partitionedState.ts";
import { asRead, asValue, dateOf, findTotalOrder, isText, sortOrder } from "./totalOrder.ts";
import { nameTerm } from "../monotonicity/terms/normaliseTerms.ts";

export interface Seal {
  readonly column: SealedColumn;
  /** The collection that the column holds. */
  readonly term: Term;
  /** False for maps, sets and records, whose elements are identified by key rather than by position. */
  readonly isList: boolean;
  /** Tests whether each element holds the key of its entry, and is therefore unique, at this path. */
  readonly isKey: (path: readonly string[]) => boolean;
  /** The reason why the merged elements cannot be sorted as the sender sorted them. Absent if it did not sort them. */
  readonly sortBlocker?: "ties" | "unreadable" | "incomparable" | "dropped" | "changed" | "several";
  /** The cells whose values the order compares, apart from the key. @defaultValue none */
  readonly sortedBy?: readonly Cell[];
}

/** Finds the comparator of a seal, if the author must change it rather than the elements or the order of statements. */
export function faultyComparator(body: HandlerBody, { term, sortBlocker }: Seal): Span | undefined {
  return sortBlocker === "ties" || sortBlocker === "unreadable" || sortBlocker === "incomparable"
    ? comparatorOf(body, term)
    : undefined;
}

/** A column that depends on partitioned state but is not a union over the partitions. */
export interface UnsealableColumn {
  readonly path: readonly string[];
  readonly term: Term;
}

/** Classifies the columns of a payload, or of its part at `path`, that depend on partitioned state. */
export function findSeals(
  payload: Term,
  state: PartitionedState,
  path: readonly string[] = [],
): { readonly seals: readonly Seal[]; readonly others: readonly UnsealableColumn[] } {
  const found = sealsIn(payload, path, state);
  return { seals: found.filter((part) => "column" in part), others: found.filter((part) => "path" in part) };
}

function sealsIn(term: Term, path: readonly string[], state: PartitionedState): readonly (Seal | UnsealableColumn)[] {
  if (!dependsOnPartitioned(term, state)) return [];
  if (path.length > 0) {
    const seal = sealOf(term, path, state);
    if (seal !== undefined) return [{ ...seal, term }];
  }
  if (term.kind !== "record" || term.spreads.some((spread) => dependsOnPartitioned(spread, state)))
    return [{ path, term }];
  return Object.entries(term.fields).flatMap(([name, value]) => sealsIn(value, [...path, name], state));
}

/** The elements of a map are pairs of key and value. */
const MAP: Omit<Seal, "column" | "term"> = { isList: false, isKey: (path) => path.length === 1 && path[0] === "0" };
const SET: Omit<Seal, "column" | "term"> = { isList: false, isKey: (path) => path.length === 0 };

function sealOf(term: Term, path: readonly string[], state: PartitionedState): Omit<Seal, "term"> | undefined {
  const column: SealedColumn = isOnePass(term, state) ? { path, isConcatenated: true } : { path };
  if (term.kind === "read") {
    const container = wholeField(term.cell, state);
    return container === undefined ? undefined : { column, ...container };
  }
  const items = entryItems(term, state);
  if (items === undefined) return undefined;
  const holdsKey = (item: EntryItem, at: readonly string[]): boolean =>
    keysIn(item, state).some((key) => samePath(key.path, at));
  const only = onlyItem(items);
  // A map, set or record iterates in the order of the list that it is built from.
  const byKey = only === undefined ? sortOf(term) && "several" : orderOf(term, only, state);
  const sorting = typeof byKey === "string" && sortsTexts(term, items, state) ? BY_TEXT : byKey;
  const ordered =
    typeof sorting === "object"
      ? { column: { path, ...sorting.merge }, sortedBy: sorting.sortedBy }
      : { column, ...(sorting && { sortBlocker: sorting }) };
  const kind = comprehensionOf(term)?.kind ?? "array";
  if (kind === "array") {
    const isKey = (at: readonly string[]): boolean => only !== undefined && holdsKey(only, at);
    return { ...ordered, isList: true, isKey };
  }
  // Sets can be merged by union whatever their elements are. Maps can only if no two partitions have the same key.
  if (kind === "set") return { ...ordered, ...SET };
  const fields = new Set(items.flatMap(({ source }) => cellsRead(source).map(({ field }) => field)));
  return fields.size === 1 && items.every((item) => holdsKey(item, ["0"])) ? { ...ordered, ...MAP } : undefined;
}

/**
 * Tests whether a collection follows the entries of one field that may have any order. Concatenating the fragments of
 * `[...a.values(), ...b.values()]` would interleave the two fields.
 */
function isOnePass(term: Term, { role, fields, isAnyOrder }: PartitionedState): boolean {
  const [item, second] = comprehensionOf(term)?.items ?? [];
  const source = second === undefined && item?.sorted.length === 0 ? item.loops[0]?.of : term;
  if (isAnyOrder !== true || source?.kind !== "read" || !isWhole(source.cell)) return false;
  return fields.has(source.cell.field) && findStateField(role, source.cell.field)?.copying?.isMapOrSet === true;
}

const BY_TEXT = { merge: { order: "(a: string, b: string) => (a < b ? -1 : Number(a > b))" }, sortedBy: [] } as const;

/**
 * Tests for a list of strings in the default order. Two of them tie only if they are equal, so the order needs no key.
 */
function sortsTexts(term: Term, items: readonly EntryItem[], state: PartitionedState): boolean {
  const sort = sortOf(term);
  return sort !== undefined && sort.comparison === undefined && items.every(({ element }) => isText(state, element));
}

/** Returns the item of a collection that has at most one element per entry. */
function onlyItem([item, second]: readonly EntryItem[]): EntryItem | undefined {
  return second === undefined && item?.loops.length === 1 ? item : undefined;
}

function wholeField(cell: Cell, { role, fields }: PartitionedState): Omit<Seal, "column" | "term"> | undefined {
  const shape = fields.has(cell.field) ? shapeOf(role, cell.field) : undefined;
  const readsAllEntries = isWhole(cell) && (cell.aspect === "value" || cell.aspect === "order");
  if (!readsAllEntries || shape === undefined || "lattice" in shape) return undefined;
  if (shape.kind === "set") return SET;
  return shape.kind === "map" ? MAP : undefined;
}

/**
 * Returns the source text of a comparator that restores the order of a collection. The comparator that last sorted it
 * must be a total order, which ends with the key of an entry, and the elements must still hold the values that it
 * compares.
 */
function orderOf(
  term: Term,
  item: EntryItem,
  state: PartitionedState,
): { readonly merge: Omit<SealedColumn, "path">; readonly sortedBy: readonly Cell[] } | Seal["sortBlocker"] {
  const [sorted = term, again] = sortOf(term) === undefined ? item.sorted : [];
  const sort = again === undefined ? sortOf(sorted) : undefined;
  if (sort === undefined) return undefined;
  const isKey = (column: Term): boolean => isOwnKey(column, item.source, state);
  const order = sortOrder(state, sort, isKey);
  if (order === undefined) {
    if (sort.comparison === undefined) return "ties";
    if (findTotalOrder(sort.comparison, (column) => isKey(asRead(state.role, column))) !== undefined)
      return "incomparable";
    return findTotalOrder(sort.comparison, () => true) === undefined ? "unreadable" : "ties";
  }
  const columns = order.flatMap((column) => {
    const date = dateOf(column.term);
    const name = nameTerm(date ?? column.term, []);
    const isSame = (part: Term): boolean => nameTerm(date === undefined ? part : asValue(part), []) === name;
    const holders = isKey(column.term) ? keysIn(item, state) : partsOf(item.element, isSame, state);
    const holder = holders.find((candidate) => isSame(candidate.term)) ?? holders[0];
    return holder === undefined
      ? []
      : [{ ...column, path: holder.path, type: date === undefined ? column.type : "Date" }];
  });
  if (columns.length < order.length) return "dropped";
  const tests = columns.map(({ path, type, isSubtracted, isDescending }, i) => {
    const steps = path.map((name) => (isIdentifier(name) ? `.${name}` : `[${propertyText(name)}]`));
    const access = steps.join("") + (type === "Date" ? ".getTime()" : "");
    const [low, high] = isDescending ? [`b${access}`, `a${access}`] : [`a${access}`, `b${access}`];
    const isLast = i === columns.length - 1;
    // The keys of a record reach the merge as strings, which only a subtraction compares as numbers.
    if (isSubtracted || (isLast && type === "number")) return `${low} - ${high}`;
    return isLast ? `(${low} < ${high} ? -1 : 1)` : `(${low} < ${high} ? -1 : Number(${low} > ${high}))`;
  });
  const type = typeText(columns);
  const sortedBy = order.flatMap((column) => (isKey(column.term) ? [] : cellsRead(column.term)));
  return {
    merge: {
      order: `(a: ${type}, b: ${type}) => ${tests.join(" || ")}`,
      ...(columns.some((column) => column.type === "number") && { comparesNumbers: true }),
    },
    sortedBy: sortedBy.filter((cell) => !isWhole(cell)),
  };
}

/**
 * Takes the order from a seal unless the message holds the values that the sort compared. Two reads of one cell agree
 * only if no write lies between them. An entry that is listed by reference is read again by the send, and shows the
 * changes inside it.
 */
export function withCurrentOrder(
  { effects, reads }: HandlerBody,
  send: Pick<SendEffect, "id" | "span" | "reads" | "iterations">,
  seal: Seal,
): Seal {
  const { sortedBy = [], column, term } = seal;
  const listed = cellsRead(term).map((cell) => reads.find((read) => read.cell === cell) ?? { cell, span: send.span });
  const isBetween = ({ id, cell: { field } }: WriteEffect, accesses: readonly Access[]): boolean => {
    const own = accesses.filter(({ cell }) => cell.field === field && !isWhole(cell));
    return own.some(({ after = 0 }) => after <= id) && own.some(({ after = send.id }) => after > id);
  };
  const changesComparedValue = (write: WriteEffect): boolean => {
    if (!sortedBy.some((cell) => mayOverlap(cell, write.cell))) return false;
    const sharesLoopWithSend = write.iterations?.some((loop) => send.iterations?.includes(loop) === true) === true;
    return sharesLoopWithSend || isBetween(write, write.cell.keys.length > 1 ? [...listed, ...send.reads] : listed);
  };
  const writes = effects.filter((effect) => effect.kind === "write");
  const isChanged = writes.some(changesComparedValue);
  // An entry that the handler itself inserts comes last in the original, and not last in its fragment.
  const inserts = ({ cell: { field, keys }, operation }: WriteEffect): boolean =>
    keys.length === 1 && operation !== "delete" && listed.some(({ cell }) => cell.field === field);
  if (column.isConcatenated && writes.some(inserts)) return { ...seal, column: { path: column.path } };
  return isChanged ? { ...seal, column: { path: column.path }, sortBlocker: "changed" } : seal;
}

/**
 * Finds a send that may seal a collection around a column of a message. Each fragment would have its own value of the
 * column. The result does not depend on the sender's plan.
 */
export function findSealAround(protocol: Protocol, handler: Handler, path: readonly string[]): SendEffect | undefined {
  const sealsAround = (role: Role, term: Term | undefined, [name, ...rest]: readonly string[]): boolean => {
    if (term === undefined || name === undefined) return false;
    if (term.kind === "record") return sealsAround(role, columnOf(term, name), rest);
    const isCollection =
      term.kind === "read" ? isWhole(term.cell) : (comprehensionOf(term) ?? sortOf(term)) !== undefined;
    const isEntries = (cell: Cell): boolean =>
      isWhole(cell) && ["map", "set"].includes(shapeOf(role, cell.field)?.kind ?? "");
    return isCollection && cellsRead(term).some(isEntries);
  };
  const reaches = (send: SendEffect): boolean =>
    receiversOf(protocol, undefined, send).some(({ role, name }) => role === handler.role && name === handler.name);
  return protocol.roles.flatMap((role) =>
    role.handlers.flatMap(sendsIn).filter((send) => sealsAround(role, send.payload, path) && reaches(send)),
  )[0];
}

function typeText(columns: readonly { readonly path: readonly string[]; readonly type: string }[]): string {
  const whole = columns.find(({ path }) => path.length === 0);
  if (whole !== undefined) return whole.type;
  const properties = [...new Set(columns.flatMap(({ path }) => path.slice(0, 1)))].map((name) => {
    const inside = columns
      .filter(({ path }) => path[0] === name)
      .map((column) => ({ ...column, path: column.path.slice(1) }));
    return `readonly ${propertyText(name)}: ${typeText(inside)}`;
  });
  return `{ ${properties.join("; ")} }`;
}

function propertyText(name: string): string {
  return isIdentifier(name) || /^(0|[1-9]\d{0,8})$/.test(name) ? name : JSON.stringify(name);
}

function isIdentifier(name: string): boolean {
  return /^[A-Za-z_$][\w$]*$/.test(name);
}

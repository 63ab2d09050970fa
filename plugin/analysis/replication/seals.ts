/**
 * A seal is a payload column that lists the entries of a partitioned field. Each partition sends its own entries, and
 * the receiver's runtime merges them: it concatenates lists and takes the union of maps, sets and records.
 */
import { comprehensionOf, sortOf } from "../../model/comprehension.ts";
import type { SealedColumn } from "../../model/component.ts";
import { cellsRead, termsWithin, type Cell, type Term } from "../../model/term.ts";
import { entryItems, isOwnKey, keysIn, type EntryItem } from "./entryLists.ts";
import { dependsOnPartitioned, isWhole, shapeOf, type ExactState } from "./partitionedState.ts";

export interface Seal {
  readonly column: SealedColumn;
  /** False for maps, sets and records, whose elements are identified by key rather than by position. */
  readonly isList: boolean;
  /** Tests whether each element holds the key of its entry, and is therefore unique, at this path. */
  readonly isKey: (path: readonly string[]) => boolean;
}

/** A column that depends on partitioned state but is not a union over the partitions. */
export interface UnsealableColumn {
  readonly path: readonly string[];
  readonly term: Term;
}

/** Classifies the columns of a payload that depend on partitioned state. */
export function findSeals(
  payload: Term,
  state: ExactState,
): { readonly seals: readonly Seal[]; readonly others: readonly UnsealableColumn[] } {
  const found = sealsIn(payload, [], state);
  return {
    seals: found.flatMap((one) => ("column" in one ? [one] : [])),
    others: found.flatMap((one) => ("term" in one ? [one] : [])),
  };
}

function sealsIn(term: Term, path: readonly string[], state: ExactState): readonly (Seal | UnsealableColumn)[] {
  if (!dependsOnPartitioned(term, state)) return [];
  if (path.length > 0) {
    const seal = sealOf(term, path, state);
    if (seal !== undefined) return [seal];
  }
  if (term.kind !== "record" || term.spreads.some((spread) => dependsOnPartitioned(spread, state)))
    return [{ path, term }];
  return Object.entries(term.fields).flatMap(([name, value]) => sealsIn(value, [...path, name], state));
}

/** The elements of a map are pairs of key and value. */
const MAP: Omit<Seal, "column"> = { isList: false, isKey: (path) => path.length === 1 && path[0] === "0" };
const SET: Omit<Seal, "column"> = { isList: false, isKey: (path) => path.length === 0 };

function sealOf(term: Term, path: readonly string[], state: ExactState): Seal | undefined {
  const column = { path };
  if (term.kind === "read") {
    const container = wholeField(term.cell, state);
    return container === undefined ? undefined : { column, ...container };
  }
  const items = entryItems(term, state);
  if (items === undefined) return undefined;
  const holdsKey = (item: EntryItem, at: readonly string[]): boolean =>
    keysIn(item, state).some((key) => key.path.length === at.length && key.path.every((name, i) => name === at[i]));
  const only = onlyItem(items);
  const order = only === undefined ? undefined : orderOf(term, only, state);
  const kind = comprehensionOf(term)?.kind ?? "array";
  if (kind === "array") {
    const isKey = (at: readonly string[]): boolean => only !== undefined && holdsKey(only, at);
    return { column: order === undefined ? column : { path, order }, isList: true, isKey };
  }
  // A map, set or record iterates in the order of the list that it is built from.
  const keyed: SealedColumn = order === undefined ? column : { path, order, isKeyed: true };
  // Sets can be merged by union whatever their elements are. Maps can only if no two partitions have the same key.
  if (kind === "set") return { column: keyed, ...SET };
  const fields = new Set(items.flatMap(({ source }) => cellsRead(source).map(({ field }) => field)));
  return fields.size === 1 && items.every((item) => holdsKey(item, ["0"])) ? { column: keyed, ...MAP } : undefined;
}

/** Returns the item of a collection that has at most one element per entry. */
function onlyItem([item, second]: readonly EntryItem[]): EntryItem | undefined {
  return second === undefined && item?.loops.length === 1 ? item : undefined;
}

function wholeField(cell: Cell, { role }: ExactState): Omit<Seal, "column"> | undefined {
  const shape = shapeOf(role, cell.field);
  if (
    !isWhole(cell) ||
    (cell.aspect !== "value" && cell.aspect !== "order") ||
    shape === undefined ||
    "lattice" in shape
  )
    return undefined;
  return shape.kind === "set" ? SET : shape.kind === "map" ? MAP : undefined;
}

/**
 * Returns the source text of a comparator that restores the order of a collection. The comparator that last sorted it
 * must subtract the numeric keys of entries, as in `(a, b) => a.slot - b.slot` or its reverse, and the elements must
 * still hold these keys.
 */
function orderOf(term: Term, item: EntryItem, state: ExactState): string | undefined {
  const [sorted = term, again] = sortOf(term) === undefined ? item.sorted : [];
  const comparison = again === undefined ? sortOf(sorted)?.comparison : undefined;
  if (comparison?.kind !== "pure" || comparison.name !== "-") return undefined;
  const [a, b] = comparison.args.map((side) =>
    isOwnKey(side, item.source, state) ? termsWithin(side).find((one) => one.kind === "element")?.loop : undefined,
  );
  const keys = keysIn(item, state);
  const { path } = keys.find((key) => key.term.kind === comparison.args[0]?.kind) ?? keys[0] ?? {};
  if (a === undefined || b === undefined || a === b || path === undefined) return undefined;
  const access = path.map((name) => (isIdentifier(name) ? `.${name}` : `[${propertyText(name)}]`)).join("");
  const parameters = `(a: ${typeText(path)}, b: ${typeText(path)})`;
  return a < b ? `${parameters} => a${access} - b${access}` : `${parameters} => b${access} - a${access}`;
}

function typeText([name, ...rest]: readonly string[]): string {
  return name === undefined ? "number" : `{ readonly ${propertyText(name)}: ${typeText(rest)} }`;
}

function propertyText(name: string): string {
  return isIdentifier(name) || /^(0|[1-9]\d{0,8})$/.test(name) ? name : JSON.stringify(name);
}

function isIdentifier(name: string): boolean {
  return /^[A-Za-z_$][\w$]*$/.test(name);
}

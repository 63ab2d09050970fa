/**
 * A seal is a payload column that lists the entries of a partitioned field. Each partition sends its own entries, and
 * the receiver's runtime merges them: it concatenates lists and takes the union of maps, sets and records.
 */
import type { SealedColumn } from "../../model/component.ts";
import { subterms, type Cell, type Term } from "../../model/term.ts";
import { entryList, isKeyAt, pathFrom } from "./entryLists.ts";
import { dependsOnPartitioned, isWhole, shapeOf, type PartitionedState } from "./partitionedState.ts";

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
  state: PartitionedState,
): { readonly seals: readonly Seal[]; readonly others: readonly UnsealableColumn[] } {
  const found = sealsIn(payload, [], state);
  return {
    seals: found.flatMap((one) => ("column" in one ? [one] : [])),
    others: found.flatMap((one) => ("term" in one ? [one] : [])),
  };
}

function sealsIn(term: Term, path: readonly string[], state: PartitionedState): readonly (Seal | UnsealableColumn)[] {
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

function sealOf(term: Term, path: readonly string[], state: PartitionedState): Seal | undefined {
  const column = { path };
  if (term.kind === "read") {
    const container = wholeField(term.cell, state);
    return container === undefined ? undefined : { column, ...container };
  }
  if (term.kind !== "pure") return undefined;
  // A map, set or record iterates in the order of the list that it is built from.
  const source: Term = { ...term, name: "array" };
  const keyedColumn = (): SealedColumn => {
    const order = orderOf(source, state);
    return order === undefined ? column : { path, order, isKeyed: true };
  };
  switch (term.name) {
    case "Object.fromEntries":
    case "map": {
      const list = entryList(source, state);
      return list !== undefined && isKeyAt(["0"], list, state) ? { column: keyedColumn(), ...MAP } : undefined;
    }
    case "set": {
      // Sets can be merged by union whatever their elements are.
      const list = entryList(source, state);
      return list === undefined ? undefined : { column: keyedColumn(), ...SET };
    }
    default: {
      const list = entryList(term, state);
      if (list === undefined) return undefined;
      const order = orderOf(term, state);
      return {
        column: order === undefined ? column : { path, order },
        isList: true,
        isKey: (at) => isKeyAt(at, list, state),
      };
    }
  }
}

function wholeField(cell: Cell, { role }: PartitionedState): Omit<Seal, "column"> | undefined {
  const shape = shapeOf(role, cell.field);
  if (!isWhole(cell) || cell.aspect !== "value" || shape === undefined || "lattice" in shape) return undefined;
  return shape.kind === "set" ? SET : shape.kind === "map" ? MAP : undefined;
}

/**
 * Returns the source text of the comparator that last sorted a list, if it totally orders the entries. The comparator
 * must subtract their numeric keys, as in `(a, b) => a.slot - b.slot` or its reverse.
 */
function orderOf(term: Term, state: PartitionedState): string | undefined {
  if (term.kind !== "pure") return undefined;
  const [of, comparison] = term.args;
  if (of === undefined) return undefined;
  if (term.name === "array" && comparison === undefined) return orderOf(of, state);
  if (term.name !== ".toSorted" || comparison?.kind !== "pure" || comparison.name !== "-") return undefined;
  const list = entryList(of, state);
  const [left, right] = comparison.args;
  if (list === undefined || left === undefined || right === undefined) return undefined;
  const [path, same] = [pathFrom(left, list), pathFrom(right, list)];
  const [a, b] = [loopOf(left), loopOf(right)];
  if (path === undefined || path.join() !== same?.join() || a === b || !isKeyAt(path, list, state)) return undefined;
  const access = path.map((name) => (/^\d/.test(name) ? `[${name}]` : `.${name}`)).join("");
  const parameters = `(a: ${typeText(path)}, b: ${typeText(path)})`;
  return a < b ? `${parameters} => a${access} - b${access}` : `${parameters} => b${access} - a${access}`;
}

/** Identifies the comparator parameter that a term uses. The first parameter has the smaller number. */
function loopOf(term: Term): number {
  return term.kind === "element" ? term.loop : Math.max(...subterms(term).map(loopOf));
}

function typeText([name, ...rest]: readonly string[]): string {
  return name === undefined ? "number" : `{ readonly ${name}: ${typeText(rest)} }`;
}

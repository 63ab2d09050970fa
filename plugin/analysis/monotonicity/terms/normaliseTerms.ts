/**
 * Gives terms normal forms, and canonical names by which a proof can compare the terms of different handlers.
 *
 *     @On() pay(m: { id: string }) { this.done.add(`${m.id}!`); }
 *     @On() pack(m: { order: string }) { this.done.add(`${m.order}!`); }
 *
 * With `m.id` and `m.order` both bound to the key, these two elements get the same name. Likewise,
 * `[...this.done].length` is simplified to `this.done.size`. An opaque term gets a name of its own, so no proof relies
 * on it.
 */
import { comprehensionOf } from "../../../model/comprehension.ts";
import { operatorId } from "../../../model/operator.ts";
import { termSignature } from "../../../model/printTerm.ts";
import {
  argumentsOf,
  cellsRead,
  dependsOnAnything,
  mapSubterms,
  memoise,
  sameTerm,
  sameTerms,
  serialOf,
  subterms,
  termsWithin,
  type Cell,
  type PureTerm,
  type Term,
} from "../../../model/term.ts";

export function readsState(term: Term): boolean {
  return cellsRead(term).length > 0 || dependsOnAnything(term);
}

/** Tests whether a term consists of constants and configuration, and so is equal in all activations of a node. */
export const isFixed = memoise((term): boolean => FIXED_KINDS.has(term.kind) && subterms(term).every(isFixed));

const FIXED_KINDS = new Set<Term["kind"]>(["literal", "self", "configuration", "element", "pure", "record"]);

/** Rewrites a term to the equivalent form that the analysis matches. Reads keep the identity of their cell objects. */
export const simplify = memoise((term): Term => {
  if (term.kind === "read" || term.kind === "opaque") return term;
  const simplified = mapSubterms(term, simplify);
  return simplified.kind === "pure" ? simplifyCall(simplified) : simplified;
});

function simplifyCall(term: PureTerm): Term {
  const [first, second, third] = term.args;
  switch (term.op) {
    case "?:":
      if (second !== undefined && third !== undefined) {
        // A collection is always truthy, so the undefined branch is never taken.
        if (first !== undefined && comprehensionOf(first) !== undefined && isUndefined(third)) return second;
        if (sameTerm(second, third)) return second;
      }
      return term;
    case ".length":
      return (first === undefined ? undefined : sizeOf(first)) ?? term;
    default:
      return term;
  }
}

export function isUndefined(term: Term | undefined): boolean {
  return term?.kind === "literal" && (term.value === undefined || term.value === null);
}

/** Rewrites `[...set].length` and `Object.keys(entries).length` as reads of the size, which do not observe order. */
function sizeOf(term: Term): Term | undefined {
  const list = comprehensionOf(term);
  const [item, second] = list?.kind === "array" ? list.items : [];
  if (item === undefined || second !== undefined || item.conditions.length > 0) return undefined;
  const [loop, inner] = item.loops;
  if (loop?.of.kind !== "read" || inner !== undefined || !["order", "entries"].includes(loop.of.cell.aspect))
    return undefined;
  const cell: Cell = { ...loop.of.cell, aspect: "size" };
  listings.set(cell, loop.of.cell);
  return { kind: "read", cell };
}

const listings = new WeakMap<Cell, Cell>();

/**
 * Returns the cell that the handler reads to learn this one. A size may be that of a list which it has copied earlier.
 */
export function sourceOf(cell: Cell): Cell {
  return listings.get(cell) ?? cell;
}

/**
 * Tests whether a quantifier encloses another one over the same collection. A term does not say which of the two binds
 * a variable, so its name could equal that of a term with the variables swapped.
 */
export const hasAmbiguousVariables = memoise((term): boolean => {
  const listOf = (quantifier: Term): Term | undefined => argumentsOf(quantifier, ".some")[0];
  const list = listOf(term);
  if (list === undefined) return false;
  const inCondition = subterms(term)
    .slice(1)
    .flatMap((part) => termsWithin(part));
  const inner = inCondition.flatMap((part) => listOf(part) ?? []);
  return inner.some((other) => nameTerm(other, []) === nameTerm(list, []));
});

const MAX_NAME_LENGTH = 4000;

/** A canonical name that replaces every occurrence of a term. */
export interface TermSubstitution {
  readonly term: Term;
  readonly name: string;
}

/**
 * Returns a string that is equal for terms that are equal up to their bindings: `m.id` in one handler and `m.ballot.id`
 * in another may both be the key. Loops are numbered by first occurrence. An opaque term has the name of no other.
 */
export function nameTerm(term: Term, bindings: readonly TermSubstitution[]): string {
  const loops: number[] = [];
  const name = memoise((part): string => {
    const text = spell(part);
    // Shared subterms can make a name exponentially long. Such a term is equal only to itself.
    const context = [part, ...bindings.map((binding) => binding.term)];
    return text.length <= MAX_NAME_LENGTH && !hasAmbiguousVariables(part)
      ? text
      : `term ${context.map(serialOf).join()}`;
  });
  const spell = (part: Term): string => {
    const bound = bindings.find((binding) => sameTerm(binding.term, part));
    if (bound !== undefined) return bound.name;
    switch (part.kind) {
      case "literal":
        return Object.is(part.value, -0) ? "-0" : termSignature(part);
      case "payload": {
        // Two handlers may bind the columns of one object to different keys, or to different segments of a key.
        const columns = bindings.flatMap(({ term: column, name: key }) =>
          column.kind === "payload" && part.path.every((step, i) => step === column.path[i])
            ? ` with ${JSON.stringify(column.path)}=${key}`
            : [],
        );
        return `payload${JSON.stringify(part.path)}${columns.sort().join("")}`;
      }
      case "sender":
      case "timerKey":
      case "self":
        return part.kind;
      case "configuration":
        return `this.${part.field}:${part.path}`;
      case "element": {
        const known = loops.indexOf(part.loop);
        const position = known < 0 ? loops.push(part.loop) - 1 : known;
        return `each${String(position)}(${name(part.of)})`;
      }
      case "read":
        return nameCellBy(part.cell, name);
      case "pure":
        return `${operatorId(part)}(${part.args.map(name).join(",")})`;
      case "record": {
        // Property order matters, because a receiver can observe it by iterating.
        const fields = Object.entries(part.fields).map(
          ([field, value]) => `${/^\w+$/.test(field) ? field : JSON.stringify(field)}:${name(value)}`,
        );
        return `{${[...part.spreads.map((spread) => `...${name(spread)}`), ...fields].join(",")}}`;
      }
      case "opaque":
        return `opaque ${String(serialOf(part))}`;
    }
  };
  return name(term);
}

export function nameCell(cell: Cell): string {
  return nameCellBy(cell, (key) => nameTerm(key, []));
}

function nameCellBy(cell: Cell, name: (key: Term) => string): string {
  return `${cell.aspect} of ${cell.field}${cell.keys.map((key) => `[${name(key)}]`).join("")}`;
}

/** A cell without the aspect of it that is accessed. */
export type CellAddress = Pick<Cell, "field" | "keys">;

/** Tests whether two cells must be the same within one activation, ignoring their aspects. */
export function isSameCell(a: CellAddress, b: CellAddress): boolean {
  return a.field === b.field && sameTerms(a.keys, b.keys);
}

/** Tests whether a cell must be `outer`, or lie inside it, within one activation. */
export function isWithinCell({ field, keys }: CellAddress, outer: CellAddress): boolean {
  return isSameCell({ field, keys: keys.slice(0, outer.keys.length) }, outer);
}

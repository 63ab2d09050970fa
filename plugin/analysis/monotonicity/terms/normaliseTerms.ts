/** Normal forms for terms, and canonical names that make the terms of different handlers comparable. */
import { comprehensionOf } from "../../../model/comprehension.ts";
import {
  cellsRead,
  dependsOnAnything,
  memoise,
  sameTerm,
  serialOf,
  subterms,
  termsWithin,
  type Cell,
  type Term,
} from "../../../model/term.ts";

export function readsState(term: Term): boolean {
  return cellsRead(term).length > 0 || dependsOnAnything(term);
}

/** Tests whether a term consists of constants and configuration, and so is equal in all activations of a node. */
export const isFixed = memoise((term): boolean => {
  switch (term.kind) {
    case "literal":
    case "self":
    case "configuration":
      return true;
    case "payload":
    case "sender":
    case "timerKey":
    case "read":
    case "opaque":
      return false;
    case "element":
    case "pure":
    case "record":
      return subterms(term).every(isFixed);
  }
});

/** Rewrites a term to the equivalent form that the analysis matches. Reads keep the identity of their cell objects. */
export const simplify = memoise((term): Term => {
  switch (term.kind) {
    case "pure": {
      const args = term.args.map(simplify);
      const changed = args.some((arg, i) => arg !== term.args[i]);
      return simplifyCall(changed ? { ...term, args } : term);
    }
    case "record":
      return {
        ...term,
        spreads: term.spreads.map(simplify),
        fields: Object.fromEntries(Object.entries(term.fields).map(([name, value]) => [name, simplify(value)])),
      };
    case "element":
      return { ...term, of: simplify(term.of) };
    case "literal":
    case "payload":
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
    case "read":
    case "opaque":
      return term;
  }
});

function simplifyCall(term: Extract<Term, { kind: "pure" }>): Term {
  const [first, second, third] = term.args;
  switch (term.name) {
    case "?:":
      if (second !== undefined && third !== undefined) {
        // A collection is always truthy, so the undefined branch is never taken.
        if (first !== undefined && comprehensionOf(first) !== undefined && isUndefined(third)) return second;
        if (sameTerm(second, third)) return second;
      }
      return term;
    case "Math.max":
      return { ...term, args: term.args.flatMap(spreadOut) };
    case ".length":
      return (first === undefined ? undefined : sizeOf(first)) ?? term;
    default:
      return term;
  }
}

/** Rewrites the argument `...[a, ...list]` as `a, ...list`. */
function spreadOut(argument: Term): readonly Term[] {
  const [list] = argument.kind === "pure" && argument.name === "..." ? argument.args : [];
  const items = (list && comprehensionOf(list)?.items) ?? [];
  const args = items.flatMap(({ element, loops: [loop, inner], conditions }) => {
    if (conditions.length > 0 || inner !== undefined || argument.kind !== "pure") return [];
    return loop === undefined ? [element] : sameTerm(loop, element) ? [{ ...argument, args: [loop.of] }] : [];
  });
  const isArray = list?.kind === "pure" && list.name === "array";
  return isArray && args.length > 0 && args.length === items.length ? args : [argument];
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
  const listOf = (one: Term): Term | undefined =>
    one.kind === "pure" && one.name === ".some" ? one.args[0] : undefined;
  const list = listOf(term);
  if (list === undefined) return false;
  const inner = subterms(term)
    .slice(1)
    .flatMap((part) => termsWithin(part))
    .flatMap((one) => listOf(one) ?? []);
  return inner.some((other) => nameTerm(other, []) === nameTerm(list, []));
});

const MAX_NAME_LENGTH = 4000;

/** A canonical name that replaces every occurrence of a term. */
export interface Binding {
  readonly term: Term;
  readonly name: string;
}

/**
 * Returns a string that is equal for terms that are equal up to their bindings: `m.id` in one handler and `m.ballot.id`
 * in another may both be the key. Loops are numbered by first occurrence. An opaque term has the name of no other.
 */
export function nameTerm(term: Term, bindings: readonly Binding[]): string {
  const loops: number[] = [];
  const name = memoise((one): string => {
    const text = spell(one);
    // Shared subterms can make a name exponentially long. Such a term is equal only to itself.
    const context = [one, ...bindings.map((binding) => binding.term)];
    return text.length <= MAX_NAME_LENGTH && !hasAmbiguousVariables(one)
      ? text
      : `term ${context.map(serialOf).join()}`;
  });
  const spell = (one: Term): string => {
    const bound = bindings.find((binding) => sameTerm(binding.term, one));
    if (bound !== undefined) return bound.name;
    switch (one.kind) {
      case "literal":
        if (typeof one.value === "object" && one.value !== null) return `${one.value.bigint}n`;
        return typeof one.value === "string"
          ? JSON.stringify(one.value)
          : Object.is(one.value, -0)
            ? "-0"
            : String(one.value);
      case "payload": {
        // Two handlers may bind the columns of one object to different keys, or to different segments of a key.
        const columns = bindings.flatMap(({ term: column, name: key }) =>
          column.kind === "payload" && one.path.every((part, i) => part === column.path[i])
            ? ` with ${JSON.stringify(column.path)}=${key}`
            : [],
        );
        return `payload${JSON.stringify(one.path)}${columns.sort().join("")}`;
      }
      case "sender":
      case "timerKey":
      case "self":
        return one.kind;
      case "configuration":
        return `this.${one.field}:${one.path}`;
      case "element": {
        const known = loops.indexOf(one.loop);
        const position = known < 0 ? loops.push(one.loop) - 1 : known;
        return `each${String(position)}(${name(one.of)})`;
      }
      case "read":
        return nameCellBy(one.cell, name);
      case "pure":
        return `${one.name}(${one.args.map(name).join(",")})`;
      case "record": {
        // Property order matters, because a receiver can observe it by iterating.
        const fields = Object.entries(one.fields).map(
          ([field, value]) => `${/^\w+$/.test(field) ? field : JSON.stringify(field)}:${name(value)}`,
        );
        return `{${[...one.spreads.map((spread) => `...${name(spread)}`), ...fields].join(",")}}`;
      }
      case "opaque":
        return `opaque ${String(serialOf(one))}`;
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

/** Tests whether two key lists of one handler must be equal. */
export function sameKeys(a: readonly Term[], b: readonly Term[]): boolean {
  return a.length === b.length && a.every((key, i) => sameTerm(key, b[i] as Term));
}

/** Tests whether two cells must be the same within one activation, ignoring their aspects. */
export function isSamePlace(a: Pick<Cell, "field" | "keys">, b: Pick<Cell, "field" | "keys">): boolean {
  return a.field === b.field && sameKeys(a.keys, b.keys);
}

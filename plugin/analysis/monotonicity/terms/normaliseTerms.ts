/** Normal forms for terms, and canonical names that make the terms of different handlers comparable. */
import {
  cellsRead,
  dependsOnAnything,
  sameTerm,
  serialOf,
  subterms,
  type Cell,
  type Term,
} from "../../../model/term.ts";

export function readsState(term: Term): boolean {
  return cellsRead(term).length > 0 || dependsOnAnything(term);
}

/** Tests whether a term consists of constants and configuration, and so is equal in all activations of a node. */
export function isFixed(term: Term): boolean {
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
}

/** Rewrites a term to the equivalent form that the analysis matches. Reads keep the identity of their cell objects. */
export function simplify(term: Term): Term {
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
}

function simplifyCall(term: Extract<Term, { kind: "pure" }>): Term {
  const [first, second, third] = term.args;
  switch (term.name) {
    case "?:":
      if (second !== undefined && third !== undefined) {
        // A list is always truthy, so the undefined branch is never taken.
        if (first !== undefined && isList(first) && isUndefined(third)) return second;
        if (sameTerm(second, third)) return second;
      }
      return term;
    case "array":
      // `[...peers]` has the same members as `peers`.
      return term.args.length === 2 && first?.kind === "element" && second?.kind === "configuration" ? second : term;
    case ".length":
      return (first === undefined ? undefined : sizeOf(first)) ?? term;
    default:
      return term;
  }
}

function isList(term: Term): boolean {
  return term.kind === "configuration" || (term.kind === "pure" && term.name === "array");
}

export function isUndefined(term: Term | undefined): boolean {
  return term?.kind === "literal" && (term.value === undefined || term.value === null);
}

/** Returns the collection that a list was copied from. */
function withoutCopies(term: Term): Term {
  const [only, ...others] = term.kind === "pure" ? term.args : [];
  const copies = ["array", "Array.from", ".keys", ".values", "Object.keys", "Object.values", "Object.entries"];
  return term.kind === "pure" && copies.includes(term.name) && only !== undefined && others.length === 0
    ? withoutCopies(only)
    : term;
}

/** Rewrites `[...set].length` and `Object.keys(entries).length` as reads of the size, which do not observe order. */
function sizeOf(term: Term): Term | undefined {
  const whole = withoutCopies(term);
  if (whole === term || whole.kind !== "read" || whole.cell.aspect !== "order") return undefined;
  return { kind: "read", cell: { ...whole.cell, aspect: "size" } };
}

/** A canonical name that replaces every occurrence of a term. */
export interface Binding {
  readonly term: Term;
  readonly name: string;
}

/**
 * Returns a string that is equal for terms that are equal up to their bindings: `m.id` in one handler and `m.ballot.id`
 * in another may both be the key. Loops are numbered by first occurrence.
 */
export function nameTerm(term: Term, bindings: readonly Binding[]): string {
  const loops: number[] = [];
  const name = (one: Term): string => {
    const bound = bindings.find((binding) => sameTerm(binding.term, one));
    if (bound !== undefined) return bound.name;
    switch (one.kind) {
      case "literal":
        if (typeof one.value === "object" && one.value !== null) return `${one.value.bigint}n`;
        return one.value === undefined ? "undefined" : Object.is(one.value, -0) ? "-0" : JSON.stringify(one.value);
      case "payload":
        return `payload${JSON.stringify(one.path)}`;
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
        const fields = Object.entries(one.fields).map(([field, value]) => `${field}:${name(value)}`);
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

/**
 * Terms say where a value comes from. They are the counterpart of the attributes and functions in the paper's rules:
 * equal terms in one activation denote equal values, which is all that the rules may rely on. In
 *
 *     @On() add(m: { id: string; n: number }) { this.totals.set(m.id, (this.totals.get(m.id) ?? 0) + m.n); }
 *
 * `m.id` is a `payload` term, `this.totals.get(m.id)` is a `read` of the cell `totals[m.id]`, and the new value is a
 * `pure` term: `+` of `??` and `m.n`.
 */
import { samePath } from "./lists.ts";
import { cached } from "./lookUp.ts";
import { isOneOf, propertyName, sameOperator, type Operator, type SimpleOperator } from "./operator.ts";
import type { Reason } from "./reason.ts";
import type { Span } from "./span.ts";

/** The types whose values are compared by value rather than by identity. */
export type Primitive = "string" | "number" | "bigint" | "boolean";

/** A value, by its provenance within one activation. */
export type Term =
  | {
      readonly kind: "literal";
      readonly value: string | number | boolean | null | undefined | { readonly bigint: string };
    }
  /** A column of the message that started the activation; the empty path is the whole payload. */
  | {
      readonly kind: "payload";
      readonly path: readonly string[];
      /** The column is a value that the upstream component computed and added to a forward. */
      readonly forwarded?: true;
    }
  /** `from.id`, the logical id of the sender. */
  | { readonly kind: "sender" }
  /** The key of the one-shot timer that started the activation. */
  | { readonly kind: "timerKey" }
  /** `self.id`. The same in every component and partition of a node, different between nodes. */
  | { readonly kind: "self" }
  /** A value that is constant during a run: membership, or a field that no handler writes. */
  | {
      readonly kind: "configuration";
      readonly field: string;
      /** The source text. */
      readonly path: string;
      /** The primitive type of the value, if it is certainly present. */
      readonly gives?: Primitive;
      /** The value is the size or length of a collection, so it is never negative. */
      readonly isCount?: true;
    }
  /**
   * A loop variable, or the parameter of a per-element callback. See comprehension.ts. Each loop has its own `loop`
   * number. These numbers and the `iterations` of effects come from one counter: an iteration's number is greater than
   * that of its own variable, and less than those of the variables of nested loops.
   */
  | { readonly kind: "element"; readonly loop: number; readonly of: Term }
  /** A value read from the node's mutable state. `gives` is its primitive type when it is present. */
  | { readonly kind: "read"; readonly cell: Cell; readonly gives?: Primitive }
  /** A deterministic function of its arguments and of nothing else. */
  | {
      readonly kind: "pure";
      readonly op: Operator;
      readonly args: readonly Term[];
      /** Distinct arguments have distinct results. */
      readonly injective: boolean;
      /**
       * The body of a one-argument module function, if a term can express it. The whole payload represents the
       * argument.
       */
      readonly means?: Term;
      /** The text that users see instead of the operator and arguments. Set on terms that an analysis invents. */
      readonly display?: string;
      /** The result type of a module function, if known. */
      readonly gives?: Primitive;
      /**
       * The code at which a module function may fail for some values of its arguments, even if guards exclude them at this
       * call.
       */
      readonly failsAt?: Span;
      /**
       * A call that ends for the messages of the handler that makes it, but may not end for other arguments of the same
       * kinds.
       */
      readonly partialAt?: Span;
      /** For a message that the handler's guard or types exclude, the result may have another type than `gives`. */
      readonly givesOthers?: true;
      /**
       * The types of the arguments for which a module function was analysed. Set only in a function that maps the key
       * of an entry to its routing key.
       */
      readonly takes?: readonly (Primitive | "unknown")[];
    }
  /** An object literal; `spreads` come first and are overridden by `fields`. */
  | { readonly kind: "record"; readonly spreads: readonly Term[]; readonly fields: { readonly [name: string]: Term } }
  /**
   * A deterministic function of `inputs`, its data and control dependences, that no other term expresses. Without
   * `inputs`, it may depend on anything. `id` is unique within one handler's body, where one object represents the
   * term. It equals only itself, and only within one loop iteration.
   */
  | {
      readonly kind: "opaque";
      readonly id: number;
      readonly inputs: readonly Term[] | undefined;
      readonly why: Reason;
      readonly span: Span;
      /**
       * Set if the term is exactly the result of one call of the clock or of a random source. It then has no `inputs`.
       */
      readonly input?: Input;
    };

export type PureTerm = Extract<Term, { readonly kind: "pure" }>;

export function pure(op: Operator, ...args: readonly Term[]): PureTerm {
  return { kind: "pure", op, args, injective: false };
}

export function literal(value: LiteralValue): Term {
  return { kind: "literal", value };
}

/** Returns the arguments of a term if it applies one of these operators, and otherwise none. */
export function argumentsOf(term: Term | undefined, ...operators: readonly SimpleOperator[]): readonly Term[] {
  return term?.kind === "pure" && isOneOf(term.op, operators) ? term.args : [];
}

/** Returns `a` if a term is `a.property`. */
export function ownerOf(term: Term, property: string): Term | undefined {
  return term.kind === "pure" && propertyName(term.op) === property ? term.args[0] : undefined;
}

/** A value that an activation takes from its host, which records it for replays. */
export interface Input {
  /** No analysis assumes that two readings of the clock agree. Each draw is a new value. */
  readonly source: "clock" | "random" | "environment";
  /** The function, as authors write it: `Date.now`, `new Date`, `Math.random`, `randomUUID`. */
  readonly name: string;
  /** The least number of random bits in the value. Zero for the clock, and for a length that is not constant. */
  readonly bits: number;
  /** The type of the value, unless that is an object. */
  readonly gives?: Primitive;
}

/** Tests for the time of day. The origin of `performance.now()` differs between processes, and after a restart. */
export function isWallClock(input: Input | undefined): boolean {
  return input?.source === "clock" && input.name !== "performance.now";
}

/** The property of a location that an access observes or changes. */
export type Aspect =
  | "value"
  /** Membership: `map.has(k)`, `set.has(x)`. */
  | "has"
  | "size"
  /** All entries, in a way that does not depend on their order. */
  | "entries"
  /** All entries, in a way that may depend on their order. */
  | "order";

/**
 * A location in a node's mutable state: a field and a path of keys. For example, `votes` keyed by the column `id` is
 * one cell per ballot. A cell without keys is the whole field.
 */
export interface Cell {
  readonly field: string;
  readonly keys: readonly Term[];
  readonly aspect: Aspect;
}

/**
 * Tests structural equality. Equal terms of one activation denote equal values. Reads and opaque terms equal
 * nothing, not even themselves.
 */
export function sameTerm(a: Term, b: Term): boolean {
  if (a.kind !== b.kind) return false;
  switch (a.kind) {
    case "literal":
      return sameLiteral(a.value, (b as typeof a).value);
    case "payload":
      return samePath(a.path, (b as typeof a).path);
    case "sender":
    case "timerKey":
    case "self":
      return true;
    case "configuration":
      return a.field === (b as typeof a).field && a.path === (b as typeof a).path;
    case "element":
      return a.loop === (b as typeof a).loop;
    case "read":
      return false; // the state may have been written between the two reads
    case "pure": {
      const other = b as typeof a;
      return sameOperator(a.op, other.op) && sameTerms(a.args, other.args);
    }
    case "record": {
      const other = b as typeof a;
      // A function can observe the order of the properties.
      return samePath(Object.keys(a.fields), Object.keys(other.fields)) && sameTerms(subterms(a), subterms(other));
    }
    case "opaque":
      return false;
  }
}

export function sameTerms(a: readonly Term[], b: readonly Term[]): boolean {
  return a.length === b.length && a.every((term, i) => sameTerm(term, b[i] as Term));
}

type LiteralValue = Extract<Term, { kind: "literal" }>["value"];

function sameLiteral(a: LiteralValue, b: LiteralValue): boolean {
  return isBigint(a) && isBigint(b) ? a.bigint === b.bigint : Object.is(a, b);
}

function isBigint(value: LiteralValue): value is { readonly bigint: string } {
  return typeof value === "object" && value !== null;
}

/** Returns the property name that a literal key denotes, or undefined if the key is not a literal. */
export function writtenKey(key: Term): string | undefined {
  if (key.kind !== "literal") return undefined;
  return isBigint(key.value) ? key.value.bigint : String(key.value);
}

/** Tests whether two cells may be the same, or one may enclose the other. Only literal keys are known to differ. */
export function mayOverlap(a: Cell, b: Cell): boolean {
  const differs = (key: Term, i: number): boolean => {
    const name = writtenKey(key);
    return name !== undefined && name !== (writtenKey(b.keys[i] ?? key) ?? name);
  };
  return a.field === b.field && !a.keys.some(differs);
}

/** Returns the direct subterms. */
export function subterms(term: Term): readonly Term[] {
  switch (term.kind) {
    case "literal":
    case "payload":
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
      return [];
    case "element":
      return [term.of];
    case "read":
      return term.cell.keys;
    case "pure":
      return term.args;
    case "record":
      return [...term.spreads, ...Object.values(term.fields)];
    case "opaque":
      return term.inputs ?? [];
  }
}

/** Maps the direct subterms. Returns the same object if none of them changes. */
export function mapSubterms(term: Term, map: (subterm: Term) => Term): Term {
  const before = subterms(term);
  const after = before.map((subterm) => map(subterm));
  if (after.every((subterm, i) => subterm === before[i])) return term;
  switch (term.kind) {
    case "literal":
    case "payload":
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
      return term;
    case "element":
      return { ...term, of: after[0] as Term };
    case "read":
      return { ...term, cell: { ...term.cell, keys: after } };
    case "pure":
      return { ...term, args: after };
    case "record": {
      const fields = Object.keys(term.fields).map((name, i) => [name, after[term.spreads.length + i] as Term] as const);
      return { ...term, spreads: after.slice(0, term.spreads.length), fields: Object.fromEntries(fields) };
    }
    case "opaque":
      return { ...term, inputs: after };
  }
}

/**
 * Caches a function of terms, or of other immutable objects, by identity. Terms share subterms, so a recursive function
 * without a cache may take exponential time.
 */
export function memoise<T, K extends object = Term>(compute: (term: K) => T): (term: K) => T {
  const known = new WeakMap<K, T>();
  return (term) => {
    const found = known.get(term);
    if (found !== undefined || known.has(term)) return found as T;
    const result = compute(term);
    known.set(term, result);
    return result;
  };
}

/**
 * Lists a term and its subterms at any depth in preorder, each shared term once.
 *
 * @param inside Returns the subterms to visit, so that a search can skip some.
 */
export function termsWithin(term: Term, inside: (term: Term) => readonly Term[] = subterms): readonly Term[] {
  const found = new Set<Term>();
  const pending = [term];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (found.has(next)) continue;
    found.add(next);
    const parts = inside(next);
    for (let i = parts.length - 1; i >= 0; i -= 1) pending.push(parts[i] as Term);
  }
  return [...found];
}

/** Returns every cell that a term is known to read, at any depth. See also {@link dependsOnAnything}. */
export const cellsRead = memoise((term): readonly Cell[] => {
  const reads = termsWithin(term).filter((subterm) => subterm.kind === "read");
  return [...new Set(reads.map(({ cell }) => cell))];
});

/** Tests whether a term contains an opaque term with unknown inputs, which may read any cell. */
export const dependsOnAnything = memoise((term) =>
  termsWithin(term).some((subterm) => subterm.kind === "opaque" && subterm.inputs === undefined),
);

/** Tests whether a term may have several values within one activation. */
export function mayVary(term: Term): boolean {
  return termsWithin(term).some(({ kind }) => kind === "read" || kind === "opaque" || kind === "element");
}

const serials = new WeakMap<Term, number>();
let nextSerial = 0;

/**
 * Returns a number that no other term object has. Neither the `id` nor the span of an opaque term identifies it across
 * handlers.
 */
export function serialOf(term: Term): number {
  return cached(serials, term, () => nextSerial++);
}

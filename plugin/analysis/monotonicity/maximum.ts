/**
 * Decides whether a test keeps a maximum, that is, whether the stored value is replaced exactly when the new one is
 * larger.
 *
 * Authors write this in many ways: `<`, `!(… <= …)`, ballots as tuples or objects, early returns. A comparison observes
 * only the order of its operands, so two tests are equivalent if they agree on all small values.
 */
import {
  argumentsOf,
  literal,
  sameTerm,
  sameTerms,
  subterms,
  termsWithin,
  type Cell,
  type Term,
} from "../../model/term.ts";
import { isUndefined } from "./terms/normaliseTerms.ts";
import type { Comparison, Formula } from "./terms/formula.ts";

/** One scalar of the compared value: the cell that stores it, and the candidate that may replace it. */
export interface Component {
  readonly stored: Pick<Cell, "field" | "keys">;
  readonly next: Term;
  /** The value may be missing. It could then be null, which compares as zero, or undefined, which compares as NaN. */
  readonly isOptional?: boolean;
  /** The value may be null, which a test for undefined treats as present. */
  readonly orNull?: boolean;
  /** The number of keys of the written cell. An entry with fewer keys may exist while the value is missing. */
  readonly depth?: number;
}

type Value = number | undefined;
interface Assignment {
  readonly stored: readonly Value[];
  readonly next: readonly number[];
  /** The constants that stand in for a missing stored value. */
  readonly defaults?: readonly number[];
  /**
   * Forces the result of ordering comparisons with a missing value. By default they behave as they do for undefined.
   */
  readonly whenMissing?: boolean;
  /** The entries around the written cell exist, although the value is missing. */
  readonly isEnclosed?: boolean;
}

const MAX_COMPONENTS = 3;
const DOMAIN = [0, 1, 2];

/** Identifies a maximum. Two writes commute only if they agree on it. */
export interface Maximum {
  /** The indexes of the components, most significant first. */
  readonly order: readonly number[];
  /** The candidates that are accepted while no value is stored: all, none, or those larger than the defaults. */
  readonly first: "anything" | "nothing" | "larger";
}

/**
 * Returns the maximum that `tests` implement, if they accept a candidate exactly when it is larger in some
 * lexicographic order of the components. Ties may go either way.
 */
export function findMaximum(components: readonly Component[], tests: readonly Formula[]): Maximum | undefined {
  if (components.length > MAX_COMPONENTS) return undefined;
  if (components.some(({ orNull }) => orNull === true) && tests.some(testsForUndefined)) return undefined;
  const evaluate = (assignment: Assignment): boolean | undefined =>
    both(tests.map((test) => holds(test, components, assignment)));
  const vectors = tuples(components.length);
  const order = permutations(components.map((_, i) => i)).find((order) =>
    vectors.every((stored) =>
      vectors.every((next) => {
        const sign = compareIn(order, next, stored);
        return sign === 0 ? evaluate({ stored, next }) !== undefined : evaluate({ stored, next }) === sign > 0;
      }),
    ),
  );
  if (order === undefined) return undefined;
  const stored = components.map(() => undefined);
  const begin = (
    more: Pick<Assignment, "whenMissing" | "isEnclosed">,
  ): readonly { readonly sign: number; readonly isTaken: boolean }[] =>
    vectors.flatMap((defaults) =>
      vectors.map((next) => ({
        sign: compareIn(order, next, defaults),
        isTaken: evaluate({ stored, next, defaults, ...more }) === true,
      })),
    );
  const starts = begin({});
  const dependsOn = (more: Parameters<typeof begin>[0]): boolean =>
    begin(more).some(({ isTaken }, i) => isTaken !== starts[i]?.isTaken);
  if (dependsOn({ isEnclosed: true })) return undefined;
  const isUnclear = [true, false].some((whenMissing) => dependsOn({ whenMissing }));
  if (isUnclear && components.some(({ isOptional }) => isOptional === true)) return undefined;
  if (starts.every(({ isTaken }) => isTaken)) return { order, first: "anything" };
  if (!starts.some(({ isTaken }) => isTaken)) return { order, first: "nothing" };
  const isLarger = starts.every(({ isTaken, sign }) => sign === 0 || isTaken === sign > 0);
  return isLarger ? { order, first: "larger" } : undefined;
}

/** Tests whether a formula may treat null as a present value. */
function testsForUndefined(formula: Formula): boolean {
  if (formula.kind !== "test") return formula.of.some(testsForUndefined);
  const { test } = formula;
  if (test.kind !== "compare") return test.kind === "present";
  return test.loose !== true && test.right.kind === "literal" && test.right.value === undefined;
}

function compareIn(order: readonly number[], a: readonly number[], b: readonly number[]): number {
  for (const i of order) {
    const difference = (a[i] ?? 0) - (b[i] ?? 0);
    if (difference !== 0) return difference;
  }
  return 0;
}

function tuples(length: number): readonly (readonly number[])[] {
  return length === 0 ? [[]] : tuples(length - 1).flatMap((rest) => DOMAIN.map((value) => [...rest, value]));
}

function permutations(items: readonly number[]): readonly (readonly number[])[] {
  if (items.length <= 1) return [items];
  return items.flatMap((item) => permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]));
}

function both(values: readonly (boolean | undefined)[]): boolean | undefined {
  return values.includes(undefined) ? undefined : values.every((value) => value === true);
}

function holds(formula: Formula, components: readonly Component[], assignment: Assignment): boolean | undefined {
  if (formula.kind !== "test") {
    const parts = formula.of.map((part) => holds(part, components, assignment));
    if (parts.includes(undefined)) return undefined;
    return formula.kind === "and" ? parts.every((part) => part) : parts.some((part) => part);
  }
  const { test } = formula;
  switch (test.kind) {
    case "present": {
      const [stored] = assignment.stored;
      // The test may concern a component or an object that encloses it.
      const own = components.find(({ stored: { field, keys } }) => {
        return field === test.cell.field && sameTerms(keys.slice(0, test.cell.keys.length), test.cell.keys);
      });
      if (own === undefined) return undefined;
      const isAround = test.cell.keys.length < (own.depth ?? 0);
      return (stored !== undefined || (isAround && assignment.isEnclosed === true)) !== test.negated;
    }
    case "compare": {
      const left = valueOf(test.left, components, assignment);
      const right = valueOf(test.right, components, assignment);
      if (left === undefined || right === undefined) return undefined;
      const hasMissingOperand = left.value === undefined || right.value === undefined;
      if (hasMissingOperand && test.is !== "===" && test.is !== "!==")
        return assignment.whenMissing ?? test.orMissing === true;
      return compare(left.value, test.is, right.value);
    }
    case "each":
    case "truth":
      return undefined;
  }
}

/**
 * Evaluates a term under an assignment. Returns undefined if the term is neither a component nor the literal
 * `undefined`.
 */
function valueOf(
  term: Term,
  components: readonly Component[],
  { stored, next, defaults = [] }: Assignment,
): { readonly value: Value } | undefined {
  if (term.kind === "literal" && term.value === undefined) return { value: undefined };
  const i = components.findIndex((component) => isStoredValue(term, component));
  const own = components[i];
  if (own !== undefined) return { value: stored[i] ?? (defaultOf(term, own) === undefined ? undefined : defaults[i]) };
  const j = components.findIndex((component) => sameTerm(component.next, term));
  return j < 0 ? undefined : { value: next[j] };
}

type Stored = Pick<Component, "stored"> & { readonly isOptional?: boolean; readonly orNull?: boolean };

/** Returns `d` of `stored ?? d`, or of a choice that is equivalent to it. */
function defaultOf(term: Term, { stored, isOptional, orNull }: Stored): Term | undefined {
  const [first, second, third] = term.kind === "pure" ? term.args : [];
  if (term.kind !== "pure" || first === undefined || second === undefined) return undefined;
  if (term.name === "??") return isStoredValue(first, { stored }) ? second : undefined;
  if (term.name !== "?:" || third === undefined || orNull !== false) return undefined;
  const isRead = (one: Term): boolean => one.kind === "read" && isStoredValue(one, { stored });
  const isMissing = (one?: Term): boolean => one?.kind === "literal" && one.value === undefined;
  // `(entries.get(k) ?? { n: 0 }).n`
  if (isOptional === false && isEnclosingEntry(first, stored) && isRead(second) && !isMissing(third)) return third;
  // `const { n = 0 } = this`
  const isTest = first.kind === "pure" && first.name === "===" && first.args[0] === third && isMissing(first.args[1]);
  return isTest && isRead(third) ? second : undefined;
}

/** Tests whether a term reads the stored component, possibly with a constant default. */
export function isStoredValue(term: Term, component: Stored): boolean {
  const { stored } = component;
  const fallback = defaultOf(term, component);
  if (fallback !== undefined) return isConstant(fallback);
  if (term.kind === "read") return term.cell.field === stored.field && sameTerms(term.cell.keys, stored.keys);
  const [entry, inside, otherwise] = argumentsOf(term, "?:");
  if (entry === undefined || inside === undefined || otherwise === undefined) return false;
  return (
    isEnclosingEntry(entry, stored) && sameTerm(otherwise, literal(undefined)) && isStoredValue(inside, { stored })
  );
}

/**
 * Tests whether a term reads an entry that encloses the cell, as in `entry?.n`. Any other condition may hold for only
 * some messages.
 */
function isEnclosingEntry(term: Term, stored: Component["stored"]): boolean {
  if (term.kind !== "read" || term.cell.field !== stored.field || term.cell.keys.length >= stored.keys.length)
    return false;
  return sameTerms(term.cell.keys, stored.keys.slice(0, term.cell.keys.length));
}

/**
 * Tests whether a term is a valid default that is equal in all activations: `0`, `-Infinity` or a named constant, but
 * not null, undefined or NaN.
 */
function isConstant(term: Term): boolean {
  if (term.kind === "literal") return !isUndefined(term) && !Number.isNaN(term.value);
  if (term.kind !== "pure") return term.kind === "configuration";
  const { name, args } = term;
  const isNumber = args.length === 0 || (args.length === 1 && (name === "-" || name.startsWith(".")));
  return isNumber && args.every(isConstant);
}

/** Collects the constants that stand in for missing stored components. */
export function defaultsIn(term: Term, components: readonly Stored[]): readonly Term[] {
  const own = (one: Term): readonly Term[] => components.flatMap((component) => defaultOf(one, component) ?? []);
  return termsWithin(term, (one) => (own(one).length === 0 ? subterms(one) : [])).flatMap(own);
}

function compare(left: Value, is: Comparison, right: Value): boolean {
  const [a, b] = [left ?? Number.NaN, right ?? Number.NaN];
  switch (is) {
    case "<":
      return a < b;
    case "<=":
      return a <= b;
    case ">":
      return a > b;
    case ">=":
      return a >= b;
    case "===":
      return left === right;
    case "!==":
      return left !== right;
  }
}

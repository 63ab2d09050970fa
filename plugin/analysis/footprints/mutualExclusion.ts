/**
 * Decides whether two effects of one activation are mutually exclusive, because they lie on different paths through the
 * handler.
 */
import type { Condition } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import { argumentsOf, sameTerm, type Term } from "../../model/term.ts";

/** Tests whether two guards exclude each other. Both effects must be outside loops. */
export function areMutuallyExclusive(one: readonly Condition[], other: readonly Condition[]): boolean {
  return one.some((a) => other.some((b) => areBranches(a, b) || areCases(a, b) || isDefault(a, b) || isDefault(b, a)));
}

/** Tests for the two branches of one `if`, whose condition is evaluated once. */
function areBranches(a: Condition, b: Condition): boolean {
  return a.negated !== b.negated && isSameCondition(a, b);
}

/**
 * Tests whether two conditions are the same test, ignoring negation. Equal spans are not enough, because a helper may
 * be called twice.
 */
export function isSameCondition(a: Condition, b: Condition): boolean {
  return contains(a.span, b.span) && contains(b.span, a.span) && isSameValue(a.term, b.term);
}

/** Compares terms, and identifies each read by the object identity of its cell. */
export function isSameValue(a: Term, b: Term): boolean {
  if (a.kind === "read" && b.kind === "read") return a.cell === b.cell;
  if (a.kind !== "pure" || b.kind !== "pure") return a === b || sameTerm(a, b);
  return (
    a.name === b.name &&
    a.args.length === b.args.length &&
    a.args.every((arg, i) => isSameValue(arg, b.args[i] as Term))
  );
}

/**
 * Tests for `switch` clauses or equality tests that compare one value with different constants. A clause that is
 * reached by fall-through has several constants and does not qualify.
 */
function areCases(a: Condition, b: Condition): boolean {
  const [one, other] = [caseOf(a), caseOf(b)];
  return one !== undefined && other !== undefined && sameTerm(one.of, other.of) && one.is !== other.is;
}

function caseOf({ term, negated }: Condition): { readonly of: Term; readonly is: string | number } | undefined {
  if (negated || term.kind !== "pure" || term.name !== "===") return undefined;
  const [of, is] = term.args;
  const value = is?.kind === "literal" ? is.value : undefined;
  return of !== undefined && (typeof value === "string" || typeof value === "number") ? { of, is: value } : undefined;
}

/** Tests whether the first condition is a `default` clause that excludes `clause`. */
function isDefault({ term, negated }: Condition, clause: Condition): boolean {
  if (negated || clause.negated) return false;
  const [cases] = argumentsOf(term, "!");
  return cases?.kind === "pure" && cases.name === "||" && cases.args.some((one) => sameTerm(one, clause.term));
}

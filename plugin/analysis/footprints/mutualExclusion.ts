/**
 * Decides whether two effects of one activation are mutually exclusive, because they lie on different paths through the
 * handler.
 *
 * The write and the deletion exclude each other, because one test chooses between them:
 *
 *     @On() put(m: { id: string; n: number }) { if (m.n > 0) this.rows.set(m.id, m.n); else this.rows.delete(m.id); }
 *
 * Here both may happen, because the second test reads the state again:
 *
 *     @On() touch(m: { id: string }) {
 *       if (!this.seen.has(m.id)) this.seen.add(m.id);
 *       if (this.seen.has(m.id)) this.rows.delete(m.id);
 *     }
 */
import type { Condition } from "../../model/effect.ts";
import { sameOperator } from "../../model/operator.ts";
import { isSameSpan } from "../../model/span.ts";
import { argumentsOf, sameTerm, type Term } from "../../model/term.ts";

/** Tests whether two guards exclude each other. Both effects must be outside loops. */
export function areMutuallyExclusive(guard: readonly Condition[], other: readonly Condition[]): boolean {
  return guard.some((a) => other.some((b) => areBranches(a, b) || areClausesOfSwitch(a, b)));
}

function areClausesOfSwitch(a: Condition, b: Condition): boolean {
  return areCases(a, b) || isDefault(a, b) || isDefault(b, a);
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
  return isSameSpan(a.span, b.span) && isSameValue(a.term, b.term);
}

/** Compares terms, and identifies each read by the object identity of its cell. */
export function isSameValue(a: Term, b: Term): boolean {
  if (a.kind === "read" && b.kind === "read") return a.cell === b.cell;
  if (a.kind !== "pure" || b.kind !== "pure") return a === b || sameTerm(a, b);
  return (
    sameOperator(a.op, b.op) &&
    a.args.length === b.args.length &&
    a.args.every((arg, i) => isSameValue(arg, b.args[i] as Term))
  );
}

/**
 * Tests for `switch` clauses or equality tests that compare one value with different constants. A clause that is
 * reached by fall-through has several constants and does not qualify.
 */
function areCases(a: Condition, b: Condition): boolean {
  const [first, other] = [caseOf(a), caseOf(b)];
  if (first === undefined || other === undefined) return false;
  return sameTerm(first.of, other.of) && first.is !== other.is;
}

function caseOf({ term, negated }: Condition): { readonly of: Term; readonly is: string | number } | undefined {
  if (negated || term.kind !== "pure" || term.op !== "===") return undefined;
  const [of, is] = term.args;
  const value = is?.kind === "literal" ? is.value : undefined;
  return of !== undefined && (typeof value === "string" || typeof value === "number") ? { of, is: value } : undefined;
}

/** Tests whether the first condition is a `default` clause that excludes `clause`. */
function isDefault({ term, negated }: Condition, clause: Condition): boolean {
  if (negated || clause.negated) return false;
  const [cases] = argumentsOf(term, "!");
  return cases?.kind === "pure" && cases.op === "||" && cases.args.some((test) => sameTerm(test, clause.term));
}

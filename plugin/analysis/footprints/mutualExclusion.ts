/** Effects of one activation of which only one can happen, because they are on different ways through the handler. */
import type { Condition } from "../../model/effect.ts";
import { contains } from "../../model/span.ts";
import { sameTerm, type Term } from "../../model/term.ts";

/** @param one The conditions of one effect, outside of loops; those of the other one as well. */
export function neverBoth(one: readonly Condition[], other: readonly Condition[]): boolean {
  return one.some((a) => other.some((b) => areBranches(a, b) || areCases(a, b) || isDefault(a, b) || isDefault(b, a)));
}

/** The two branches of an `if`: its condition is evaluated once. */
function areBranches(a: Condition, b: Condition): boolean {
  return a.negated !== b.negated && isSameQuestion(a, b);
}

/** Whether two conditions ask the same, whichever answer they want. The place alone does not say so: a helper is called twice. */
export function isSameQuestion(a: Condition, b: Condition): boolean {
  return contains(a.span, b.span) && contains(b.span, a.span) && isSameValue(a.term, b.term);
}

/** What is read is known by the identity of its cell. */
function isSameValue(a: Term, b: Term): boolean {
  if (a.kind === "read" && b.kind === "read") return a.cell === b.cell;
  if (a.kind !== "pure" || b.kind !== "pure") return a === b || sameTerm(a, b);
  return (
    a.name === b.name &&
    a.args.length === b.args.length &&
    a.args.every((arg, i) => isSameValue(arg, b.args[i] as Term))
  );
}

/** Clauses of a `switch`, or tests of one value, that ask for different values. One that is fallen into asks for several. */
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

/** `default`, which is none of the other clauses. */
function isDefault({ term, negated }: Condition, clause: Condition): boolean {
  if (negated || clause.negated) return false;
  const [cases] = term.kind === "pure" && term.name === "!" ? term.args : [];
  return cases?.kind === "pure" && cases.name === "||" && cases.args.some((one) => sameTerm(one, clause.term));
}

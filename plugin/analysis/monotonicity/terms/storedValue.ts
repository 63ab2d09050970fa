/** Recognises the current value of a counter in the term that increments it, as in `(counts.get(k) ?? 0) + 1`. */
import { memberName } from "../../../model/operator.ts";
import { argumentsOf, literal, sameTerm, subterms, termsWithin, type Cell, type Term } from "../../../model/term.ts";
import { isSamePlace, isUndefined } from "./normaliseTerms.ts";

type Stored = Pick<Cell, "field" | "keys">;

/** Tests whether a term reads the stored value, possibly with a constant default. */
export function isStoredValue(term: Term, stored: Stored): boolean {
  const fallback = defaultOf(term, stored);
  if (fallback !== undefined) return isConstant(fallback);
  if (term.kind === "read") return isSamePlace(term.cell, stored);
  const [entry, inside, otherwise] = argumentsOf(term, "?:");
  if (entry === undefined || inside === undefined || otherwise === undefined) return false;
  return isEnclosingEntry(entry, stored) && sameTerm(otherwise, literal(undefined)) && isStoredValue(inside, stored);
}

/** Collects the constants that stand in for the stored value while it is missing. */
export function defaultsIn(term: Term, stored: Stored): readonly Term[] {
  const parts = termsWithin(term, (part) => (defaultOf(part, stored) === undefined ? subterms(part) : []));
  return parts.flatMap((part) => defaultOf(part, stored) ?? []);
}

/** Returns `d` of `stored ?? d`. */
function defaultOf(term: Term, stored: Stored): Term | undefined {
  const [value, fallback] = argumentsOf(term, "??");
  return value !== undefined && isStoredValue(value, stored) ? fallback : undefined;
}

/**
 * Tests whether a term reads an entry that encloses the cell, as in `entry?.n`. Any other condition may hold for only
 * some messages.
 */
function isEnclosingEntry(term: Term, { field, keys }: Stored): boolean {
  if (term.kind !== "read" || term.cell.keys.length >= keys.length) return false;
  return isSamePlace(term.cell, { field, keys: keys.slice(0, term.cell.keys.length) });
}

/**
 * Tests whether a term is a valid default that is equal in all activations: `0`, `-Infinity` or a named constant, but
 * not null, undefined or NaN.
 */
function isConstant(term: Term): boolean {
  if (term.kind === "literal") return !isUndefined(term) && !Number.isNaN(term.value);
  if (term.kind !== "pure") return term.kind === "configuration";
  const { op, args } = term;
  const keepsConstant = op === "-" || op === "..." || memberName(op) !== undefined;
  const isNumber = args.length === 0 || (args.length === 1 && keepsConstant);
  return isNumber && args.every(isConstant);
}

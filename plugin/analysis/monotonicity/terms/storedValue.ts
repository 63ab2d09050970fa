/**
 * Recognises the current value of a counter in the term that increments it. Increments commute, whereas other writes
 * that read state do not.
 *
 * Accepted, because the default is the same for every message:
 *
 *     @On() hit(m: { id: string }) { this.counts.set(m.id, (this.counts.get(m.id) ?? 0) + 1); }
 *
 * Refused, because the first message would choose where the count starts:
 *
 *     @On() hit(m: { id: string; start: number }) { this.counts.set(m.id, (this.counts.get(m.id) ?? m.start) + 1); }
 */
import { memberName } from "../../../model/operator.ts";
import { argumentsOf, literal, sameTerm, subterms, termsWithin, type Term } from "../../../model/term.ts";
import { isSameCell, isUndefined, isWithinCell, type CellAddress } from "./normaliseTerms.ts";

/** Tests whether a term reads the stored value, possibly with a constant default. */
export function isStoredValue(term: Term, stored: CellAddress): boolean {
  const fallback = defaultOf(term, stored);
  if (fallback !== undefined) return isConstant(fallback);
  if (term.kind === "read") return isSameCell(term.cell, stored);
  const [entry, inside, otherwise] = argumentsOf(term, "?:");
  if (entry === undefined || inside === undefined || otherwise === undefined) return false;
  return isEnclosingEntry(entry, stored) && sameTerm(otherwise, literal(undefined)) && isStoredValue(inside, stored);
}

/** Collects the constants that stand in for the stored value while it is missing. */
export function defaultsIn(term: Term, stored: CellAddress): readonly Term[] {
  const parts = termsWithin(term, (part) => (defaultOf(part, stored) === undefined ? subterms(part) : []));
  return parts.flatMap((part) => defaultOf(part, stored) ?? []);
}

/** Returns `d` of `stored ?? d`. */
function defaultOf(term: Term, stored: CellAddress): Term | undefined {
  const [value, fallback] = argumentsOf(term, "??");
  return value !== undefined && isStoredValue(value, stored) ? fallback : undefined;
}

/**
 * Tests whether a term reads an entry that encloses the cell, as in `entry?.n`. Any other condition may hold for only
 * some messages.
 */
function isEnclosingEntry(term: Term, stored: CellAddress): boolean {
  return term.kind === "read" && term.cell.keys.length < stored.keys.length && isWithinCell(stored, term.cell);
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

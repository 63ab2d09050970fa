/**
 * Decides which columns of a computed key may be missing from a message.
 *
 * Accepted, because the key has a value without `m.zone`:
 *
 *     @On() add(m: { zone?: string }) { this.seen.add(m.zone?.trim() ?? "none"); }
 *
 * Refused, because a sender that computes the key would throw without it:
 *
 *     @On() add(m: { zone?: string }) { if (m.zone) this.seen.add(m.zone.trim()); }
 */
import { isOneOf } from "../../model/operator.ts";
import { findColumn, type Handler } from "../../model/protocol.ts";
import { pureForm } from "../../model/pureForm.ts";
import { pure, type PureTerm, type Term } from "../../model/term.ts";
import { replaceTerm } from "../dependencies/equations.ts";

/**
 * Gives each column a fallback where a test has shown that it is present, as in `m.zone?.trim() ?? "none"`. The result
 * fails for the same messages as the key, and its parts have definite types. It serves only for checks, and is never
 * printed.
 */
export function withFallbacks(handler: Handler, term: Term): Term {
  if (term.kind !== "pure") return term;
  const [first, second, third] = term.args;
  if (first === undefined || second === undefined) return withArguments(handler, term);
  const [left, middle, right] = first.kind === "pure" ? first.args : [];
  const hasOperands = first.kind === "pure" && left !== undefined && middle !== undefined;
  if (isFallback(term) && hasOperands) {
    if (first.op === term.op) return withFallbacks(handler, pure(term.op, left, pure(term.op, middle, second)));
    if (first.op === "?:" && isUndefined(middle) && right !== undefined)
      return withFallbacks(handler, pure("?:", left, second, pure(term.op, right, second)));
  }
  const isChoice = term.op === "?:" && third !== undefined;
  if (isChoice && left !== undefined && testsAbsence(handler, first))
    return withFallbacks(handler, pure("?:", left, third, second));
  const sample = term.op === "?:" && first.kind === "payload" ? sampleOf(handler, first.path) : undefined;
  if (sample === undefined || third === undefined) return withArguments(handler, term);
  const present = replaceTerm(withFallbacks(handler, second), first, pure("??", first, sample));
  return pure("?:", first, present, withFallbacks(handler, third));
}

/**
 * Omits the columns that may be missing: those that have a fallback, that are only tested or printed, or that a module
 * function receives (`thrownByFunctions` covers their absence). The columns that remain are required.
 */
export function withoutOptionalColumns(term: Term): Term {
  if (term.kind !== "pure") return term;
  const kind = pureForm(term)?.kind;
  const takesAny = kind === "module" || kind === "template" || isOneOf(term.op, ["String", "!", "===", "!=="]);
  const testsFirst = isFallback(term) || term.op === "?:";
  const toleratesAbsence = (position: number): boolean => takesAny || (testsFirst && position === 0);
  const isRequired = (arg: Term, i: number): boolean => arg.kind !== "payload" || !toleratesAbsence(i);
  return { ...term, args: term.args.filter(isRequired).map(withoutOptionalColumns) };
}

function withArguments(handler: Handler, term: PureTerm): Term {
  return { ...term, args: term.args.map((arg) => withFallbacks(handler, arg)) };
}

function sampleOf(handler: Handler, path: readonly string[]): Term | undefined {
  const type = findColumn(handler, path)?.gives;
  return type === "string" || type === "number" ? { kind: "literal", value: type === "string" ? "" : 0 } : undefined;
}

function isFallback(term: Term): boolean {
  return term.kind === "pure" && (term.op === "??" || term.op === "||");
}

/** Recognises a test that fails only if a column is neither undefined nor null. */
function testsAbsence(handler: Handler, term: Term): boolean {
  const [column, other] = term.kind === "pure" ? term.args : [];
  const comparesWithUndefined = other !== undefined && isUndefined(other);
  if (term.kind !== "pure" || column?.kind !== "payload" || !comparesWithUndefined) return false;
  return term.op === "==" || (term.op === "===" && findColumn(handler, column.path)?.orNull !== true);
}

function isUndefined(term: Term): boolean {
  return term.kind === "literal" && term.value === undefined;
}

/**
 * Compares terms under the equations that hold between the columns of every message to a handler. These are the
 * functional dependencies of Chu et al., section 4.2, but they also record the function. If every sender writes
 *
 *     this.store.put({ text: m.text, digest: hash(m.text) });
 *
 * then `m.digest` = `hash(m.text)` is an equation of `put`. In that handler, `m.digest % 4` and `hash(m.text) % 4` are
 * two forms of one value, so they are equal. `m.digest` and `m.text.length` have no common form, so they may differ.
 */
import { mapSubterms, sameTerm, type Term } from "../../model/term.ts";

/** The column (or the sender) `of` is always equal to `is`, a term of other columns, the sender and literals. */
export interface Equation {
  readonly of: Term;
  readonly is: Term;
}

/** Bounds the search for equal terms, which an equation such as `a = f(a)` would make infinite. */
const MAX_FORMS = 24;
const MAX_TERM_SIZE = 12;

/** Returns the terms that the equations make equal to `term`, starting with `term` itself. */
export function formsOf(term: Term, equations: readonly Equation[]): readonly Term[] {
  const forms: Term[] = [term];
  // The loop also visits the forms that it appends.
  for (const form of forms) {
    if (forms.length >= MAX_FORMS) break;
    for (const { of, is } of equations) {
      const next = replaceTerm(form, of, is);
      // Check identity first, because `sameTerm` does not equate a read even with itself.
      if (next === form) continue;
      if (sizeOf(next) <= MAX_TERM_SIZE && !forms.some((other) => sameTerm(other, next))) forms.push(next);
    }
  }
  return forms;
}

/** Tests whether two terms of one activation are equal under the equations of its message. */
export function areEqual(a: Term, b: Term, equations: readonly Equation[]): boolean {
  if (sameTerm(a, b)) return true;
  const others = formsOf(b, equations);
  return formsOf(a, equations).some((form) => others.some((other) => sameTerm(form, other)));
}

/** Replaces `target` wherever it is the whole term or a nested function argument. */
export function replaceTerm(term: Term, target: Term, by: Term): Term {
  if (sameTerm(term, target)) return by;
  return term.kind === "pure" ? mapSubterms(term, (arg) => replaceTerm(arg, target, by)) : term;
}

/** Returns the non-literal leaves of a pure term. */
export function leavesOf(term: Term): readonly Term[] {
  if (term.kind === "literal") return [];
  return term.kind === "pure" ? term.args.flatMap(leavesOf) : [term];
}

function sizeOf(term: Term): number {
  return term.kind === "pure" ? 1 + term.args.reduce((sum, arg) => sum + sizeOf(arg), 0) : 1;
}

/**
 * The placeholder for an entry's key in functions of keys. It cannot collide with a column, because the whole payload
 * is never a key.
 */
export const KEY: Term = { kind: "payload", path: [] };

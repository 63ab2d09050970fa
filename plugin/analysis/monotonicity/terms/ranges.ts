/**
 * The terms that stand for two kinds of reads of state, once the proof about the order of messages has shown that they
 * behave like functions of a key.
 *
 *     @On() learn(m: { id: string }) { this.names.set(m.id, m.id.toUpperCase()); }
 *
 * An entry of `names` is settled: it never changes once it exists. `this.names.get(id)` then becomes a `settledTerm` of
 * `id`. In `for (const id of this.names.keys())`, the variable ranges over a `membersTerm`: all ids that will ever
 * arrive.
 */
import { isOfKind } from "../../../model/operator.ts";
import type { Term } from "../../../model/term.ts";
import { isFixed } from "./normaliseTerms.ts";

/** The value at a write-once location, which is a function of its keys. */
export function settledTerm(location: string, keys: readonly Term[], display: string): Term {
  return { kind: "pure", op: { kind: "settled", location }, args: keys, display, injective: false };
}

/** The source of a loop variable that stands for any member of a growing set or map. */
export function membersTerm(location: string, keys: readonly Term[], display: string): Term {
  return { kind: "pure", op: { kind: "members", location }, args: keys, display, injective: false };
}

export function isMember(term: Term): boolean {
  return term.kind === "element" && term.of.kind === "pure" && isOfKind(term.of.op, "members");
}

/** Tests whether a key takes every value that matters to a rule, because a loop or a quantifier enumerates them. */
export function isRanging(key: Term): boolean {
  if (key.kind === "element") {
    const hasUnchangingSource = isFixed(key) || isSettled(key.of);
    return hasUnchangingSource || isMember(key) || isRanging(key.of);
  }
  return key.kind === "pure" && isSettled(key) && key.args.some(isRanging);
}

function isSettled(term: Term): boolean {
  return term.kind === "pure" && isOfKind(term.op, "settled");
}

/**
 * Decides whether a key stands for all keys of a collection, or only for one. Messages may be reordered only if an
 * output happens whichever of them comes last, so each write must be followed by a test of what it has written:
 *
 *     @On() learn(m: { id: string }) { this.known.add(m.id); this.announce(); }
 *     @On() vote(m: { id: string }) { this.votes.add(m.id); this.announce(); }
 *     announce() { for (const id of this.known) if (this.votes.has(id)) this.peer.ready({ id }); }
 *
 * `id` covers `m.id`, so `ready` is sent in both orders. A test of `this.votes.has(m.other)` would miss the new vote.
 *
 * {@link isRanging} accepts the variable of a loop over a constant, over an entry that never changes, or over the
 * members of a collection that only grows. Two terms describe those. The members of `known` are a {@link membersTerm}:
 * all ids that will ever arrive. An entry that is written once is a {@link settledTerm}: a function of its key.
 */
import { isOfKind } from "../../../model/operator.ts";
import type { Term } from "../../../model/term.ts";
import { isFixed } from "./normaliseTerms.ts";

/**
 * The value of an entry that is written once, which is a function of its keys.
 *
 * @param location The path without its keys, such as `names[*]`.
 * @param display The text for diagnostics.
 */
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

/** Tests whether a term is the variable of a loop or of `every` over such a collection, or an entry under that. */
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

/**
 * Recognises the terms for values that an upstream component computes and sends in a forward. If a plan moves `rows`
 * out of this handler, the downstream component knows `n` only as such a value:
 *
 *     @On() put(m: { id: string }) { const n = ++this.epoch; this.rows.set(m.id, n); }
 */
import { isOfKind } from "../../model/operator.ts";
import type { Term } from "../../model/term.ts";

/** Tests whether a term depends on a forwarded value other than the payload's columns and the sender. */
export function isForwarded(term: Term): boolean {
  return term.kind === "pure" && (isOfKind(term.op, "forwarded") || term.args.some(isForwarded));
}

/** Tests whether a term denotes a value that the upstream component computed and forwarded. */
export function isForwardedValue(term: Term): boolean {
  return term.kind === "pure" && isOfKind(term.op, "forwarded");
}

import type { Term } from "../../model/term.ts";

export const FORWARDED = " that was forwarded";

/** Whether a term is, or is computed from, what travels in a forward besides columns of the message and the sender. */
export function isForwarded(term: Term): boolean {
  return term.kind === "pure" && (term.name.endsWith(FORWARDED) || term.args.some(isForwarded));
}

/** Whether a term stands for a value that was computed where the message entered. */
export function isForwardedValue(term: Term): boolean {
  return term.kind === "pure" && term.name.endsWith(FORWARDED);
}

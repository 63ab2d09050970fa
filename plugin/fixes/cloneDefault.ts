/** Gives each entry its own inner objects of a default: `{ ...structuredClone(this.defaults) }`. */
import type { Proposer } from "./candidate.ts";

/** A refusal that marks the spread itself already has this fix. */
export const cloneDefault: Proposer = ({ span, fixes }, { deepCopiesAt }) =>
  fixes.length > 0 ? [] : deepCopiesAt(span);

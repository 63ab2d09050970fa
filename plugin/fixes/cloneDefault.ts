/** Gives each entry its own inner objects of a default: `{ ...DEFAULT, items: [...DEFAULT.items] }`. */
import type { Proposer } from "./candidate.ts";

export const cloneDefault: Proposer = ({ span }, { deepCopiesAt }) =>
  deepCopiesAt(span).map((edit) => ({
    title: "Copy the inner objects too, if the copies need not share their changes",
    edits: [edit],
    // Only the author knows whether some code relies on the sharing.
    addsAssumption: true,
  }));

import type { ThrowSite } from "../../model/effect.ts";
import type { Term } from "../../model/term.ts";

/** Returns the terms that may decide whether an expression throws, or undefined if they are unknown. */
export function causesOfThrow({ guard, causes }: ThrowSite): readonly Term[] | undefined {
  return guard && causes && [...guard.map(({ term }) => term), ...causes];
}

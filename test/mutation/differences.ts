/**
 * Classifies how a mutant changes a fixture's output when the verdict is unchanged. The class determines whether a
 * survivor needs an explanation.
 */
import { isDeepStrictEqual } from "node:util";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Rewrite } from "../../plugin/model/component.ts";

/** The output of the rules. */
export interface Output {
  readonly diagnostics: readonly Diagnostic[];
  readonly rewrite: Rewrite;
}

/** In increasing order of significance. */
export const DIFFERENCES = ["nothing", "words", "diagnostics", "proofs", "code"] as const;

/**
 * How the output differs:
 *
 * - `nothing`: it is identical
 * - `words`: only the wording of diagnostics differs
 * - `diagnostics`: the diagnostics or their order differ, but the expected errors are present
 * - `proofs`: the proofs or their rules differ, but the code is identical
 * - `code`: the code, routes or keys differ
 */
export type Difference = (typeof DIFFERENCES)[number];

export function differenceOf(before: Output, after: Output): Difference {
  if (isDeepStrictEqual(before, after)) return "nothing";
  if (!isDeepStrictEqual(before.rewrite, after.rewrite)) {
    return isDeepStrictEqual(withoutProofs(before.rewrite), withoutProofs(after.rewrite)) ? "proofs" : "code";
  }
  return placesOf(before.diagnostics) === placesOf(after.diagnostics) ? "words" : "diagnostics";
}

function placesOf(diagnostics: readonly Diagnostic[]): string {
  return JSON.stringify(diagnostics.map(({ code, span }) => [code, span]));
}

/** Removes the proofs, which appear only in the comments of the emitted files. */
function withoutProofs({ roles }: Rewrite): Rewrite {
  return {
    roles: roles.map((role) => ({
      ...role,
      components: role.components.map((component) => ({ ...component, proofs: [] })),
    })),
  };
}

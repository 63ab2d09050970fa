/**
 * What a mutant changes in what the compiler makes of a fixture, when the verdict stays the same. Says of survivors whether
 * there is anything to explain.
 */
import { isDeepStrictEqual } from "node:util";
import { emitComponents } from "../../plugin/emit/emitComponents.ts";
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { Rewrite } from "../../plugin/model/component.ts";
import type { Protocol } from "../../plugin/model/protocol.ts";

/** What the rules decided. */
export interface Made {
  readonly diagnostics: readonly Diagnostic[];
  readonly rewrite: Rewrite;
}

/** From the least to the most. */
export const DIFFERENCES = ["nothing", "words", "diagnostics", "proofs", "code"] as const;

/**
 * - `nothing`: it is all the same
 * - `words`: diagnostics say the same of the same places in other words
 * - `diagnostics`: others, or in another order, but the errors that are expected
 * - `proofs`: what is accepted is explained in other words, or by another rule, and the code is the same
 * - `code`: other code, routes or keys
 */
export type Difference = (typeof DIFFERENCES)[number];

export function differenceOf(protocol: Protocol, before: Made, after: Made): Difference {
  if (isDeepStrictEqual(before, after)) return "nothing";
  if (!isDeepStrictEqual(before.rewrite, after.rewrite)) {
    return codeOf(protocol, before.rewrite) === codeOf(protocol, after.rewrite) ? "proofs" : "code";
  }
  return placesOf(before.diagnostics) === placesOf(after.diagnostics) ? "words" : "diagnostics";
}

function placesOf(diagnostics: readonly Diagnostic[]): string {
  return JSON.stringify(diagnostics.map(({ code, span }) => [code, span]));
}

/** Everything that is written, without its proofs, which stand in comments. */
function codeOf(protocol: Protocol, { roles }: Rewrite): string {
  const rewrite = {
    roles: roles.map((role) => ({
      ...role,
      components: role.components.map((component) => ({ ...component, proofs: [] })),
    })),
  };
  try {
    return JSON.stringify(emitComponents(protocol, rewrite, { folder: "rewritten" }));
  } catch (error) {
    return String(error);
  }
}

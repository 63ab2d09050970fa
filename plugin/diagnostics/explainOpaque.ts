/** The words that all diagnostics about opaque code share, so that each gives the same cause and the same fix. */
import { reasonParts } from "../model/reason.ts";
import type { OpaqueConstruct } from "../model/effect.ts";
import type { Provenance } from "../model/provenance.ts";
import { isSameSpan, overlap, type Span } from "../model/span.ts";

const GENERAL_FIX = "replace this code in one of the ways that `riven explain RVN185` lists";

export interface OpaqueExplanation {
  /** Completes "cannot analyse". */
  readonly construct: string;
  /** The help, without its full stop. */
  readonly fix: string;
  /** The code to which the fix applies. */
  readonly span: Span;
  readonly label: string;
  /** Leads from the cause to the construct. */
  readonly path: Provenance;
}

/**
 * Words a reason and its fix, and shows a cause that lies elsewhere.
 *
 * @param label Describes the construct, unless its cause lies elsewhere.
 */
export function explainOpaque(
  { why, span, cause }: Pick<OpaqueConstruct, "why" | "span" | "cause">,
  label: string,
): OpaqueExplanation {
  const { what: construct, fix = GENERAL_FIX, origin = span, path } = reasonParts(why);
  if (path !== undefined) {
    const marked = path.find((step) => isSameSpan(step.span, origin));
    return { construct, fix, span: origin, label: marked?.what ?? label, path };
  }
  // The values that a constructor leaves in the fields enter the heap at no place in the source.
  if (cause === undefined || cause.file === "") return { construct, fix, span, label, path: [{ what: label, span }] };
  const atCause = { what: `Riven cannot analyse ${construct}`, span: cause };
  return {
    construct,
    fix,
    span: cause,
    label: atCause.what,
    path: [atCause, { what: "this code depends on it", span }],
  };
}

/** Omits each construct that is opaque only because of another one. */
export function rootCauses<T extends OpaqueConstruct>(constructs: readonly T[]): readonly T[] {
  const roots = constructs.filter(({ cause }) => cause === undefined);
  return constructs.filter(({ cause }) => cause === undefined || !roots.some(({ span }) => overlap(span, cause)));
}

/** The words that all diagnostics about opaque code share, so that each gives the same cause and the same fix. */
import type { OpaqueConstruct } from "../model/effect.ts";
import { overlap } from "../model/span.ts";
import type { Related } from "./diagnostic.ts";

const GENERAL_FIX = "replace this code in one of the ways that `riven explain RVN185` lists";

export interface OpaqueExplanation {
  /** Completes "cannot analyse". */
  readonly construct: string;
  /** The help, without its full stop. */
  readonly fix: string;
  readonly related: readonly Related[];
}

/** Separates a reason from the fix with which it may end, and points at a cause that lies elsewhere. */
export function explainOpaque({ why, cause }: Pick<OpaqueConstruct, "why" | "cause">): OpaqueExplanation {
  const [construct = why, fix = GENERAL_FIX] = why.split("; instead, ");
  // The values that a constructor leaves in the fields enter the heap at no place in the source.
  return {
    construct,
    fix,
    related: cause === undefined || cause.file === "" ? [] : [{ message: "the cause is here", span: cause }],
  };
}

/** Omits each construct that is opaque only because of another one. */
export function rootCauses<T extends OpaqueConstruct>(constructs: readonly T[]): readonly T[] {
  const roots = constructs.filter(({ cause }) => cause === undefined);
  return constructs.filter(({ cause }) => cause === undefined || !roots.some(({ span }) => overlap(span, cause)));
}

/** The words that all diagnostics about opaque code share, so that each gives the same cause and the same fix. */
import { reasonParts } from "../model/reason.ts";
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

/** Words a reason and its fix, and points at a cause that lies elsewhere. */
export function explainOpaque({ why, cause }: Pick<OpaqueConstruct, "why" | "cause">): OpaqueExplanation {
  const { what: construct, fix = GENERAL_FIX } = reasonParts(why);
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

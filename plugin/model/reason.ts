import type { Provenance } from "./provenance.ts";
import type { Span } from "./span.ts";

/**
 * Why code is opaque, is inexact or may throw. A reason is a phrase, such as "a generator function". It is a record if
 * it has a fix of its own, or if a pass must recognise it.
 */
export type Reason = string | ReasonParts;

export interface ReasonParts {
  /** Passes test the kind, so the phrase can change freely. */
  readonly kind?: ReasonKind;
  readonly what: string;
  /** An imperative without its full stop, such as "collect the values in an array". */
  readonly fix?: string | undefined;
  /** The code to which `fix` applies, if that is not the construct itself. It is a step of `path`. */
  readonly origin?: Span;
  /** How the reason came about. It ends at the construct. */
  readonly path?: Provenance;
  /** Set if `origin` is an expression whose shallow copy would have no second path. */
  readonly copy?: CopyKind;
}

export type CopyKind = "array" | "map" | "set" | "record";

export type ReasonKind =
  | "aliased"
  | "continuation"
  | "drawn"
  | "escaped-module-object"
  | "generic"
  | "isolated"
  | "reply"
  | "stale-function"
  | "stored-call"
  | "too-long"
  | "try"
  | "unknown-member"
  | "untracked"
  | "zone";

export function reasonParts(reason: Reason): ReasonParts {
  return typeof reason === "string" ? { what: reason } : reason;
}

export function hasKind(reason: Reason, kind: ReasonKind): boolean {
  return reasonParts(reason).kind === kind;
}

/** Derives a reason such as "a loop over …" from its cause. The fix of the cause also removes the consequence. */
export function consequence(opening: string, cause: Reason): ReasonParts {
  const { what, fix } = reasonParts(cause);
  return { what: `${opening} ${what}`, fix };
}

/** Adds a fix to a reason, unless it has one. */
export function withDefaultFix(reason: Reason, fix: string | undefined): ReasonParts {
  const parts = reasonParts(reason);
  return { ...parts, fix: parts.fix ?? fix };
}

/** Compares by value, because each execution of a construct creates its reason anew. */
export function isSameReason(first: Reason | undefined, second: Reason): boolean {
  if (first === undefined) return false;
  const { what, fix } = reasonParts(first);
  const other = reasonParts(second);
  return what === other.what && fix === other.fix;
}

/** Prints a reason with its fix, for a place that has no separate line of help. */
export function printReason(reason: Reason): string {
  const { what, fix } = reasonParts(reason);
  return fix === undefined ? what : `${what}; instead, ${fix}`;
}

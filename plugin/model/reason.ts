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
  /** A mutable object may be reachable in two ways. */
  | "aliased"
  /** A promise or a timer runs code after other messages. */
  | "continuation"
  /** The constructor has taken a value from the clock or from a random source. */
  | "drawn"
  /** Unanalysed code may have changed an object of a module. */
  | "escaped-module-object"
  /** A function is recursive or called very often, so one analysis stands for all of its calls. */
  | "generic"
  /** The code uses an isolated entry. */
  | "isolated"
  /** An `@Ask` handler has a reply, which is not among its effects. */
  | "reply"
  /** The properties of a function change while other code may use it. */
  | "stale-function"
  /** The code calls a function that the state holds. */
  | "stored-call"
  /** The code exceeds the budget of the analysis. */
  | "too-long"
  /** The effects of a `try` statement depend on where it throws. */
  | "try"
  /** The library table lacks a member, or its code is outside the project. */
  | "unknown-member"
  /** The analysis does not know the path of a mutable object. */
  | "untracked"
  /** A result depends on the time zone or the locale. */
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

/** Prints a reason with its fix, for output that has no separate line of help. */
export function printReason(reason: Reason): string {
  const { what, fix } = reasonParts(reason);
  return fix === undefined ? what : `${what}; instead, ${fix}`;
}

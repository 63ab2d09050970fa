/** The result of a containment check, as plain data. */

/**
 * - `refines`: in this configuration, every history of the rewritten system is a history of the original.
 * - `counterexample`: some history is not.
 * - `bound reached`: the search reached a bound without a violation.
 * - `nothing exercised`: no external event occurred, so the check proves nothing.
 */
export type ContainmentVerdict = "refines" | "counterexample" | "bound reached" | "nothing exercised";

export interface Containment {
  readonly verdict: ContainmentVerdict;
  /** A shortest counterexample. Present when the verdict is `counterexample`. */
  readonly counterexample: ContainmentCounterexample | undefined;
  /** The exceeded bound. Present when the verdict is `bound reached`. */
  readonly bound: string | undefined;
  readonly coverage: ContainmentCoverage;
}

/**
 * - `impossible event`: the original cannot produce the last event after the preceding ones.
 * - `lost wake-up`: the rewritten system is quiescent, but after the same history the original must produce another
 *   event.
 * - `livelock`: the rewritten system takes silent steps forever, but the original must produce another event.
 */
export type ContainmentProblem = "impossible event" | "lost wake-up" | "livelock";

export interface ContainmentCounterexample {
  readonly kind: ContainmentProblem;
  /** One sentence. */
  readonly summary: string;
  /** The steps of the rewritten system from its initial state. */
  readonly steps: readonly ContainmentStep[];
  /** The external events of the steps, including an impossible last event. */
  readonly history: readonly string[];
  /** The events that the original can produce instead, after the same history. */
  readonly instead: readonly string[];
}

export interface ContainmentStep {
  readonly description: string;
  /** The external event of the step. Undefined for a silent step. */
  readonly event: string | undefined;
}

export interface ContainmentCoverage {
  /** Pairs of a rewritten state and the set of states in which the original can be after the same history. */
  readonly pairs: number;
  /** Pairs that were skipped because a pair with the same state and a subset had been visited. */
  readonly subsumed: number;
  readonly rewrittenStates: number;
  readonly originalStates: number;
  /** The number of distinct sets of original states. */
  readonly sets: number;
  readonly largestSet: number;
  /** The number of distinct external events. */
  readonly events: number;
  /** All runs of at most this many steps were checked. In a complete search, this is the greatest depth. */
  readonly depth: number;
  /** True if all runs were checked. */
  readonly isComplete: boolean;
}

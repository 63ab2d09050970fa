/** The result of a verification, as plain data. */

import type { ChannelCounts, CoordinationCounts, FaultCounts } from "../simulator/index.ts";
import type { Reach } from "./reach.ts";

/**
 * - `cycle`: the activation order has a cycle, so no run of the original has this order.
 * - `replay mismatch`: the original, replayed in the same order, sends or reads something different.
 * - `lost wake-up`: the original sends a message that the rewritten system has not sent at quiescence.
 * - `reordering`: two messages that do not commute have changed places, although one link carries both in the original.
 * - `invariant`: an invariant of the system does not hold.
 * - `durability`: a message depended on state that was not on stable storage, or durable state was lost.
 * - `assumption`: two messages contradict a `@Determines` declaration.
 * - `ownership`: a handler touched state that its component or its routing key does not own.
 * - `crash`: a handler threw in only one of the two systems, or a message had no handler.
 * - `timer`: a package started a timer for an isolated entry that has a listener.
 */
export type ViolationKind = (typeof VIOLATION_KINDS)[number];

export const VIOLATION_KINDS = [
  "cycle",
  "replay mismatch",
  "lost wake-up",
  "reordering",
  "invariant",
  "durability",
  "assumption",
  "ownership",
  "crash",
  "timer",
] as const;

export interface Violation {
  readonly kind: ViolationKind;
  /** Verifying this seed alone reproduces the violation. */
  readonly seed: number;
  readonly runs: number;
  /** The `Role.handler` that the violation is about, if it is about a single one. */
  readonly handler?: string;
  /** One sentence. */
  readonly summary: string;
  /** The further lines of the error that an invariant has thrown. */
  readonly explanation?: string;
  /** The id of the activation after which an invariant over the nodes does not hold. */
  readonly after?: number;
  /** The events that explain the violation, one sentence each. */
  readonly trace: readonly string[];
}

/**
 * A run that says nothing about the rewrite, because the protocol itself misbehaved, or that leaves a part untested.
 *
 * - `runaway`: an activation of the original does not end
 * - `host call`: a driver, or a role that runs as written, asked the host for the time or a random value
 * - `assumption`: generated clients led to messages that contradict a `@Determines`
 * - `loading`: the modules cannot be loaded twice with the same result, so the processes shared one copy
 * - `isolation`: the processes shared code that isolated entries may use
 * - `unfired timer`: a package scheduled work, which the simulator does not run
 */
export interface Caveat {
  readonly kind: "runaway" | "assumption" | "host call" | "loading" | "isolation" | "unfired timer";
  /** `Role.handler` */
  readonly handler: string;
  readonly seed: number;
  readonly summary: string;
}

/** A violation, without the details of the run in which it was found. */
export type Problem = Omit<Violation, "seed" | "runs">;

/** Tests for a line of a trace that says what "the original" or "the rewritten system" did differently. */
export function isDifference(line: string): boolean {
  return line.startsWith("the ");
}

/** What the clients saw of a violation. A report begins with it. */
export interface Headline {
  /** For example "client-1 received `counted` with `n: 1`". */
  readonly seen: string;
  /** For example "the original sends `n: 2`". Absent unless a replay has shown it. */
  readonly inOriginal?: string;
}

export function printHeadline({ seen, inOriginal }: Headline): string {
  return inOriginal === undefined ? seen : `${seen}; ${inOriginal}`;
}

/**
 * - `refines`: no run had a violation, and at least one exercised the rewrite.
 * - `counterexample`: a run had a violation.
 * - `bound reached`: no run had a violation, but some did not reach quiescence. This is not a pass, because missing
 *   messages can be detected only at quiescence.
 * - `nothing exercised`: every run was idle.
 */
export type Verdict = "refines" | "counterexample" | "bound reached" | "nothing exercised";

/** Counts of what the runs exercised, summed over all runs. */
export interface Coverage extends FaultCounts {
  readonly runs: number;
  /** Simulator steps, such as deliveries, timer firings and client operations. */
  readonly steps: number;
  /** Runs that reached the step limit before quiescence. They were not checked, and contribute only their steps. */
  readonly unfinishedRuns: number;
  /** Runs that completed no operation or took no rewritten path. They are not counted as passed. */
  readonly idleRuns: number;
  readonly activations: number;
  /** Activations that have a conflict edge. Without conflicts, no order can be wrong. */
  readonly conflictingActivations: number;
  readonly issuedOperations: number;
  readonly completedOperations: number;
  /** Messages between components of one node. */
  readonly forwards: number;
  /** Forwards by kind of channel, and how often channels stalled, held or parked a message. */
  readonly channels: ChannelCounts;
  /** The coordination rounds of partially partitioned components. */
  readonly coordination: CoordinationCounts;
  /** Runs in which the strict replay failed, but a different order gave a witness. */
  readonly witnessRuns: number;
  /** The number of distinct trace hashes. */
  readonly distinctTraces: number;
  /** Runs in which a handler wrote to a field. */
  readonly writingRuns: number;
  /** The number of instances of rewritten roles that ran a fragment, out of `instances`. */
  readonly instancesTouched: number;
  readonly instances: number;
}

export interface Verification {
  readonly verdict: Verdict;
  readonly violations: readonly Violation[];
  /** The first caveat of each kind for each handler. */
  readonly caveats: readonly Caveat[];
  readonly coverage: Coverage;
  readonly reach: Reach;
  /** True if the time limit or runaway activations ended verification before the seeds or the budget ran out. */
  readonly endedEarly: boolean;
}

/** Counts the runs that were compared with the original and exercised the rewrite. */
export function comparedRuns({ runs, idleRuns, unfinishedRuns }: Coverage): number {
  return runs - idleRuns - unfinishedRuns;
}

/** Keeps the first caveat of each kind for each handler. */
export function distinctCaveats(all: readonly Caveat[]): readonly Caveat[] {
  return all.filter(
    (caveat) => caveat === all.find(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler),
  );
}

/**
 * Tests for a problem that state in a module would cause: a handler answers, or throws, in only one of the systems. A
 * forbidden call of the host is a crash too, but has no trace. The trace of a fault of the runtime begins with its summary.
 */
export function mayComeFromSharing({ kind, summary, trace: [first] }: Problem): boolean {
  const throwsInOneSystem = kind === "crash" && first !== undefined && first !== summary;
  return kind === "replay mismatch" || kind === "lost wake-up" || throwsInOneSystem;
}

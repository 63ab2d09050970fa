/** A scheduler makes every decision of a simulated run, as a choice among n alternatives. */

/** The subjects of choices. Concerns are independent: an extra choice in one does not shift the others. */
export type Concern = "schedule" | "network" | "workload" | "faults" | "batches" | "drivers";

/**
 * - `arrival`: a packet arrives
 * - `resend`: a link resumes, and sends a lost packet again
 * - `operation`: a client issues its next operation
 * - `start`: a process runs its start handlers
 * - `sync`: a disk completes a sync
 * - `heal`: slow syncs may complete, or all faults are repaired
 * - `timer`, `oneShot`: a repeated or one-shot timer fires
 */
export type EventKind = "arrival" | "resend" | "operation" | "start" | "sync" | "heal" | "timer" | "oneShot";

/** An enabled event. An arrival is represented by the same object for as long as its packet is in flight. */
export interface Alternative {
  readonly kind: EventKind;
  /** For an arrival, true if it passes between two components of one node. */
  readonly isForward?: boolean | undefined;
}

/** Resolves the nondeterminism of a simulated run. A scheduler is stateful, so create one per run. */
export interface Scheduler {
  /**
   * Returns an integer from 0 to `n - 1`, where `n` is at least 1.
   *
   * @param alternatives The `n` enabled events, if the choice selects the next event. A scheduler may ignore them. The
   *   first is the default, which an undisturbed run would take.
   */
  choose(n: number, concern: Concern, alternatives?: readonly Alternative[]): number;
}

/** The choices of a run, in order for each concern. They suffice to replay the run. */
export type Choices = { readonly [C in Concern]: readonly number[] };

/** Enumerates all sequences of choices by backtracking (stateless model checking). */
import type { Scheduler, Concern } from "./scheduler.ts";

export interface ExhaustOptions {
  /**
   * The concerns whose choices are enumerated. Other concerns always take the first alternative.
   *
   * @defaultValue ["schedule"]
   */
  readonly concerns?: readonly Concern[] | undefined;
  /**
   * The maximum number of runs.
   *
   * @defaultValue 1,000,000
   */
  readonly runs?: number | undefined;
  /**
   * The number of choices per run that are enumerated. Later choices take the first alternative.
   *
   * @defaultValue unbounded
   */
  readonly choices?: number | undefined;
  /**
   * Called before each choice that no earlier run has reached. It returns true if the current state has occurred
   * before, in this run or another. The run is then pruned, because the state's successors are covered elsewhere.
   */
  readonly wasSeen?: (() => boolean) | undefined;
}

export interface ExhaustResult {
  /** The number of runs, including pruned ones. */
  readonly runs: number;
  readonly pruned: number;
  /**
   * True if every run within the bounds was covered. It is false if runs were pruned while `choices` was bounded,
   * because the earlier visit to a state may have had fewer choices left.
   */
  readonly isComplete: boolean;
}

interface Decision {
  chosen: number;
  readonly n: number;
}

class RevisitedState extends Error {}

/**
 * Calls `run` once for each possible sequence of choices.
 *
 * @throws Error if `run` is not a deterministic function of its choices.
 * @example
 * const { runs, isComplete } = exhaust((scheduler) => simulate({ deployment, operations: 1, scheduler }));
 */
export function exhaust(run: (scheduler: Scheduler) => void, options: ExhaustOptions = {}): ExhaustResult {
  const { concerns = ["schedule"], runs: maxRuns = 1_000_000, choices = Infinity, wasSeen } = options;
  const path: Decision[] = [];
  let runs = 0;
  let pruned = 0;
  for (; runs < maxRuns; runs++) {
    let depth = 0;
    const choose = (n: number, concern: Concern): number => {
      if (n === 1 || !concerns.includes(concern)) return 0;
      const decision = path[depth];
      if (decision === undefined) {
        if (wasSeen?.() === true) throw new RevisitedState();
        if (depth >= choices) return 0;
        path.push({ chosen: 0, n });
      } else if (decision.n !== n) {
        throw new Error(
          `The run is not deterministic: the same choices led to ${String(decision.n)} alternatives, then to ${String(n)}.`,
        );
      }
      depth++;
      return decision?.chosen ?? 0;
    };
    if (!completes(run, { choose })) pruned++;
    if (!advance(path)) return { runs: runs + 1, pruned, isComplete: pruned === 0 || choices === Infinity };
  }
  return { runs, pruned, isComplete: false };
}

function completes(run: (scheduler: Scheduler) => void, scheduler: Scheduler): boolean {
  try {
    run(scheduler);
    return true;
  } catch (error) {
    if (error instanceof RevisitedState) return false;
    throw error;
  }
}

/** Advances the last choice that has an untried alternative, and returns false if there is none. */
function advance(path: Decision[]): boolean {
  for (let last = path.at(-1); last !== undefined; last = path.at(-1)) {
    if (++last.chosen < last.n) return true;
    path.pop();
  }
  return false;
}

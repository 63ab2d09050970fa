/** Limits the time and memory of a check. A check that reaches a limit reports "budget exhausted". */
import { assertOperation, type Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { partitionsOf, type Partition } from "./partitions.ts";
import { search, type DeadEnd, type SearchProgress } from "./search.ts";
import { isValidSequentially } from "./sequential.ts";
import { shrinkToWitness, type Witness } from "./witness.ts";

export interface Budget {
  /**
   * The approximate maximum number of calls to `Model.step`.
   * @defaultValue 100,000,000
   */
  readonly steps?: number;
  /**
   * The approximate maximum memory for visited configurations, in bytes.
   * @defaultValue 1 GiB
   */
  readonly bytes?: number;
}

/** A progress report. `steps` counts all partitions so far, and `bytes` only the current one. */
export interface CheckProgress extends SearchProgress {
  /** The number of operations in the partition being searched. */
  readonly operations: number;
  readonly partitionsDone: number;
  readonly partitions: number;
}

/** Options for {@link checkLinearizability}. `onProgress` is called about every 130,000 steps of a search. */
export interface CheckOptions {
  readonly budget?: Budget;
  readonly onProgress?: (progress: CheckProgress) => void;
}

/**
 * A valid sequential order of one partition's operations. It includes only the open operations that took effect in it.
 */
export interface Linearization<Input, Output> {
  readonly key: unknown;
  readonly order: readonly Operation<Input, Output>[];
}

/** The evidence that a history is not linearizable. */
export interface Violation<Input, Output> extends DeadEnd<Input, Output> {
  /** The key of the partition that is not linearizable, or undefined if the model has no `partition` function. */
  readonly key: unknown;
  /** All operations of that partition. */
  readonly operations: readonly Operation<Input, Output>[];
  readonly witness: Witness<Input, Output>;
}

/** The size of a history and the resources that checking it used. */
export interface CheckStatistics {
  readonly operations: number;
  readonly partitions: number;
  readonly steps: number;
  /** The peak memory of any one search. */
  readonly bytes: number;
}

/** The result of {@link checkLinearizability}. */
export type CheckResult<Input, Output> = { readonly effort: CheckStatistics } & (
  | { readonly verdict: "linearizable"; readonly linearizations: readonly Linearization<Input, Output>[] }
  | { readonly verdict: "violated"; readonly violation: Violation<Input, Output> }
  | {
      readonly verdict: "budget exhausted";
      /** The partitions that exhausted the budget. All others are linearizable. */
      readonly undecided: readonly Partition<Input, Output>[];
    }
);

const DEFAULT_BUDGET = { steps: 100_000_000, bytes: 2 ** 30 };
const WITNESS_STEPS = 1_000_000;

/**
 * Decides whether the operations have a sequential order that respects real time and in which the model produces the
 * observed outputs.
 *
 * @param history The operations, in any order.
 * @returns "linearizable" with an order for each partition, "violated" with a minimized witness from the first
 *   partition that has no order, or "budget exhausted". A large history exhausts the budget; it does not throw.
 * @throws RangeError if an operation returns before it is invoked.
 * @example
 * ```ts
 * const result = checkLinearizability(
 *   [
 *     { process: 0, input: { f: "write", value: 1 }, invoked: 0, returned: 3 },
 *     { process: 1, input: { f: "read" }, output: 1, invoked: 1, returned: 2 },
 *   ],
 *   register<number>(),
 * );
 * result.verdict; // "linearizable"
 * ```
 */
export function checkLinearizability<State, Input, Output>(
  history: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  { budget, onProgress }: CheckOptions = {},
): CheckResult<Input, Output> {
  for (const operation of history) assertOperation(operation);
  const limits = { ...DEFAULT_BUDGET, ...budget };
  const partitions = partitionsOf(history, model);
  const linearizations: Linearization<Input, Output>[] = [];
  const undecided: Partition<Input, Output>[] = [];
  let [steps, bytes] = [0, 0];
  const effort = (): CheckStatistics => ({ operations: history.length, partitions: partitions.length, steps, bytes });
  for (const [done, { key, operations }] of partitions.entries()) {
    if (isValidSequentially(operations, model)) {
      steps += operations.length;
      linearizations.push({ key, order: operations });
      continue;
    }
    // // Later partitions are larger, so they inherit the unused budget.
    const share = Math.max(0, limits.steps - steps) / (partitions.length - done);
    const report =
      onProgress &&
      ((progress: SearchProgress): void =>
        onProgress({
          ...progress,
          steps: steps + progress.steps,
          operations: operations.length,
          partitionsDone: done,
          partitions: partitions.length,
        }));
    const found = search(operations, model, { steps: share, bytes: limits.bytes }, report);
    steps += found.steps;
    bytes = Math.max(bytes, found.bytes);
    switch (found.verdict) {
      case "linearizable":
        linearizations.push({ key, order: found.order });
        break;
      case "budget exhausted":
        undecided.push({ key, operations });
        break;
      case "violated": {
        const limitsOfWitness = { steps: Math.min(WITNESS_STEPS, limits.steps), bytes: limits.bytes };
        const witness = shrinkToWitness(operations, found.deadEnd, model, limitsOfWitness);
        return { verdict: "violated", violation: { ...found.deadEnd, key, operations, witness }, effort: effort() };
      }
    }
  }
  if (undecided.length > 0) return { verdict: "budget exhausted", undecided, effort: effort() };
  return { verdict: "linearizable", linearizations, effort: effort() };
}

/** Limits the time and memory of a check. A check that reaches a limit reports "budget exhausted". */
import { assertOperation, type Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { search, type DeadEnd } from "./search.ts";
import { shrinkToWitness, type Witness } from "./witness.ts";

export interface Budget {
  /**
   * The approximate maximum number of calls to `Model.step` and of comparisons with visited configurations.
   * @defaultValue 100,000,000
   */
  readonly steps?: number;
  /**
   * The approximate maximum memory for visited configurations, in bytes.
   * @defaultValue 1 GiB
   */
  readonly bytes?: number;
}

/**
 * A valid sequential order of one partition's operations. It includes only the open operations that took effect in it.
 */
export interface Linearization<Input, Output> {
  readonly key: unknown;
  readonly order: readonly Operation<Input, Output>[];
}

/** The operations of a history that act on one independent sub-object. */
export interface Partition<Input, Output> {
  /** The result of `Model.partition`, or undefined if the model has no such function. */
  readonly key: unknown;
  readonly operations: readonly Operation<Input, Output>[];
}

/** The evidence that a history is not linearizable. */
export interface Violation<Input, Output> extends DeadEnd<Input, Output>, Partition<Input, Output> {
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
  { budget }: { readonly budget?: Budget } = {},
): CheckResult<Input, Output> {
  for (const operation of history) assertOperation(operation);
  const limits = { ...DEFAULT_BUDGET, ...budget };
  const partitions = partitionsOf(history, model);
  const linearizations: Linearization<Input, Output>[] = [];
  const undecided: Partition<Input, Output>[] = [];
  let steps = 0;
  let bytes = 0;
  const effort = (): CheckStatistics => ({ operations: history.length, partitions: partitions.length, steps, bytes });
  for (const [done, { key, operations }] of partitions.entries()) {
    // Later partitions are larger, so they inherit the unused budget.
    const share = Math.max(0, limits.steps - steps) / (partitions.length - done);
    const found = search(operations, model, { steps: share, bytes: limits.bytes });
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

/** The smallest partition comes first, because a violation in it is faster to find and easier to read. */
function partitionsOf<Input, Output>(
  history: readonly Operation<Input, Output>[],
  { partition }: Pick<Model<never, Input, Output>, "partition">,
): readonly Partition<Input, Output>[] {
  const partitions = Map.groupBy(history, ({ input }) => partition?.(input));
  return [...partitions].sort(([, a], [, b]) => a.length - b.length).map(([key, operations]) => ({ key, operations }));
}

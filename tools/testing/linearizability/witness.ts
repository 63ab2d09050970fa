/**
 * A small history that proves a larger one is not linearizable.
 *
 * Each shrinking step preserves linearizability. If the result is not linearizable, neither is the original, so the
 * result is a proof on its own. The steps are:
 *
 * - Truncating the history at a response. Linearizability is prefix-closed, and operations that had not returned become
 *   open.
 * - Removing a read, which no other operation can observe.
 * - Removing other partitions, because linearizability is local.
 * - Dropping a response. An open operation can still take effect where the completed one did.
 *
 * Removing a write does not preserve linearizability, because other operations may have observed it, so its response is
 * dropped instead.
 */
import { withoutResponse, isOpen, type Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { search, type DeadEnd, type Limits } from "./search.ts";

export interface Witness<Input, Output> {
  /** The completed operations that have no valid order, sorted by invocation time. */
  readonly contradiction: readonly Operation<Input, Output>[];
  /**
   * Operations that may take effect at any time after their invocation, or never. No such choice resolves the
   * contradiction.
   */
  readonly open: readonly Operation<Input, Output>[];
}

/**
 * Shrinks a violation to a witness.
 *
 * @param operations A partition that is not linearizable.
 * @param deadEnd The furthest point that the search reached.
 * @param limits The total budget of all searches. If it runs out, the witness is larger but still valid.
 */
export function shrinkToWitness<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  deadEnd: DeadEnd<Input, Output>,
  model: Model<State, Input, Output>,
  limits: Limits,
): Witness<Input, Output> {
  const weakened = (operation: Operation<Input, Output>): readonly Operation<Input, Output>[] => {
    if (model.isRead?.(operation.input, operation.output) === true) return [];
    return [isOpen(operation) ? operation : withoutResponse(operation)];
  };
  let steps = limits.steps;
  const isViolated = (candidate: readonly Operation<Input, Output>[]): boolean => {
    if (steps <= 0) return false;
    const most = Math.max(MIN_STEPS, STEPS_PER_OPERATION * candidate.length);
    const found = search(candidate, model, { steps: Math.min(steps, most), bytes: limits.bytes });
    steps -= found.steps + candidate.length;
    return found.verdict === "violated";
  };
  const endingAt = (end: number): readonly Operation<Input, Output>[] =>
    operations.filter(({ invoked }) => invoked <= end).flatMap((one) => (one.returned > end ? weakened(one) : [one]));

  const end = firstViolatedEnd(operations, deadEnd.next.returned, (time) => isViolated(endingAt(time)));
  let remaining = endingAt(end);
  for (let size = Math.ceil(remaining.length / 2); size > 1; size = Math.ceil(size / 2))
    remaining = pass(remaining, size);
  // Weakening one operation can make another one unnecessary, so repeat until nothing changes.
  for (let before = -1; before !== weightOf(remaining);) {
    before = weightOf(remaining);
    remaining = pass(remaining, 1);
  }
  const inOrder = [...remaining].sort((a, b) => a.invoked - b.invoked);
  return { contradiction: inOrder.filter((one) => !isOpen(one)), open: inOrder.filter(isOpen) };

  /** Weakens chunks of `size` adjacent operations wherever the violation remains. */
  function pass(all: readonly Operation<Input, Output>[], size: number): readonly Operation<Input, Output>[] {
    let left = all;
    for (let from = 0; from < left.length && steps > 0;) {
      const chunk = left.slice(from, from + size);
      const weaker = chunk.flatMap(weakened);
      const isWeaker = weaker.length < chunk.length || weaker.some((one, i) => one !== chunk[i]);
      const candidate = isWeaker ? [...left.slice(0, from), ...weaker, ...left.slice(from + size)] : left;
      const isTaken = isWeaker && isViolated(candidate);
      if (isTaken) left = candidate;
      from += isTaken ? weaker.length : size;
    }
    return left;
  }
}

/**
 * Finds the earliest response at which the truncated history is provably violated, or else the last response. This may
 * be later than the search's dead end, because the search knows the future outputs of operations in flight.
 */
function firstViolatedEnd(
  operations: readonly Operation[],
  guess: number,
  isViolatedAt: (end: number) => boolean,
): number {
  const ends = [...new Set(operations.filter((one) => !isOpen(one)).map(({ returned }) => returned))];
  ends.sort((a, b) => a - b);
  // The search found a valid order up to this response.
  let low = ends.indexOf(guess);
  let high = ends.length - 1;
  for (let middle = low; low < high; middle = Math.floor((low + high) / 2)) {
    if (isViolatedAt(ends[middle] ?? 0)) high = middle;
    else low = middle + 1;
  }
  return ends[high] ?? guess;
}

/** Returns a measure that decreases with every weakening. */
function weightOf(operations: readonly Operation[]): number {
  return operations.length + operations.filter((one) => !isOpen(one)).length;
}

/** The budget of a single search. A candidate that is too hard to decide is rejected. */
const MIN_STEPS = 20_000;
const STEPS_PER_OPERATION = 20;

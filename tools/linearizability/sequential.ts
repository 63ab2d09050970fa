/** A fast path for histories without concurrency, which have only one order. */
import { isOpen, type Operation } from "./history.ts";
import type { Model } from "./model.ts";

/** Tests whether a history is sequential and valid in the given order. A false result is inconclusive. */
export function isValidSequentially<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
): boolean {
  let last = Number.NEGATIVE_INFINITY;
  for (const operation of operations) {
    if (isOpen(operation) || operation.invoked <= last) return false;
    last = operation.returned;
  }
  let state = model.init();
  for (const { input, output } of operations) {
    const step = model.step(state, input, output);
    if (!step.ok) return false;
    state = step.state;
  }
  return true;
}

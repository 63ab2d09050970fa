/** The operations of a history that act on one independent sub-object. */
import type { Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { Numbering } from "./numbering.ts";

export interface Partition<Input, Output> {
  /** The result of `Model.partition`, or undefined if the model has no such function. */
  readonly key: unknown;
  readonly operations: readonly Operation<Input, Output>[];
}

/**
 * Splits a history into partitions, smallest first, because a violation in a small one is faster to find and easier to
 * read.
 */
export function partitionsOf<Input, Output>(
  history: readonly Operation<Input, Output>[],
  { partition }: Pick<Model<never, Input, Output>, "partition">,
): readonly Partition<Input, Output>[] {
  if (partition === undefined) return [{ key: undefined, operations: history }];
  const numbers = new Numbering();
  const partitions: { readonly key: unknown; readonly operations: Operation<Input, Output>[] }[] = [];
  for (const operation of history) {
    const key = partition(operation.input);
    const number = numbers.of(key);
    const known = partitions[number];
    if (known === undefined) partitions.push({ key, operations: [operation] });
    else known.operations.push(operation);
  }
  return partitions.sort((a, b) => a.operations.length - b.operations.length);
}

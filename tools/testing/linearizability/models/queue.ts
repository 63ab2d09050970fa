/** An operation on a FIFO queue. */
import { expecting, type Model } from "../model.ts";
import { equalValues, keyOfValue } from "../plainValue.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type QueueInput = Keyed & ({ readonly f: "enqueue"; readonly value: unknown } | { readonly f: "dequeue" });

/** The value for `dequeue`, or null if the queue is empty. `enqueue` has no output. */
export type QueueOutput = unknown;

/**
 * Creates a model of a FIFO queue that starts empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, queue());
 * ```
 */
export function queue(): Model<readonly unknown[], QueueInput, QueueOutput> {
  return {
    name: "queue",
    init: () => [],
    key: keyOfValue,
    ...keyed,
    step: (state, input, output) => {
      switch (input.f) {
        case "enqueue":
          return { ok: true, state: [...state, input.value] };
        case "dequeue": {
          const [first = null] = state;
          if (output !== undefined && !equalValues(output, first)) return expecting(first);
          return { ok: true, state: state.length === 0 ? state : state.slice(1) };
        }
      }
    },
  };
}

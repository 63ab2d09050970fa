/** An operation on a counter. */
import { expecting, type Model } from "../model.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type CounterInput = Keyed & ({ readonly f: "add"; readonly value: number } | { readonly f: "read" });

/** The counter's value. An `add` may report the new value. */
export type CounterOutput = number;

/**
 * Creates a model of a counter that starts at `initial`.
 *
 * @example
 * ```ts
 * checkLinearizability(history, counter(0));
 * ```
 */
export function counter(initial = 0): Model<number, CounterInput, CounterOutput> {
  return {
    name: "counter",
    init: () => initial,
    ...keyed,
    isRead: ({ f }) => f === "read",
    step: (state, input, output) => {
      const after = input.f === "add" ? state + input.value : state;
      return output === undefined || output === after ? { ok: true, state: after } : expecting(after);
    },
  };
}

/** An operation on a set. */
import { expecting, impossible, type Model, type Step } from "../model.ts";
import { keyOfValue } from "../plainValue.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type SetInput = Keyed &
  (
    | { readonly f: "add"; readonly value: unknown }
    | { readonly f: "remove"; readonly value: unknown }
    | { readonly f: "contains"; readonly value: unknown }
    | { readonly f: "read" }
  );

/**
 * The elements, in any order, for `read`, or membership for `contains`. `add` and `remove` may report whether they
 * changed the set.
 */
export type SetOutput = readonly unknown[] | boolean;

/** The encoded elements, sorted. */
type SetState = readonly string[];

/**
 * Creates a model of a set that starts empty. Elements are compared structurally.
 *
 * @example
 * ```ts
 * checkLinearizability(history, set());
 * ```
 */
export function set(): Model<SetState, SetInput, SetOutput> {
  return {
    name: "set",
    init: () => [],
    key: (state) => state.join(","),
    ...keyed,
    isRead: ({ f }, output) => f === "read" || f === "contains" || output === false,
    step: (state, input, output) => {
      switch (input.f) {
        case "read":
          return output === undefined || (typeof output === "object" && holdsExactly(state, output))
            ? { ok: true, state }
            : impossible;
        case "contains":
          return answer(state, state.includes(textOf(input.value)), output);
        case "add": {
          const text = textOf(input.value);
          const isNew = !state.includes(text);
          return answer(isNew ? [...state, text].sort() : state, isNew, output);
        }
        case "remove": {
          const text = textOf(input.value);
          const wasPresent = state.includes(text);
          return answer(wasPresent ? state.filter((one) => one !== text) : state, wasPresent, output);
        }
      }
    },
  };
}

function answer(state: SetState, expected: boolean, output: SetOutput | undefined): Step<SetState> {
  return output === undefined || output === expected ? { ok: true, state } : expecting(expected);
}

function holdsExactly(state: SetState, values: readonly unknown[]): boolean {
  const texts = values.map(textOf).sort();
  return texts.length === state.length && texts.every((text, i) => text === state[i]);
}

/** Encodes a value as JSON. Commas occur only inside quotes, so a comma-separated list of encodings is unambiguous. */
function textOf(value: unknown): string {
  const key = keyOfValue(value);
  return typeof key === "bigint" ? `${String(key)}n` : JSON.stringify(key ?? null);
}

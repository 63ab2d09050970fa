/** An operation on a compare-and-set register. */
import { expecting, type Model } from "../model.ts";
import { equalValues, keyOfValue } from "../plainValue.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type RegisterInput<Value> = Keyed &
  (
    | { readonly f: "read" }
    | { readonly f: "write"; readonly value: Value }
    | { readonly f: "cas"; readonly from: Value; readonly to: Value }
  );

/** The value for `read`, or whether the comparison succeeded for `cas`. `write` has no output. */
export type RegisterOutput<Value> = Value | boolean | null;

/**
 * Creates a model of a compare-and-set register. Values are compared structurally.
 *
 * @param initial The value before the first write. The default is null.
 * @example
 * ```ts
 * checkLinearizability(history, register<number>(0));
 * ```
 */
export function register<Value>(
  initial: Value | null = null,
): Model<Value | null, RegisterInput<Value>, RegisterOutput<Value>> {
  return {
    name: "register",
    init: () => initial,
    key: keyOfValue,
    ...keyed,
    isRead: ({ f }, output) => f === "read" || (f === "cas" && output === false),
    step: (state, input, output) => {
      switch (input.f) {
        case "read":
          return output === undefined || equalValues(output, state) ? { ok: true, state } : expecting(state);
        case "write":
          return { ok: true, state: input.value };
        case "cas": {
          const matches = equalValues(state, input.from);
          if (output !== undefined && output !== matches) return expecting(matches);
          return { ok: true, state: matches ? input.to : state };
        }
      }
    },
  };
}

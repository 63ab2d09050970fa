/** An operation on a map with string values. */
import { expecting, type Model } from "../model.ts";
import { keyed } from "./keyed.ts";

export type KeyValueInput = { readonly key: unknown } & (
  | { readonly f: "get" }
  | { readonly f: "put"; readonly value: string }
  | { readonly f: "append"; readonly value: string }
  | { readonly f: "delete" }
  | { readonly f: "cas"; readonly from: string | null; readonly to: string }
);

/**
 * The value for `get`, or whether the comparison succeeded for `cas`. Other operations may report the new value. Null
 * means that the key is absent.
 */
export type KeyValueOutput = string | boolean | null;

/**
 * Creates a model of a map with string values. Each key is checked separately.
 *
 * @param absent The value read from an absent key. The default is null; some systems return the empty string.
 * @example
 * ```ts
 * checkLinearizability(history, keyValueMap(""));
 * ```
 */
export function keyValueMap(absent: "" | null = null): Model<string | null, KeyValueInput, KeyValueOutput> {
  const afterwards = (state: string | null, output: KeyValueOutput | undefined) =>
    output === undefined || output === state ? { ok: true as const, state } : expecting(state);
  return {
    name: "key-value map",
    init: () => absent,
    ...keyed,
    isRead: ({ f }, output) => f === "get" || (f === "cas" && output === false),
    step: (state, input, output) => {
      switch (input.f) {
        case "get":
          return afterwards(state, output);
        case "put":
          return afterwards(input.value, output);
        case "append":
          return afterwards((state ?? "") + input.value, output);
        case "delete":
          return afterwards(absent, output);
        case "cas": {
          const matches = state === input.from;
          if (output !== undefined && output !== matches) return expecting(matches);
          return { ok: true, state: matches ? input.to : state };
        }
      }
    },
  };
}

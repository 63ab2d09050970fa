/** An operation on an append-only list. */
import { impossible, type Model } from "../model.ts";
import { showValue } from "../plainValue.ts";
import { Chain } from "./chain.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type ListInput = Keyed & ({ readonly f: "append"; readonly value: unknown } | { readonly f: "read" });

/** The list for `read`. An `append` may report the zero-based index of its value. */
export type ListOutput = readonly unknown[] | number;

/**
 * Creates a model of an append-only list that starts empty.
 *
 * @example
 * ```ts
 * checkLinearizability(history, appendOnlyList());
 * ```
 */
export function appendOnlyList(): Model<Chain, ListInput, ListOutput> {
  return listModel("append-only list", (list, value) => ({ list: list.with(value), place: list.length }));
}

/**
 * Creates a model of a log that ignores duplicate appends, as a replicated state machine ignores a retransmitted
 * command.
 *
 * @example
 * ```ts
 * checkLinearizability(history, logAtMostOnce());
 * ```
 */
export function logAtMostOnce(): Model<Chain, ListInput, ListOutput> {
  return listModel("deduplicating log", (list, value) => {
    const known = list.indexOf(value);
    return known < 0 ? { list: list.with(value), place: list.length } : { list, place: known };
  });
}

function listModel(
  name: string,
  append: (list: Chain, value: unknown) => { readonly list: Chain; readonly place: number },
): Model<Chain, ListInput, ListOutput> {
  return {
    name,
    init: () => Chain.empty(),
    ...keyed,
    isRead: ({ f }) => f === "read",
    step: (state, input, output) => {
      switch (input.f) {
        case "read":
          return output === undefined || (typeof output === "object" && state.equals(output))
            ? { ok: true, state }
            : impossible;
        case "append": {
          const { list, place } = append(state, input.value);
          return output === undefined || output === place ? { ok: true, state: list } : impossible;
        }
      }
    },
    describe: (input, output) => {
      const answer = output === undefined ? "" : ` → ${showValue(output)}`;
      return input.f === "read" ? `read${answer}` : `append ${showValue(input.value)}${answer}`;
    },
  };
}

/** An operation on an append-only list. */
import { expecting, type Model } from "../model.ts";
import { equalValues, keyOfValue } from "../plainValue.ts";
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
export function appendOnlyList(): Model<readonly unknown[], ListInput, ListOutput> {
  return listModel("append-only list", (list) => list.length);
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
export function logAtMostOnce(): Model<readonly unknown[], ListInput, ListOutput> {
  return listModel("deduplicating log", (list, value) => {
    const known = list.findIndex((entry) => equalValues(entry, value));
    return known < 0 ? list.length : known;
  });
}

/** @param placeOf Returns the index that an appended value gets. */
function listModel(
  name: string,
  placeOf: (list: readonly unknown[], value: unknown) => number,
): Model<readonly unknown[], ListInput, ListOutput> {
  return {
    name,
    init: () => [],
    key: keyOfValue,
    ...keyed,
    isRead: ({ f }) => f === "read",
    step: (state, input, output) => {
      switch (input.f) {
        case "read":
          return output === undefined || equalValues(state, output) ? { ok: true, state } : expecting(state);
        case "append": {
          const place = placeOf(state, input.value);
          const list = place < state.length ? state : [...state, input.value];
          return output === undefined || output === place ? { ok: true, state: list } : expecting(place);
        }
      }
    },
  };
}

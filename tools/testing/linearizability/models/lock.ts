/** An operation on a mutual exclusion lock. */
import { expecting, type Model } from "../model.ts";
import { keyed, type Keyed } from "./keyed.ts";

export type LockInput = Keyed & {
  readonly f: "acquire" | "release";
  readonly owner: string | number;
};

/** True if the operation succeeded. A missing output counts as success, which models a blocking `acquire`. */
export type LockOutput = boolean;

/** The owner, or null if the lock is free. */
type LockState = string | number | null;

/**
 * Creates a model of a non-reentrant lock that only its owner can release.
 *
 * @example
 * ```ts
 * checkLinearizability(history, lock());
 * ```
 */
export function lock(): Model<LockState, LockInput, LockOutput> {
  return {
    name: "lock",
    init: () => null,
    ...keyed,
    isRead: (_input, output) => output === false,
    step: (state, { f, owner }, output) => {
      const succeeds = f === "acquire" ? state === null : state === owner;
      if (succeeds !== (output ?? true)) return expecting(succeeds);
      if (!succeeds) return { ok: true, state };
      return { ok: true, state: f === "acquire" ? owner : null };
    },
  };
}

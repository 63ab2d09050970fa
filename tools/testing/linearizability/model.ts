/** The result of applying an operation: the next state, or a rejection. A report shows the `expected` output. */

export type Step<State> =
  { readonly ok: true; readonly state: State } | { readonly ok: false; readonly expected?: unknown };

/** The result of {@link Model.step} for an operation that cannot produce the given output in the given state. */
export const impossible: Step<never> = { ok: false };

/** Rejects an output, and names the one that the operation has in this state. */
export function expecting(expected: unknown): Step<never> {
  return { ok: false, expected };
}

/**
 * The sequential specification of an object, as pure functions over immutable states.
 *
 * The search relies on two laws. First, `step` is deterministic and treats all states with the same key alike. Second,
 * if an operation changes the state with a known output, it is also possible with an unknown output and makes the same
 * change.
 *
 * @example
 * ```ts
 * const sequencer: Model<number, "next", number> = {
 *   name: "sequencer",
 *   init: () => 0,
 *   step: (state, _input, output) =>
 *     output === undefined || output === state ? { ok: true, state: state + 1 } : impossible,
 * };
 * ```
 */
export interface Model<State, Input, Output> {
  readonly name: string;
  readonly init: () => State;
  /** @param output The observed result, or undefined if it is unknown, in which case any result is acceptable. */
  readonly step: (state: State, input: Input, output: Output | undefined) => Step<State>;
  /**
   * Identifies a state. Two states are equal if their keys are the same primitive or the same object, so states that
   * are not primitives need a key function or must be interned.
   *
   * @defaultValue The state itself.
   */
  readonly key?: (state: State) => unknown;
  /**
   * Returns a primitive that identifies the independent sub-object an operation acts on. Each partition is checked
   * separately, from its own initial state, because linearizability is local (Herlihy and Wing).
   */
  readonly partition?: (input: Input) => unknown;
  /**
   * Tests whether an operation with this output preserves every state in which it is possible.
   *
   * @defaultValue No operation is a read.
   */
  readonly isRead?: (input: Input, output: Output | undefined) => boolean;
  /** Formats an operation for display. */
  readonly describe?: (input: Input, output: Output | undefined) => string;
}

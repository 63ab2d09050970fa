/** Derives operations and invariants from the messages that the clients of a simulated run send and receive. */
import type { ExternalEvent, Invariant } from "../../../runtime/index.ts";
import { checkLinearizability, type Budget } from "./check.ts";
import { explainLinearizability } from "./explain.ts";
import type { Operation } from "./history.ts";
import type { Model } from "./model.ts";

/** The role of an event in an operation. `calls` and `answers` hold the operation's id, which is unique per client. */
export type EventMeaning<Input, Output> =
  /** An invocation. A retry with the same id belongs to the same operation. */
  | { readonly calls: string; readonly input: Input }
  /** A response. Only the first one counts. An undefined output reports completion without a value. */
  | { readonly answers: string; readonly output: Output | undefined };

/**
 * Builds the history of a simulated run. Times are indexes into `events`.
 *
 * @param meaning Classifies an event, or returns undefined to ignore it.
 * @throws Error if a client receives a response to an operation that it did not invoke.
 * @example
 * ```ts
 * const history = historyOf(events, meaningOf);
 * checkLinearizability(history, counter());
 * ```
 */
export function historyOf<Input, Output>(
  events: readonly ExternalEvent[],
  meaning: (event: ExternalEvent) => EventMeaning<Input, Output> | undefined,
): readonly Operation<Input, Output>[] {
  const operations = new Map<string, Operation<Input, Output>>();
  for (const [time, event] of events.entries()) {
    const one = meaning(event);
    if (one === undefined) continue;
    const process = event.node.id;
    const id = JSON.stringify([process, "calls" in one ? one.calls : one.answers]);
    const known = operations.get(id);
    if ("calls" in one) {
      if (known !== undefined) continue;
      operations.set(id, { process, input: one.input, invoked: time, returned: Number.POSITIVE_INFINITY });
    } else if (known === undefined) {
      throw new Error(`${process} received a response to operation ${one.answers}, which it did not invoke.`);
    } else if (known.returned === Number.POSITIVE_INFINITY) {
      operations.set(id, { ...known, output: one.output, returned: time });
    }
  }
  return [...operations.values()];
}

/**
 * Creates an invariant that holds if the clients' history is linearizable with respect to `model`.
 *
 * The invariant throws an Error with a minimized witness if the history is not linearizable. It also throws if the
 * budget is exhausted.
 *
 * @param meaning Classifies an event, or returns undefined to ignore it.
 * @example
 * ```ts
 * const invariants = [linearizable(counter(), meaningOf, { budget: { steps: 1_000_000 } })];
 * ```
 */
export function linearizable<State, Input, Output>(
  model: Model<State, Input, Output>,
  meaning: (event: ExternalEvent) => EventMeaning<Input, Output> | undefined,
  {
    name = `the system is a linearizable ${model.name}`,
    budget,
  }: { readonly name?: string; readonly budget?: Budget } = {},
): Invariant {
  return {
    name,
    holds: (history) => {
      const checked = checkLinearizability(historyOf(history, meaning), model, budget === undefined ? {} : { budget });
      if (checked.verdict === "linearizable") return true;
      throw new Error(explainLinearizability(checked, model));
    },
  };
}

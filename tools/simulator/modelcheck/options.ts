import type { Deployment } from "../../../runtime/index.ts";
import { Histories, type HistorySummary } from "./histories.ts";
import { World, type FaultBudget } from "./world.ts";

/** Defines the states and transitions of a system. */
export interface StateSpaceOptions {
  /**
   * The number of operations that each client issues.
   *
   * @defaultValue 1
   */
  readonly operations?: number | undefined;
  /**
   * The maximum number of operations that a client has in flight.
   *
   * @defaultValue 1
   */
  readonly window?: number | undefined;
  /**
   * With `lazy`, issuing an operation is a separate transition. With `eager`, a client issues at startup and in the
   * transition that delivers the awaited reply, as the clients of published models do.
   *
   * @defaultValue "lazy"
   */
  readonly issue?: "lazy" | "eager" | undefined;
  /**
   * With `all`, every delivery is a transition, even one whose only effect is to consume the message. Lost wake-ups
   * arise from such deliveries.
   *
   * With `effective`, a delivery is a transition only if it changes a node or sends a message, as in Stateright.
   * Histories then omit the messages that a client ignores, so history invariants do not see them.
   *
   * @defaultValue "all"
   */
  readonly deliveries?: "all" | "effective" | undefined;
  /**
   * The history that a state includes: all external events in real-time order, none, or a summary.
   *
   * @defaultValue "recorded"
   */
  readonly history?: "recorded" | "omitted" | HistorySummary | undefined;
  /**
   * The maximum number of firings of each repeated or one-shot timer on each instance. It may be Infinity.
   *
   * @defaultValue 1
   */
  readonly firings?: number | undefined;
  /**
   * The maximum number of faults of each kind per run.
   *
   * @defaultValue no faults
   */
  readonly faults?: FaultBudget | undefined;
}

/**
 * @param needsViews True if an invariant reads node state.
 * @throws RangeError if a limit is not an integer or is out of range.
 */
export function createWorld(deployment: Deployment, options: StateSpaceOptions, needsViews: boolean): World {
  const { operations = 1, window = 1, issue = "lazy", firings = 1, faults = {}, deliveries = "all" } = options;
  assertInteger("operations", operations, 0);
  assertInteger("window", window, 1);
  const mayCrash = (faults.crashes ?? 0) > 0;
  return new World(deployment, {
    limits: { operations, window, issuesEagerly: issue === "eager", firings, mayCrash },
    histories: new Histories(options.history ?? "recorded"),
    faults,
    idleDeliveries: deliveries === "all",
    needsViews,
  });
}

function assertInteger(name: string, value: number, least: number): void {
  if (Number.isInteger(value) && value >= least) return;
  throw new RangeError(`${name} must be an integer of at least ${String(least)}, not ${String(value)}.`);
}

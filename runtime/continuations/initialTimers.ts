/**
 * Decides what becomes of the timers that a constructor starts. Every instance of a node runs the constructor, but only the one to
 * which the routing table assigns a timer may fire it.
 */
import { ALL_INITIAL_TIMERS, initialInterval, isInitialTimer } from "../../decorators/initialTimers.ts";
import type { DeployedRole } from "../system/deployment.ts";
import type { DeployedInstance } from "../wire/address.ts";

/** An interval that runs as a periodic handler. */
export interface Interval {
  readonly milliseconds: number;
  readonly callback: () => void;
}

export class InitialTimers {
  /** The intervals that are periodic handlers, by the names of those. */
  readonly intervals = new Map<string, Interval>();
  readonly #routes: DeployedRole["timers"];
  readonly #isOwner: boolean;
  #count = 0;

  constructor({ timers }: DeployedRole, { component, partition }: DeployedInstance) {
    this.#routes = timers;
    const owner = timers.get(ALL_INITIAL_TIMERS)?.component ?? component;
    this.#isOwner = ![...timers.keys()].some(isInitialTimer) || (owner === component && partition === 0);
  }

  /**
   * Registers the next timer.
   *
   * @returns the key under which this instance sets the timer, which is the same in every process. Undefined if it sets none.
   */
  add(interval: Interval | undefined): string | undefined {
    const name = initialInterval(++this.#count);
    if (interval === undefined || !this.#routes.has(name)) return this.#isOwner ? name : undefined;
    this.intervals.set(name, interval);
    return undefined;
  }
}

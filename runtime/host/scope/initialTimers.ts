/**
 * Decides what becomes of the timers that a constructor starts. Every instance of a node runs the constructor, but only
 * the one to which the routing table assigns a timer may fire it.
 *
 *     constructor() { setInterval(() => this.sweep(), 1000); }
 *
 * With three partitions, this code runs three times, but the node must sweep once a second. The interval therefore
 * becomes the periodic handler `constructor#1`, which has one route. If the table lacks a timer that the constructor of
 * such a node starts, the node fails to start.
 */
import { ALL_INITIAL_TIMERS, initialInterval, isInitialTimer } from "../../../decorators/conventions.ts";
import type { DeployedRole } from "../../system/deployment.ts";
import type { DeployedInstance } from "../../wire/address.ts";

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
  /** The name of the role, if a node of it has several instances and no handler covers all of its timers. */
  readonly #limited: string | undefined;
  #count = 0;

  constructor({ name, timers, components }: DeployedRole, { component, partition }: DeployedInstance) {
    this.#routes = timers;
    const owner = timers.get(ALL_INITIAL_TIMERS)?.component ?? component;
    this.#isOwner = ![...timers.keys()].some(isInitialTimer) || (owner === component && partition === 0);
    // A front never starts its timers.
    const running = components.filter(({ isFront }) => !isFront);
    const hasSeveralInstances = running.length > 1 || running.some(({ partitions }) => partitions > 1);
    this.#limited = hasSeveralInstances && !timers.has(ALL_INITIAL_TIMERS) ? name : undefined;
  }

  /**
   * Registers the next timer.
   *
   * @returns the key under which this instance sets the timer, which is the same in every process. Undefined if it sets
   * none.
   * @throws Error when the compiler has not seen the timer, so that every instance of the node would fire it.
   */
  add(interval: Interval | undefined): string | undefined {
    const name = initialInterval(++this.#count);
    if (interval !== undefined && this.#routes.has(name)) return void this.intervals.set(name, interval);
    if (this.#limited === undefined) return this.#isOwner ? name : undefined;
    throw new Error(
      `The constructor of ${this.#limited} starts a timer that the routing table lacks. Run riven build again. ` +
        "If code that the compiler cannot analyse starts the timer, start it in an @OnStart() method instead.",
    );
  }
}

/** The one-shot timers of one instance. Delays are ignored: a timer may fire at any moment after it is set. */
import type { TimerClock } from "../../../runtime/index.ts";

/** A one-shot timer that is set. */
export interface PendingTimer {
  /** The name of the handler that the timer runs. */
  readonly handler: string;
  readonly key: string | undefined;
}

export type TimerObserver = (timer: PendingTimer, change: "set" | "cleared") => void;

export class SimulatedClock implements TimerClock {
  readonly #pending = new Map<string, PendingTimer>();
  readonly #observe: TimerObserver;

  constructor(observe: TimerObserver) {
    this.#observe = observe;
  }

  set(handler: string, key: string | undefined): void {
    const timer = { handler, key };
    this.#pending.set(nameOf(timer), timer);
    this.#observe(timer, "set");
  }

  clear(handler: string, key: string | undefined): void {
    const timer = { handler, key };
    this.#pending.delete(nameOf(timer));
    this.#observe(timer, "cleared");
  }

  /** The pending timers, in the order in which they were set. */
  get pending(): readonly PendingTimer[] {
    return [...this.#pending.values()];
  }

  isSet(timer: PendingTimer): boolean {
    return this.#pending.has(nameOf(timer));
  }

  /** Removes a timer that is firing, without notifying the observer. */
  take(timer: PendingTimer): void {
    this.#pending.delete(nameOf(timer));
  }
}

/**
 * Returns a name that is unique for each handler and key.
 *
 * @example
 * nameOfTimer({ handler: "expire", key: "lock-1" }); // expire["lock-1"]
 */
export function nameOf({ handler, key }: PendingTimer): string {
  return key === undefined ? handler : `${handler}[${JSON.stringify(key)}]`;
}

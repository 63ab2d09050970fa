/** Limits the firings of one-shot timers, so that a timer that is always set again cannot prevent termination. */
import type { DeployedInstance } from "../../../runtime/index.ts";
import { nameOf, type PendingTimer } from "./simulatedClock.ts";

/** The number of firings at arbitrary moments. */
const FIRINGS = 3;
/** The number of additional firings at quiescence, which let work that waits for the timer complete. */
const FIRINGS_AT_QUIESCENCE = 4;

export class OneShots {
  readonly #fired = new Map<string, number>();

  mayFire(instance: DeployedInstance, timer: PendingTimer, atQuiescence: boolean): boolean {
    const fired = this.#fired.get(identify(instance, timer)) ?? 0;
    return fired < (atQuiescence ? FIRINGS + FIRINGS_AT_QUIESCENCE : FIRINGS);
  }

  countFiring(instance: DeployedInstance, timer: PendingTimer): void {
    const name = identify(instance, timer);
    this.#fired.set(name, (this.#fired.get(name) ?? 0) + 1);
  }
}

function identify(instance: DeployedInstance, timer: PendingTimer): string {
  return `${String(instance.number)} ${nameOf(timer)}`;
}

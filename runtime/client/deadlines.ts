/**
 * Ends the calls of a client at their deadlines. Nearly all calls are answered long before, so a call gets a timer of its
 * own only once a periodic review finds it still pending.
 */
import { ProcessClock } from "../parts/timers/processClock.ts";
import type { CallTable } from "./callTable.ts";
import type { PendingCall } from "./pendingCall.ts";

/** The clock knows the deadline of a call by this name and the call's id. */
const DEADLINE = "deadline";
const REVIEW_MILLISECONDS = 100;

export class Deadlines {
  readonly #calls: CallTable<PendingCall>;
  readonly #clock: ProcessClock;
  #review: NodeJS.Timeout | undefined;

  constructor(calls: CallTable<PendingCall>, expire: (call: PendingCall) => void) {
    this.#calls = calls;
    this.#clock = new ProcessClock((_, id = "") => {
      const call = calls.get(id);
      if (call !== undefined) expire(call);
      return true;
    });
  }

  add(call: PendingCall): void {
    if (call.deadline === Infinity) return;
    if (call.deadline <= REVIEW_MILLISECONDS) this.#setTimer(call, call.deadline);
    else this.#review ??= setTimeout(this.#setTimers, REVIEW_MILLISECONDS);
  }

  /** @param call Has left the table. */
  delete(call: PendingCall): void {
    if (call.hasTimer) this.#clock.clear(DEADLINE, call.id);
    if (this.#calls.size > 0 || this.#review === undefined) return;
    // The review would keep the process alive.
    clearTimeout(this.#review);
    this.#review = undefined;
  }

  readonly #setTimers = (): void => {
    this.#review = undefined;
    const now = performance.now();
    const untimed = this.#calls.list().filter(({ hasTimer, due }) => !hasTimer && due !== Infinity);
    // Timers with the same delay share one timeout of Node.
    for (const call of untimed.sort((a, b) => a.due - b.due))
      this.#setTimer(call, Math.max(0, Math.ceil(call.due - now)));
  };

  #setTimer(call: PendingCall, milliseconds: number): void {
    call.hasTimer = true;
    this.#clock.set(DEADLINE, call.id, milliseconds);
  }
}

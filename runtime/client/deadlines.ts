/**
 * Ends the calls of a client at their deadlines. Nearly all calls are answered long before, so a call gets a timer of its
 * own only once a periodic review finds it still pending.
 */
import { LONGEST_TIMEOUT } from "../system/lifetime.ts";
import type { CallTable } from "./callTable.ts";
import type { PendingCall } from "./pendingCall.ts";

const REVIEW_MILLISECONDS = 100;

export class Deadlines {
  readonly #calls: CallTable<PendingCall>;
  readonly #expire: (call: PendingCall) => void;
  #review: NodeJS.Timeout | undefined;

  constructor(calls: CallTable<PendingCall>, expire: (call: PendingCall) => void) {
    this.#calls = calls;
    this.#expire = expire;
  }

  add(call: PendingCall): void {
    if (call.deadline === Infinity) return;
    if (call.deadline <= REVIEW_MILLISECONDS) this.#setTimer(call, call.deadline);
    else this.#review ??= setTimeout(this.#setTimers, REVIEW_MILLISECONDS);
  }

  /** @param call Has left the table. */
  delete(call: PendingCall): void {
    if (call.timer !== undefined) clearTimeout(call.timer);
    if (this.#calls.size > 0 || this.#review === undefined) return;
    // The review would keep the process alive.
    clearTimeout(this.#review);
    this.#review = undefined;
  }

  readonly #setTimers = (): void => {
    this.#review = undefined;
    const now = performance.now();
    const untimed = this.#calls.list().filter(({ timer, due }) => timer === undefined && due !== Infinity);
    // Overdue calls expire in the order in which their timers are set.
    for (const call of untimed.sort((a, b) => a.due - b.due))
      this.#setTimer(call, Math.max(0, Math.ceil(call.due - now)));
  };

  #setTimer(call: PendingCall, milliseconds: number): void {
    const rest = milliseconds - LONGEST_TIMEOUT;
    const ring = (): void => (rest > 0 ? this.#setTimer(call, rest) : this.#expire(call));
    call.timer = setTimeout(ring, Math.min(milliseconds, LONGEST_TIMEOUT));
  }
}

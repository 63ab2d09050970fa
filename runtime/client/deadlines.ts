/**
 * Ends the calls of a client at their deadlines. Nearly all calls are answered long before, so a call gets a timer of its
 * own only once a periodic review finds it still pending.
 */
import { LONGEST_TIMEOUT } from "../system/lifetime.ts";

export interface TimedCall {
  /** In milliseconds. */
  readonly deadline: number;
  /** The deadline, as a reading of `performance.now()`. */
  readonly due: number;
  /** Ends the call at its deadline. Most calls are answered before they get one. */
  timer: NodeJS.Timeout | undefined;
}

interface PendingCalls<Call> {
  readonly size: number;
  list(): Call[];
}

const REVIEW_MILLISECONDS = 100;

export class Deadlines<Call extends TimedCall> {
  readonly #calls: PendingCalls<Call>;
  readonly #expire: (call: Call) => void;
  #review: NodeJS.Timeout | undefined;

  constructor(calls: PendingCalls<Call>, expire: (call: Call) => void) {
    this.#calls = calls;
    this.#expire = expire;
  }

  add(call: Call): void {
    if (call.deadline === Infinity) return;
    if (call.deadline <= REVIEW_MILLISECONDS) this.#setTimer(call, call.deadline);
    else this.#review ??= setTimeout(this.#setTimers, REVIEW_MILLISECONDS);
  }

  /** @param call Has left the table. */
  delete(call: Call): void {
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

  #setTimer(call: Call, milliseconds: number): void {
    const rest = milliseconds - LONGEST_TIMEOUT;
    const ring = (): void => (rest > 0 ? this.#setTimer(call, rest) : this.#expire(call));
    call.timer = setTimeout(ring, Math.min(milliseconds, LONGEST_TIMEOUT));
  }
}

/**
 * Keeps a thread awake for a moment after it has posted a message, because waking it for the answer takes longer than
 * a short method. The event loop keeps turning meanwhile, so timers and I/O are not delayed.
 *
 * Polling fails if the answer takes long, or if its sender needs this very core. Each failure doubles the number of
 * occasions that are passed over, so a slow service and a busy machine pay next to nothing.
 */
import { performance } from "node:perf_hooks";
import { nextTurn } from "../wire/asyncContext.ts";

const POLL_MILLISECONDS = 0.1;
const MOST_PASSES = 1023;

/** Under a test's fake clock, which stands still, polling would never end. */
const readClock = performance.now.bind(performance);

export class Poller {
  /** Defined while an arrival is awaited. */
  #until: number | undefined;
  #isScheduled = false;
  #penalty = 0;
  #passes = 0;

  constructor(
    private readonly now: () => number = readClock,
    private readonly schedule: (turn: () => void) => void = nextTurn,
  ) {}

  /** Begins to poll, unless that has failed recently. */
  expectArrival(): void {
    if (this.#until !== undefined) return;
    if (this.#passes > 0) this.#passes--;
    else {
      this.#until = this.now() + POLL_MILLISECONDS;
      if (!this.#isScheduled) this.#turn();
    }
  }

  noteArrival(): void {
    if (this.#until !== undefined) this.#end(this.now() <= this.#until);
  }

  readonly #turn = (): void => {
    if (this.#until !== undefined && this.now() > this.#until) this.#end(false);
    this.#isScheduled = this.#until !== undefined;
    if (this.#isScheduled) this.schedule(this.#turn);
  };

  #end(hasSucceeded: boolean): void {
    this.#until = undefined;
    this.#penalty = hasSucceeded ? this.#penalty >> 1 : Math.min(2 * this.#penalty + 1, MOST_PASSES);
    if (!hasSucceeded) this.#passes = this.#penalty >> 1;
  }
}

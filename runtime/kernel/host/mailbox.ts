import { setImmediate } from "node:timers";
import type { Lookahead } from "../parts/lookahead.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import type { Delivery } from "../wire/transport.ts";
import { turnsByCpuTime, type TurnLimit } from "./turnLimit.ts";

/** Runs a function in the next turn of the event loop, even after a test has installed fake timers. */
export const nextTurn: (run: () => void) => void = setImmediate;

/**
 * Queues the messages for the instances of one process, and handles them in turns of the event loop.
 *
 * A turn handles a batch, which is every message queued when it began, and then flushes the transport. The turn's
 * messages to each peer therefore share one write, and I/O runs between turns. Later arrivals form the next batch.
 *
 * An expensive batch is split over several turns. Otherwise all commands in flight would gather in a convoy: one batch
 * that moves from process to process while the other processes idle.
 */
export class Mailbox {
  /** Holds the oldest message until its pure calls are computed. It must be set before any message arrives. */
  lookahead: Lookahead | undefined;
  readonly #handle: (delivery: Delivery) => void;
  readonly #endTurn: () => void;
  readonly #limit: TurnLimit;
  #batch: readonly Delivery[] = [];
  /** The index of the next message in the batch. */
  #handled = 0;
  #waiting: Delivery[] = [];
  #scheduled = false;
  #running = false;
  #open = false;

  constructor(handle: (delivery: Delivery) => void, endTurn: () => void, limit: TurnLimit = turnsByCpuTime()) {
    this.#limit = limit;
    this.#handle = handle;
    this.#endTurn = endTurn;
  }

  get depth(): number {
    return this.#batch.length - this.#handled + this.#waiting.length;
  }

  /** Starts handling messages. Until then they are queued, because a node must run its start handlers first. */
  open(): void {
    this.#open = true;
    this.wake();
  }

  /** Keeps the messages queued until {@link open}. */
  pause(): void {
    this.#open = false;
  }

  /** Discards the queued messages and stops handling new ones. */
  close(): void {
    this.#open = false;
    this.#begin([]);
    this.#waiting = [];
    this.lookahead?.clear();
  }

  push(delivery: Delivery): void {
    this.#waiting.push(delivery);
    this.lookahead?.push(delivery);
    this.wake();
  }

  /** Schedules a turn, to handle messages or to flush output. */
  wake(): void {
    if (this.#scheduled || this.#running || !this.#open) return;
    this.#scheduled = true;
    // A turn serves all callers, so sinks and listeners must not see the context of the first.
    inEmptyContext(this.#schedule);
  }

  readonly #schedule = (): void => nextTurn(this.#turn);

  readonly #turn = (): void => {
    this.#scheduled = false;
    if (!this.#open) return;
    this.#running = true;
    if (this.#batch.length === 0) {
      this.#begin(this.#waiting);
      this.#waiting = [];
    }
    try {
      this.#work();
    } finally {
      this.#running = false;
    }
    // This may need a further turn, as when a local acknowledgement makes another one due.
    this.#endTurn();
    // Otherwise the lookahead wakes the mailbox.
    if (this.depth > 0 && this.lookahead?.prepareHead() !== false) this.wake();
  };

  #begin(batch: readonly Delivery[]): void {
    this.#batch = batch;
    this.#handled = 0;
  }

  /** Handles messages until the batch is exhausted, the turn is over, or the next must wait. */
  #work(): void {
    const left = this.#batch.length - this.#handled;
    const isOver = left > 1 ? this.#limit(this.#batch.length, left) : undefined;
    for (let next = this.#batch[this.#handled]; next !== undefined; next = this.#batch[this.#handled]) {
      if (this.lookahead?.prepareHead() === false) return;
      this.#handled++;
      this.#handle(next);
      this.lookahead?.shift();
      if (this.#handled < this.#batch.length && isOver?.(this.depth) === true) return;
    }
    this.#begin([]);
  }
}

import { setImmediate } from "node:timers";
import type { Delivery } from "../wire/transport.ts";
import { cpuBudget, type CpuBudget } from "./cpuBudget.ts";

/** Runs a function in the next turn of the event loop, even after a test has installed fake timers. */
export const nextTurn: (run: () => void) => void = setImmediate;

/** The CPU time after which a turn may end. It is long enough to amortize the turn's socket writes. */
const TURN_MILLISECONDS = 5;
/** Input is read between turns, so unbounded turns per batch would defeat back-pressure on senders. */
const MAX_TURNS_PER_BATCH = 8;
/** Above this queue depth no turn ends early, because reading more input would only lengthen the queue. */
const OVERLOAD_DEPTH = 16_384;
const MIN_MESSAGES_PER_CHECK = 8;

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
  readonly #handle: (delivery: Delivery) => void;
  readonly #endTurn: () => void;
  readonly #budget: CpuBudget;
  #batch: readonly Delivery[] = [];
  /** The index of the next message in the batch. */
  #handled = 0;
  #waiting: Delivery[] = [];
  #scheduled = false;
  #running = false;
  #open = false;

  constructor(handle: (delivery: Delivery) => void, endTurn: () => void, budget: CpuBudget = cpuBudget) {
    this.#budget = budget;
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
  }

  push(delivery: Delivery): void {
    this.#waiting.push(delivery);
    this.wake();
  }

  /** Schedules a turn, to handle messages or to flush output. */
  wake(): void {
    if (this.#scheduled || this.#running || !this.#open) return;
    this.#scheduled = true;
    nextTurn(this.#turn);
  }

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
    if (this.depth > 0) this.wake();
  };

  #begin(batch: readonly Delivery[]): void {
    this.#batch = batch;
    this.#handled = 0;
  }

  /** Handles messages until the batch or the turn's budget is exhausted. */
  #work(): void {
    const slice = Math.max(MIN_MESSAGES_PER_CHECK, Math.ceil(this.#batch.length / MAX_TURNS_PER_BATCH));
    let nextCheck = this.#handled + slice;
    const isSpent = nextCheck < this.#batch.length ? this.#budget(TURN_MILLISECONDS) : undefined;
    for (let next = this.#batch[this.#handled]; next !== undefined; next = this.#batch[this.#handled]) {
      if (this.#handled === nextCheck) {
        if (this.depth <= OVERLOAD_DEPTH && isSpent?.() === true) return;
        nextCheck += slice;
      }
      this.#handled++;
      this.#handle(next);
    }
    this.#begin([]);
  }
}

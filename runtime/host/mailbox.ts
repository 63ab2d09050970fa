import type { Delivery } from "../transport/transport.ts";
import { cpuBudget, type CpuBudget } from "./cpuBudget.ts";

/** After so much CPU a turn may end: enough that its writes are a small part of it. */
const TURN_MILLISECONDS = 5;
/** Input is read between turns. Were there no bound on those of a batch, senders would never be made to wait. */
const MAX_TURNS_PER_BATCH = 8;
/** When more messages than these wait, no turn ends early: reading still more would help nobody. */
const OVERLOAD_DEPTH = 16_384;
/** So many messages at least are handled between two looks at the clock. */
const MIN_MESSAGES_PER_CHECK = 8;

/**
 * The messages that wait for the instances of one process, and the turn in which they are handled.
 *
 * A turn handles a batch, everything that waited when it began, and then lets the transport write: so all that one turn
 * sends to a peer travels together, and input and output are served between turns. What comes meanwhile is the next batch.
 *
 * A batch that is much work takes several turns. Otherwise all commands in flight gather in one batch, which goes from
 * process to process while the others have nothing to do: a convoy.
 */
export class Mailbox {
  readonly #handle: (delivery: Delivery) => void;
  readonly #endTurn: () => void;
  readonly #budget: CpuBudget;
  #batch: readonly Delivery[] = [];
  /** How many of the batch have been handled. */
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

  /** Until then everything waits: a node handles nothing before it has started. */
  open(): void {
    this.#open = true;
    this.wake();
  }

  /** What waits, and what comes, is not handled any more. */
  close(): void {
    this.#open = false;
    this.#begin([]);
    this.#waiting = [];
  }

  push(delivery: Delivery): void {
    this.#waiting.push(delivery);
    this.wake();
  }

  /** Makes sure that a turn follows: there is something to handle, or to send. */
  wake(): void {
    if (this.#scheduled || this.#running || !this.#open) return;
    this.#scheduled = true;
    setImmediate(this.#turn);
  }

  readonly #turn = (): void => {
    this.#scheduled = false;
    this.#running = true;
    if (this.#batch.length === 0) {
      this.#begin(this.#waiting);
      this.#waiting = [];
    }
    try {
      this.#work();
      this.#endTurn();
    } finally {
      this.#running = false;
    }
    if (this.depth > 0) this.wake();
  };

  #begin(batch: readonly Delivery[]): void {
    this.#batch = batch;
    this.#handled = 0;
  }

  /** Handles the rest of the batch, or as much of it as is enough for a turn. */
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

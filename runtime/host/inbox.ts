import type { Lookahead } from "./interfaces/lookahead.ts";
import { MessageList, takeMessages, type Arrival } from "../wire/arrival.ts";
import { inEmptyContext, nextTurn } from "../wire/asyncContext.ts";
import type { Message } from "../wire/message.ts";
import { turnsByCpuTime, UNLIMITED_TURN, type TurnCheck, type TurnLimit } from "./turnLimit.ts";

/** The process whose messages an inbox queues. */
export interface Recipient {
  /**
   * Handles a message, and perhaps up to `limit` of those that follow it in its batch.
   *
   * @returns true if output has left, after which there may be no room for that of further messages.
   */
  handle(message: Message, arrival: Arrival, limit: number): boolean;
  /** Takes the rest of a batch away if there is no room for its output now. */
  postpones(arrival: Arrival): boolean;
  endTurn(): void;
}

/**
 * Queues the batches for the instances of one process, and handles their messages in turns of the event loop.
 *
 * A turn handles every message that was queued when it began, and then flushes the transport. The turn's messages to each
 * peer therefore share one write, and I/O runs between turns. Later arrivals wait for the next.
 *
 * Expensive messages are spread over several turns. Otherwise all commands in flight would gather in a convoy, which moves
 * from process to process while the other processes idle.
 */
export class Inbox {
  /** The number of queued messages. */
  depth = 0;
  /** Holds the oldest message until its pure calls are computed. It must be set before any message arrives. */
  lookahead: Lookahead<Message> | undefined;
  readonly #recipient: Recipient;
  readonly #limit: TurnLimit;
  /** The batches that are being handled, the index of the next, and the number of messages that they had and have. */
  #current: readonly Arrival[] = [];
  #next = 0;
  #currentSize = 0;
  #waiting: Arrival[] = [];
  #waitingSize = 0;
  #check = UNLIMITED_TURN;
  /** The number of messages before the next check of the turn. */
  #untilCheck = 0;
  #isScheduled = false;
  #isRunning = false;
  #isOpen = false;

  constructor(recipient: Recipient, limit: TurnLimit = turnsByCpuTime()) {
    this.#recipient = recipient;
    this.#limit = limit;
  }

  /** Starts handling messages. Until then they are queued, because a node must run its start handlers first. */
  open(): void {
    this.#isOpen = true;
    this.wake();
  }

  /** Keeps the messages queued until {@link open}. */
  pause(): void {
    this.#isOpen = false;
  }

  /** Discards the queued messages and stops handling new ones. */
  close(): void {
    this.#isOpen = false;
    this.#current = [];
    this.#waiting = [];
    this.depth = this.#waitingSize = 0;
    this.lookahead?.clear();
  }

  push(arrived: Arrival): void {
    const arrival = this.lookahead === undefined ? arrived : showTo(this.lookahead, arrived);
    this.#waiting.push(arrival);
    this.#waitingSize += arrival.size;
    this.depth += arrival.size;
    this.wake();
  }

  /** Schedules a turn, to handle messages or to flush output. */
  wake(): void {
    if (this.#isScheduled || this.#isRunning || !this.#isOpen) return;
    // A turn serves all callers, so sinks and listeners must not see the context of the first.
    inEmptyContext(this.#schedule);
    // The stack of the application may have overflowed in that call.
    this.#isScheduled = true;
  }

  readonly #schedule = (): void => nextTurn(this.#turn);

  readonly #turn = (): void => {
    this.#isScheduled = false;
    if (!this.#isOpen) return;
    if (this.#current.length === 0) this.#takeWaiting();
    const left = this.depth - this.#waitingSize;
    this.#check = left > 1 ? this.#limit(this.#currentSize, left) : UNLIMITED_TURN;
    this.#untilCheck = this.#check.interval;
    this.#isRunning = true;
    try {
      this.#work();
    } finally {
      this.#isRunning = false;
    }
    this.#recipient.endTurn();
    const hasArrivals = this.#current.length + this.#waiting.length > 0;
    // Otherwise the lookahead wakes the inbox.
    if (hasArrivals && this.lookahead?.prepareHead() !== false) this.wake();
  };

  #takeWaiting(): void {
    this.#current = this.#waiting;
    this.#currentSize = this.#waitingSize;
    this.#next = 0;
    this.#waiting = [];
    this.#waitingSize = 0;
  }

  /** Handles messages until none is left, the turn is over, or the next must wait. */
  #work(): void {
    for (let arrival = this.#current[this.#next]; arrival !== undefined; arrival = this.#current[this.#next]) {
      if (this.#recipient.postpones(arrival)) {
        this.#skip(arrival);
        continue;
      }
      const continues = this.#handleSome(arrival, this.#check);
      if (arrival.size === 0) {
        this.#next++;
        arrival.finish();
      }
      if (!continues && this.#next < this.#current.length) return;
    }
    this.#current = [];
  }

  /** A postponed message computes its pure calls itself, when it is handled at last. */
  #skip({ size }: Arrival): void {
    const { lookahead } = this;
    this.depth -= size;
    this.#next++;
    for (let skipped = 0; lookahead !== undefined && skipped < size; skipped++) {
      lookahead.prepareHead();
      lookahead.shift();
    }
  }

  /** Stops when output has left. Returns false if the turn must end. */
  #handleSome(arrival: Arrival, check: TurnCheck): boolean {
    const { lookahead } = this;
    while (arrival.size > 0) {
      if (lookahead?.prepareHead() === false) return false;
      const { size } = arrival;
      const message = arrival.next();
      const hasSent = message !== undefined && this.#recipient.handle(message, arrival, this.#untilCheck - 1);
      const taken = size - arrival.size;
      // A handler may have closed the inbox, which then counts nothing.
      this.depth = Math.max(0, this.depth - taken);
      if (message === undefined) return true;
      lookahead?.shift();
      if (!this.#isOpen || this.#isOver(check, taken)) return false;
      if (hasSent) return true;
    }
    return true;
  }

  #isOver(check: TurnCheck, handled: number): boolean {
    this.#untilCheck -= handled;
    if (this.#untilCheck > 0) return false;
    this.#untilCheck = check.interval;
    return check.isOver(this.depth);
  }
}

/** A lookahead needs the messages long before they are handled. */
function showTo(lookahead: Lookahead<Message>, arrival: Arrival): Arrival {
  const messages = takeMessages(arrival);
  for (const message of messages) lookahead.push(message);
  return new MessageList(messages, () => arrival.finish(), arrival.caller);
}

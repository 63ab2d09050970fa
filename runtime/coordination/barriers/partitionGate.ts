/**
 * The barrier that freezes a partition between its vote and the matching commit. This is a pure state machine: it sees
 * every arrival in order, admits those that may be handled now, and queues the others.
 *
 * A frozen partition answers a further prepare immediately if its queue is empty, so that rounds overlap. Otherwise the
 * prepare joins the queue, so that a stream of replicated messages cannot starve other messages.
 *
 * A loan overlaps no other round, because it would lend entries that an earlier commit has yet to change. A partition
 * that has escalated a message admits only rounds until that of the message is over. Many messages with a new ballot
 * thus need one loan.
 */

import type { Description } from "../../kernel/wire/description.ts";

/** The maximum queue length. Beyond it the oldest ordinary message is dropped: an omission failure. */
const STOPPED_LIMIT = 65_536;

export type Arrival =
  /** A request to vote. */
  | "prepare"
  /** A request to vote with copies of the state. */
  | "loan"
  /** A commit from the coordinator, or its release after a start. */
  | "order"
  /** A forward, which is delivered at least once and must not be dropped here. */
  | "forward"
  /** Any other message. */
  | "message";

export interface PartitionGateOptions<M> {
  readonly kindOf: (message: M) => Arrival;
  /** Freezes the partition from the start until {@link PartitionGate.release}. */
  readonly stopped: boolean;
  /** True if a message may escalate. Queued messages then leave one at a time. */
  readonly escalates?: boolean;
  readonly limit?: number;
}

export class PartitionGate<M> {
  readonly #kindOf: (message: M) => Arrival;
  readonly #limit: number;
  #queue: M[] = [];
  /** The number of admitted prepares whose commits have not been applied. */
  #open = 0;
  /** The prepares in the queue. An escalating partition looks for one after every message. */
  readonly #rounds: M[] = [];
  #released: boolean;
  /** True while the open round is a loan. */
  #isLending = false;
  readonly #escalates: boolean;
  /** True from an escalation until the commit of its loan. */
  isEscalating = false;

  constructor({ kindOf, stopped, escalates = false, limit = STOPPED_LIMIT }: PartitionGateOptions<M>) {
    this.#kindOf = kindOf;
    this.#limit = limit;
    this.#escalates = escalates;
    this.#released = !stopped;
  }

  /** True while the partition handles only its coordinator's messages. */
  get isStopped(): boolean {
    return this.#open > 0 || !this.#released || this.isEscalating;
  }

  /** False while the coordinator may still repeat the decisions of earlier incarnations. */
  get isReleased(): boolean {
    return this.#released;
  }

  /** The queued messages, in arrival order. */
  get queued(): readonly M[] {
    return this.#queue;
  }

  /**
   * Admits a message for handling now, or queues it. `dropped` is the message that was evicted to make room, which is
   * never a forward.
   *
   * @param keep Copies a message so that it can be queued.
   */
  admit(
    message: M,
    keep: (message: M) => M = (same) => same,
  ): { readonly now: boolean; readonly dropped?: M | undefined } {
    const kind = this.#kindOf(message);
    if (kind === "order") return { now: true };
    if (isRound(kind) ? this.#mayVote(kind) : this.#queue.length === 0 && !this.isStopped) {
      this.#enter(kind);
      return { now: true };
    }
    const kept = keep(message);
    this.#queue.push(kept);
    if (isRound(kind)) this.#rounds.push(kept);
    return { now: false, dropped: this.#queue.length > this.#limit ? this.#dropOldest() : undefined };
  }

  /** Records that the commit of a round was handled. */
  applied(): void {
    if (this.#open > 0) this.#open--;
    this.#isLending = false;
  }

  /**
   * Records that the coordinator has retransmitted all decisions of earlier incarnations.
   *
   * @param rounds The number of commits for which the partition stays frozen.
   */
  release(rounds = 0): void {
    this.#open += rounds;
    this.#released = true;
  }

  /** Dequeues the messages that may now be handled, up to and including the next prepare. */
  takeReady(): readonly M[] {
    if (this.#open > 0 || !this.#released || this.#queue.length === 0) return [];
    const ready = this.#dequeue();
    if (ready.length > 0 && ready.at(-1) === this.#rounds[0]) this.#enter(this.#kindOf(this.#rounds.shift() as M));
    return ready;
  }

  describe(describeMessage: (message: M) => string): Description {
    return [this.#queue.map(describeMessage), this.#open, this.#released, this.#isLending, this.isEscalating];
  }

  #dequeue(): readonly M[] {
    if (this.#escalates && !this.isEscalating) return [this.#queue.shift() as M];
    const next = this.#rounds.length === 0 ? -1 : this.#queue.indexOf(this.#rounds[0] as M);
    if (this.isEscalating) return next < 0 ? [] : this.#queue.splice(next, 1);
    return this.#queue.splice(0, next < 0 ? this.#queue.length : next + 1);
  }

  #mayVote(kind: Arrival): boolean {
    if (!this.#released || this.#isLending || (kind === "loan" && this.#open > 0)) return false;
    return this.isEscalating ? this.#open === 0 && this.#rounds.length === 0 : this.#queue.length === 0;
  }

  #enter(kind: Arrival): void {
    if (isRound(kind)) this.#open++;
    if (kind === "loan") this.#isLending = true;
  }

  #dropOldest(): M | undefined {
    const oldest = this.#queue.findIndex((message) => this.#kindOf(message) === "message");
    return oldest < 0 ? undefined : this.#queue.splice(oldest, 1)[0];
  }
}

function isRound(kind: Arrival): boolean {
  return kind === "prepare" || kind === "loan";
}

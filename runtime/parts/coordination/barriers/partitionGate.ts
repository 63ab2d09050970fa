/**
 * The barrier that freezes a partition between its vote and the matching commit. This is a pure state machine: it sees
 * every arrival in order, admits those that may be handled now, and queues the others.
 *
 * A frozen partition answers a further prepare immediately if its queue is empty, so that rounds overlap. Otherwise the
 * prepare joins the queue, so that a stream of replicated messages cannot starve other messages.
 *
 * A loan waits for the earlier rounds, because it would lend entries that their commits have yet to change. The
 * coordinator begins no other round until it is over. A partition that has escalated a message admits only rounds
 * until that of the message is over. Many messages with a new ballot thus need one loan.
 *
 * The queue drops nothing. Its weight exerts back-pressure on clients, and never on the messages of a round.
 */

import { Queue } from "../../../wire/queue.ts";

/** A process for which others have waited this long, without any progress, has failed. Only then do queues drop. */
export const PATIENCE_SECONDS = 30;

export type ArrivalKind =
  /** A request to vote. */
  | "prepare"
  /** A request to vote with copies of the state. */
  | "loan"
  /** A commit from the coordinator, or its release after a start. */
  | "order"
  /** Any other message. */
  | "message";

export interface PartitionGateOptions<M> {
  readonly kindOf: (message: M) => ArrivalKind;
  /** Freezes the partition from the start until {@link PartitionGate.release}. */
  readonly stopped: boolean;
  /** True if a message may escalate. Queued messages then leave one at a time. */
  readonly escalates?: boolean;
  readonly bytesOf?: (message: M) => number;
}

interface Queued<M> {
  readonly message: M;
  readonly arrival: number;
}

export class PartitionGate<M> {
  readonly #kindOf: (message: M) => ArrivalKind;
  /** The queued messages other than prepares. */
  readonly #messages: Queue<Queued<M>>;
  #arrivals = 0;
  /** The number of admitted prepares whose commits have not been applied. */
  #open = 0;
  /** The queued prepares, which overtake the other messages while the partition escalates. */
  readonly #rounds = new Queue<Queued<M>>();
  #released: boolean;
  readonly #escalates: boolean;
  /** True from an escalation until the end of its loan's round. */
  isEscalating = false;

  constructor({ kindOf, stopped, escalates = false, bytesOf }: PartitionGateOptions<M>) {
    this.#kindOf = kindOf;
    this.#messages = new Queue(({ message }) => bytesOf?.(message) ?? 0);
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
    const all = [...this.#messages.toArray(), ...this.#rounds.toArray()];
    return all.sort((a, b) => a.arrival - b.arrival).map(({ message }) => message);
  }

  /** See {@link Queue.weight}. */
  get weight(): number {
    return this.#messages.weight + this.#rounds.weight;
  }

  /**
   * Admits a message for handling now, or queues it.
   *
   * @param keep Copies a message so that it can be queued.
   */
  admit(message: M, keep: (message: M) => M = (same) => same): { readonly now: boolean } {
    const kind = this.#kindOf(message);
    if (kind === "order") return { now: true };
    if (isRound(kind) ? this.#mayVote(kind) : this.weight === 0 && !this.isStopped) {
      this.#enter(kind);
      return { now: true };
    }
    (isRound(kind) ? this.#rounds : this.#messages).push({ message: keep(message), arrival: this.#arrivals++ });
    return { now: false };
  }

  /** Records that the commit of a round, or the end of a round of loans, was handled. */
  applied(): void {
    if (this.#open > 0) this.#open--;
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

  /** Queues all further messages, as before the release. */
  stop(): void {
    this.#released = false;
  }

  /** Dequeues the messages that may now be handled, up to and including the next prepare. */
  takeReady(): readonly M[] {
    const ready: M[] = [];
    // A message that may escalate can stop those behind it, so they leave one at a time.
    const most = this.#escalates ? 1 : Infinity;
    while (this.#open === 0 && this.#released && ready.length < most) {
      const next = this.#dequeue();
      if (next === undefined) break;
      ready.push(next.message);
    }
    return ready;
  }

  #dequeue(): Queued<M> | undefined {
    const round = this.#rounds.at(0);
    const other = this.isEscalating ? undefined : this.#messages.at(0);
    if (other !== undefined && other.arrival < (round?.arrival ?? Infinity)) {
      this.#messages.delete(other);
      return other;
    }
    if (round === undefined) return undefined;
    this.#rounds.delete(round);
    this.#enter(this.#kindOf(round.message));
    return round;
  }

  #mayVote(kind: ArrivalKind): boolean {
    if (!this.#released || (kind === "loan" && this.#open > 0)) return false;
    return this.isEscalating ? this.#open === 0 && this.#rounds.size === 0 : this.weight === 0;
  }

  #enter(kind: ArrivalKind): void {
    if (isRound(kind)) this.#open++;
  }
}

function isRound(kind: ArrivalKind): boolean {
  return kind === "prepare" || kind === "loan";
}

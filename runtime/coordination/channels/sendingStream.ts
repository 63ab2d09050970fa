import type { Overdue } from "../../kernel/parts/coordinationPart.ts";
import type { Outgoing } from "../../kernel/wire/message.ts";
import type { Bound, InternalChannel } from "../../kernel/routing/routingTable.ts";
import { exceeds } from "./bound.ts";

interface Unacknowledged {
  readonly message: Outgoing;
  readonly bound: Bound | undefined;
  /** The ordinal of the activation that forwarded it. */
  readonly activation: number;
  /** True once the transport has the forward. A forward that waits for stable storage must not be retransmitted. */
  isSent: boolean;
}

/** The sending end of one stream. */
export class SendingStream {
  readonly channel: InternalChannel;
  readonly receiver: number;
  /** Ordered by sequence number, without gaps. */
  readonly #unacknowledged: Unacknowledged[] = [];
  #acknowledged = 0;
  /** The sequence number of the oldest forward in flight at the last call of {@link takeOverdue}, or 0. */
  #oldestBefore = 0;
  #overdueTimes = 0;
  /** The highest bound known to be applied, by handler. */
  readonly #bounds = new Map<string, Bound>();

  constructor(channel: InternalChannel, receiver: number) {
    this.channel = channel;
    this.receiver = receiver;
  }

  /** The number of unacknowledged forwards. */
  get size(): number {
    return this.#unacknowledged.length;
  }

  /** The sequence number of the next forward. */
  get next(): number {
    return this.#acknowledged + this.size + 1;
  }

  /** The activation of the oldest unacknowledged forward, if any. */
  get oldestActivation(): number | undefined {
    return this.#unacknowledged[0]?.activation;
  }

  /** Tests whether a forward with this bound would have no effect at the receiver. */
  isCovered(handler: string, bound: Bound): boolean {
    const applied = this.#bounds.get(handler);
    return applied !== undefined && !exceeds(bound, applied);
  }

  add(forward: Unacknowledged): void {
    this.#unacknowledged.push(forward);
  }

  markSent(sequence: number): void {
    const forward = this.#unacknowledged[sequence - this.#acknowledged - 1];
    if (forward !== undefined) forward.isSent = true;
  }

  /**
   * Applies a cumulative acknowledgement and returns the newly acknowledged forwards, in order.
   *
   * @throws Error when it acknowledges a forward that was never sent.
   */
  acknowledge(sequence: number): readonly Unacknowledged[] {
    if (sequence <= this.#acknowledged) return []; // a stale acknowledgement
    if (sequence >= this.next) {
      throw new Error(
        `Instance ${String(this.receiver)} acknowledged forward ${String(sequence)}, but only ${String(this.next - 1)} were sent.`,
      );
    }
    const done = this.#unacknowledged.splice(0, sequence - this.#acknowledged);
    for (const { message, bound } of done) {
      if (bound !== undefined && !this.isCovered(message.handler, bound)) this.#bounds.set(message.handler, bound);
    }
    this.#acknowledged = sequence;
    return done;
  }

  /** The sent but unacknowledged forwards, oldest first. */
  get inFlight(): readonly Outgoing[] {
    return this.#unacknowledged.filter(({ isSent }) => isSent).map(({ message }) => message);
  }

  /** Reports the stream if a forward was in flight at the last call and none has been acknowledged since. */
  takeOverdue(): Overdue | undefined {
    const before = this.#oldestBefore;
    this.#oldestBefore = this.#unacknowledged[0]?.isSent === true ? this.#acknowledged + 1 : 0;
    const isOverdue = before !== 0 && before === this.#oldestBefore;
    this.#overdueTimes = isOverdue ? this.#overdueTimes + 1 : 0;
    if (!isOverdue) return undefined;
    return { channel: this.channel, receiver: this.receiver, times: this.#overdueTimes, messages: this.inFlight };
  }
}

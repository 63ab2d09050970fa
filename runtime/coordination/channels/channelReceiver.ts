/**
 * The receiving side of an instance's stateful channels. It orders and deduplicates forwards and produces
 * acknowledgements, without using a clock or a network.
 */
import type { Incoming } from "../../kernel/wire/message.ts";
import { SequenceSet } from "./sequenceSet.ts";
import type { Acknowledgement, Stamp } from "../../kernel/wire/stamp.ts";
import type { ChannelsOptions } from "../../kernel/parts/coordinationPart.ts";

/**
 * Maximum out-of-order forwards buffered per stream. Further forwards are dropped unacknowledged, so the sender
 * retransmits them and none is skipped.
 */
export const STASH_LIMIT = 16_384;

export type Stamped = Incoming & { readonly stamp: Stamp };

interface ReceivingStream {
  readonly stamp: Stamp;
  /** The forwards that were released for delivery. */
  readonly accepted: SequenceSet;
  /** The forwards whose effects are on stable storage. */
  readonly applied: SequenceSet;
  readonly stash: Map<number, Incoming>;
  /** True if an acknowledgement is due. */
  due: boolean;
}

interface ChannelReceiverOptions extends Pick<ChannelsOptions, "keep"> {
  /** Called when a forward is dropped because the stash is full. */
  readonly onOverflow: (stamp: Stamp) => void;
}

export class ChannelReceiver {
  readonly #receiver: number;
  readonly #options: ChannelReceiverOptions;
  readonly #streams: ReceivingStream[] = [];
  #due = false;

  /** @param receiver The instance number. */
  constructor(receiver: number, options: ChannelReceiverOptions) {
    this.#receiver = receiver;
    this.#options = options;
  }

  /** The number of forwards that wait for an earlier one. */
  get stashed(): number {
    return this.#streams.reduce((sum, { stash }) => sum + stash.size, 0);
  }

  /** Accepts a forward and returns the forwards to apply now, in order. The caller reports each to {@link applied}. */
  accept(message: Stamped): readonly Incoming[] {
    const { stamp } = message;
    const stream = this.#streamOf(stamp);
    if (stamp.channel === "repeatable") return this.#acceptRepeatable(stream, message);
    const { accepted, stash } = stream;
    if (stamp.sequence <= accepted.upTo) {
      this.#makeDue(stream);
      return [];
    }
    if (stamp.sequence > accepted.upTo + 1) {
      this.#stash(stash, message);
      return [];
    }
    accepted.add(stamp.sequence);
    if (stash.size === 0) return [message];
    const batch: Incoming[] = [message];
    for (let next = stash.get(accepted.upTo + 1); next !== undefined; next = stash.get(accepted.upTo + 1)) {
      stash.delete(accepted.upTo + 1);
      accepted.add(accepted.upTo + 1);
      batch.push(next);
    }
    return batch;
  }

  /**
   * Records that a forward was applied and that its writes are on stable storage. A failed activation also counts,
   * because failure is final.
   */
  applied(stamp: Stamp): void {
    const stream = this.#streamOf(stamp);
    // Forgetting a repeatable forward beyond a gap is safe: it is merely applied again.
    const { applied } = stream;
    if (stamp.channel === "repeatable" && applied.beyond >= STASH_LIMIT && stamp.sequence !== applied.upTo + 1) return;
    applied.add(stamp.sequence);
    this.#makeDue(stream);
  }

  /** Returns at most one cumulative acknowledgement per stream. Call it once per mailbox turn. */
  takeAcknowledgements(): readonly Acknowledgement[] {
    if (!this.#due) return NO_ACKNOWLEDGEMENTS;
    this.#due = false;
    const acknowledgements: Acknowledgement[] = [];
    for (const stream of this.#streams) {
      if (!stream.due) continue;
      stream.due = false;
      const { channel, sender } = stream.stamp;
      const sequence = stream.applied.upTo;
      if (sequence > 0) acknowledgements.push({ channel, sender, receiver: this.#receiver, sequence });
    }
    return acknowledgements;
  }

  /** Releases an idempotent forward immediately, even after a gap or as a duplicate. */
  #acceptRepeatable(stream: ReceivingStream, message: Stamped): readonly Incoming[] {
    if (stream.applied.has(message.stamp.sequence)) this.#makeDue(stream);
    return [message];
  }

  #stash(stash: Map<number, Incoming>, message: Stamped): void {
    const { sequence } = message.stamp;
    if (stash.has(sequence)) return;
    if (stash.size >= STASH_LIMIT) this.#options.onOverflow(message.stamp);
    else stash.set(sequence, this.#options.keep?.(message) ?? message);
  }

  #makeDue(stream: ReceivingStream): void {
    stream.due = true;
    this.#due = true;
  }

  #streamOf(stamp: Stamp): ReceivingStream {
    for (const stream of this.#streams) {
      if (stream.stamp.sender === stamp.sender && stream.stamp.channel === stamp.channel) return stream;
    }
    const created: ReceivingStream = {
      stamp,
      accepted: new SequenceSet(),
      applied: new SequenceSet(),
      stash: new Map(),
      due: false,
    };
    this.#streams.push(created);
    return created;
  }
}

const NO_ACKNOWLEDGEMENTS: readonly Acknowledgement[] = [];

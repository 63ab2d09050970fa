/**
 * The sending side of an instance's stateful channels. It numbers forwards, buffers them until they are acknowledged,
 * and holds other output until the forwards on acknowledged channels have been applied.
 *
 * It uses no clock and no network. The caller decides when to retransmit.
 */
import type { Overdue } from "../../kernel/parts/coordinationPart.ts";
import { weigh, type Outgoing, type Emit } from "../../kernel/wire/message.ts";
import type { PendingSend } from "../../kernel/parts/step.ts";
import type { InternalChannel } from "../../kernel/routing/routingTable.ts";
import { SendingStream } from "./sendingStream.ts";
import type { Acknowledgement } from "../../kernel/wire/stamp.ts";

interface Held {
  readonly messages: readonly Outgoing[];
  readonly activation: number;
  /** A callback to run on release. */
  readonly call?: () => void;
}

export class ChannelSender {
  /** The weight of the held messages and of the unacknowledged forwards. */
  bytes = 0;
  /** The number of messages held until forwards are applied. */
  held = 0;
  readonly #sender: number;
  readonly #emit: Emit;
  readonly #onAcknowledged: (forward: Outgoing) => void;
  readonly #streams: SendingStream[] = [];
  #held: Held[] = [];
  /** The oldest activation with an unapplied forward on an acknowledged channel. Output from it onwards is held. */
  #oldest = Number.POSITIVE_INFINITY;

  /**
   * @param sender The instance number.
   * @param emit Receives the messages that may be sent.
   * @param onAcknowledged Called for each applied forward, in stream order.
   */
  constructor(sender: number, emit: Emit, onAcknowledged: (forward: Outgoing) => void = () => undefined) {
    this.#sender = sender;
    this.#emit = emit;
    this.#onAcknowledged = onAcknowledged;
  }

  get unacknowledged(): number {
    return this.#streams.reduce((sum, { size }) => sum + size, 0);
  }

  /**
   * Numbers and retains the forwards of a committed activation, for which its other output now waits. A forward is
   * suppressed if its bound does not exceed one that is known to be applied.
   *
   * @returns the other messages, in their order.
   */
  number(sends: readonly PendingSend[], activation: number): readonly Outgoing[] {
    let hasSuppressed = false;
    for (const send of sends) {
      if (send.channel === undefined) continue;
      const stream = this.#streamTo(send.destination.number, send.channel);
      if (send.bound !== undefined && stream.isCovered(send.handler, send.bound)) hasSuppressed = true;
      else this.#retain(send, stream, activation);
    }
    return hasSuppressed ? sends.filter(({ channel, stamp }) => channel === undefined || stamp !== undefined) : sends;
  }

  #retain(message: PendingSend, stream: SendingStream, activation: number): void {
    const { channel } = stream;
    message.stamp = { channel, sender: this.#sender, sequence: stream.next };
    stream.add({ message, bound: message.bound, activation, isSent: false });
    this.bytes += weigh(message);
    if (channel === "acknowledged") this.#oldest = Math.min(this.#oldest, activation);
  }

  /**
   * Sends the messages of a committed activation whose records are on stable storage. Forwards on acknowledged channels
   * are sent at once. Other messages are held until all such forwards of this and earlier activations are applied.
   */
  pass(messages: readonly Outgoing[], activation: number): void {
    if (activation < this.#oldest) {
      this.#transmit(messages, activation);
      return;
    }
    const forwards = messages.filter(isAcknowledgedForward);
    if (forwards.length > 0) this.#transmit(forwards, activation);
    if (forwards.length === messages.length) return;
    const waiting = messages.filter((message) => !isAcknowledgedForward(message));
    this.#held.push({ messages: waiting, activation });
    this.held += waiting.length;
    for (const message of waiting) this.bytes += weigh(message);
  }

  /**
   * Runs `call` when the activation's messages may be sent. An acknowledgement reveals that a forward was applied, so
   * it must wait like any other output. This cannot deadlock, because acknowledged channels between components run in
   * one direction.
   */
  whenApplied(activation: number, call: () => void): void {
    if (activation < this.#oldest) call();
    else this.#held.push({ messages: [], activation, call });
  }

  /**
   * Processes an acknowledgement and releases the output that waited for it.
   *
   * @throws Error when it acknowledges a forward that was never sent.
   */
  acknowledge({ receiver, channel, sequence }: Acknowledgement): void {
    const done = this.#streamTo(receiver, channel).acknowledge(sequence);
    for (const { message } of done) {
      this.bytes -= weigh(message);
      this.#onAcknowledged(message);
    }
    if (channel !== "acknowledged") return;
    this.#oldest = this.#findOldest();
    // The log passes activations out of order. A message that stayed behind a later one could be overtaken by its
    // successor.
    const held = this.#held;
    const released = held.filter(({ activation }) => activation < this.#oldest);
    if (released.length > 0) this.#held = held.filter(({ activation }) => activation >= this.#oldest);
    for (const { messages, activation, call } of released) {
      this.held -= messages.length;
      for (const message of messages) this.bytes -= weigh(message);
      if (messages.length > 0) this.#transmit(messages, activation);
      call?.();
    }
  }

  /** Answers a request for a watermark. That includes the forwards which still wait for the log, or are held. */
  answer({ channel, receiver, sequence }: Acknowledgement): Acknowledgement {
    const watermark = this.#streamTo(receiver, channel).next - 1;
    return { channel, sender: receiver, receiver: this.#sender, sequence, watermark };
  }

  /** Returns the sent but unacknowledged forwards. */
  inFlight(): readonly Outgoing[] {
    return this.#streams.flatMap((stream) => stream.inFlight);
  }

  /** Returns the streams that made no progress since the last call. Call it once per retransmission interval. */
  takeOverdue(): readonly Overdue[] {
    return this.#streams.flatMap((stream) => stream.takeOverdue() ?? []);
  }

  #transmit(messages: readonly Outgoing[], activation: number): void {
    for (const { stamp, destination } of messages) {
      if (stamp !== undefined) this.#streamTo(destination.number, stamp.channel).markSent(stamp.sequence);
    }
    this.#emit(messages, activation);
  }

  #findOldest(): number {
    let oldest = Number.POSITIVE_INFINITY;
    for (const { channel, oldestActivation } of this.#streams) {
      if (channel === "acknowledged" && oldestActivation !== undefined) oldest = Math.min(oldest, oldestActivation);
    }
    return oldest;
  }

  /** Finds or creates a stream. A linear search suffices, because an instance forwards to few others. */
  #streamTo(receiver: number, channel: InternalChannel): SendingStream {
    for (const stream of this.#streams) {
      if (stream.receiver === receiver && stream.channel === channel) return stream;
    }
    const created = new SendingStream(channel, receiver);
    this.#streams.push(created);
    return created;
  }
}

function isAcknowledgedForward({ stamp }: Outgoing): boolean {
  return stamp?.channel === "acknowledged";
}

/**
 * The sending side of an instance's stateful channels. It keeps forwards until they are acknowledged, and holds other
 * output until the forwards on acknowledged channels have been applied.
 *
 * Nothing is numbered or repeated. A link between siblings loses nothing and keeps the order, and if either end of a
 * channel crashes, the whole node restarts.
 */
import type { Bound, InternalChannel } from "../../../wire/routing/routingTable.ts";
import type { DeployedInstance } from "../../../wire/address.ts";
import { weigh, type Emit, type Message } from "../../../wire/message.ts";
import { exceeds } from "./bound.ts";

/** The forwards to one instance on one channel. */
interface Stream {
  readonly receiver: DeployedInstance;
  readonly channel: InternalChannel;
  /** Oldest first, each with the number of its batch. */
  readonly unacknowledged: { readonly forward: Message; readonly batch: number }[];
  acknowledged: number;
  /** The seconds for which some forward has been unacknowledged, without any acknowledgement. */
  stalledSeconds: number;
  /** The highest bound known to be applied, by handler. */
  readonly bounds: Map<string, Bound>;
}

interface HeldBatch {
  readonly number: number;
  readonly messages: readonly Message[];
}

/** A stream that makes no progress. */
export interface Stall {
  readonly receiver: DeployedInstance;
  readonly forwards: number;
  readonly seconds: number;
}

export class ChannelOutput {
  /** The weight of the held messages and of the unacknowledged forwards. */
  weight = 0;
  readonly #emit: Emit;
  readonly #onAcknowledged: (forward: Message) => void;
  /** An instance forwards to few others. */
  readonly #streams: Stream[] = [];
  readonly #held: HeldBatch[] = [];
  #batches = 0;

  /**
   * @param emit Receives the messages that may be sent.
   * @param onAcknowledged Called for each applied forward, in the order of its stream.
   */
  constructor(emit: Emit, onAcknowledged: (forward: Message) => void) {
    this.#emit = emit;
    this.#onAcknowledged = onAcknowledged;
  }

  /** Tests whether a forward with this bound would have no effect at its receiver. */
  isCovered(receiver: DeployedInstance, handler: string, bound: Bound): boolean {
    const applied = this.#streamTo(receiver, "acknowledged").bounds.get(handler);
    return applied !== undefined && !exceeds(bound, applied);
  }

  /**
   * Sends a batch whose records are on stable storage. Forwards on acknowledged channels leave at once. Other messages
   * are held until all such forwards of this and earlier batches are applied. That includes acknowledgements, and cannot
   * deadlock, because acknowledged channels between components run in one direction.
   *
   * @returns the messages that are held.
   */
  pass(messages: readonly Message[]): readonly Message[] {
    const number = ++this.#batches;
    for (const message of messages) if (message.stream !== undefined) this.#retain(message, message.stream.channel);
    if (this.#firstUnapplied() > number) {
      this.#emit(messages);
      return [];
    }
    const forwards = messages.filter(isAcknowledgedForward);
    const waiting = messages.filter((message) => !isAcknowledgedForward(message));
    if (waiting.length > 0) this.#held.push({ number, messages: waiting });
    for (const message of waiting) this.weight += weigh(message);
    if (forwards.length > 0) this.#emit(forwards);
    return waiting;
  }

  /**
   * Records that the first `count` forwards of a stream are applied and stable, and releases the output that waited.
   *
   * @throws Error when fewer were sent.
   */
  acknowledge(receiver: DeployedInstance, channel: InternalChannel, count: number): void {
    const stream = this.#streamTo(receiver, channel);
    const { unacknowledged, acknowledged, bounds } = stream;
    const sent = acknowledged + unacknowledged.length;
    if (count > sent)
      throw new Error(`Instance ${String(receiver.number)} acknowledged ${String(count)} of ${String(sent)} forwards.`);
    if (count <= acknowledged) return;
    stream.acknowledged = count;
    stream.stalledSeconds = 0;
    for (const { forward } of unacknowledged.splice(0, count - acknowledged)) {
      const { handler, bound } = forward;
      if (bound !== undefined && !this.isCovered(receiver, handler, bound)) bounds.set(handler, bound);
      this.weight -= weigh(forward);
      this.#onAcknowledged(forward);
    }
    this.#release();
  }

  /** Counts one second, and returns the streams that have made no progress in it. */
  tick(): readonly Stall[] {
    const firstHeld = this.#firstUnapplied();
    // A receiver is not to blame for a forward that is still held here.
    const hasSent = ({ channel, unacknowledged: [oldest] }: Stream): boolean =>
      oldest !== undefined && (channel === "acknowledged" || oldest.batch < firstHeld);
    return this.#streams
      .filter(hasSent)
      .map((stream) => ({
        receiver: stream.receiver,
        forwards: stream.unacknowledged.length,
        seconds: stream.stalledSeconds++,
      }))
      .filter(({ seconds }) => seconds > 0);
  }

  #retain(forward: Message, channel: InternalChannel): void {
    this.#streamTo(forward.destination, channel).unacknowledged.push({ forward, batch: this.#batches });
    this.weight += weigh(forward);
  }

  #release(): void {
    const first = this.#firstUnapplied();
    const blocked = this.#held.findIndex(({ number }) => number >= first);
    for (const { messages } of this.#held.splice(0, blocked < 0 ? Infinity : blocked)) {
      for (const message of messages) this.weight -= weigh(message);
      this.#emit(messages);
    }
  }

  /** Returns the number of the oldest batch with an unapplied forward on an acknowledged channel. */
  #firstUnapplied(): number {
    let first = Infinity;
    for (const { channel, unacknowledged } of this.#streams)
      if (channel === "acknowledged") first = Math.min(first, unacknowledged[0]?.batch ?? Infinity);
    return first;
  }

  #streamTo(receiver: DeployedInstance, channel: InternalChannel): Stream {
    for (const stream of this.#streams)
      if (stream.receiver.number === receiver.number && stream.channel === channel) return stream;
    const created = { receiver, channel, unacknowledged: [], acknowledged: 0, stalledSeconds: 0, bounds: new Map() };
    this.#streams.push(created);
    return created;
  }
}

function isAcknowledgedForward({ stream }: Message): boolean {
  return stream?.channel === "acknowledged";
}

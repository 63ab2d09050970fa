/**
 * The metadata of the stateful channels inside a node.
 *
 *     @On() put(m: Entry) { this.values.set(m.key, m.value); this.history.push(m.key); }
 *
 * If a plan moves `history` to another component, `put` sends it a *forward* with the key. The pushes must happen once
 * each and in order, so each forward has a `Stamp`, and the sender retains it until an `Acknowledgement` covers it.
 */
import type { InternalChannel } from "../routing/routingTable.ts";

/**
 * The position of a forward in its stream. A stream connects two instances over one kind of channel, and lasts for one
 * incarnation of their node.
 */
export interface Stamp {
  readonly channel: InternalChannel;
  /** The number of the forwarding instance. */
  readonly sender: number;
  /** Consecutive, starting at 1. */
  readonly sequence: number;
}

/**
 * Confirms that all forwards of a stream up to `sequence` have been applied, and that their writes are on stable
 * storage.
 */
export interface Acknowledgement {
  readonly channel: InternalChannel;
  /** The number of the forwarding instance, to which the acknowledgement is sent. */
  readonly sender: number;
  /** The number of the instance that applied the forwards. */
  readonly receiver: number;
  readonly sequence: number;
  /**
   * If present, nothing is confirmed: this asks for the stream's watermark, or is the answer, and `sequence` is the ticket
   * of a parked message. An answer is sent downstream, so `sender` and `receiver` change places.
   */
  readonly watermark?: "request" | number;
}

/** The interface that the in-memory and TCP transports implement. */
import type { Acknowledgement } from "../wire/stamp.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import type { LogicalAddress } from "../wire/address.ts";

/** A message that has arrived for one of the instances of this process. */
export interface Delivery extends Incoming {
  /** The destination's instance number. */
  readonly to: number;
}

/** Converts an outgoing message for delivery within the same process. */
export function deliveryOf({ destination, handler, from, payload, stamp, round, fragment }: Outgoing): Delivery {
  return { to: destination.number, handler, from, payload, stamp, round, fragment };
}

export interface TransportCounters {
  /** Bytes queued for all peers. */
  queuedBytes: number;
  /**
   * Messages dropped because a peer's queue was full or it was disconnected. Forwards are retransmitted and do not
   * count.
   */
  dropped: number;
  /** Messages that were sent, and the writes that carried them: their ratio is the batch size. */
  messages: number;
  writes: number;
}

/** The transport events that stateful channels need. */
export interface ChannelEvents {
  /** Called when an acknowledgement arrives for a local instance. */
  onAcknowledgement(acknowledgement: Acknowledgement): void;
  /** Called when a connection to these instances is established or re-established. */
  onConnected(instances: readonly number[]): void;
}

export interface Transport {
  readonly counters: Readonly<TransportCounters>;
  /** Queues messages for the next {@link flush}. */
  send(messages: readonly Outgoing[]): void;
  /** Queues an acknowledgement for the next {@link flush}. */
  acknowledge(acknowledgement: Acknowledgement): void;
  /** Tells an external node in another process that its message was rejected, at the next {@link flush}. */
  reject?(sender: LogicalAddress, rejection: string): void;
  /** Sends the queued frames, with one write per peer. It is called once per turn of the event loop. */
  flush(): void;
  close(): Promise<void>;
}

/** Receives one line about a non-fatal problem. */
export type Log = (line: string) => void;

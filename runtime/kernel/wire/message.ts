/**
 * Messages in flight. Every transport carries payloads that were encoded at the send statement.
 *
 *     participant.vote({ id: "b1" });
 *
 * This statement creates an `Outgoing`, with the destination instance, the handler `vote`, the sending node and the
 * bytes of the payload. The receiving instance sees it as an `Incoming`.
 */
import type { Cause } from "./cause.ts";
import type { Stamp } from "./stamp.ts";
import type { Fragment } from "./fragment.ts";
import type { DeployedInstance, DeployedNode, LogicalAddress } from "./address.ts";

/** Identifies a request within the node that sent it. */
export interface ReplyAddress {
  /** The asking instance. `component` is an index into the components of its role. */
  readonly component: number;
  readonly partition: number;
  /** Unique among the requests of all incarnations of that instance. */
  readonly id: string;
}

/** A message that an activation sends. It is released after the handler has returned. */
export interface Outgoing {
  readonly destination: DeployedInstance;
  readonly handler: string;
  /** The logical sender. A forward carries the sender of the original message. */
  readonly from: DeployedNode;
  readonly payload: Uint8Array;
  /** True for a forward, which continues the current activation instead of starting a new one. */
  readonly internal: boolean;
  /** Present only on stateful channels. */
  readonly stamp?: Stamp | undefined;
  /**
   * The coordination round, starting at 1, on messages between a coordinator and a partition. A protocol message with a
   * round is that round's commit: the partition handles it immediately, as its fragment of the replicated activation.
   */
  readonly round?: number | undefined;
  /** Present on a fragment of a sealed message. */
  readonly fragment?: Fragment | undefined;
  /** Present on a request to an `@Ask` handler, and on its reply. */
  readonly ask?: ReplyAddress | undefined;
  /**
   * The reading of this process's `performance.now()` at which the caller stops waiting. Only a message whose handler
   * has not begun has one, so skipping it equals its loss in the network.
   */
  readonly expires?: number | undefined;
  /** The span that sent the message, as `<trace id>-<span id>`. Present only in sampled traces. */
  readonly trace?: string | undefined;
  /** Present only in an embedded system that calls the application back. A reply has none. */
  readonly cause?: Cause | undefined;
}

/** A message as an instance receives it. */
export interface Incoming extends Omit<Outgoing, "destination" | "from" | "internal"> {
  readonly from: LogicalAddress;
  /** The incarnation of the process from which the message has arrived, if that is another one. */
  readonly caller?: { readonly hasEnded: boolean } | undefined;
  /** On a merged message, its fragments by partition, as they were received or as the host retained them. */
  readonly fragmentsOf?: readonly Incoming[] | undefined;
}

/** Sends the messages of an activation. `activation` is its ordinal within the host. */
export type Emit = (messages: readonly Outgoing[], activation: number) => void;

/** The charge for the objects around a retained payload, and for the buffer that it may share with others. */
export const MESSAGE_OVERHEAD_BYTES = 4096;

/** Returns the bytes that a retained message takes from the budget. */
export function weigh({ payload }: Pick<Outgoing, "payload">): number {
  return payload.length + MESSAGE_OVERHEAD_BYTES;
}

/** The default frame size limit, which prevents one message from exhausting a process's memory. */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;
/**
 * The largest payload that is sent or accepted. It leaves room for the header of any frame that may carry the payload
 * next, because a forward that fits no frame would be retransmitted for ever.
 */
export const MAX_PAYLOAD_BYTES = MAX_FRAME_BYTES - 1024;

/**
 * The limits between the processes of one node. A forward carries locals, which may be much larger than any message, as
 * after `JSON.stringify(m)`. It must not be lost, so exceeding its limit is a fault.
 */
export const MAX_SIBLING_FRAME_BYTES = 256 * 1024 * 1024;
export const MAX_FORWARD_BYTES = MAX_SIBLING_FRAME_BYTES - 1024;

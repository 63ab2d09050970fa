/**
 * A message in flight.
 *
 *     for (const participant of this.participants) participant.vote({ id: "b1" });
 *
 * The first of these statements encodes the payload. Each creates a `Message`, which names the destination, the handler
 * `vote`, the sending node and the place of those bytes. A link copies them into its batch, and the receiver decodes
 * them where they have arrived.
 */
import type { Bound, InternalChannel } from "./routing/routingTable.ts";
import type { DeployedInstance, DeployedNode } from "./address.ts";
import type { Cause } from "./cause.ts";
import { bytesOf, encodedOf, type ByteBlock, type Encoded } from "./codec/block.ts";
import type { Fragment } from "./fragment.ts";

/** Identifies a request within the node that sent it. */
export interface ReplyAddress {
  /** The asking instance. `component` is an index into the components of its role. */
  readonly component: number;
  readonly partition: number;
  /** Unique among the requests of all incarnations of that instance. */
  readonly id: string;
}

/**
 * The forwards of one instance on one kind of channel. Their receiver counts them, so they carry no sequence number.
 */
export interface ForwardStream {
  readonly channel: InternalChannel;
  /** The number of the forwarding instance. */
  readonly sender: number;
}

/** The incarnation of another process, as the sender of requests. */
export interface Caller {
  readonly hasEnded: boolean;
}

/** The parts of a message that most lack. */
export interface Extensions {
  /** Present on a forward that uses a stateful channel. */
  readonly stream?: ForwardStream | undefined;
  /** The value that the receiver of a forward only compares with a maximum. It does not leave its process. */
  readonly bound?: Bound | undefined;
  /**
   * The coordination round, starting at 1, on messages between a coordinator and a partition. A protocol message with a
   * round is that round's commit: the partition handles it immediately, as its fragment of the replicated activation.
   */
  readonly round?: number | undefined;
  /** Present on a fragment of a sealed message. */
  readonly fragment?: Fragment | undefined;
  /** On a merged message, its fragments by partition, as they were received or as the host retained them. */
  readonly fragmentsOf?: readonly Message[] | undefined;
  /** Present on a request to an `@Ask` handler, and on its reply. */
  readonly ask?: ReplyAddress | undefined;
  /**
   * The reading of this process's `performance.now()` at which the caller stops waiting. Only a message whose handler
   * has not begun has one, so skipping it equals its loss in the network.
   */
  readonly expires?: number | undefined;
  /** Present if the message has arrived from another process. */
  readonly caller?: Caller | undefined;
  /** The span that sent the message, as `<trace id>-<span id>[-<tracestate>]`. Present only in sampled traces. */
  readonly trace?: string | undefined;
  /** Present only in an embedded system that calls the application back. A reply has none. */
  readonly cause?: Cause | undefined;
}

export interface MessageParts extends Extensions {
  readonly destination: DeployedInstance;
  readonly handler: string;
  readonly from: DeployedNode;
  readonly payload: Uint8Array;
}

/**
 * A message without extensions. A server has only this class and its subclass, because every further hidden class
 * would slow down all code that handles messages. The fields are declared without initialisers for the same reason.
 */
export class Message implements Encoded, Extensions {
  declare destination: DeployedInstance;
  declare handler: string;
  /** The logical sender. A forward carries the sender of the original message. */
  declare from: DeployedNode;
  declare block: ByteBlock;
  declare start: number;
  declare end: number;
  /** The payload, between its validation and its activation. */
  declare decoded: unknown;

  declare readonly stream: Extensions["stream"];
  declare readonly bound: Extensions["bound"];
  declare readonly round: Extensions["round"];
  declare readonly fragment: Extensions["fragment"];
  declare readonly fragmentsOf: Extensions["fragmentsOf"];
  declare readonly ask: Extensions["ask"];
  declare readonly expires: Extensions["expires"];
  declare readonly caller: Extensions["caller"];
  declare readonly trace: Extensions["trace"];
  declare readonly cause: Extensions["cause"];

  constructor(
    destination: DeployedInstance,
    handler: string,
    from: DeployedNode,
    block: ByteBlock,
    start: number,
    end: number,
  ) {
    this.destination = destination;
    this.handler = handler;
    this.from = from;
    this.block = block;
    this.start = start;
    this.end = end;
    this.decoded = undefined;
  }

  /** The length of the payload, in bytes. An attached string counts with its length. */
  get size(): number {
    return this.end - this.start + this.block.attachedBytes;
  }

  /** Creates a view of the payload, which costs more than the whole message. */
  get payload(): Uint8Array {
    return bytesOf(this);
  }

  /** Returns a copy whose extensions the caller may set. */
  extend(): ExtendedMessage {
    const copy = new ExtendedMessage(this.destination, this.handler, this.from, this.block, this.start, this.end);
    copy.stream = this.stream;
    copy.bound = this.bound;
    copy.round = this.round;
    copy.fragment = this.fragment;
    copy.fragmentsOf = this.fragmentsOf;
    copy.ask = this.ask;
    copy.expires = this.expires;
    copy.caller = this.caller;
    copy.trace = this.trace;
    copy.cause = this.cause;
    return copy;
  }

  /** Returns a changed copy. It is too slow for code that every message passes. */
  with({ payload, ...changes }: Partial<MessageParts>): Message {
    const { block, start, end } = payload === undefined ? this : encodedOf(payload);
    return Object.assign(this.extend(), changes, { block, start, end });
  }
}

export class ExtendedMessage extends Message {
  override stream: Extensions["stream"] = undefined;
  override bound: Extensions["bound"] = undefined;
  override round: Extensions["round"] = undefined;
  override fragment: Extensions["fragment"] = undefined;
  override fragmentsOf: Extensions["fragmentsOf"] = undefined;
  override ask: Extensions["ask"] = undefined;
  override expires: Extensions["expires"] = undefined;
  override caller: Extensions["caller"] = undefined;
  override trace: Extensions["trace"] = undefined;
  override cause: Extensions["cause"] = undefined;
}

/** Creates a message that no send statement has encoded. */
export function createMessage({ destination, handler, from, payload, ...extensions }: MessageParts): Message {
  const { block, start, end } = encodedOf(payload);
  return Object.assign(new ExtendedMessage(destination, handler, from, block, start, end), extensions);
}

/** Copies the payload, so that a retained message does not pin the whole block. */
export function detach(message: Message): Message {
  return message.with({ payload: new Uint8Array(message.payload) });
}

/** Sends the messages of a turn. */
export type Emit = (batch: readonly Message[]) => void;

/** The charge for the objects around a retained payload, and for the block that it shares with others. */
export const MESSAGE_OVERHEAD_BYTES = 4096;

/** Returns the bytes that a retained message takes from the budget. */
export function weigh({ size }: Message): number {
  return size + MESSAGE_OVERHEAD_BYTES;
}

/** The default frame size limit, which prevents one message from exhausting a process's memory. */
export const MAX_FRAME_BYTES = 16 * 1024 * 1024;

/**
 * The largest payload that is sent or accepted. It leaves room for the header of any frame that may carry the payload
 * next, because a forward that fits no frame would be sent again for ever.
 */
export const MAX_PAYLOAD_BYTES = MAX_FRAME_BYTES - 1024;

/**
 * The limits between the processes of one node. A forward carries locals, which may be much larger than any message, as
 * after `JSON.stringify(m)`. It must not be lost, so exceeding its limit is a fault.
 */
export const MAX_SIBLING_FRAME_BYTES = 256 * 1024 * 1024;
export const MAX_FORWARD_BYTES = MAX_SIBLING_FRAME_BYTES - 1024;

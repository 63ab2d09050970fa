/** Reads the messages of a batch where it has arrived; see batchFormat.ts. The bytes may be hostile. */
import type { Arrival } from "../wire/arrival.ts";
import { asciiText } from "../wire/codec/asciiText.ts";
import type { ByteBlock } from "../wire/codec/block.ts";
import { decodeUntrusted } from "../wire/codec/payloadDecoder.ts";
import { PayloadError } from "../wire/codec/payloadError.ts";
import type { Fragment } from "../wire/fragment.ts";
import { ExtendedMessage, MAX_PAYLOAD_BYTES, Message, type Caller, type ReplyAddress } from "../wire/message.ts";
import { isResumption } from "../wire/reservedHandlers.ts";
import {
  ALL_FLAGS,
  BATCH_HEADER_BYTES,
  ENTRY_HEADER_BYTES,
  FrameError,
  HAS_ASK,
  HAS_ATTACHMENTS,
  HAS_CAUSE,
  HAS_DEADLINE,
  HAS_FRAGMENT,
  HAS_ROUND,
  HAS_STREAM,
  HAS_TRACE,
  LONGEST_REQUEST_ID,
  LONGEST_TRACE,
  LONGEST_WAIT,
  NAME_ENTRY,
  NAMES_PER_MESSAGE,
  STREAM_BYTES,
  TRACE_CONTEXT,
} from "./batchFormat.ts";
import type { BatchAttachments } from "./batchWriter.ts";
import type { CauseSlots } from "./numbering.ts";
import type { Peer, PeerAddresses } from "./peerAddresses.ts";

/** The end of a link at which batches arrive. They must be read in their order, because they may name clients. */
export interface BatchSource extends Caller {
  readonly peer: Peer;
  readonly addresses: PeerAddresses;
  readonly causes?: CauseSlots | undefined;
  /** Present once a batch has proved malformed. No later message is read, because it would follow a gap. */
  readonly failure?: FrameError | undefined;
  onMalformed(error: FrameError): void;
}

export class ReceivedBatch implements Arrival {
  size: number;
  readonly hasRequests: boolean;
  readonly caller: BatchSource;
  readonly #onFinished: () => void;
  readonly #block: ByteBlock;
  readonly #end: number;
  /** Deadlines count from this reading of `performance.now()`. */
  readonly #time: number;
  readonly #attachments: BatchAttachments | undefined;
  #attached = 0;
  #position: number;
  /** The position of the latest message's entry, or -1 if it has extensions that the next one cannot share. */
  #first = -1;
  /** The end of the message that {@link peek} has shown. */
  #peeked = 0;

  /**
   * @param start The position of the frame's body.
   * @throws FrameError when the batch has no header.
   */
  constructor(
    source: BatchSource,
    block: ByteBlock,
    start: number,
    end: number,
    onFinished: () => void,
    attachments?: BatchAttachments,
  ) {
    if (end - start < BATCH_HEADER_BYTES) throw cutOff();
    this.hasRequests = block.view.getUint8(start + 1) !== 0;
    this.size = block.view.getUint16(start + 2, true);
    this.caller = source;
    this.#onFinished = onFinished;
    this.#block = block;
    this.#end = end;
    this.#attachments = attachments;
    this.#time = this.hasRequests ? performance.now() : 0;
    this.#position = start + BATCH_HEADER_BYTES;
  }

  next(): Message | undefined {
    try {
      if (this.caller.failure === undefined) return this.#readMessage();
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      this.caller.onMalformed(error);
    }
    this.size = 0;
    this.#position = this.#end;
    return undefined;
  }

  peek(message: Message): boolean {
    const { view } = this.#block;
    const first = this.#first;
    const entry = this.#position;
    const start = entry + ENTRY_HEADER_BYTES + (message.stream === undefined ? 0 : STREAM_BYTES);
    if (first < 0 || this.size === 0 || start > this.#end) return false;
    const end = entry + view.getInt32(entry, true);
    if (end < start || end > this.#end || end - entry > MAX_PAYLOAD_BYTES) return false;
    if (view.getInt32(entry + 4, true) !== view.getInt32(first + 4, true)) return false;
    if (view.getUint16(entry + 8, true) !== view.getUint16(first + 8, true)) return false;
    if (message.stream !== undefined && view.getInt32(entry + 12, true) !== view.getInt32(first + 12, true))
      return false;
    const from = this.caller.addresses.findSender(view.getUint16(entry + 10, true));
    if (from !== message.from) {
      // The role decides whether a sender may use the handler, and whether it is trusted.
      if (from?.role !== message.from.role) return false;
      message.from = from;
    }
    message.start = start;
    message.end = this.#peeked = end;
    return true;
  }

  skip(): void {
    this.#position = this.#peeked;
    this.size--;
  }

  finish(): void {
    // The name of a client may end one batch, and its message begin the next.
    this.next();
    this.#onFinished();
  }

  #readMessage(): Message | undefined {
    for (let names = 0; this.#position < this.#end; names++) {
      const message = this.#readEntry();
      // Names need no credit, and a frame full of them would occupy the process for a second.
      if (message === undefined && names === NAMES_PER_MESSAGE) throw new FrameError("names without a message");
      if (message === undefined) continue;
      if (this.size === 0) throw new FrameError("a batch with more messages than it announces");
      this.size--;
      return message;
    }
    if (this.size > 0) throw cutOff();
    return undefined;
  }

  /** Returns undefined for the name of a client. */
  #readEntry(): Message | undefined {
    const block = this.#block;
    const { addresses } = this.caller;
    const entry = this.#position;
    const start = entry + ENTRY_HEADER_BYTES;
    if (start > this.#end) throw cutOff();
    const length = block.view.getInt32(entry, true);
    if (length < ENTRY_HEADER_BYTES || length > this.#end - entry) throw cutOff();
    const end = entry + length;
    const handlerAndFlags = block.view.getInt32(entry + 4, true);
    const numbers = block.view.getInt32(entry + 8, true);
    this.#position = end;
    if (handlerAndFlags === NAME_ENTRY) {
      this.#readName(numbers & 0xffff, start, end);
      return undefined;
    }

    const to = addresses.destination(numbers & 0xffff);
    const from = addresses.sender(numbers >>> 16);
    const handler = addresses.handler(handlerAndFlags & 0xffff, from, to);
    const flags = handlerAndFlags >>> 16;
    this.#first = flags === 0 || flags === HAS_STREAM ? entry : -1;
    const message =
      flags === 0
        ? new Message(to, handler, from, block, start, end)
        : this.#readExtensions(new ExtendedMessage(to, handler, from, block, start, end), flags);
    if (length > MAX_PAYLOAD_BYTES) this.#requireSize(message);
    return message;
  }

  #readName(slot: number, start: number, end: number): void {
    try {
      this.caller.addresses.nameClient(slot, decodeUntrusted(this.#block.bytes.subarray(start, end)));
    } catch (error) {
      throw error instanceof PayloadError ? new FrameError("a malformed name") : error;
    }
  }

  #requireSize({ size }: Message): void {
    if (size > MAX_PAYLOAD_BYTES && this.caller.peer.kind !== "sibling")
      throw new FrameError(`a payload of ${String(size)} bytes`);
  }

  /** Moves the start of the payload past each extension. */
  #readExtensions(message: ExtendedMessage, flags: number): Message {
    const { addresses, causes, peer } = this.caller;
    if (flags > ALL_FLAGS) throw new FrameError("an unknown extension");
    // The budget postpones requests by their batch.
    if ((flags & (HAS_ASK | HAS_DEADLINE)) !== 0 && !this.hasRequests) throw new FrameError("an unannounced request");
    message.caller = this.caller;
    if ((flags & HAS_ASK) !== 0) message.ask = takeAsk(message);
    if ((flags & HAS_DEADLINE) !== 0) message.expires = this.#time + takeWait(message);
    if ((flags & HAS_STREAM) !== 0)
      message.stream = addresses.stream(takeUint16(message), takeUint16(message), message.destination);
    if ((flags & HAS_ROUND) !== 0) {
      if (message.stream === undefined) throw new FrameError("a round outside a channel");
      message.round = takeCount(message, 1);
    }
    if ((flags & HAS_FRAGMENT) !== 0) {
      if (peer.kind === "client") throw new FrameError("a message fragment, which only servers send");
      message.fragment = takeFragment(message, addresses);
    }
    if ((flags & HAS_TRACE) !== 0) message.trace = takeTrace(message);
    if ((flags & HAS_CAUSE) !== 0) {
      if (causes === undefined) throw new FrameError("a cause, which only threads exchange");
      message.cause = causes.fromSlot(takeUint32(message));
    }
    if ((flags & HAS_ATTACHMENTS) !== 0) this.#attach(message);
    return message;
  }

  #attach(message: Message): void {
    const attached = this.#attachments?.[this.#attached++];
    if (attached === undefined) throw new FrameError("an attachment, which only threads exchange");
    // A request may run again, but a reply is decoded once.
    message.block = message.block.withAttached(attached, isResumption(message.handler));
  }
}

function cutOff(): FrameError {
  return new FrameError("a batch that is cut off");
}

/** Removes bytes from the front of a message, and returns their position. */
function take(message: Message, bytes: number): number {
  const { start } = message;
  if (start + bytes > message.end) throw cutOff();
  message.start = start + bytes;
  return start;
}

function takeUint16(message: Message): number {
  return message.block.view.getUint16(take(message, 2), true);
}

function takeUint32(message: Message): number {
  return message.block.view.getUint32(take(message, 4), true);
}

function takeWait(message: Message): number {
  const milliseconds = takeUint32(message);
  return milliseconds === LONGEST_WAIT ? Infinity : milliseconds;
}

function takeCount(message: Message, least: number): number {
  const count = message.block.view.getFloat64(take(message, 8), true);
  if (!Number.isSafeInteger(count) || count < least) throw new FrameError("an invalid count");
  return count;
}

function takeAscii(message: Message, length: number): string | undefined {
  return asciiText(message.block.bytes, take(message, length), length);
}

function takeAsk(message: Message): ReplyAddress {
  const component = takeUint16(message);
  const partition = takeUint16(message);
  const length = message.block.view.getUint8(take(message, 1));
  const id = length <= LONGEST_REQUEST_ID ? takeAscii(message, length) : undefined;
  if (id === undefined) throw new FrameError("a malformed reply address");
  return { component, partition, id };
}

function takeFragment(message: Message, addresses: PeerAddresses): Fragment {
  const epoch = takeCount(message, 0);
  const round = takeCount(message, 1);
  const ordinal = takeCount(message, 1);
  const partition = takeUint16(message);
  const partitions = takeUint16(message);
  if (partition >= partitions)
    throw new FrameError(`a fragment from partition ${String(partition)} of only ${String(partitions)}`);
  return { epoch, round, ordinal, partition, partitions, by: addresses.handlerName(takeUint16(message)) };
}

function takeTrace(message: Message): string {
  const length = takeUint16(message);
  const trace = length <= LONGEST_TRACE ? takeAscii(message, length) : undefined;
  if (trace === undefined || !TRACE_CONTEXT.test(trace)) throw new FrameError("a malformed trace context");
  return trace;
}

/**
 * Reads and writes length-prefixed frames. A body consists of LEB128 varints, followed by its payload if it has one.
 *
 * The first varint of a body is either a handler number or one of the larger marker values below. The handshake
 * lists the sender's numbers of handlers, and ensures that both ends number nodes and instances alike.
 */
import type { Acknowledgement, Stamp } from "../../kernel/wire/stamp.ts";
import type { Fragment } from "../../kernel/wire/fragment.ts";
import type { InternalChannel } from "../../kernel/routing/routingTable.ts";
import type { ReplyAddress } from "../../kernel/wire/message.ts";
import { asciiText } from "../../kernel/wire/codec/asciiText.ts";

export const LENGTH_BYTES = 4;

/** A malformed frame. The receiver closes the connection. */
export class FrameError extends Error {
  override readonly name = "FrameError";
}

/** The optional parts of a message frame, which precede its handler. */
export interface MessageHeader {
  /** The milliseconds for which the caller still waits. Machines need not agree on the time. */
  readonly remaining?: number | undefined;
  /** Present on a request and on its reply. */
  readonly ask?: ReplyAddress | undefined;
  readonly stamp?: Stamp | undefined;
  /** Present only on forwards between a coordinator and a partition. */
  readonly round?: number | undefined;
  /** Never present on a forward. */
  readonly fragment?: FrameFragment | undefined;
}

export interface MessageFrame extends MessageHeader {
  readonly kind: "message";
  readonly handler: number;
  readonly to: number;
  readonly from: number;
  readonly payload: Uint8Array;
}

/** A fragment whose sending handler is identified by number. */
export type FrameFragment = Omit<Fragment, "by"> & { readonly by: number };

export type Frame =
  | MessageFrame
  | { readonly kind: "acknowledgement"; readonly acknowledgement: Acknowledgement }
  /** The content is a payload, which the transport interprets. */
  | { readonly kind: "control"; readonly content: Uint8Array };

/** A channel's index is its number on the wire. */
const CHANNELS: readonly InternalChannel[] = ["repeatable", "ordered", "acknowledged"];
/** The markers are the largest two-byte varints. */
const ACKNOWLEDGEMENT = 0x3fff;
const FORWARD = ACKNOWLEDGEMENT - CHANNELS.length;
const COORDINATION = FORWARD - 1;
const FRAGMENT = FORWARD - 2;
const CONTROL = FORWARD - 3;
const ASK = FORWARD - 4;
const REMAINING = ASK - 1;
/** An acknowledgement may end with 1, which requests a watermark, or with a watermark plus this number. */
const FIRST_WATERMARK = 2;
/** Handler numbers must be below all markers. */
export const MAX_HANDLERS = REMAINING;

/** The id of a request is ASCII text of at most this length. */
const LONGEST_REQUEST_ID = 64;
/** Exceeds the length prefix and all the numbers that can precede a payload, together with the id of a request. */
const MAX_HEADER_BYTES = 256;

/** Receives a frame's body, from `start` to `end`. The bytes are never overwritten, so the callback may retain them. */
export type OnBody = (bytes: Uint8Array, start: number, end: number) => void;

/** Splits a byte stream into frame bodies. */
export class FrameReader {
  /** The largest frame that is accepted. A handshake raises it. */
  maxBytes: number;
  readonly #onBody: OnBody;
  #chunks: Uint8Array[] = [];
  #held = 0;
  /** The number of buffered bytes needed before another frame can be complete. */
  #needed = LENGTH_BYTES;

  constructor(maxBytes: number, onBody: OnBody) {
    this.maxBytes = maxBytes;
    this.#onBody = onBody;
  }

  /**
   * Consumes the next chunk of the stream. Errors from `onBody` propagate.
   *
   * @throws FrameError when a frame is too large.
   */
  push(arrived: Uint8Array): void {
    this.#held += arrived.length;
    if (this.#held < this.#needed) {
      this.#chunks.push(arrived);
      return;
    }
    const bytes = this.#chunks.length === 0 ? arrived : Buffer.concat([...this.#chunks, arrived]);
    const position = this.#split(bytes);
    this.#held = bytes.length - position;
    this.#chunks = this.#held === 0 ? [] : [bytes.subarray(position)];
  }

  /** Delivers the complete frames, and returns the offset of the first incomplete one. */
  #split(bytes: Uint8Array): number {
    let position = 0;
    this.#needed = LENGTH_BYTES;
    while (bytes.length - position >= LENGTH_BYTES) {
      const length = readUint32(bytes, position);
      if (length > this.maxBytes) {
        throw new FrameError(`a frame of ${String(length)} bytes, and the limit is ${String(this.maxBytes)}`);
      }
      const start = position + LENGTH_BYTES;
      if (bytes.length - start < length) {
        this.#needed = LENGTH_BYTES + length;
        break;
      }
      position = start + length;
      this.#onBody(bytes, start, position);
    }
    return position;
  }
}

/** Batches frames in one buffer for a single write. */
export class FrameBuffer {
  #bytes: Buffer;
  #length = 0;

  constructor(capacity: number) {
    this.#bytes = Buffer.allocUnsafeSlow(capacity);
  }

  get length(): number {
    return this.#length;
  }

  appendMessage(handler: number, to: number, from: number, payload: Uint8Array, header: MessageHeader = {}): void {
    this.#reserve(MAX_HEADER_BYTES + payload.length);
    const { ask, stamp, round, fragment } = header;
    const start = this.#length;
    const bytes = this.#bytes;
    let position = start + LENGTH_BYTES;
    if (header.remaining !== undefined) position = writeRemaining(bytes, position, header.remaining);
    if (ask !== undefined) position = writeAsk(bytes, position, ask);
    if (stamp !== undefined) position = writeStamp(bytes, position, stamp, round);
    else if (fragment !== undefined) position = writeFragment(bytes, position, fragment);
    position = writeVarint(bytes, position, handler);
    position = writeVarint(bytes, position, to);
    position = writeVarint(bytes, position, from);
    this.#length = copy(bytes, position, payload);
    writeUint32(bytes, start, this.#length - start - LENGTH_BYTES);
  }

  appendAcknowledgement({ channel, sequence, sender, receiver, watermark }: Acknowledgement): void {
    this.#reserve(LENGTH_BYTES + 4 * MAX_VARINT_BYTES + 2 * MAX_SEQUENCE_BYTES);
    const start = this.#length;
    const bytes = this.#bytes;
    let position = start + LENGTH_BYTES;
    position = writeVarint(bytes, position, ACKNOWLEDGEMENT);
    position = writeVarint(bytes, position, CHANNELS.indexOf(channel));
    position = writeSequence(bytes, position, sequence);
    position = writeVarint(bytes, position, sender);
    this.#length = writeVarint(bytes, position, receiver);
    if (watermark !== undefined)
      this.#length = writeSequence(bytes, this.#length, watermark === "request" ? 1 : FIRST_WATERMARK + watermark);
    writeUint32(bytes, start, this.#length - start - LENGTH_BYTES);
  }

  appendControl(content: Uint8Array): void {
    const head = new Uint8Array(MAX_VARINT_BYTES);
    this.appendBody(Buffer.concat([head.subarray(0, writeVarint(head, 0, CONTROL)), content]));
  }

  appendBody(body: Uint8Array): void {
    this.#reserve(LENGTH_BYTES + body.length);
    writeUint32(this.#bytes, this.#length, body.length);
    this.#length = copy(this.#bytes, this.#length + LENGTH_BYTES, body);
  }

  /** Returns a view of the appended frames. */
  contents(): Buffer {
    return this.#bytes.subarray(0, this.#length);
  }

  #reserve(bytes: number): void {
    const needed = this.#length + bytes;
    if (needed <= this.#bytes.length) return;
    const grown = Buffer.allocUnsafeSlow(Math.max(2 * this.#bytes.length, needed));
    grown.set(this.contents());
    this.#bytes = grown;
  }
}

/** Writes at most three days. No request waits that long in a queue. */
function writeRemaining(bytes: Uint8Array, start: number, milliseconds: number): number {
  const bounded = Math.min(Math.max(0, Math.ceil(milliseconds)), 2 ** (7 * MAX_VARINT_BYTES) - 1);
  return writeVarint(bytes, writeVarint(bytes, start, REMAINING), bounded);
}

function writeAsk(bytes: Uint8Array, start: number, { component, partition, id }: ReplyAddress): number {
  let position = writeVarint(bytes, start, ASK);
  position = writeVarint(bytes, position, component);
  position = writeVarint(bytes, position, partition);
  position = writeVarint(bytes, position, id.length);
  for (let i = 0; i < id.length; i++) bytes[position++] = id.charCodeAt(i);
  return position;
}

function writeStamp(bytes: Uint8Array, start: number, stamp: Stamp, round: number | undefined): number {
  let position = start;
  if (round !== undefined) {
    position = writeVarint(bytes, position, COORDINATION);
    position = writeSequence(bytes, position, round);
  }
  position = writeVarint(bytes, position, FORWARD + CHANNELS.indexOf(stamp.channel));
  position = writeSequence(bytes, position, stamp.sequence);
  return writeVarint(bytes, position, stamp.sender);
}

function writeFragment(bytes: Uint8Array, start: number, fragment: FrameFragment): number {
  let position = writeVarint(bytes, start, FRAGMENT);
  position = writeVarint(bytes, position, fragment.epoch);
  position = writeSequence(bytes, position, fragment.round);
  position = writeSequence(bytes, position, fragment.ordinal);
  position = writeVarint(bytes, position, fragment.partition);
  position = writeVarint(bytes, position, fragment.partitions);
  return writeVarint(bytes, position, fragment.by);
}

/**
 * Parses the frame body from `start` to `end`.
 *
 * @throws FrameError when its header is malformed.
 */
export function readFrame(bytes: Uint8Array, start: number, end: number): Frame {
  cursor = start;
  const first = readVarint(bytes, end);
  if (first === CONTROL) return { kind: "control", content: bytes.subarray(cursor, end) };
  if (first === ACKNOWLEDGEMENT) return { kind: "acknowledgement", acknowledgement: readAcknowledgement(bytes, end) };
  return readMessage(bytes, end, first);
}

/** Reads the parts of the header, each of which begins with its marker, and then the message. */
function readMessage(bytes: Uint8Array, end: number, first: number): MessageFrame {
  let next = first;
  let ask: ReplyAddress | undefined;
  let round: number | undefined;
  let stamp: Stamp | undefined;
  let fragment: FrameFragment | undefined;
  let remaining: number | undefined;
  if (next === REMAINING) {
    remaining = readVarint(bytes, end);
    next = readVarint(bytes, end);
  }
  if (next === ASK) {
    ask = readAsk(bytes, end);
    next = readVarint(bytes, end);
  }
  if (next === COORDINATION) {
    round = readSequence(bytes, end);
    next = readVarint(bytes, end);
  }
  if (next >= FORWARD || round !== undefined) {
    const channel = channelOf(next - FORWARD);
    const sequence = readSequence(bytes, end);
    stamp = { channel, sender: readVarint(bytes, end), sequence };
    next = readVarint(bytes, end);
  } else if (next === FRAGMENT) {
    fragment = readFragment(bytes, end);
    next = readVarint(bytes, end);
  }
  const to = readVarint(bytes, end);
  const from = readVarint(bytes, end);
  if (bytes !== chunk.bytes) chunk = { bytes, buffer: bytes.buffer, offset: bytes.byteOffset };
  const payload = new Uint8Array(chunk.buffer, chunk.offset + cursor, end - cursor);
  return { kind: "message", handler: next, to, from, payload, ask, stamp, round, fragment, remaining };
}

function readAsk(bytes: Uint8Array, end: number): ReplyAddress {
  const component = readVarint(bytes, end);
  const partition = readVarint(bytes, end);
  const length = readVarint(bytes, end);
  const fits = length <= LONGEST_REQUEST_ID && cursor + length <= end;
  const id = fits ? asciiText(bytes, cursor, length) : undefined;
  if (id === undefined) throw new FrameError("a malformed reply address");
  cursor += length;
  return { component, partition, id };
}

function readFragment(bytes: Uint8Array, end: number): FrameFragment {
  const epoch = readVarint(bytes, end);
  const round = readSequence(bytes, end);
  const ordinal = readSequence(bytes, end);
  const partition = readVarint(bytes, end);
  const partitions = readVarint(bytes, end);
  if (partition >= partitions)
    throw new FrameError(`a fragment from partition ${String(partition)} of only ${String(partitions)}`);
  return { epoch, round, ordinal, partition, partitions, by: readVarint(bytes, end) };
}

function readAcknowledgement(bytes: Uint8Array, end: number): Acknowledgement {
  const channel = channelOf(readVarint(bytes, end));
  const sequence = readSequence(bytes, end);
  const sender = readVarint(bytes, end);
  const acknowledgement = { channel, sequence, sender, receiver: readVarint(bytes, end) };
  if (cursor === end) return acknowledgement;
  const watermark = readSequence(bytes, end) - FIRST_WATERMARK;
  return { ...acknowledgement, watermark: watermark < 0 ? "request" : watermark };
}

function channelOf(number: number): InternalChannel {
  const channel = CHANNELS[number];
  if (channel === undefined) throw new FrameError(`the number ${String(number)}, which names no channel`);
  return channel;
}

/** Holds 28 bits, which exceeds any number of instances. */
const MAX_VARINT_BYTES = 4;
/** Holds every safe integer, so a stream never runs out of sequence numbers. */
const MAX_SEQUENCE_BYTES = 8;
/** Above this length, a native copy is faster than a loop. */
const SHORT_COPY = 12;

let cursor = 0;
/** The bytes of the last frame, which many frames share. Reading `buffer` is a native call. */
let chunk: { bytes?: Uint8Array; buffer: ArrayBufferLike; offset: number } = { buffer: new ArrayBuffer(0), offset: 0 };

function readVarint(bytes: Uint8Array, end: number): number {
  let value = 0;
  for (let shift = 0; shift < 7 * MAX_VARINT_BYTES && cursor < end; shift += 7) {
    const byte = bytes[cursor++] ?? 0;
    value |= (byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
  throw new FrameError("a frame whose numbers are cut off");
}

function writeVarint(bytes: Uint8Array, start: number, value: number): number {
  let position = start;
  let rest = value;
  while (rest >= 0x80) {
    bytes[position++] = (rest & 0x7f) | 0x80;
    rest >>>= 7;
  }
  bytes[position++] = rest;
  return position;
}

/** Reads a positive varint that may exceed the 32 bits of bitwise operators. */
function readSequence(bytes: Uint8Array, end: number): number {
  let value = 0;
  let scale = 1;
  for (let count = 0; count < MAX_SEQUENCE_BYTES && cursor < end; count++) {
    const byte = bytes[cursor++] ?? 0;
    value += (byte & 0x7f) * scale;
    if (byte >= 0x80) scale *= 0x80;
    else if (value > 0 && Number.isSafeInteger(value)) return value;
    else break;
  }
  throw new FrameError("an invalid sequence number");
}

function writeSequence(bytes: Uint8Array, start: number, value: number): number {
  let position = start;
  let rest = value;
  while (rest >= 0x80) {
    bytes[position++] = (rest % 0x80) | 0x80;
    rest = Math.floor(rest / 0x80);
  }
  bytes[position++] = rest;
  return position;
}

function copy(target: Uint8Array, start: number, source: Uint8Array): number {
  const { length } = source;
  if (length > SHORT_COPY) {
    target.set(source, start);
  } else {
    for (let i = 0; i < length; i++) target[start + i] = source[i] ?? 0;
  }
  return start + length;
}

function readUint32(bytes: Uint8Array, position: number): number {
  let value = 0;
  for (let i = 0; i < LENGTH_BYTES; i++) value = value * 0x100 + (bytes[position + i] ?? 0);
  return value;
}

function writeUint32(bytes: Uint8Array, position: number, value: number): void {
  bytes[position] = value >>> 24;
  bytes[position + 1] = (value >>> 16) & 0xff;
  bytes[position + 2] = (value >>> 8) & 0xff;
  bytes[position + 3] = value & 0xff;
}

/**
 * Writes the values that contain no others, for generated code and for the general routine. The caller must have
 * reserved room for one item.
 */
import {
  SHORTEST_ATTACHED,
  TAG_ATTACHED_BUFFER,
  TAG_ATTACHED_BYTES,
  TAG_ATTACHED_TEXT,
  type Attachment,
} from "./attachments.ts";
import { TAG_DATE } from "./dates.ts";
import { BYTES, FLOAT, NEGATIVE, ONE_BYTE_HEAD, TAG, TAG_BUFFER, TEXT, UNSIGNED } from "./heads.ts";
import { attach, out, reserve } from "./output.ts";
import { copyToShare } from "./sharedCopies.ts";
import { encodeWtf8, TAG_WTF8 } from "./wtf8.ts";

/** Up to these lengths, a loop is faster than a native call. */
const SHORT_TEXT = 48;
const SHORT_BYTES = 16;

/** Arithmetic yields NaNs with other bits, and equal payloads must have equal bytes. */
const CANONICAL_NAN = 0x7ff8_0000_0000_0000n;

/**
 * Writes the head of an item: the major type in the upper three bits, then a length, count or tag below 2^32.
 *
 * The one-, two- and four-byte forms share a branch. V8 deoptimizes a function that reaches a branch for the first
 * time, as it otherwise would when a counter passes 65,535.
 */
export function writeHead(position: number, major: number, argument: number): number {
  if (argument < ONE_BYTE_HEAD) {
    out.bytes[position] = major | argument;
    return position + 1;
  }
  const doublings = (argument > 0xff ? 1 : 0) + (argument > 0xffff ? 1 : 0);
  out.bytes[position] = major | (ONE_BYTE_HEAD + doublings);
  out.view.setInt32(position + 1, argument << (32 - (8 << doublings)));
  return position + 1 + (1 << doublings);
}

export function writeByte(position: number, byte: number): number {
  out.bytes[position] = byte;
  return position + 1;
}

export function writeNumber(position: number, value: number): number {
  if (value >>> 0 === value && !Object.is(value, -0)) return writeHead(position, UNSIGNED, value);
  return Number.isSafeInteger(value) && value !== 0 ? writeInteger(position, value) : writeFloat(position, value);
}

function writeInteger(position: number, value: number): number {
  const major = value < 0 ? NEGATIVE : UNSIGNED;
  const argument = value < 0 ? -1 - value : value;
  if (argument < 0x1_0000_0000) return writeHead(position, major, argument);
  out.bytes[position] = major | 27;
  out.view.setUint32(position + 1, argument / 0x1_0000_0000);
  out.view.setUint32(position + 5, argument);
  return position + 9;
}

function writeFloat(position: number, value: number): number {
  out.bytes[position] = FLOAT;
  out.view.setFloat64(position + 1, value);
  if (Number.isNaN(value)) noteNaN(position + 1);
  return position + 9;
}

function noteNaN(position: number): void {
  out.isUnusual = true;
  if (!out.rules.isStored) out.view.setBigUint64(position, CANONICAL_NAN);
}

export function writeBigint(position: number, value: bigint): number {
  const magnitude = value >= 0n ? value : -1n - value;
  const tagged = writeHead(position, TAG, value >= 0n ? 2 : 3);
  if (magnitude <= 0xffff_ffffn) return writeSmallMagnitude(tagged, Number(magnitude));
  const digits = magnitude.toString(16);
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  const content = writeHead(tagged, BYTES, even.length / 2);
  let next = reserve(content, even.length / 2);
  for (let i = 0; i < even.length; i += 2) out.bytes[next++] = Number.parseInt(even.slice(i, i + 2), 16);
  return next;
}

/** Most bigints are counters, such as a term or an index, and need no detour through a text. */
function writeSmallMagnitude(position: number, magnitude: number): number {
  const length = 4 - (Math.clz32(magnitude) >> 3);
  let next = reserve(writeHead(position, BYTES, length), length);
  for (let i = length - 1; i >= 0; i--) out.bytes[next++] = magnitude >>> (8 * i);
  return next;
}

export function writeDate(position: number, value: Date): number {
  return writeNumber(writeHead(position, TAG, TAG_DATE), value.getTime() / 1000);
}

/** Writes a `Uint8Array` or a `Buffer`. */
export function writeByteArray(position: number, value: Uint8Array): number {
  const isBuffer = Buffer.isBuffer(value);
  if (isAttached(value))
    return writeAttached(position, isBuffer ? TAG_ATTACHED_BUFFER : TAG_ATTACHED_BYTES, copyToShare(value));
  return writeBytes(isBuffer ? writeHead(position, TAG, TAG_BUFFER) : position, value);
}

function isAttached(value: Attachment): boolean {
  return out.rules.attaches && value.length >= SHORTEST_ATTACHED;
}

function writeAttached(position: number, tag: number, value: Attachment): number {
  const index = attach(position, tag, value);
  return writeHead(writeHead(position, TAG, tag), UNSIGNED, index);
}

export function writeBytes(position: number, value: Uint8Array): number {
  const { length } = value;
  const content = reserve(writeHead(position, BYTES, length), length);
  const { bytes } = out;
  if (length > SHORT_BYTES) bytes.set(value, content);
  else for (let i = 0; i < length; i++) bytes[content + i] = value[i] ?? 0;
  return content + length;
}

export function writeText(position: number, value: string): number {
  const { length } = value;
  if (length > SHORT_TEXT) return writeLongText(position, value);
  const content = writeHead(position, TEXT, length);
  const { bytes } = out;
  let units = 0;
  for (let i = 0; i < length; i++) {
    const unit = value.charCodeAt(i);
    units |= unit;
    bytes[content + i] = unit;
  }
  return units < 0x80 ? content + length : writeOtherText(position, value);
}

/** Writes the name of a property, which is never attached. */
export function writeName(position: number, name: string): number {
  return name.length > SHORT_TEXT ? writeOtherText(position, name) : writeText(position, name);
}

function writeLongText(position: number, value: string): number {
  return isAttached(value) ? writeAttached(position, TAG_ATTACHED_TEXT, value) : writeOtherText(position, value);
}

function writeOtherText(position: number, value: string): number {
  const size = Buffer.byteLength(value);
  const isAscii = size === value.length;
  if (!isAscii && !value.isWellFormed()) return writeBytes(writeHead(position, TAG, TAG_WTF8), encodeWtf8(value));
  const content = reserve(writeHead(position, TEXT, size), size);
  // Latin-1 is a plain copy.
  out.block.buffer.write(value, content, size, isAscii ? "latin1" : "utf8");
  return content + size;
}

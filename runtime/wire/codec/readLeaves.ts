/**
 * Reads heads, and the values that contain no others, for generated code and for the general routine. The bytes may be
 * hostile, so no function passes the end of the payload.
 */
import { isAscii, isUtf8, transcode } from "node:buffer";
import { ASCII_READERS } from "./asciiText.ts";
import { TAG_ATTACHED_BUFFER, TAG_ATTACHED_TEXT, type Attachment } from "./attachments.ts";
import { MAJOR_BITS, ONE_BYTE_HEAD, UNSIGNED } from "./heads.ts";
import { PayloadError } from "./payloadError.ts";
import { decodeWtf8 } from "./wtf8.ts";

/** Up to this length, a loop is faster than a native call. V8 keeps no longer arrays on its heap. */
const SHORT_BYTES = 64;
/** From this length, several passes with vector instructions are faster than one of V8's decoder. */
const LONG_TEXT = 2048;
/** Property names recur across messages, so their strings are cached. */
const REMEMBERED_NAMES = 1024;
const LONGEST_REMEMBERED_NAME = 64;

class Input {
  source: Uint8Array = new Uint8Array(0);
  /** The source as a `Buffer`, once a long text has needed that. */
  buffer: Buffer | undefined;
  attached: readonly Attachment[] | undefined;
  /** True if a byte array among those may be changed, or is shared memory. */
  copiesAttached = true;
  position = 0;
  end = 0;
  /** The number of levels by which the payload must stay below the nesting limit. */
  headroom = 0;
  /** The levels around the running generated code, which counts further ones from zero. */
  depth = 0;
  isUntrusted = false;
  /** See `MessageCodec.keepsPrototypes`. It matters only for untrusted bytes. */
  keepsPrototypes = false;
  freezes = true;
  /** The payload holds NaN or an invalid date, or is deeply nested. */
  isUnusual = false;
  hasInvalidDate = false;
  /** Generated code could not confirm the payload's type. */
  isUnproven = false;
  /** The number of bytes that generated code has left to the general routine. */
  unexpectedBytes = 0;
}

/** Decoding is synchronous and not reentrant, so one shared cursor avoids allocation. */
export const from = new Input();

const float = new DataView(new ArrayBuffer(8));
const names = new Array<string | undefined>(REMEMBERED_NAMES).fill(undefined);

/** Moves the cursor to a payload. */
export function seek(source: Uint8Array, start: number, end: number): void {
  if (from.source !== source) {
    from.source = source;
    from.buffer = undefined;
  }
  from.attached = undefined;
  from.position = start;
  from.end = end;
  from.isUnusual = false;
  from.hasInvalidDate = false;
  from.isUnproven = false;
  from.unexpectedBytes = 0;
}

export function readByte(): number {
  const { source, position } = from;
  if (position >= from.end) throw endsEarly();
  from.position = position + 1;
  return source[position] ?? 0;
}

/** @param first The first byte of the head. */
export function readArgument(first: number): number {
  const short = first & 0x1f;
  return short < ONE_BYTE_HEAD ? short : readLongArgument(short);
}

/** Three widths share one branch to avoid deoptimization; see `writeHead`. */
function readLongArgument(kind: number): number {
  if (kind < 27) return readUnsigned(1 << (kind - ONE_BYTE_HEAD));
  if (kind > 27) throw malformed("an item of indefinite length");
  const argument = readUnsigned(4) * 0x1_0000_0000 + readUnsigned(4);
  if (!Number.isSafeInteger(argument)) throw malformed("an integer beyond 2^53");
  return argument;
}

/** Reads an integer of at most four bytes. */
export function readUnsigned(size: number): number {
  const { source, position } = from;
  if (position + size > from.end) throw endsEarly();
  from.position = position + size;
  let value = 0;
  for (let i = 0; i < size; i++) value = (value << 8) | (source[position + i] ?? 0);
  return value >>> 0;
}

/** Reads a length or count, and rejects one that exceeds the remaining bytes before any memory is allocated for it. */
export function readLength(first: number): number {
  const length = readArgument(first);
  if (length > from.end - from.position) throw endsEarly();
  return length;
}

/** Reads the length of the item that follows a tag. */
export function readHeadOf(major: number): number {
  const first = readByte();
  if ((first & MAJOR_BITS) !== major) throw malformed("a tag on the wrong kind of item");
  return readLength(first);
}

/** Reads the eight bytes after the head. */
export function readFloat(): number {
  float.setUint32(0, readUnsigned(4));
  float.setUint32(4, readUnsigned(4));
  const value = float.getFloat64(0);
  if (Number.isNaN(value)) from.isUnusual = true;
  return value;
}

/** Returns a view of the next bytes. Here and below, the length must come from {@link readLength}. */
export function take(length: number): Uint8Array {
  const { source, position } = from;
  from.position = position + length;
  return source.subarray(position, position + length);
}

export function readBytes(length: number): Uint8Array {
  // Unlike `new Uint8Array(length)`, a copy is not filled with zeros first.
  if (length > SHORT_BYTES) return new Uint8Array(take(length));
  const { source, position } = from;
  const bytes = new Uint8Array(length);
  for (let i = 0; i < length; i++) bytes[i] = source[position + i] ?? 0;
  from.position = position + length;
  return bytes;
}

export function readText(length: number): string {
  const { source, position } = from;
  from.position = position + length;
  const ascii = length < ASCII_READERS.length ? ASCII_READERS[length]?.(source, position) : undefined;
  return ascii ?? decodeUtf8(position, position + length);
}

function decodeUtf8(start: number, end: number): string {
  const { source } = from;
  from.buffer ??= Buffer.from(source.buffer, source.byteOffset, source.length);
  if (end - start >= LONG_TEXT) return decodeLongUtf8(from.buffer.subarray(start, end));
  const text = from.buffer.toString(undefined, start, end);
  // Invalid bytes have become this character. V8 finds at once that a Latin-1 string lacks it.
  if (text.includes("\ufffd")) requireUtf8(source.subarray(start, end));
  return text;
}

function decodeLongUtf8(bytes: Buffer): string {
  if (isAscii(bytes)) return bytes.toString("latin1");
  requireUtf8(bytes);
  return transcode(bytes, "utf8", "utf16le").toString("utf16le");
}

function requireUtf8(bytes: Uint8Array): void {
  if (!isUtf8(bytes)) throw malformed("text is not UTF-8");
}

/** Reads the index of an attachment, after its tag. */
export function readAttached(tag: number): Attachment {
  if (from.attached === undefined) throw malformed(`unknown tag ${String(tag)}`);
  const first = readByte();
  const value = (first & MAJOR_BITS) === UNSIGNED ? from.attached[readArgument(first)] : undefined;
  const isText = tag === TAG_ATTACHED_TEXT;
  if (value === undefined || (typeof value === "string") !== isText) throw malformed("an attachment is missing");
  if (typeof value === "string") return value;
  const bytes = from.copiesAttached ? new Uint8Array(value) : value;
  return tag === TAG_ATTACHED_BUFFER ? Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length) : bytes;
}

export function readWtf8(length: number): string {
  const text = decodeWtf8(take(length));
  if (text === undefined) throw malformed("tagged text is not WTF-8 with a lone surrogate");
  return text;
}

/** Reads a text, and shares a short one with its recent occurrences. */
export function readName(length: number): string {
  if (length > LONGEST_REMEMBERED_NAME) return readText(length);
  const { source, position } = from;
  let hash = length;
  for (let i = position; i < position + length; i++) hash = (Math.imul(hash, 31) + (source[i] ?? 0)) | 0;
  const slot = hash & (REMEMBERED_NAMES - 1);
  const remembered = names[slot];
  if (remembered?.length === length && isNext(remembered)) {
    from.position = position + length;
    return remembered;
  }
  const name = readText(length);
  names[slot] = name;
  return name;
}

/** Tests whether the bytes at the cursor spell `text`. Non-ASCII text never matches. */
function isNext(text: string): boolean {
  const { source, position } = from;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (source[position + i] !== unit || unit >= 0x80) return false;
  }
  return true;
}

function endsEarly(): PayloadError {
  return malformed("it ends early");
}

export function malformed(why: string): PayloadError {
  return new PayloadError(`These bytes are not a payload: ${why}.`);
}

/**
 * Decodes the CBOR subset that `encodePayload` writes. This is the general routine. Generated readers produce the same
 * values and errors, and call it for each item that they do not expect. Results are fresh, and deeply frozen unless the
 * caller asks otherwise. Typed arrays cannot be frozen, and are only copied.
 *
 *     @On() put(m: { key: string; tags: Set<string> }) { … }
 *
 * This handler gets a new record and a new Set, even from a sender in the same process. The bytes may be hostile, so
 * the decoder refuses, for example, a length that exceeds the rest of the payload, and a record that repeats a
 * property.
 */
import { isAttachmentTag } from "./attachments.ts";
import { haveCollisions, LONGEST_CHAIN, LONGEST_HASHED_TEXT } from "./collidingKeys.ts";
import { dateOfSeconds, freezeDate, TAG_DATE } from "./dates.ts";
import { frozenMap, frozenSet } from "./frozenCollections.ts";
import { ARRAY, BYTES, FALSE, FLOAT, NULL, RECORD, TAG_BUFFER, TAG_MAP, TAG_SET, TRUE, UNDEFINED } from "./heads.ts";
import { TAG_WITHOUT_PROTOTYPE } from "./heads.ts";
import { DEEP_NESTING, MAX_NESTING } from "./plainData.ts";
import {
  from,
  malformed,
  readArgument,
  readAttached,
  readByte,
  readBytes,
  readFloat,
  readHeadOf,
  readLength,
  readName,
  readText,
  readWtf8,
  seek,
  readUnsigned,
  take,
} from "./readLeaves.ts";
import { holdsNaN, typedArrayClass } from "./typedArrays.ts";
import { TAG_WTF8 } from "./wtf8.ts";

/** Reads the value at the cursor, inside `depth` containers. */
type Reader = (depth: number) => unknown;

/**
 * Decodes a payload into a fresh, frozen value.
 *
 * @throws PayloadError when the bytes are not exactly one payload.
 */
export function decodePayload(bytes: Uint8Array): unknown {
  return decodeWhole(bytes, false, true);
}

/** Like {@link decodePayload}, but rejects colliding keys. A forward or a log record must decode whatever keys it has. */
export function decodeUntrusted(bytes: Uint8Array): unknown {
  return decodeWhole(bytes, true, true);
}

/** Decodes a payload into a fresh, writable value. It may be called between the items of another payload. */
export function decodeWritable(bytes: Uint8Array): unknown {
  const { source, position, end, headroom, isUntrusted, freezes, keepsPrototypes } = from;
  try {
    return decodeWhole(bytes, false, false);
  } finally {
    seek(source, position, end);
    configure(headroom, isUntrusted, freezes, keepsPrototypes);
  }
}

function decodeWhole(bytes: Uint8Array, isUntrusted: boolean, freezes: boolean): unknown {
  seek(bytes, 0, bytes.length);
  configure(0, isUntrusted, freezes);
  return whole(readValue(0));
}

/** Sets the rules for the next payload. */
export function configure(headroom: number, isUntrusted: boolean, freezes: boolean, keepsPrototypes = false): void {
  from.keepsPrototypes = keepsPrototypes;
  from.headroom = headroom;
  from.depth = headroom;
  from.isUntrusted = isUntrusted;
  from.freezes = freezes;
}

/** Returns the value that has been read, if that was the whole payload. */
export function whole(value: unknown): unknown {
  if (from.position !== from.end) throw malformed("bytes follow the payload");
  return value;
}

/** Reads the items of a payload in order, for a consumer that would otherwise decode arrays only to take them apart. */
export const reading = {
  begin(bytes: Uint8Array): void {
    seek(bytes, 0, bytes.length);
    configure(0, false, true);
  },
  isAtArray: (): boolean => nextMajor() === 4,
  isAtInteger: (): boolean => nextMajor() < 2,
  /** Returns the length of an array. Its elements are the next items. */
  array: (): number => readHeadOf(ARRAY),
  integer: (): number => (nextMajor() === 0 ? readArgument(readByte()) : (readValue(0) as number)),
  value: (): unknown => readValue(0),
  /** Reads a value, and shares a short text with its recent occurrences. */
  recurring: (): unknown => (nextMajor() === 3 ? readName(readLength(readByte())) : readValue(0)),

  /** Consumes the next item if it has these bytes. */
  skip(bytes: readonly number[]): boolean {
    const { source, position } = from;
    for (let i = 0; i < bytes.length; i++) if (source[position + i] !== bytes[i]) return false;
    from.position += bytes.length;
    return true;
  },

  /** Moves to the next array at any depth, and returns false if there is none. */
  skipToArray(): boolean {
    while (from.position < from.end) {
      const major = nextMajor();
      if (major === 4) return true;
      const first = readByte();
      const argument = first === FLOAT ? 8 : readArgument(first);
      if (major === 2 || major === 3 || first === FLOAT) from.position += argument;
    }
    return false;
  },
};

function nextMajor(): number {
  return from.position < from.end ? (from.source[from.position] ?? 0) >> 5 : 0;
}

export function finished(container: object): object {
  return from.freezes ? Object.freeze(container) : container;
}

export function readValue(depth: number): unknown {
  const first = readByte();
  switch (first >> 5) {
    case 0:
      return readArgument(first);
    case 1:
      return -1 - readArgument(first);
    case 2:
      return readBytes(readLength(first));
    case 3:
      return readText(readLength(first));
    case 4:
      return readArray(readLength(first), depth);
    case 5:
      return finished(readProperties({}, readLength(first), depth, readValue));
    case 6:
      return readTagged(readArgument(first), depth);
    default:
      return readSimple(first);
  }
}

function readSimple(first: number): unknown {
  switch (first) {
    case FALSE:
      return false;
    case TRUE:
      return true;
    case NULL:
      return null;
    case UNDEFINED:
      return undefined;
    case FLOAT:
      return readFloat();
    default:
      throw malformed(`unknown item 0x${first.toString(16)}`);
  }
}

function readArray(length: number, depth: number): unknown {
  enter(depth);
  // V8 gives each array from a literal the most general kind of elements that an earlier one has had, and frozen arrays
  // have the most general kind. A copy has no such history, so its numbers stay unboxed for the receiver's loops.
  const array: unknown[] = isAtNumber() ? NO_ELEMENTS.slice() : [];
  while (array.length < length) array.push(readValue(depth + 1));
  return finished(array);
}

const NO_ELEMENTS: readonly unknown[] = [];

function isAtNumber(): boolean {
  return nextMajor() < 2 || from.source[from.position] === FLOAT;
}

/**
 * Reads a record whose names are data, after its head. V8 stores a record without a prototype as a hash table, and so
 * creates no hidden class for each new name.
 */
export function readDictionary(length: number, depth: number, read: Reader): object {
  const record = readProperties(Object.create(null) as Record<string, unknown>, length, depth, read);
  return finished(Object.setPrototypeOf(record, Object.prototype) as object);
}

/** Adds the next `length` properties to a record. */
export function readProperties(record: Record<string, unknown>, length: number, depth: number, read: Reader): object {
  enter(depth);
  for (let i = 0; i < length; i++) {
    const first = readByte();
    const name = first >> 5 === 3 ? readName(readLength(first)) : readTaggedName(first);
    // V8 keeps the names of all records in one table, so a limit for each record would not prevent collisions.
    if (name.length > LONGEST_HASHED_TEXT && from.isUntrusted) throw malformed("a property name is too long");
    // The validator would see only the last value, and a relay could send the bytes of both on.
    if (Object.hasOwn(record, name)) throw malformed("a record repeats a property");
    const value = read(depth + 1);
    if (name === "__proto__") defineOwn(record, name, value);
    else record[name] = value;
  }
  return record;
}

function readTaggedName(first: number): string {
  if (first >> 5 !== 6 || readArgument(first) !== TAG_WTF8) throw malformed("a property name is not text");
  return readWtf8(readHeadOf(BYTES));
}

/** Defines an own property. An assignment to `__proto__` would set the prototype instead. */
function defineOwn(record: object, name: string, value: unknown): void {
  Object.defineProperty(record, name, { value, enumerable: true, configurable: true, writable: true });
}

function readTagged(tag: number, depth: number): unknown {
  switch (tag) {
    case 2:
      return readMagnitude();
    case 3:
      return -1n - readMagnitude();
    case TAG_SET:
      return readSet(depth);
    case TAG_MAP:
      return readMap(depth, readValue);
    case TAG_WTF8:
      return readWtf8(readHeadOf(BYTES));
    case TAG_BUFFER:
      return readBuffer();
    case TAG_DATE:
      return readDate();
    case TAG_WITHOUT_PROTOTYPE:
      if (from.isUntrusted && !from.keepsPrototypes) throw malformed(`unknown tag ${String(tag)}`);
      return finished(
        readProperties(Object.create(null) as Record<string, unknown>, readHeadOf(RECORD), depth, readValue),
      );
    default:
      return isAttachmentTag(tag) ? readAttached(tag) : readTypedArray(tag);
  }
}

/** Reads a `Buffer`, after its tag. Its memory is its own, and not a part of Node's pool. */
export function readBuffer(): Buffer {
  const content = take(readHeadOf(BYTES));
  const buffer = Buffer.allocUnsafeSlow(content.length);
  buffer.set(content);
  return buffer;
}

function readTypedArray(tag: number): ArrayBufferView {
  const TypedArray = typedArrayClass(tag);
  if (TypedArray === undefined) throw malformed(`unknown tag ${String(tag)}`);
  const bytes = new Uint8Array(take(readHeadOf(BYTES)));
  if (bytes.length % TypedArray.BYTES_PER_ELEMENT !== 0) throw malformed("a typed array ends inside an element");
  const array = new TypedArray(bytes.buffer);
  if (holdsNaN(array)) from.isUnusual = true;
  return array;
}

/** Reads a date, after its tag. */
export function readDate(): Date {
  const major = nextMajor();
  const seconds = major < 2 || major === 7 ? readValue(0) : undefined;
  if (typeof seconds !== "number") throw malformed("a date is not a number");
  const date = dateOfSeconds(seconds);
  if (Number.isNaN(date.getTime())) {
    from.hasInvalidDate = true;
    from.isUnusual = true;
  }
  return from.freezes ? freezeDate(date) : date;
}

function readSet(depth: number): ReadonlySet<unknown> {
  const length = readHeadOf(ARRAY);
  enter(depth);
  const members: unknown[] = [];
  for (let i = 0; i < length; i++) members.push(readKey());
  if (mayCollide(length)) refuseCollisions(members);
  return from.freezes ? frozenSet(members) : new Set(members);
}

/** Reads a Map, after its tag. */
export function readMap(depth: number, read: Reader): ReadonlyMap<unknown, unknown> {
  const length = readHeadOf(RECORD);
  enter(depth);
  const entries: (readonly [unknown, unknown])[] = [];
  for (let i = 0; i < length; i++) entries.push([readKey(), read(depth + 1)]);
  if (mayCollide(length)) refuseCollisions(entries.map(([key]) => key));
  return from.freezes ? frozenMap(entries) : new Map(entries);
}

function mayCollide(size: number): boolean {
  return size > LONGEST_CHAIN && from.isUntrusted;
}

function refuseCollisions(keys: readonly unknown[]): void {
  if (haveCollisions(keys)) throw malformed("a Set or a Map has too many colliding keys");
}

function readKey(): unknown {
  const key = readValue(MAX_NESTING);
  if (typeof key === "object" && key !== null) throw malformed("an object as a key");
  return key;
}

function readMagnitude(): bigint {
  const length = readHeadOf(BYTES);
  if (length <= 4) return BigInt(readUnsigned(length));
  const bytes = take(length);
  return BigInt(`0x${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex")}`);
}

function enter(depth: number): void {
  if (depth < DEEP_NESTING) return;
  from.isUnusual = true;
  if (depth >= MAX_NESTING) throw malformed(`it is nested more than ${String(MAX_NESTING - from.headroom)} deep`);
}

/**
 * Decodes the CBOR subset that {@link encodePayload} writes. Results are fresh, and deeply frozen unless their site is
 * writable. Typed arrays cannot be frozen, and are only copied.
 *
 *     @On() put(m: { key: string; tags: Set<string> }) { … }
 *
 * This handler gets a new record and a new Set, even from a sender in the same process. The bytes may be hostile, so
 * the decoder refuses, for example, a length that exceeds the rest of the payload, and a record that repeats a
 * property.
 */
import type { ValuePath } from "../../../../decorators/schema.ts";
import { asciiText } from "./asciiText.ts";
import { haveCollisions, LONGEST_CHAIN, LONGEST_HASHED_TEXT } from "./collidingKeys.ts";
import { FEW_PROPERTIES, lastRead } from "./lastRead.ts";
import { compile } from "./compile.ts";
import { encodedName, LearnedShapes, type Allowance } from "./learnedShapes.ts";
import { TAG_BUFFER, TAG_MAP, TAG_SET } from "./payloadEncoder.ts";
import { findNaN } from "./findNaN.ts";
import { PayloadError } from "./payloadError.ts";
import { frozenMap, frozenSet } from "./frozenCollections.ts";
import { DEEP_NESTING, HEADROOM, MAX_NESTING } from "./plainData.ts";
import { holdsNaN, typedArrayClass } from "./typedArrays.ts";
import { decodeWtf8, TAG_WTF8 } from "./wtf8.ts";
import { dateOfSeconds, TAG_DATE } from "./dates.ts";

/** Up to this length, a loop is faster than the native decoder. */
const SHORT_TEXT = 64;
const SHORT_BYTES = 24;
/** Property names recur across messages, so their strings are cached. */
const REMEMBERED_NAMES = 1024;

// Decoding is synchronous and not reentrant, so one shared cursor avoids allocation. `source` ends where the payload
// ends.
const from: Cursor = {
  source: new Uint8Array(0),
  position: 0,
  weight: 0,
  headroom: 0,
  isUntrusted: false,
  freezes: true,
};

interface Cursor {
  source: Uint8Array;
  position: number;
  /**
   * The number of properties read. An item that excludes its enclosing records from {@link lastRead} counts as
   * {@link HEAVY}.
   */
  weight: number;
  headroom: number;
  isUntrusted: boolean;
  freezes: boolean;
}

const HEAVY = FEW_PROPERTIES + 1;

let invalidDateCount = 0;

const float = new Float64Array(1);
const floatBytes = new Uint8Array(float.buffer);
const utf8 = new TextDecoder("utf-8", { fatal: true, ignoreBOM: true });
const names: (string | undefined)[] = new Array<string | undefined>(REMEMBERED_NAMES).fill(undefined);

/**
 * Decodes a payload for a server. It rejects NaN in the columns that a proof compares, because a maximum or a threshold
 * over NaN would depend on the order of arrival. Untrusted input must hold no invalid date at all, because the analysis
 * assumes that `toISOString` succeeds for it.
 *
 * @param headroom The number of levels by which the payload must stay below the nesting limit.
 * @throws PayloadError when the bytes are not exactly one payload, or contain such a value.
 */
export function decodeMessage(
  bytes: Uint8Array,
  site?: DecodingSite,
  headroom = HEADROOM,
  isUntrusted = false,
): unknown {
  if (!isUntrusted && validated.bytes === bytes) {
    validated.bytes = undefined;
    return validated.payload;
  }
  invalidDateCount = 0;
  const payload = decodePayload(bytes, site, headroom, isUntrusted);
  if (isUntrusted && invalidDateCount > 0)
    throw new PayloadError("payload holds an invalid Date. Send null, or omit it.");
  if (lastRead.isUnusual) requireComparable(payload, site?.compared ?? []);
  return payload;
}

function requireComparable(payload: unknown, columns: readonly ValuePath[]): void {
  for (const column of columns) {
    const found = findNaN(payload, column);
    if (found !== undefined)
      throw new PayloadError(`payload${found}, but a proof of the plan compares it. Send another value.`);
  }
}

/** Lets the next {@link decodeMessage} of these bytes return a payload that was decoded only to be validated. */
export function offerDecoded(bytes: Uint8Array, payload: unknown): void {
  validated.bytes = bytes;
  validated.payload = payload;
}

const validated: { bytes: Uint8Array | undefined; payload: unknown } = { bytes: undefined, payload: undefined };

/**
 * Decodes a payload into a fresh value.
 *
 * @param site Learns the payload's shape, and may make it writable. If it is given, `bytes` must not change until the
 *   next payload is decoded.
 * @param isUntrusted Rejects colliding keys. A forward or a log record must decode whatever keys it has.
 * @throws PayloadError when the bytes are not exactly one payload.
 */
export function decodePayload(bytes: Uint8Array, site?: DecodingSite, headroom = 0, isUntrusted = false): unknown {
  begin(bytes, headroom, isUntrusted, site?.isWritable !== true);
  const value = read(headroom, site);
  if (from.position !== bytes.length) throw malformed("bytes follow the payload");
  if (site !== undefined && from.freezes) lastRead.end(value);
  return value;
}

function begin(bytes: Uint8Array, headroom = 0, isUntrusted = false, freezes = true): void {
  validated.bytes = undefined;
  from.headroom = headroom;
  from.isUntrusted = isUntrusted;
  from.freezes = freezes;
  from.source = bytes;
  from.position = 0;
  from.weight = 0;
  lastRead.begin(bytes, headroom);
}

/** Reads the items of a payload in order, for a consumer that would otherwise decode arrays only to take them apart. */
export const reading = {
  begin,
  isAtArray: (): boolean => nextMajor() === 4,
  isAtInteger: (): boolean => nextMajor() < 2,
  /** Returns the length of an array. Its elements are the next items. */
  array: (): number => readHeadOf(4),
  integer: (): number => (nextMajor() === 0 ? readArgument(readByte()) : (read(0, undefined) as number)),
  value: (): unknown => read(0, undefined),
  /** Reads a value, and shares a short text with its recent occurrences. */
  recurring: (): unknown => (nextMajor() === 3 ? readName(readLength(readByte())) : read(0, undefined)),

  /** Consumes the next item if it has these bytes. */
  skip(bytes: readonly number[]): boolean {
    const { source, position } = from;
    for (let i = 0; i < bytes.length; i++) if (source[position + i] !== bytes[i]) return false;
    from.position += bytes.length;
    return true;
  },

  /** Moves to the next array at any depth, and returns false if there is none. */
  skipToArray(): boolean {
    while (from.position < from.source.length) {
      const major = nextMajor();
      if (major === 4) return true;
      const first = readByte();
      const argument = first === 0xfb ? 8 : readArgument(first);
      if (major === 2 || major === 3 || first === 0xfb) from.position += argument;
    }
    return false;
  },
};

function nextMajor(): number {
  return (from.source[from.position] ?? 0) >> 5;
}

/** Reads the properties of a record of a known size, after its head. */
type RecordReader = (depth: number, site: DecodingSite) => object;

/** A site whose decoded records mostly have one shape: a message type, or a property of one. */
export class DecodingSite extends LearnedShapes<RecordReader> {
  /** The site of a whole payload decides these two for all of its parts. */
  isWritable = false;
  compared: readonly ValuePath[] = [];

  constructor(allowance?: Allowance) {
    super(makeRecordReader, allowance);
  }
}

function makeRecordReader(names: readonly string[], allowance: Allowance): RecordReader | undefined {
  const properties = names.map((name, index) => ({ name, value: `v${String(index)}`, site: `p${String(index)}` }));
  const reads = properties.map(({ name, value, site }, index) => {
    const bytes = encodedName(name);
    const isOther = bytes
      .map((byte, offset) => `source[position + ${String(offset)}] !== ${String(byte)}`)
      .join(" || ");
    const before = properties.slice(0, index).map((property) => property.value);
    return `position = from.position;
      if (${isOther}) return readOther([${before.join(", ")}], depth, site);
      from.position = position + ${String(bytes.length)};
      const ${value} = source[from.position] >> 5 === 3 ? readString() : read(depth + 1, ${site});`;
  });
  const readOther = (values: readonly unknown[], depth: number, site: DecodingSite): unknown => {
    const record: Record<string, unknown> = {};
    for (const [index, value] of values.entries()) record[names[index] ?? ""] = value;
    readProperties(record, names.length - values.length, depth);
    site.learn(Object.keys(record));
    return record;
  };
  const sites = Object.fromEntries(properties.map(({ site }) => [site, new DecodingSite(allowance)]));
  return compile(
    "reader",
    { from, read, readString, readOther, finish, ...sites },
    `(depth, site) => {
      const { source } = from;
      let position;
      ${reads.join("\n")}
      return finish({ ${properties.map(({ name, value }) => `${JSON.stringify(name)}: ${value}`).join(", ")} });
    }`,
  ) as RecordReader | undefined;
}

function finish(container: object): object {
  return from.freezes ? Object.freeze(container) : container;
}

function read(depth: number, site: DecodingSite | undefined): unknown {
  const first = readByte();
  switch (first >> 5) {
    case 0:
      return readArgument(first);
    case 1:
      return -1 - readArgument(first);
    case 2:
      from.weight += HEAVY;
      return readBytes(readLength(first));
    case 3:
      return readText(readLength(first));
    case 4:
      from.weight += HEAVY;
      return readArray(readLength(first), depth, site);
    case 5:
      return readRecord(first, depth, site);
    case 6:
      from.weight += HEAVY;
      lastRead.exclude();
      return readTagged(readArgument(first), depth, site);
    default:
      return readSimple(first);
  }
}

/**
 * Reads an item that is known to be text. Unlike {@link read}, this is small enough for V8 to inline it in generated
 * code.
 */
function readString(): string {
  return readText(readLength(readByte()));
}

function readSimple(first: number): unknown {
  switch (first) {
    case 0xf4:
      return false;
    case 0xf5:
      return true;
    case 0xf6:
      return null;
    case 0xf7:
      return undefined;
    case 0xfb:
      return readFloat();
    default:
      throw malformed(`unknown item 0x${first.toString(16)}`);
  }
}

function readArray(length: number, depth: number, site: DecodingSite | undefined): unknown {
  enter(depth);
  const array: unknown[] = [];
  let bounds = length > 1 && site !== undefined && from.freezes ? [from.position] : undefined;
  for (let i = 0; i < length; i++) {
    const { weight } = from;
    array.push(read(depth + 1, site));
    // Only a small record has a weight in this range.
    if (from.weight > weight && from.weight - weight <= FEW_PROPERTIES) bounds?.push(from.position);
    else bounds = undefined;
  }
  if (bounds !== undefined) lastRead.addBatch(array, bounds);
  return finish(array);
}

function readRecord(first: number, depth: number, site: DecodingSite | undefined): unknown {
  const { position, weight } = from;
  const length = readLength(first);
  enter(depth);
  if (site === undefined) return readProperties({}, length, depth);
  const known = site.codeFor(length);
  if (known !== undefined) {
    const record = known(depth, site);
    from.weight += length;
    if (from.freezes && from.weight - weight <= FEW_PROPERTIES) lastRead.add(record, position - 1, from.position);
    return record;
  }
  const record = readProperties({}, length, depth);
  site.learn(Object.keys(record));
  return record;
}

/** Reads the remaining `length` properties into `record`. */
function readProperties(record: Record<string, unknown>, length: number, depth: number): object {
  from.weight += HEAVY;
  for (let i = 0; i < length; i++) {
    const first = readByte();
    const name = first >> 5 === 3 ? readName(readLength(first)) : readTaggedName(first);
    // V8 keeps the names of all records in one table, so a limit for each record would not prevent collisions.
    if (name.length > LONGEST_HASHED_TEXT && from.isUntrusted) throw malformed("a property name is too long");
    // The validator would see only the last value, and a relay could send the bytes of both on.
    if (Object.hasOwn(record, name)) throw malformed("a record repeats a property");
    const value = read(depth + 1, undefined);
    if (name === "__proto__") defineOwn(record, name, value);
    else record[name] = value;
  }
  return finish(record);
}

function readTaggedName(first: number): string {
  if (first >> 5 !== 6 || readArgument(first) !== TAG_WTF8) throw malformed("a property name is not text");
  return readWtf8();
}

function readWtf8(): string {
  const text = decodeWtf8(take(readHeadOf(2)));
  if (text === undefined) throw malformed("tagged text is not WTF-8 with a lone surrogate");
  return text;
}

function readTypedArray(tag: number): ArrayBufferView {
  const TypedArray = typedArrayClass(tag);
  if (TypedArray === undefined) throw malformed(`unknown tag ${String(tag)}`);
  const bytes = new Uint8Array(take(readHeadOf(2)));
  if (bytes.length % TypedArray.BYTES_PER_ELEMENT !== 0) throw malformed("a typed array ends inside an element");
  const array = new TypedArray(bytes.buffer);
  if (holdsNaN(array)) lastRead.isUnusual = true;
  return array;
}

/** Defines an own property. An assignment to `__proto__` would set the prototype instead. */
function defineOwn(record: object, name: string, value: unknown): void {
  Object.defineProperty(record, name, { value, enumerable: true, configurable: true, writable: true });
}

function readTagged(tag: number, depth: number, site: DecodingSite | undefined): unknown {
  switch (tag) {
    case 2:
      return readMagnitude();
    case 3:
      return -1n - readMagnitude();
    case TAG_SET: {
      const length = readHeadOf(4);
      const members = screened(readMembers(length, depth), length, (member) => member);
      return from.freezes ? frozenSet(members) : new Set(members);
    }
    case TAG_MAP: {
      const length = readHeadOf(5);
      const entries = screened(readEntries(length, depth, site), length, ([key]) => key);
      return from.freezes ? frozenMap(entries) : new Map(entries);
    }
    case TAG_WTF8:
      return readWtf8();
    case TAG_BUFFER:
      return Buffer.from(new Uint8Array(take(readHeadOf(2))).buffer);
    case TAG_DATE:
      return readDate();
    default:
      return readTypedArray(tag);
  }
}

function screened<T>(items: Iterable<T>, length: number, keyOf: (item: T) => unknown): Iterable<T> {
  if (length <= LONGEST_CHAIN || !from.isUntrusted) return items;
  const all = [...items];
  if (haveCollisions(all.map(keyOf))) throw malformed("a Set or a Map has too many colliding keys");
  return all;
}

function readDate(): Date {
  const major = nextMajor();
  const seconds = major < 2 || major === 7 ? read(0, undefined) : undefined;
  if (typeof seconds !== "number") throw malformed("a date is not a number");
  const date = dateOfSeconds(seconds);
  if (Number.isNaN(date.getTime())) {
    invalidDateCount++;
    lastRead.isUnusual = true;
  }
  return from.freezes ? date : new Date(date);
}

function* readMembers(length: number, depth: number): Iterable<unknown> {
  enter(depth);
  for (let i = 0; i < length; i++) yield readKey();
}

function* readEntries(
  length: number,
  depth: number,
  site: DecodingSite | undefined,
): Iterable<readonly [unknown, unknown]> {
  enter(depth);
  for (let i = 0; i < length; i++) yield [readKey(), read(depth + 1, site)];
}

function readKey(): unknown {
  const key = read(MAX_NESTING, undefined);
  if (typeof key === "object" && key !== null) throw malformed("an object as a key");
  return key;
}

function readMagnitude(): bigint {
  const length = readHeadOf(2);
  if (length === 0) return 0n;
  const bytes = take(length);
  return BigInt(`0x${Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString("hex")}`);
}

function readBytes(length: number): Uint8Array {
  const { source, position } = from;
  const bytes = new Uint8Array(length);
  if (length > SHORT_BYTES) bytes.set(take(length));
  else for (let i = 0; i < length; i++) bytes[i] = source[position + i] ?? 0;
  from.position = position + length;
  lastRead.addBytes(bytes, position);
  return bytes;
}

function readText(length: number): string {
  const text = length <= SHORT_TEXT ? readAscii(length) : undefined;
  if (text !== undefined) return text;
  try {
    return utf8.decode(take(length));
  } catch (error) {
    throw error instanceof PayloadError ? error : malformed("text is not UTF-8");
  }
}

/** Reads `length` bytes as text. Returns undefined and consumes nothing if they are not ASCII. */
function readAscii(length: number): string | undefined {
  const { source, position } = from;
  const text = asciiText(source, position, length);
  if (text !== undefined) from.position = position + length;
  return text;
}

function readName(length: number): string {
  if (length > SHORT_TEXT) return readText(length);
  const { source, position } = from;
  let hash = length;
  for (let i = position; i < position + length; i++) hash = (Math.imul(hash, 31) + (source[i] ?? 0)) | 0;
  const slot = (hash >>> 0) % REMEMBERED_NAMES;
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
    if (source[position + i] !== text.charCodeAt(i) || text.charCodeAt(i) >= 0x80) return false;
  }
  return true;
}

function readFloat(): number {
  const { source, position } = from;
  if (position + 8 > source.length) throw endsEarly();
  for (let i = 0; i < 8; i++) floatBytes[7 - i] = source[position + i] ?? 0; // big-endian format, little-endian machine
  from.position = position + 8;
  const value = float[0] ?? 0;
  if (Number.isNaN(value)) lastRead.isUnusual = true;
  return value;
}

function readHeadOf(major: number): number {
  const first = readByte();
  if (first >> 5 !== major) throw malformed("a tag on the wrong kind of item");
  return readLength(first);
}

/** Reads a length or count, and rejects one that exceeds the remaining bytes before any memory is allocated for it. */
function readLength(first: number): number {
  const length = readArgument(first);
  if (length > from.source.length - from.position) throw endsEarly();
  return length;
}

function readArgument(first: number): number {
  const short = first & 0x1f;
  return short < 24 ? short : readLongArgument(short);
}

/**
 * Reads a multi-byte argument. Three widths share one branch to avoid deoptimization; see `writeHead` in the encoder.
 */
function readLongArgument(kind: number): number {
  if (kind < 27) return readUnsigned(1 << (kind - 24));
  if (kind > 27) throw malformed("an item of indefinite length");
  const argument = readUnsigned(4) * 0x1_0000_0000 + readUnsigned(4);
  if (!Number.isSafeInteger(argument)) throw malformed("an integer beyond 2^53");
  return argument;
}

function readUnsigned(bytes: number): number {
  const { source, position } = from;
  if (position + bytes > source.length) throw endsEarly();
  from.position = position + bytes;
  let value = 0;
  for (let i = 0; i < bytes; i++) value = value * 0x100 + (source[position + i] ?? 0);
  return value;
}

function readByte(): number {
  const { source, position } = from;
  if (position >= source.length) throw endsEarly();
  from.position = position + 1;
  return source[position] ?? 0;
}

function take(length: number): Uint8Array {
  const { source, position } = from;
  if (position + length > source.length) throw endsEarly();
  from.position = position + length;
  return source.subarray(position, position + length);
}

function enter(depth: number): void {
  if (depth < DEEP_NESTING) return;
  lastRead.isUnusual = true;
  if (depth >= MAX_NESTING) throw malformed(`it is nested more than ${String(MAX_NESTING - from.headroom)} deep`);
}

function endsEarly(): PayloadError {
  return malformed("it ends early");
}

function malformed(why: string): PayloadError {
  return new PayloadError(`These bytes are not a payload: ${why}.`);
}

/**
 * Encodes payloads in a strict subset of CBOR (RFC 8949), which docs/reference/wire-format.md specifies.
 *
 * A general library does not suffice, because payloads must round-trip exactly (-0, `__proto__`, bigint versus number,
 * absent versus undefined). This encoder also validates plain data in the same pass.
 *
 *     store.put({ key: "a", tags: new Set(["x"]) }); // encoded at this statement, so later changes are not sent
 *     store.put({ key: "a", done: () => {} });       // throws a `PayloadError`, because a function is not data
 */
import { FEW_PROPERTIES, lastRead } from "./lastRead.ts";
import { compile, encodedName, LearnedShapes, type Allowance } from "./learnedShapes.ts";
import { explainRefusal, PayloadTooLarge } from "./payloadError.ts";
import { STORED, UNRESTRICTED, type PayloadRules } from "./payloadRules.ts";
import { admitsRecord, declaredProperty, DEEP_NESTING, kindOf, MAX_NESTING, VIEWED } from "./plainData.ts";
import { holdsNaN, typedArrayTag } from "./typedArrays.ts";
import { encodeWtf8, isWellFormed, TAG_WTF8 } from "./wtf8.ts";
import { isDate, TAG_DATE } from "./dates.ts";

export const TAG_SET = 258;
export const TAG_MAP = 259;
/** The tag of an array of bytes in RFC 8746. A `Uint8Array` needs none, so it marks a `Buffer`. */
export const TAG_BUFFER = 64;

const SLAB_BYTES = 64 * 1024;
/** Up to this length, a loop is faster than the native encoder. */
const SHORT_TEXT = 64;
const SHORT_BYTES = 12;
const LONGEST_HEAD = 9;
/** Smaller arguments fit in the first byte of a head. */
const ONE_BYTE_HEAD = 24;

/** A preallocated sentinel. {@link encodePayload} replaces it with an error that names the path. */
const REFUSED = new Error("This is not plain data.");

class Cursor {
  /** Cached because `slab.buffer` is a native call. */
  buffer = new ArrayBuffer(SLAB_BYTES);
  slab = new Uint8Array(this.buffer);
  start = 0;
  position = 0;
  busy = false;
  rules = UNRESTRICTED;
  isUnusual = false;
}

// Encoding is synchronous and not reentrant, so one shared cursor avoids allocation. Returned bytes are never
// overwritten.
const out = new Cursor();

const float = new Float64Array(1);
const floatBytes = new Uint8Array(float.buffer);
/** Little-endian. Arithmetic yields NaNs with other bits, and equal payloads must have equal bytes. */
const CANONICAL_NAN = [0, 0, 0, 0, 0, 0, 0xf8, 0x7f];
const utf8 = new TextEncoder();

/**
 * Encodes a payload. The returned bytes are never overwritten, so the caller may retain them.
 *
 * @param site Learns the payload's shape, which affects only speed.
 * @throws PayloadError with the path of the first value that is not plain data.
 * @throws PayloadTooLarge as soon as the limit is passed, because a small value can have a huge encoding: a sparse
 *   array, or a tree whose branches are one object.
 */
export function encodePayload(payload: unknown, site?: EncodingSite, rules = UNRESTRICTED): Uint8Array {
  begin(rules);
  try {
    write(payload, 0, site);
    requireWithinLimit(0);
  } catch (error) {
    out.position = out.start;
    throw error === REFUSED ? explainRefusal(payload, rules) : error;
  } finally {
    out.busy = false;
  }
  return new Uint8Array(out.buffer, out.start, out.position - out.start);
}

/** Tests whether the latest payload may hold NaN or an invalid date, or be deeply nested. A receiver may refuse those. */
export function hasEncodedUnusual(): boolean {
  return out.isUnusual;
}

function begin(rules: PayloadRules): void {
  if (out.busy) throw new Error("An accessor in a payload sends a message or appends a record when it is read.");
  out.busy = true;
  out.rules = rules;
  // The parts of a received payload are copied unseen.
  out.isUnusual = lastRead.isUnusual;
  out.start = out.position;
}

/**
 * Writes the items of a payload in order, for a producer that would otherwise build arrays only to have them encoded.
 */
export const items = {
  /** Begins an array. Its elements are the next items. */
  array(length: number): void {
    writeHead(0x80, length);
  },

  /** @throws PayloadError when the value is not plain data. */
  value(value: unknown): void {
    try {
      write(value, 0, undefined);
    } catch (error) {
      throw error === REFUSED ? explainRefusal(value, STORED) : error;
    }
  },

  /** Returns the number of bytes that have been written. */
  size: (): number => out.position - out.start,

  /** Writes an item that is encoded already. */
  encoded: writeEncoded,

  /** Begins an array whose length is not known yet, and returns the argument of {@link closeArray}. */
  openArray(): number {
    writeByte(0x80);
    return out.position - out.start;
  },

  closeArray(opened: number, length: number): void {
    const head = length < ONE_BYTE_HEAD ? 0 : 4;
    reserve(head);
    const [start, end] = [out.start + opened, out.position];
    out.slab[start - 1] = 0x80 | (head === 0 ? length : 26);
    if (head === 0) return;
    out.slab.copyWithin(start + head, start, end);
    out.position = start;
    writeUnsigned(length, head);
    out.position = end + head;
  },
};

/**
 * Encodes the one item that `produce` writes through {@link items}. The producer must limit its own nesting. A NaN
 * keeps its bits, because code can read those of a restored number, with `writeDoubleLE` for example.
 */
export function encodeItems(produce: () => void): Uint8Array {
  begin(STORED);
  try {
    produce();
  } catch (error) {
    out.position = out.start;
    throw error;
  } finally {
    out.busy = false;
  }
  return new Uint8Array(out.buffer, out.start, out.position - out.start);
}

/** Makes the encoder usable again after a termination, which may have interrupted any update of its state. */
export function resetEncoder(): void {
  Object.assign(out, new Cursor());
}

/** Writes a record of a learned shape. Returns false if the record has other properties. */
type RecordWriter = (record: object, names: readonly string[], depth: number) => boolean;

/** A site whose encoded records mostly have one shape: a message type, or a property of one. */
export class EncodingSite extends LearnedShapes<RecordWriter> {
  constructor(allowance?: Allowance) {
    super(makeRecordWriter, allowance);
  }
}

function makeRecordWriter(names: readonly string[], allowance: Allowance): RecordWriter | undefined {
  const properties = names.map((name, index) => ({ name, value: `v${String(index)}`, site: `p${String(index)}` }));
  const heads = names.map((name, index) => [...(index === 0 ? [0xa0 | names.length] : []), ...encodedName(name)]);
  const isOther = names.map((name, index) => `names[${String(index)}] !== ${JSON.stringify(name)}`).join(" || ");
  const values = properties.map(({ name, value }) => `${value} = record[${JSON.stringify(name)}]`).join(", ");
  const writes = properties.map(({ value, site }, index) => {
    const head = heads[index] ?? [];
    const bytes = head.map((byte, offset) => `slab[position + ${String(offset)}] = ${String(byte)};`).join(" ");
    return `reserve(${String(head.length)}); slab = out.slab; position = out.position;
      ${bytes} out.position = position + ${String(head.length)};
      if (typeof ${value} === "string") writeText(${value});
      else if (typeof ${value} === "number") writeNumber(${value});
      else write(${value}, depth + 1, ${site});`;
  });
  const sites = Object.fromEntries(properties.map(({ site }) => [site, new EncodingSite(allowance)]));
  return compile(
    { out, reserve, write, writeText, writeNumber, ...sites },
    `(record, names, depth) => {
      if (${isOther}) return false;
      const ${values};
      let slab, position;
      ${writes.join("\n")}
      return true;
    }`,
  ) as RecordWriter | undefined;
}

/** Avoids `switch (typeof value)`, for which V8 materializes the type name and compares strings. */
function write(value: unknown, depth: number, site: EncodingSite | undefined): void {
  if (typeof value === "string") writeText(value);
  else if (typeof value === "number") writeNumber(value);
  else if (value === null) writeByte(0xf6);
  else if (typeof value === "object") writeObject(value, depth, site);
  else if (typeof value === "boolean") writeByte(value ? 0xf5 : 0xf4);
  else if (value === undefined) writeByte(0xf7);
  else if (typeof value === "bigint") writeBigint(value);
  else throw REFUSED;
}

function writeObject(value: object, depth: number, site: EncodingSite | undefined): void {
  if (depth >= DEEP_NESTING) {
    if (depth >= MAX_NESTING) throw REFUSED;
    out.isUnusual = true;
  }
  const received = lastRead.indexOf(value);
  // A record's depth cannot exceed its number of properties.
  if (received >= 0 && depth + FEW_PROPERTIES < MAX_NESTING) return writeReceived(received);
  const relayed = lastRead.bytesOf(value, depth);
  if (relayed !== undefined) return writeEncoded(relayed);
  if (Object.getPrototypeOf(value) === Object.prototype)
    return writeRecord(value as Readonly<Record<string, unknown>>, depth, site);
  switch (kindOf(value)) {
    case "record":
      if (!admitsRecord(value, out.rules.admits)) throw REFUSED;
      return writeRecord(value as Readonly<Record<string, unknown>>, depth, site);
    case "bytes":
      if (Buffer.isBuffer(value)) writeHead(0xc0, TAG_BUFFER);
      return writeBytes(value as Uint8Array);
    case "array":
      return writeArray(value as readonly unknown[], depth, site);
    case "map":
      return writeMap(value as ReadonlyMap<unknown, unknown>, depth, site);
    case "set":
      return writeSet(value as ReadonlySet<unknown>);
    case "other":
      return isDate(value) ? writeDate(value) : writeTypedArray(value);
  }
}

function writeDate(value: Date): void {
  writeHead(0xc0, TAG_DATE);
  writeNumber(value.getTime() / 1000);
}

function writeTypedArray(value: object): void {
  const tag = typedArrayTag(value);
  if (tag === undefined) throw REFUSED;
  out.isUnusual ||= holdsNaN(value);
  const { buffer, byteOffset, byteLength } = value as ArrayBufferView;
  writeHead(0xc0, tag);
  writeBytes(new Uint8Array(buffer, byteOffset, byteLength));
}

function writeReceived(index: number): void {
  const length = lastRead.lengthOf(index);
  reserve(length);
  lastRead.copy(index, out.slab, out.position);
  out.position += length;
}

function writeEncoded(bytes: Uint8Array): void {
  reserve(bytes.length);
  out.slab.set(bytes, out.position);
  out.position += bytes.length;
}

function writeRecord(value: Readonly<Record<string, unknown>>, depth: number, site: EncodingSite | undefined): void {
  const names = Object.keys(value);
  if (site?.codeFor(names.length)?.(value, names, depth) === true) return;
  if (out.rules.isStored && hasGetter(value, names)) throw REFUSED;
  site?.learn(names);
  writeHead(0xa0, names.length);
  for (const name of names) {
    writeText(name);
    write(value[name], depth + 1, undefined);
  }
}

function hasGetter(record: object, names: readonly string[]): boolean {
  // The accessors of an instance in the state may be those of the membrane.
  const declared = (record as { readonly [VIEWED]?: object })[VIEWED] ?? record;
  return names.some((name) => declaredProperty(declared, name)?.get !== undefined);
}

function writeArray(value: readonly unknown[], depth: number, site: EncodingSite | undefined): void {
  const { length } = value;
  writeHead(0x80, length);
  reserve(length); // Each element takes a byte, so this refuses a long sparse array without visiting its holes.
  if (value === lastRead.batch && depth + 1 + FEW_PROPERTIES < MAX_NESTING)
    return writeEncoded(lastRead.elements(0, length));
  for (let index = 0; index < length; index++) {
    const element = value[index];
    if (element === undefined && !(index in value)) throw REFUSED;
    write(element, depth + 1, site);
  }
}

function writeMap(value: ReadonlyMap<unknown, unknown>, depth: number, site: EncodingSite | undefined): void {
  writeHead(0xc0, TAG_MAP);
  writeHead(0xa0, value.size);
  for (const [key, element] of value) {
    writeKey(key);
    write(element, depth + 1, site);
  }
}

function writeSet(value: ReadonlySet<unknown>): void {
  writeHead(0xc0, TAG_SET);
  writeHead(0x80, value.size);
  for (const member of value) writeKey(member);
}

/** Rejects object keys, because their identity does not survive a message. */
function writeKey(key: unknown): void {
  if (typeof key === "object" && key !== null) throw REFUSED;
  write(key, 0, undefined);
}

function writeNumber(value: number): void {
  if (Number.isSafeInteger(value) && !Object.is(value, -0)) {
    if (value >= 0) writeHead(0x00, value);
    else writeHead(0x20, -1 - value);
    return;
  }
  reserve(9);
  const { slab } = out;
  out.isUnusual ||= Number.isNaN(value);
  if (Number.isNaN(value) && !out.rules.isStored) floatBytes.set(CANONICAL_NAN);
  else float[0] = value;
  slab[out.position++] = 0xfb;
  for (let i = 7; i >= 0; i--) slab[out.position++] = floatBytes[i] ?? 0; // little-endian machine, big-endian format
}

function writeBigint(value: bigint): void {
  const magnitude = value >= 0n ? value : -1n - value;
  const digits = magnitude === 0n ? "" : magnitude.toString(16);
  const even = digits.length % 2 === 0 ? digits : `0${digits}`;
  writeHead(0xc0, value >= 0n ? 2 : 3);
  writeHead(0x40, even.length / 2);
  reserve(even.length / 2);
  const { slab } = out;
  for (let i = 0; i < even.length; i += 2) slab[out.position++] = Number.parseInt(even.slice(i, i + 2), 16);
}

function writeBytes(value: Uint8Array): void {
  const { length } = value;
  writeHead(0x40, length);
  reserve(length);
  const { slab, position } = out;
  if (length <= SHORT_BYTES) {
    for (let i = 0; i < length; i++) slab[position + i] = value[i] ?? 0;
  } else {
    slab.set(value, position);
  }
  out.position = position + length;
}

function writeText(value: string): void {
  const { length } = value;
  if (length <= SHORT_TEXT) {
    reserve(length + LONGEST_HEAD);
    const { slab, position } = out;
    const content = length < ONE_BYTE_HEAD ? position + 1 : position + 2;
    let i = 0;
    for (; i < length; i++) {
      const unit = value.charCodeAt(i);
      if (unit >= 0x80) break;
      slab[content + i] = unit;
    }
    if (i === length) {
      writeHead(0x60, length);
      out.position = content + length;
      return;
    } // not ASCII, so the byte length differs
  }
  writeLongText(value);
}

function writeLongText(value: string): void {
  if (!isWellFormed(value)) {
    writeHead(0xc0, TAG_WTF8);
    writeBytes(encodeWtf8(value));
    return;
  }
  const bytes = Buffer.byteLength(value, "utf8");
  writeHead(0x60, bytes);
  reserve(bytes);
  utf8.encodeInto(value, out.slab.subarray(out.position));
  out.position += bytes;
}

function writeByte(byte: number): void {
  reserve(1);
  out.slab[out.position++] = byte;
}

/**
 * Writes the head of an item: the major type in the upper three bits, then a length, count, tag or value.
 *
 * The one-, two- and four-byte forms share a branch. V8 deoptimizes a function that reaches a branch for the first
 * time, as it otherwise would when a counter passes 65,535.
 */
function writeHead(major: number, argument: number): void {
  reserve(LONGEST_HEAD);
  const { slab } = out;
  if (argument < ONE_BYTE_HEAD) {
    slab[out.position++] = major | argument;
  } else if (argument < 0x1_0000_0000) {
    const doublings = (argument > 0xff ? 1 : 0) + (argument > 0xffff ? 1 : 0);
    slab[out.position++] = major | (ONE_BYTE_HEAD + doublings);
    writeUnsigned(argument, 1 << doublings);
  } else {
    slab[out.position++] = major | 27;
    writeUnsigned(Math.floor(argument / 0x1_0000_0000), 4);
    writeUnsigned(argument % 0x1_0000_0000, 4);
  }
}

function writeUnsigned(value: number, bytes: number): void {
  const { slab } = out;
  for (let shift = 8 * (bytes - 1); shift >= 0; shift -= 8) slab[out.position++] = (value >>> shift) & 0xff;
}

/** Ensures room for `bytes`, moving the current payload to a new slab if necessary. */
function reserve(bytes: number): void {
  if (out.position + bytes > out.slab.length) move(bytes);
}

/** @param pending The number of bytes that are certain to follow. */
function requireWithinLimit(pending: number): void {
  const bytes = out.position - out.start + pending;
  if (bytes > out.rules.maxBytes) throw new PayloadTooLarge(bytes, out.rules.maxBytes);
}

function move(bytes: number): void {
  requireWithinLimit(bytes - LONGEST_HEAD); // A writer may reserve a longer head than it needs.
  const written = out.slab.subarray(out.start, out.position);
  out.buffer = new ArrayBuffer(Math.max(SLAB_BYTES, 2 * (written.length + bytes)));
  out.slab = new Uint8Array(out.buffer);
  out.slab.set(written);
  out.position = written.length;
  out.start = 0;
}

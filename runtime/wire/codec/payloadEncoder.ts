/**
 * Encodes payloads in a strict subset of CBOR (RFC 8949), which docs/internals/wire-format.md specifies. This is the
 * general routine. Generated writers produce the same bytes, and call it for each value that they do not expect.
 *
 * A general library does not suffice, because payloads must round-trip exactly (-0, `__proto__`, bigint versus number,
 * absent versus undefined). This encoder also validates plain data in the same pass.
 *
 *     store.put({ key: "a", tags: new Set(["x"]) }); // encoded at this statement, so later changes are not sent
 *     store.put({ key: "a", done: () => {} });       // throws a `PayloadError`, because a function is not data
 */
import { isProxy } from "node:util/types";
import { bytesOf, type Encoded } from "./block.ts";
import { LONGEST_HASHED_TEXT } from "./collidingKeys.ts";
import { isDate } from "./dates.ts";
import { ARRAY, FALSE, NULL, ONE_BYTE_HEAD, RECORD, TAG, TAG_MAP, TAG_SET, TRUE, UNDEFINED } from "./heads.ts";
import { TAG_WITHOUT_PROTOTYPE } from "./heads.ts";
import { begin, discard, finish, out, reserve, reserveItem } from "./output.ts";
import { explainRefusal, PayloadError } from "./payloadError.ts";
import { STORED, UNRESTRICTED } from "./payloadRules.ts";
import {
  admitsRecord,
  declaredProperty,
  DEEP_NESTING,
  kindOf,
  lacksPrototype,
  MAX_NESTING,
  VIEWED,
} from "./plainData.ts";
import { hidesData } from "./treeWalk.ts";
import { holdsNaN, typedArrayTag } from "./typedArrays.ts";
import {
  writeBigint,
  writeByte,
  writeByteArray,
  writeBytes,
  writeDate,
  writeHead,
  writeName,
  writeNumber,
  writeText,
} from "./writeLeaves.ts";

/** Writes a value inside `depth` containers, and returns the next position. */
export type Writer = (position: number, value: unknown, depth: number) => number;

/** Knows the layout of some values, which affects only speed. */
interface ItemCodec {
  /** Writes a value as one of several items. */
  append(position: number, value: unknown): number;
}

/** A preallocated sentinel. {@link explained} replaces it with an error that names the path. */
export const REFUSED = new Error("This is not plain data.");

/** Returns the error for the caller of a writer. */
export function explained(error: unknown, payload: unknown): unknown {
  return error === REFUSED ? explainRefusal(payload, out.rules) : error;
}

/**
 * Encodes a payload. The returned bytes are never overwritten, so the caller may retain them.
 *
 * @throws PayloadError with the path of the first value that is not plain data.
 * @throws PayloadTooLarge as soon as the limit is passed, because a small value can have a huge encoding: a sparse
 *   array, or a tree whose branches are one object.
 */
export function encodePayload(payload: unknown, rules = UNRESTRICTED): Uint8Array {
  const start = begin(rules);
  try {
    const end = writeValue(start, payload, 0);
    // The result of a codec's latest write stays valid.
    return bytesOf(finish(end, { block: out.block, start: 0, end: 0 }));
  } catch (error) {
    throw explained(error, payload);
  } finally {
    out.isBusy = false;
  }
}

/** Tests whether the latest payload may hold NaN or an invalid date, or be deeply nested. A receiver may refuse those. */
export function hasEncodedUnusual(): boolean {
  return out.isUnusual;
}

/**
 * Writes the items of a stored payload in order, for a producer that would otherwise build arrays only to have them
 * encoded. The producer must limit its own nesting. A NaN keeps its bits, because code can read those of a restored
 * number, with `writeDoubleLE` for example.
 */
export const items = {
  /** Returns the items that `produce` writes. They are valid until the next payload begins. */
  write(produce: () => void): Encoded {
    begin(STORED);
    try {
      produce();
      return finish(out.position);
    } finally {
      out.isBusy = false;
    }
  },

  /** Frees the bytes of the latest result, once they have been copied. */
  discard,

  /** Begins an array. Its elements are the next items. */
  array(length: number): void {
    out.position = writeHead(reserveItem(out.position), ARRAY, length);
  },

  /** @throws PayloadError when the value is not plain data. */
  value(value: unknown, codec?: ItemCodec): void {
    try {
      out.position = codec === undefined ? writeValue(out.position, value, 0) : codec.append(out.position, value);
    } catch (error) {
      throw explained(error, value);
    }
  },

  /** Returns the number of bytes that have been written. */
  size: (): number => out.position - out.start,

  /** Writes an item that is encoded already. */
  encoded(bytes: Uint8Array): void {
    const position = reserve(out.position, bytes.length);
    out.bytes.set(bytes, position);
    out.position = position + bytes.length;
  },

  /** Begins an array whose length is not known yet, and returns the argument of {@link closeArray}. */
  openArray(): number {
    out.position = writeByte(reserveItem(out.position), ARRAY);
    return out.position - out.start;
  },

  closeArray(opened: number, length: number): void {
    const head = length < ONE_BYTE_HEAD ? 0 : 4;
    const end = reserveItem(out.position);
    const start = out.start + opened;
    out.position = end + head;
    out.bytes[start - 1] = ARRAY | (head === 0 ? length : 26);
    if (head === 0) return;
    out.bytes.copyWithin(start + head, start, end);
    out.view.setUint32(start, length);
  },
};

/** Encodes the one item that `produce` writes through {@link items}. */
export function encodeItems(produce: () => void): Uint8Array {
  return bytesOf(items.write(produce));
}

/** Avoids `switch (typeof value)`, for which V8 materializes the type name and compares strings. */
export function writeValue(start: number, value: unknown, depth: number): number {
  const position = reserveItem(start);
  if (typeof value === "string") return writeText(position, value);
  if (typeof value === "number") return writeNumber(position, value);
  if (value === null) return writeByte(position, NULL);
  if (typeof value === "object") return writeObject(position, value, depth);
  if (typeof value === "boolean") return writeByte(position, value ? TRUE : FALSE);
  if (value === undefined) return writeByte(position, UNDEFINED);
  if (typeof value === "bigint") return writeBigint(position, value);
  throw REFUSED;
}

function writeObject(position: number, value: object, depth: number): number {
  if (depth >= DEEP_NESTING) {
    if (depth >= MAX_NESTING) throw REFUSED;
    out.isUnusual = true;
  }
  if (out.inspects && out.tree === undefined && kindOf(value) === "record") requireVisible(value);
  if (Object.getPrototypeOf(value) === Object.prototype)
    return writeRecord(position, value as Readonly<Record<string, unknown>>, depth, writeValue);
  switch (kindOf(value)) {
    case "record":
      if (!admitsRecord(value, out.rules.admits)) throw REFUSED;
      return writeRecord(
        isMarked(value) ? writeHead(position, TAG, TAG_WITHOUT_PROTOTYPE) : position,
        value as Readonly<Record<string, unknown>>,
        depth,
        writeValue,
      );
    case "bytes":
      return writeByteArray(position, value as Uint8Array);
    case "array":
      return writeArray(position, value as readonly unknown[], depth);
    case "map":
      return writeMap(position, value as ReadonlyMap<unknown, unknown>, depth, writeValue);
    case "set":
      return writeSet(position, value as ReadonlySet<unknown>);
    case "other":
      return isDate(value) ? writeDate(position, value) : writeTypedArray(position, value);
  }
}

/** A hidden method is harmless, because a call of it fails. */
function requireVisible(record: object): void {
  if (isProxy(record))
    throw new PayloadError(
      "payload holds a Proxy, whose copy would lack its traps. Pass its data, as { ...object } does.",
    );
  if (!hidesData(record)) return;
  for (const [name, { enumerable, value }] of Object.entries(Object.getOwnPropertyDescriptors(record)))
    if (enumerable !== true && typeof value !== "function")
      throw new PayloadError(
        `payload holds the property ${name}, which is not enumerable. Pass an object literal, with or without it.`,
      );
}

/** Tests whether a record needs the tag for a missing prototype. */
export function isMarked(record: object): boolean {
  return out.keepsPrototypes && lacksPrototype(record);
}

function writeTypedArray(position: number, value: object): number {
  const tag = typedArrayTag(value);
  if (tag === undefined) throw REFUSED;
  out.isUnusual ||= holdsNaN(value);
  const { buffer, byteOffset, byteLength } = value as ArrayBufferView;
  return writeBytes(writeHead(position, TAG, tag), new Uint8Array(buffer, byteOffset, byteLength));
}

export function writeRecord(
  start: number,
  record: Readonly<Record<string, unknown>>,
  depth: number,
  write: Writer,
): number {
  const names = Object.keys(record);
  if (out.rules.isStored && hasGetter(record, names)) throw REFUSED;
  let position = writeHead(start, RECORD, names.length);
  for (const name of names) {
    if (name.length > LONGEST_HASHED_TEXT) out.isUnusual = true;
    position = write(writeName(reserveItem(position), name), record[name], depth + 1);
  }
  return position;
}

export function hasGetter(record: object, names: readonly string[]): boolean {
  // The accessors of an instance in the state may be those of the membrane.
  const declared = (record as { readonly [VIEWED]?: object })[VIEWED] ?? record;
  for (const name of names) if (declaredProperty(declared, name)?.get !== undefined) return true;
  return false;
}

/**
 * Reads with `at`, because V8 optimizes an `array[index]` that has seen several kinds of elements by converting each
 * array to the most general kind. The author's arrays of doubles would then hold boxed numbers for good.
 */
function writeArray(start: number, array: readonly unknown[], depth: number): number {
  const { length } = array;
  let position = writeArrayHead(start, length);
  for (let index = 0; index < length; index++) {
    const element = array.at(index);
    if (element === undefined && !(index in array)) throw REFUSED;
    position = writeValue(position, element, depth + 1);
  }
  return position;
}

/** Each element takes a byte, so this refuses a very long array without visiting it. */
export function writeArrayHead(position: number, length: number): number {
  return reserve(writeHead(position, ARRAY, length), length);
}

export function writeMap(start: number, map: ReadonlyMap<unknown, unknown>, depth: number, write: Writer): number {
  let position = writeHead(writeHead(start, TAG, TAG_MAP), RECORD, map.size);
  for (const [key, value] of map) position = write(writeKey(position, key), value, depth + 1);
  return position;
}

function writeSet(start: number, set: ReadonlySet<unknown>): number {
  let position = writeHead(writeHead(start, TAG, TAG_SET), ARRAY, set.size);
  for (const member of set) position = writeKey(position, member);
  return position;
}

/** Rejects object keys, because their identity does not survive a message. */
function writeKey(position: number, key: unknown): number {
  if (typeof key === "object" && key !== null) throw REFUSED;
  return writeValue(position, key, 0);
}

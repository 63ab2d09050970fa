/**
 * Maps keys to partitions without allocating. The function must never change, because stored data is placed by it.
 * docs/internals/routing-hash.md specifies it.
 *
 *     plan(Leader, { main: { by: "id", into: 3 } });
 *
 * Under this plan, every sender delivers `leader.voted({ id: "b1" })` to `partitionOf("b1", 3)`, so all votes for one
 * ballot meet. A key is a primitive or a tuple of keys. An object is refused.
 */
import type { KeyValue } from "./routingTable.ts";

/** The name of the hash function. It contributes to the version of every routing table. */
export const ROUTING_HASH = "riven-hash-1";

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;
/** Terminates text. UTF-8 never contains this byte. */
const END = 0xff;

const float = new Float64Array(1);
const floatBytes = new Uint8Array(float.buffer);

/**
 * Returns the partition that owns `key`, from 0 to `partitions - 1`.
 *
 * @example
 * const partition = partitionOf("alice", 4);
 */
export function partitionOf(key: KeyValue, partitions: number): number {
  if (partitions === 1) return 0;
  // The shifts let V8 divide integers. The remainder of two doubles takes longer than the hash.
  return ((mix(addKey(FNV_OFFSET, key)) >>> 0) % (partitions >>> 0)) >>> 0;
}

/**
 * Returns the partition that receives a message, which is 0 if its key cannot be computed. A test in the handler may
 * protect the key's expression, but not the sender. The same function fails for each entry that such a message uses, so
 * failure acts as one more key.
 */
export function partitionOfMessage<From>(
  key: (payload: never, from: From) => KeyValue,
  payload: unknown,
  from: From,
  partitions: number,
): number {
  try {
    return partitionOf(key(payload as never, from), partitions);
  } catch {
    return 0;
  }
}

/**
 * Returns the 32-bit hash of a key: FNV-1a over its canonical bytes, finished with MurmurHash3's `fmix32`.
 *
 * @throws TypeError when the value is not a valid key, such as an object.
 */
export function hashKey(key: KeyValue): number {
  return mix(addKey(FNV_OFFSET, key)) >>> 0;
}

function addKey(hash: number, key: KeyValue): number {
  // A value outside the declared type, such as a function, falls through to the error below.
  // oxlint-disable-next-line typescript/switch-exhaustiveness-check
  switch (typeof key) {
    case "string":
      return addText(addByte(hash, 0x73 /* s */), key);
    case "number":
      return addNumber(addByte(hash, 0x6e /* n */), key);
    case "bigint":
      return addText(addByte(hash, 0x62 /* b */), key.toString());
    case "boolean":
      return addByte(hash, key ? 0x74 /* t */ : 0x66 /* f */);
    case "undefined":
      return addByte(hash, 0x75 /* u */);
    case "object":
      if (key === null) return addByte(hash, 0x7a /* z */);
      if (isTuple(key)) return addTuple(addByte(hash, 0x28 /* ( */), key);
  }
  throw new TypeError("A routing key is a string, number, bigint or boolean, or a tuple of these.");
}

/** Tests at run time, because a key comes from a payload that may not match its declared type. */
function isTuple(key: object): key is readonly KeyValue[] {
  return Array.isArray(key);
}

function addTuple(hash: number, segments: readonly KeyValue[]): number {
  let current = addUint32(hash, segments.length);
  for (const segment of segments) current = addKey(current, segment);
  return current;
}

/** Hashes a big-endian IEEE 754 double, with -0 and NaN in canonical form. */
function addNumber(hash: number, value: number): number {
  // A `Map` has one NaN key, but arithmetic yields NaNs of both signs.
  if (Number.isNaN(value)) return addUint32(addUint32(hash, 0x7ff8_0000), 0);
  float[0] = value === 0 ? 0 : value;
  let current = hash;
  for (let i = 7; i >= 0; i--) current = addByte(current, floatBytes[i] ?? 0);
  return current;
}

/** Hashes the WTF-8 bytes of `text`, then {@link END}. */
function addText(hash: number, text: string): number {
  let current = hash;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) {
      current = Math.imul(current ^ unit, FNV_PRIME);
      continue;
    }
    const point = text.codePointAt(i) ?? unit;
    current = addCodePoint(current, point);
    if (point > 0xffff) i++;
  }
  return addByte(current, END);
}

function addCodePoint(hash: number, point: number): number {
  if (point < 0x800) return addByte(addByte(hash, 0xc0 | (point >> 6)), continuation(point));
  if (point < 0x10000) {
    return addByte(addByte(addByte(hash, 0xe0 | (point >> 12)), continuation(point >> 6)), continuation(point));
  }
  const first = addByte(addByte(hash, 0xf0 | (point >> 18)), continuation(point >> 12));
  return addByte(addByte(first, continuation(point >> 6)), continuation(point));
}

function continuation(bits: number): number {
  return 0x80 | (bits & 0x3f);
}

function addUint32(hash: number, value: number): number {
  const first = addByte(addByte(hash, value >>> 24), (value >>> 16) & 0xff);
  return addByte(addByte(first, (value >>> 8) & 0xff), value & 0xff);
}

function addByte(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, FNV_PRIME);
}

/** Avalanches all bits. FNV alone distributes short keys poorly over small moduli. */
function mix(hash: number): number {
  let current = hash ^ (hash >>> 16);
  current = Math.imul(current, 0x85ebca6b);
  current ^= current >>> 13;
  current = Math.imul(current, 0xc2b2ae35);
  return current ^ (current >>> 16);
}

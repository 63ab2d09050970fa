/**
 * V8 seeds the hash of most texts, but not that of a number, a bigint or a very long text. A client can choose such
 * keys so that building a Set or a Map takes quadratic time. This file repeats V8's hash functions to detect that.
 *
 *     @On() mark(m: { ids: Set<number> }) { … }
 *
 * A client's Set of the numbers from 1 to 10,000 is accepted. One with more than 512 numbers that fall into one bucket
 * is refused.
 */

/** The number of keys that may share a bucket. The average is at most two. */
export const LONGEST_CHAIN = 512;
/** The hash of a longer text is its length. */
export const LONGEST_HASHED_TEXT = 16_383;

/** Tests whether inserting the keys in order would overfill a bucket at any size of the table. */
export function haveCollisions(keys: readonly unknown[]): boolean {
  if (keys.length <= LONGEST_CHAIN) return false;
  const distinct = new Set<unknown>();
  const hashes: number[] = [];
  let chains = new Uint16Array(LONGEST_CHAIN / 2);
  const insert = (hash: number): number => {
    const bucket = hash & (chains.length - 1);
    return (chains[bucket] = (chains[bucket] ?? 0) + 1);
  };
  for (const key of keys) {
    const { size } = distinct;
    if (distinct.add(key).size === size) continue;
    if (size === 2 * chains.length) {
      chains = new Uint16Array(size);
      for (const hash of hashes) insert(hash);
    }
    const hash = predictableHashOf(key);
    if (hash === undefined) continue;
    hashes.push(hash);
    if (insert(hash) > LONGEST_CHAIN) return true;
  }
  return false;
}

const float = new DataView(new ArrayBuffer(8));

/** Returns a number with the low bits of a key's hash, unless that is seeded. */
export function predictableHashOf(key: unknown): number | undefined {
  if (typeof key === "bigint") return hashLong(BigInt.asUintN(64, key < 0n ? -key : key));
  if (typeof key === "string") return key.length > LONGEST_HASHED_TEXT ? key.length : undefined;
  if (typeof key !== "number") return undefined;
  if ((key | 0) === key) return hashInteger(key);
  float.setFloat64(0, key);
  return hashLong(float.getBigUint64(0));
}

/** Repeats `ComputeUnseededHash`. */
function hashInteger(key: number): number {
  let hash = ~key + (key << 15);
  hash = Math.imul(hash ^ (hash >>> 12), 5);
  hash = Math.imul(hash ^ (hash >>> 4), 2057);
  return hash ^ (hash >>> 16);
}

/** Repeats `ComputeLongHash`. */
function hashLong(key: bigint): number {
  let hash = BigInt.asUintN(64, ~key + (key << 18n));
  hash = BigInt.asUintN(64, (hash ^ (hash >> 31n)) * 21n);
  hash = BigInt.asUintN(64, (hash ^ (hash >> 11n)) * 65n);
  return Number(BigInt.asUintN(30, hash ^ (hash >> 22n)));
}

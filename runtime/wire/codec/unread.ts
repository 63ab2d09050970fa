/**
 * A part of a payload that stays encoded, because its handler only sends it on. The encoder copies its bytes.
 *
 * Only the commonest items are skipped. The others are left to the decoder, which refuses NaN among them. Text is not
 * checked to be UTF-8: a client's was validated on entry, and the node that reads it checks it again.
 */
export class Unread {
  constructor(
    readonly source: Uint8Array,
    readonly start: number,
    readonly end: number,
  ) {}
}

/** Marks the objects whose methods only encode their argument. It is never enumerable, so a spread does not copy it. */
export const TAKES_UNREAD = Symbol("takes unread parts");

/** The deepest nesting inside an unread part. */
export const UNREAD_DEPTH = 8;

/** The compiler passes a part on only within this many literals. */
const ENCLOSING_LITERALS = 3;

/** Tests whether a payload that a handler sends has an unread part. */
export function holdsUnread(value: unknown, depth = 0): boolean {
  if (value instanceof Unread) return true;
  if (typeof value !== "object" || value === null || depth > ENCLOSING_LITERALS) return false;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  for (const name in value) if (holdsUnread(Reflect.get(value, name), depth + 1)) return true;
  return false;
}

/** Returns the position after the item at `start`, or -1 if the item must be decoded. */
export function skipItem(source: Uint8Array, start: number, depth: number): number {
  const first = source[start] ?? 0xff;
  const major = first >> 5;
  if (major > 5) return first >= 0xf4 && first <= 0xf6 ? start + 1 : -1;
  let position = start + 1;
  let argument = first & 0x1f;
  if (argument > 26) return -1;
  if (argument >= 24) {
    const end = position + (1 << (argument - 24));
    if (end > source.length) return -1;
    for (argument = 0; position < end; position++) argument = argument * 0x100 + (source[position] ?? 0);
    // A head that is longer than necessary could make the copy exceed a size limit that the decoded value fits.
    if (argument < (end - start === 2 ? 24 : 1 << (4 * (end - start - 1)))) return -1;
  }
  if (major < 2) return position;
  if (argument > source.length - position) return -1;
  if (major < 4) return position + argument;
  if (depth === UNREAD_DEPTH) return -1;
  for (let index = 0; index < argument && position >= 0; index++) {
    if (major === 5) {
      const length = (source[position] ?? 0) - 0x60;
      if (length < 0 || length >= 24) return -1;
      position += 1 + length;
    }
    position = skipItem(source, position, depth + 1);
  }
  return position;
}

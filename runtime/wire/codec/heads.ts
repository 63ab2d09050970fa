/** The numbers of CBOR (RFC 8949) that encoders and decoders share. docs/internals/wire-format.md explains them. */

/** The major types, as the upper three bits of an item's first byte. */
export const UNSIGNED = 0x00;
export const NEGATIVE = 0x20;
export const BYTES = 0x40;
export const TEXT = 0x60;
export const ARRAY = 0x80;
export const RECORD = 0xa0;
export const TAG = 0xc0;
export const MAJOR_BITS = 0xe0;

export const FALSE = 0xf4;
export const TRUE = 0xf5;
export const NULL = 0xf6;
export const UNDEFINED = 0xf7;
export const FLOAT = 0xfb;

/** Smaller arguments fit in the first byte of a head. */
export const ONE_BYTE_HEAD = 24;

export const TAG_SET = 258;
export const TAG_MAP = 259;
/** The tag of an array of bytes in RFC 8746. A `Uint8Array` needs none, so it marks a `Buffer`. */
export const TAG_BUFFER = 64;
/** Marks a record without a prototype. Only the threads of a hosted service exchange it, and no log holds it. */
export const TAG_WITHOUT_PROTOTYPE = 0xfff3;

/** Returns the shortest head for an argument below 2^32. */
export function headOf(major: number, argument: number): readonly number[] {
  if (argument < ONE_BYTE_HEAD) return [major | argument];
  const doublings = (argument > 0xff ? 1 : 0) + (argument > 0xffff ? 1 : 0);
  const digits = [24, 16, 8, 0].map((shift) => (argument >>> shift) & 0xff);
  return [major | (ONE_BYTE_HEAD + doublings), ...digits.slice(-(1 << doublings))];
}

/** Returns the encoding of a short ASCII name. */
export function encodedName(name: string): readonly number[] {
  return [...headOf(TEXT, name.length), ...Buffer.from(name, "latin1")];
}

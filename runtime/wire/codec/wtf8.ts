/**
 * WTF-8, for strings with lone surrogates, which UTF-8 cannot represent: `text.slice(0, 1)` of an emoji is one. It is
 * UTF-8 in which a lone surrogate has the three bytes of its code point.
 *
 *     from.got({ initial: m.name.slice(0, 1) });
 *
 * For the name `"Ada"`, this sends ordinary UTF-8. For one that begins with an emoji, UTF-8 would deliver U+FFFD
 * instead of the string that was sent.
 */

/** The CBOR tag of a byte string that holds WTF-8. */
export const TAG_WTF8 = 273;

const LONE_SURROGATE = /(\p{Surrogate})/u;
/** Matches an encoded surrogate in bytes that were read as Latin-1. */
const ENCODED_SURROGATE = /(\xed[\xa0-\xbf][\x80-\xbf])/;

export function encodeWtf8(text: string): Uint8Array {
  // `split` puts the captured separators at the odd positions.
  const pieces = text.split(LONE_SURROGATE).map((piece, i) => {
    if (i % 2 === 0) return Buffer.from(piece, "utf8");
    const unit = piece.charCodeAt(0);
    return Buffer.of(0xed, 0x80 | ((unit >> 6) & 0x3f), 0x80 | (unit & 0x3f));
  });
  return Buffer.concat(pieces);
}

/**
 * Decodes a string with a lone surrogate. Returns undefined for any other bytes, so that each string has one encoding.
 */
export function decodeWtf8(bytes: Uint8Array): string | undefined {
  const pieces = Buffer.from(bytes).toString("latin1").split(ENCODED_SURROGATE);
  const text = pieces
    .map((piece, i) =>
      i % 2 === 0
        ? Buffer.from(piece, "latin1").toString("utf8")
        : String.fromCharCode(0xd000 | ((piece.charCodeAt(1) & 0x3f) << 6) | (piece.charCodeAt(2) & 0x3f)),
    )
    .join("");
  return !text.isWellFormed() && Buffer.compare(encodeWtf8(text), bytes) === 0 ? text : undefined;
}

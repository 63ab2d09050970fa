/** Divides the copies and the changes of a loan into messages, because they may be as large as the state. */

/** Small enough for the status of a link to pass between two pieces. */
export const PIECE_BYTES = 1024 * 1024;

/** Returns views of the bytes. There is always at least one. */
export function splitIntoPieces(bytes: Uint8Array): readonly Uint8Array[] {
  const pieces = [bytes.subarray(0, PIECE_BYTES)];
  for (let start = PIECE_BYTES; start < bytes.length; start += PIECE_BYTES)
    pieces.push(bytes.subarray(start, start + PIECE_BYTES));
  return pieces;
}

export function joinPieces(pieces: readonly Uint8Array[]): Uint8Array {
  const [first] = pieces;
  return first !== undefined && pieces.length === 1 ? first : Buffer.concat(pieces);
}

export function countBytes(pieces: readonly Uint8Array[]): number {
  return pieces.reduce((sum, { length }) => sum + length, 0);
}

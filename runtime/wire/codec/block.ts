/**
 * Describes encoded payloads without creating a view for each. Many payloads share one block, and their bytes are never
 * overwritten.
 */
import { inlined, sizeOf, type Attachment } from "./attachments.ts";

/** Memory that holds payloads. Positions count from the start of `bytes`. */
export class ByteBlock {
  /** The total length of the attachments. */
  readonly attachedBytes: number;
  #buffer: Buffer | undefined;

  constructor(
    readonly bytes: Uint8Array,
    readonly view: DataView = new DataView(bytes.buffer, bytes.byteOffset, bytes.length),
    /** The values to which the tags of attachments.ts refer. */
    readonly attached?: readonly Attachment[],
    /** True if decoding need not copy the attachments, because it happens only once, or only to inspect the payload. */
    readonly isReadOnce = false,
  ) {
    this.attachedBytes = attached === undefined ? 0 : sizeOf(attached);
  }

  /** The same memory, for Node's conversions of text. */
  get buffer(): Buffer {
    return (this.#buffer ??= Buffer.from(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length));
  }

  /** Returns the same memory, for one payload that has attachments. */
  withAttached(attached: readonly Attachment[], isReadOnce = false): ByteBlock {
    return new ByteBlock(this.bytes, this.view, attached, isReadOnce);
  }
}

/** The place of one payload. */
export interface Encoded {
  readonly block: ByteBlock;
  readonly start: number;
  readonly end: number;
}

export function encodedOf(bytes: Uint8Array): Encoded {
  return { block: new ByteBlock(bytes), start: 0, end: bytes.length };
}

/** Returns the same payload for a reader that neither changes nor keeps it, and so needs no copies of its attachments. */
export function forInspection(encoded: Encoded): Encoded {
  const { block, start, end } = encoded;
  return block.attached === undefined ? encoded : { block: block.withAttached(block.attached, true), start, end };
}

/** Returns the ordinary encoding of a payload. That is a view, unless the payload has attachments. */
export function bytesOf({ block: { view, attached }, start, end }: Encoded): Uint8Array {
  const bytes = new Uint8Array(view.buffer, view.byteOffset + start, end - start);
  return attached === undefined ? bytes : inlined(bytes, attached);
}

/** Above this length, a native copy is faster than a loop. */
const SHORT_COPY = 192;

/** Returns the position after the copy. */
export function copyBytes({ block, start, end }: Encoded, target: ByteBlock, position: number): number {
  const size = end - start;
  const from = block.view;
  const to = target.view;
  if (size > SHORT_COPY) target.bytes.set(block.bytes.subarray(start, end), position);
  else if (size < 8) for (let i = 0; i < size; i++) to.setUint8(position + i, from.getUint8(start + i));
  else {
    // The last eight bytes overlap those before them.
    for (let i = 0; i < size - 8; i += 8) copyEight(from, start + i, to, position + i);
    copyEight(from, end - 8, to, position + size - 8);
  }
  return position + size;
}

/** Every double but NaN keeps its bits. */
function copyEight(from: DataView, start: number, to: DataView, position: number): void {
  const value = from.getFloat64(start, true);
  if (Number.isNaN(value)) to.setBigInt64(position, from.getBigInt64(start));
  else to.setFloat64(position, value, true);
}

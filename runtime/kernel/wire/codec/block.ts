/**
 * Describes encoded payloads without creating a view for each. Many payloads share one block, and their bytes are never
 * overwritten.
 */

/** Memory that holds payloads. Positions count from the start of `bytes`. */
export class ByteBlock {
  readonly view: DataView;
  #buffer: Buffer | undefined;

  constructor(readonly bytes: Uint8Array) {
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** The same memory, for Node's conversions of text. */
  get buffer(): Buffer {
    return (this.#buffer ??= Buffer.from(this.bytes.buffer, this.bytes.byteOffset, this.bytes.length));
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

/** Returns a view of the payload, not a copy. */
export function bytesOf({ block: { view }, start, end }: Encoded): Uint8Array {
  return new Uint8Array(view.buffer, view.byteOffset + start, end - start);
}

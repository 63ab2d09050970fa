/** Splits a connection's bytes into frames, each of which is the length of its body, and that body. */
import { FrameError, LENGTH_BYTES } from "../../batches/batchFormat.ts";
import { ByteBlock } from "../../wire/codec/block.ts";

/** Receives a frame's body, from `start` to `end`. The bytes are never overwritten, so the callback may retain them. */
export type OnBody = (block: ByteBlock, start: number, end: number) => void;

/** Returns the frame whose body consists of these parts. */
export function frameOf(...parts: readonly Uint8Array[]): Uint8Array {
  const frame = Buffer.concat([Buffer.alloc(LENGTH_BYTES), ...parts]);
  frame.writeUInt32BE(frame.length - LENGTH_BYTES);
  return frame;
}

export class FrameReader {
  /** The largest frame that is accepted. A handshake raises it. */
  maxBytes: number;
  readonly #onBody: OnBody;
  #chunks: Uint8Array[] = [];
  #held = 0;
  /** The number of buffered bytes needed before another frame can be complete. */
  #needed = LENGTH_BYTES;

  constructor(maxBytes: number, onBody: OnBody) {
    this.maxBytes = maxBytes;
    this.#onBody = onBody;
  }

  /**
   * Consumes the next chunk of the stream. Errors from `onBody` propagate.
   *
   * @throws FrameError when a frame is too large.
   */
  push(arrived: Uint8Array): void {
    this.#held += arrived.length;
    if (this.#held < this.#needed) {
      this.#chunks.push(arrived);
      return;
    }
    const bytes = this.#chunks.length === 0 ? arrived : Buffer.concat([...this.#chunks, arrived]);
    const position = this.#split(new ByteBlock(bytes));
    this.#held = bytes.length - position;
    this.#chunks = this.#held === 0 ? [] : [bytes.subarray(position)];
  }

  /** Delivers the complete frames, and returns the offset of the first incomplete one. */
  #split(block: ByteBlock): number {
    const size = block.bytes.length;
    let position = 0;
    this.#needed = LENGTH_BYTES;
    while (size - position >= LENGTH_BYTES) {
      const length = block.view.getUint32(position);
      if (length > this.maxBytes) {
        throw new FrameError(`a frame of ${String(length)} bytes, and the limit is ${String(this.maxBytes)}`);
      }
      const start = position + LENGTH_BYTES;
      if (size - start < length) {
        this.#needed = LENGTH_BYTES + length;
        break;
      }
      position = start + length;
      this.#onBody(block, start, position);
    }
    return position;
  }
}

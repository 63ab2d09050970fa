import { FrameBuffer, LENGTH_BYTES } from "./frame.ts";

const CHUNK_BYTES = 64 * 1024;
/** A chunk this full takes no more frames, so that small frames never make it grow. */
const FULL_BYTES = 56 * 1024;

interface Chunk {
  /** The offset of its first byte in the stream. */
  readonly start: number;
  readonly frames: FrameBuffer;
}

/**
 * The outgoing stream of a link. A position in the stream is a byte offset, and always lies between two frames. Bytes
 * are retained until they are acknowledged, and never overwritten, so sockets can send them without a copy.
 */
export class SendQueue {
  /** The receiver has handled the bytes before this offset. */
  acknowledged = 0;
  /** The bytes before this offset have been written to the current connection. */
  written = 0;
  /** The ticks for which the bytes before `#awaited` have been unacknowledged. */
  lagTicks = 0;
  #awaited = 0;
  #last: Chunk = { start: 0, frames: new FrameBuffer(0) };
  #chunks = [this.#last];

  get end(): number {
    return this.#last.start + this.#last.frames.length;
  }

  /** The unacknowledged bytes. */
  get bytes(): number {
    return this.end - this.acknowledged;
  }

  tick(): void {
    if (this.acknowledged < this.#awaited) this.lagTicks++;
    else [this.#awaited, this.lagTicks] = [this.end, 0];
  }

  /** The buffer to which the next frame is appended. */
  get tail(): FrameBuffer {
    if (this.#last.frames.length >= FULL_BYTES) this.#beginChunk(CHUNK_BYTES);
    return this.#last.frames;
  }

  #beginChunk(capacity: number): void {
    this.#last = { start: this.end, frames: new FrameBuffer(capacity) };
    this.#chunks.push(this.#last);
  }

  /** True if one call of {@link take} returns all unwritten bytes. */
  get isInOnePiece(): boolean {
    return this.written >= this.#last.start;
  }

  /** Returns the next unwritten bytes, and marks them as written. Call it only while `written < end`. */
  take(): Uint8Array {
    const { written } = this;
    const { start, frames } = this.#chunks.findLast((chunk) => chunk.start <= written) ?? this.#last;
    this.written = start + frames.length;
    return frames.contents().subarray(written - start);
  }

  acknowledge(offset: number): void {
    this.acknowledged = offset;
    // Otherwise each idle client would keep its last reply of 2 MB in memory.
    if (offset === this.end && this.#last.frames.length > CHUNK_BYTES) this.#beginChunk(0);
    const first = this.#chunks.findIndex(({ start, frames }) => start + frames.length > offset);
    this.#chunks.splice(0, first < 0 ? this.#chunks.length - 1 : first);
  }

  /** Counts the unacknowledged frames. */
  countFrames(): number {
    let count = 0;
    for (const { start, frames } of this.#chunks) {
      const bytes = frames.contents();
      for (let at = Math.max(0, this.acknowledged - start); at < bytes.length; count++)
        at += LENGTH_BYTES + bytes.readUInt32BE(at);
    }
    return count;
  }
}

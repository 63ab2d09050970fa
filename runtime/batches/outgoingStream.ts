/**
 * The frames that one end of a link has yet to see acknowledged. A position in the stream is a byte offset, and always
 * lies between two frames. After a broken connection, the stream continues at the offset that the peer has received, so
 * each batch arrives exactly once, and in order.
 */
import type { Message } from "../wire/message.ts";
import { BatchWriter } from "./batchWriter.ts";
import type { Numbering } from "./numbering.ts";

interface Retained {
  /** The offset of its first byte. */
  readonly start: number;
  /** Never overwritten, so that a socket can send them without a copy. */
  readonly bytes: Uint8Array;
  readonly messages: number;
}

export class OutgoingStream {
  /** The receiver has handled the bytes before this offset. */
  acknowledged = 0;
  /** The bytes before this offset have been written to the current connection. */
  written = 0;
  /** The furthest offset that any connection has been given. */
  furthest = 0;
  readonly #writer: BatchWriter;
  readonly #frames: Retained[] = [];
  /** The index of the frame that begins at {@link written}. */
  #unwritten = 0;
  #sealed = 0;

  constructor(numbering: Numbering) {
    this.#writer = new BatchWriter(numbering, (bytes, messages) => this.#retain(bytes, messages));
  }

  get end(): number {
    return this.#sealed + this.#writer.size;
  }

  /** The unacknowledged bytes. */
  get bytes(): number {
    return this.end - this.acknowledged;
  }

  append(message: Message): void {
    this.#writer.append(message);
  }

  /** Appends a whole frame that is no batch. */
  appendFrame(frame: Uint8Array): void {
    this.#writer.seal();
    this.#retain(frame, 1);
  }

  /** Seals the open batch, and returns the number of unwritten frames. */
  seal(): number {
    this.#writer.seal();
    return this.#frames.length - this.#unwritten;
  }

  /** Returns the next unwritten frame that is sealed, and marks it as written. */
  take(): Uint8Array | undefined {
    const frame = this.#frames[this.#unwritten];
    if (frame === undefined) return undefined;
    this.#unwritten++;
    this.written = frame.start + frame.bytes.length;
    this.furthest = Math.max(this.furthest, this.written);
    return frame.bytes;
  }

  /** Continues at the offset that the peer has received. Returns false if no retained frame begins or ends there. */
  resume(received: number): boolean {
    const index = this.#indexAt(received);
    if (index === undefined || received > this.furthest) return false;
    this.#unwritten = index;
    this.written = received;
    return true;
  }

  /** Releases the frames before an offset. Returns false if it is not the end of a written frame. */
  acknowledge(handled: number): boolean {
    const index = this.#indexAt(handled);
    if (index === undefined || index > this.#unwritten) return false;
    this.#frames.splice(0, index);
    this.#unwritten -= index;
    this.acknowledged = handled;
    return true;
  }

  /** Releases all frames, because the peer has lost its end, and returns the number of their messages. */
  discard(): number {
    this.#writer.seal();
    const lost = this.#frames.splice(0).reduce((sum, { messages }) => sum + messages, 0);
    this.#unwritten = 0;
    this.acknowledged = this.written = this.furthest = this.#sealed;
    return lost;
  }

  /** See {@link BatchWriter.shrink}. */
  shrink(): void {
    this.#writer.shrink();
  }

  #indexAt(offset: number): number | undefined {
    if (offset === this.#sealed) return this.#frames.length;
    const index = this.#frames.findIndex(({ start }) => start >= offset);
    return this.#frames[index]?.start === offset ? index : undefined;
  }

  #retain(bytes: Uint8Array, messages: number): void {
    this.#frames.push({ start: this.#sealed, bytes, messages });
    this.#sealed += bytes.length;
  }
}

/**
 * Collects the encoded elements of one array of a log record, over the activations of a turn. Their bytes are copied at
 * once, which spares an object for each and leaves nothing to do for it when the turn ends.
 */
import { ByteBlock, type Encoded } from "../wire/codec/block.ts";
import { BYTES, ONE_BYTE_HEAD } from "../wire/codec/heads.ts";
import { items } from "../wire/codec/payloadEncoder.ts";

const FIRST_BYTES = 1024;
/** A larger buffer is released when its items have been written. */
const KEPT_BYTES = 256 * 1024;
/** Up to this length, a loop is faster than a view and a native copy. */
const SHORT_COPY = 160;

export class ItemList {
  /** The number of elements. */
  count = 0;
  /** The number of their bytes. */
  size = 0;
  #block = new ByteBlock(new Uint8Array(FIRST_BYTES));

  /** Appends bytes that complete `count` elements. */
  append({ block, start, end }: Encoded, count: number): void {
    const length = end - start;
    const { bytes, view } = this.#reserve(length);
    const at = this.size;
    if (length > SHORT_COPY) bytes.set(block.bytes.subarray(start, end), at);
    else {
      let done = 0;
      for (; done + 4 <= length; done += 4) view.setInt32(at + done, block.view.getInt32(start + done, true), true);
      for (; done < length; done++) view.setUint8(at + done, block.view.getUint8(start + done));
    }
    this.size = at + length;
    this.count += count;
  }

  /** Appends a payload as a byte string, which completes one element. */
  appendAsBytes(payload: Encoded): void {
    const length = payload.end - payload.start;
    const { view } = this.#reserve(5);
    const isShort = length <= 0xff;
    view.setUint8(this.size, BYTES | (isShort ? ONE_BYTE_HEAD : ONE_BYTE_HEAD + 2));
    if (isShort) view.setUint8(this.size + 1, length);
    else view.setUint32(this.size + 1, length);
    this.size += isShort ? 2 : 5;
    this.append(payload, 1);
  }

  copy(): ItemList {
    const copy = new ItemList();
    copy.append({ block: this.#block, start: 0, end: this.size }, this.count);
    return copy;
  }

  /** Writes the array as the next of the encoder's {@link items}, and empties the list. */
  moveToItems(): void {
    items.array(this.count);
    if (this.size === 0) return;
    items.encoded(this.#block.bytes.subarray(0, this.size));
    this.count = this.size = 0;
    if (this.#block.bytes.length > KEPT_BYTES) this.#block = new ByteBlock(new Uint8Array(FIRST_BYTES));
  }

  #reserve(length: number): ByteBlock {
    const { bytes } = this.#block;
    if (this.size + length <= bytes.length) return this.#block;
    const grown = new Uint8Array(Math.max(2 * this.size, this.size + length) + FIRST_BYTES);
    grown.set(bytes.subarray(0, this.size));
    return (this.#block = new ByteBlock(grown));
  }
}

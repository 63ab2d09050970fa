/**
 * Lets the encoder copy the bytes of the most recently decoded payload, when a handler sends all of it on, as the relay of a
 * decoupled role does: `this.requester.sendPrepare({ m })`. Its records and arrays are frozen. Its byte arrays cannot be, so they
 * are compared with the bytes that arrived.
 */

/** A longer payload is encoded again, so that one with needlessly long heads cannot exceed a size limit that its value fits. */
const LONGEST = 4096;
/** Beyond this length, comparing a byte array takes longer than encoding it. */
const LONGEST_ARRAY = 64;

class LastPayload {
  /** Undefined if the payload cannot be copied. */
  #value: unknown;
  #source: Uint8Array = new Uint8Array(0);
  #headroom = 0;
  #isCopyable = false;
  #count = 0;
  readonly #arrays: Uint8Array[] = [];
  readonly #starts: number[] = [];

  /** @param headroom The number of levels by which the payload stays below the nesting limit. */
  begin(source: Uint8Array, headroom: number): void {
    this.#value = undefined;
    this.#source = source;
    this.#headroom = headroom;
    this.#isCopyable = source.length <= LONGEST;
    this.#count = 0;
  }

  addBytes(array: Uint8Array, start: number): void {
    if (!this.#isCopyable || array.length > LONGEST_ARRAY) return this.exclude();
    this.#arrays[this.#count] = array;
    this.#starts[this.#count++] = start;
  }

  /** Call it for any other part that can change, and for `undefined`, which only some messages keep. */
  exclude(): void {
    this.#isCopyable = false;
  }

  end(value: unknown): void {
    if (this.#isCopyable) this.#value = value;
  }

  /** Returns the bytes of `value`, if it is the unchanged payload and may be written at this depth. */
  bytesOf(value: object, depth: number): Uint8Array | undefined {
    if (value !== this.#value || depth > this.#headroom) return undefined;
    const source = this.#source;
    for (let index = 0; index < this.#count; index++) {
      const array = this.#arrays[index] as Uint8Array;
      const start = this.#starts[index] as number;
      // An array whose buffer has been transferred is empty.
      if (array.length === 0) return undefined;
      for (let i = 0; i < array.length; i++) if (array[i] !== source[start + i]) return undefined;
    }
    return source;
  }
}

export const lastPayload = new LastPayload();

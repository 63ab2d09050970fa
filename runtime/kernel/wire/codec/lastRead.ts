/**
 * Caches the byte ranges of the small records in the most recently decoded payload, if that is frozen, and of one
 * batch: an array of such records. Handlers often forward or store these, and since they are immutable, the encoder can
 * copy their bytes instead of encoding them again.
 *
 * The encoder also copies the whole payload when a handler sends all of it on, as the relay of a decoupled role does:
 * `this.requester.sendPrepare({ m })`. Its byte arrays cannot be frozen, so they are compared with those that arrived.
 *
 * Only one payload is cached, so stored records retain no buffers. A non-minimal encoding from another encoder is
 * copied as it is, and has the same meaning.
 */

/** The most properties that a small record can have, counting those of nested records. */
export const FEW_PROPERTIES = 24;
/** The cache is small because the encoder searches it for every object. */
const MAX_RECORDS = 8;
/** Above this length, a native copy is faster than a loop. */
const SHORT_COPY = 48;
/**
 * A longer payload is encoded again, so that one with needlessly long heads cannot exceed a size limit that its value
 * fits.
 */
const LONGEST = 4096;
/** Beyond this length, comparing a byte array takes longer than encoding it. */
const LONGEST_ARRAY = 64;

const NO_RECORD = {};

class LastRead {
  /** The payload holds NaN or an invalid date, or is deeply nested. */
  isUnusual = false;
  /** The last array of the payload whose elements are all small records. */
  batch: object = NO_RECORD;
  /** The position of each of its elements, followed by its end. */
  #bounds: readonly number[] = [];
  #source: Uint8Array = new Uint8Array(0);
  #count = 0;
  readonly #records = Array.from({ length: MAX_RECORDS }, (): object => NO_RECORD);
  readonly #starts = new Uint32Array(MAX_RECORDS);
  readonly #ends = new Uint32Array(MAX_RECORDS);
  /** The bytes of the records that were copied already, as by `for (const peer of peers) peer.commit({ value })`. */
  readonly #views = new Array<Uint8Array | undefined>(MAX_RECORDS).fill(undefined);
  /** The whole payload, or undefined if it cannot be copied. */
  #value: unknown;
  #headroom = 0;
  #isCopyable = false;
  #arrayCount = 0;
  readonly #arrays: Uint8Array[] = [];
  readonly #arrayStarts: number[] = [];

  /** @param headroom The number of levels by which the payload stays below the nesting limit. */
  begin(source: Uint8Array, headroom: number): void {
    this.isUnusual = false;
    this.#value = undefined;
    this.#headroom = headroom;
    this.#isCopyable = source.length <= LONGEST;
    this.#arrayCount = 0;
    this.#source = source;
    for (let index = 0; index < this.#count; index++) this.#views[index] = undefined;
    this.#count = 0;
    this.batch = NO_RECORD;
  }

  addBatch(batch: readonly unknown[], bounds: readonly number[]): void {
    this.batch = batch;
    this.#bounds = bounds;
  }

  /** Returns the bytes of the elements of the batch from `start` up to `end`. */
  elements(start: number, end: number): Uint8Array {
    return this.#source.subarray(this.#bounds[start], this.#bounds[end]);
  }

  /** @param record A small, frozen record that contains only such records and primitives. */
  add(record: object, start: number, end: number): void {
    if (this.#count === MAX_RECORDS) return;
    this.#records[this.#count] = record;
    this.#starts[this.#count] = start;
    this.#ends[this.#count++] = end;
  }

  /** Returns the index of a cached record, or -1. */
  indexOf(value: object): number {
    let index = this.#count - 1;
    while (index >= 0 && this.#records[index] !== value) index--;
    return index;
  }

  /** Returns the encoded length of a cached record. */
  lengthOf(index: number): number {
    return (this.#ends[index] ?? 0) - (this.#starts[index] ?? 0);
  }

  /** Copies the bytes of a cached record to `target`. */
  copy(index: number, target: Uint8Array, position: number): void {
    const source = this.#source;
    const start = this.#starts[index] ?? 0;
    const length = this.lengthOf(index);
    if (length > SHORT_COPY) target.set((this.#views[index] ??= source.subarray(start, start + length)), position);
    else for (let i = 0; i < length; i++) target[position + i] = source[start + i] ?? 0;
  }

  addBytes(array: Uint8Array, start: number): void {
    if (!this.#isCopyable || array.length > LONGEST_ARRAY) return this.exclude();
    this.#arrays[this.#arrayCount] = array;
    this.#arrayStarts[this.#arrayCount++] = start;
  }

  /** Call it for any other part that can change. */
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
    for (let index = 0; index < this.#arrayCount; index++) {
      const array = this.#arrays[index] as Uint8Array;
      const start = this.#arrayStarts[index] as number;
      // An array whose buffer has been transferred is empty.
      if (array.length === 0) return undefined;
      for (let i = 0; i < array.length; i++) if (array[i] !== source[start + i]) return undefined;
    }
    return source;
  }
}

export const lastRead = new LastRead();

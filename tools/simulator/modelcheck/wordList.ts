/** A growable list of unsigned 32-bit integers. */
export class WordList {
  #words = new Uint32Array(1 << 12);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  get bytes(): number {
    return 4 * this.#words.length;
  }

  /** Returns 0 for a position that was never set. */
  get(index: number): number {
    return this.#words[index] ?? 0;
  }

  set(index: number, word: number): void {
    if (index >= this.#words.length) this.#words = enlarged(this.#words, index + 1);
    this.#words[index] = word;
    this.#length = Math.max(this.#length, index + 1);
  }

  push(word: number): void {
    this.set(this.#length, word);
  }

  /** Appends the first `length` elements of `words`. */
  pushAll(words: Uint32Array, length: number): void {
    const end = this.#length + length;
    if (end > this.#words.length) this.#words = enlarged(this.#words, end);
    this.#words.set(words.subarray(0, length), this.#length);
    this.#length = end;
  }

  /** Returns a view that is valid until these positions are written again. */
  slice(from: number, to: number): Uint32Array {
    return this.#words.subarray(from, to);
  }

  /** Empties the list without releasing its memory. */
  clear(): void {
    this.#length = 0;
  }
}

/** Returns a copy of `array` with at least twice its length and at least `least` elements. */
export function enlarged(array: Uint32Array, least: number): Uint32Array<ArrayBuffer> {
  const copy = new Uint32Array(Math.max(2 * array.length, least));
  copy.set(array);
  return copy;
}

/** A resizable array of unsigned 32-bit integers. */
export class NumberList {
  #numbers = new Uint32Array(1024);
  #length = 0;

  get length(): number {
    return this.#length;
  }

  /** @throws RangeError if the index is out of range. */
  at(index: number): number {
    const number = index < this.#length ? this.#numbers[index] : undefined;
    if (number === undefined) throw new RangeError(`Index ${String(index)} is out of range.`);
    return number;
  }

  push(number: number): void {
    this.#reserve(this.#length + 1);
    this.#numbers[this.#length++] = number;
  }

  /** Fills skipped positions with 0. */
  set(index: number, number: number): void {
    this.#reserve(index + 1);
    this.#numbers[index] = number;
    this.#length = Math.max(this.#length, index + 1);
  }

  /** Returns 0 for a position that was never set. */
  peek(index: number): number {
    return this.#numbers[index] ?? 0;
  }

  #reserve(length: number): void {
    if (length <= this.#numbers.length) return;
    const larger = new Uint32Array(Math.max(length, 2 * this.#numbers.length));
    larger.set(this.#numbers);
    this.#numbers = larger;
  }
}

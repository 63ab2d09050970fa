/** Tracks sequence numbers that start at 1 and arrive out of order, and the length of their gapless prefix. */
export class SequenceSet {
  #upTo = 0;
  readonly #beyond = new Set<number>();

  /** The length of the gapless prefix. */
  get upTo(): number {
    return this.#upTo;
  }

  /** The count of numbers after the first gap. */
  get beyond(): number {
    return this.#beyond.size;
  }

  has(number: number): boolean {
    return number <= this.#upTo || this.#beyond.has(number);
  }

  add(number: number): void {
    if (number <= this.#upTo) return;
    if (number !== this.#upTo + 1) {
      this.#beyond.add(number);
      return;
    }
    this.#upTo = number;
    while (this.#beyond.delete(this.#upTo + 1)) this.#upTo++;
  }
}

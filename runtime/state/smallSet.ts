/** More than that, and a Set finds them faster. */
const FEW = 12;

/**
 * A set for what one activation does, mostly to one or two things: an array is made, searched and thrown away in a fraction of the
 * time that a Set takes. Its members are told apart as a Set does it, and come in the order in which they were added.
 */
export class SmallSet<T> implements Iterable<T> {
  #few: T[] = [];
  #many: Set<T> | undefined;

  get size(): number {
    return this.#many?.size ?? this.#few.length;
  }

  has(member: T): boolean {
    return this.#many?.has(member) ?? this.#few.includes(member);
  }

  add(member: T): void {
    if (this.#many !== undefined) this.#many.add(member);
    else if (this.#few.includes(member)) return;
    else if (this.#few.length < FEW) this.#few.push(member);
    else this.#many = new Set(this.#few).add(member);
  }

  clear(): void {
    this.#few = [];
    this.#many = undefined;
  }

  [Symbol.iterator](): IterableIterator<T> {
    return (this.#many ?? this.#few)[Symbol.iterator]();
  }
}

/** Above this size, a Set is faster than a linear search. */
const MAX_LINEAR_SEARCH = 12;

/**
 * A set optimized for the one or two members that an activation typically has, where an array is much cheaper than a
 * Set. Equality and iteration order are those of a Set.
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
    else if (this.#few.length < MAX_LINEAR_SEARCH) this.#few.push(member);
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

/** Above this size, a Set is faster than a linear search. */
const MAX_LINEAR_SEARCH = 12;

const NO_MEMBERS: readonly never[] = [];

/**
 * A set optimized for the one or two members that an activation typically has, where an array is much cheaper than a
 * Set. Equality and iteration order are those of a Set.
 */
export class SmallSet<T> implements Iterable<T> {
  #members: T[] | undefined;
  #index: Set<T> | undefined;

  get size(): number {
    return this.#members === undefined ? 0 : this.#members.length;
  }

  /** A loop over this array is faster than one over the set. */
  get members(): readonly T[] {
    return this.#members ?? NO_MEMBERS;
  }

  has(member: T): boolean {
    if (this.#index !== undefined) return this.#index.has(member);
    return this.#members !== undefined && this.#members.includes(member);
  }

  add(member: T): void {
    if (this.#members === undefined) this.#members = [member];
    else if (!this.has(member)) {
      this.#members.push(member);
      if (this.#index !== undefined) this.#index.add(member);
      else if (this.#members.length > MAX_LINEAR_SEARCH) this.#index = new Set(this.#members);
    }
  }

  clear(): void {
    this.#members = this.#index = undefined;
  }

  [Symbol.iterator](): IterableIterator<T> {
    return this.members[Symbol.iterator]();
  }
}

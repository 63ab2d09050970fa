/** Up to this many keys, a linear search is faster than creating a Map and a Set. */
const FEW_KEYS = 12;

/** The keys that an activation has written to the log, with their containers. */
export class SeenKeys {
  /** The first ones, as alternating containers and keys. */
  readonly #few: unknown[] = [];
  #others: Map<object, Set<unknown>> | undefined;

  /** Returns false if the key has been added before. */
  add(container: object, key: unknown): boolean {
    const few = this.#few;
    for (let at = 0; at < few.length; at += 2) if (few[at] === container && Object.is(few[at + 1], key)) return false;
    if (few.length < 2 * FEW_KEYS) {
      few.push(container, key);
      return true;
    }
    this.#others ??= new Map();
    const keys = this.#others.get(container) ?? new Set();
    if (keys.size === 0) this.#others.set(container, keys);
    return keys.size < keys.add(key).size;
  }
}

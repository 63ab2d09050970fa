import { CONTENT, Lattice, REVIVE, reviveLattice, type LatticeContent, type LatticeKey } from "./lattice.ts";

/**
 * A grow-only map whose values are lattices. An entry is created on its first access through {@link GrowMap.at}.
 *
 * Keys are strings, numbers, bigints or booleans.
 *
 * @example
 * ```ts
 * private readonly replies = new GrowMap<string, GrowSet<string>>(() => new GrowSet());
 *
 * @On() replied(m: { id: string }, from: Ref<Replica>): void {
 *   this.replies.at(m.id).add(from.id);
 * }
 * ```
 */
export class GrowMap<K extends LatticeKey, L extends Lattice>
  extends Lattice<Map<unknown, unknown>>
  implements Iterable<[K, L]>
{
  private readonly make: () => L;

  /**
   * @param make Creates the lattice for a new key. Every call must return the same class with the same initial value.
   */
  constructor(make: () => L) {
    super(new Map());
    this.make = make;
  }

  /** Returns the lattice for `key`, creating it if necessary. */
  at(key: K): L {
    const known = this[CONTENT].get(key);
    if (known !== undefined) return known as L;
    this[CONTENT].set(key, this.make());
    // In a node, this is a view, whose writes are logged even if a continuation keeps it.
    return this[CONTENT].get(key) as L;
  }

  /** Returns the lattice for `key`, or `undefined` if there is none. */
  get(key: K): L | undefined {
    return this[CONTENT].get(key) as L | undefined;
  }

  /** Tests whether `key` has an entry. */
  has(key: K): boolean {
    return this[CONTENT].has(key);
  }

  /** The number of entries. */
  get size(): number {
    return this[CONTENT].size;
  }

  /** Iterates over the keys in insertion order, which a rewrite may change. */
  keys(): IterableIterator<K> {
    return this[CONTENT].keys() as IterableIterator<K>;
  }

  /** Merges each entry of `other` into the entry with the same key. */
  merge(other: GrowMap<K, L>): void {
    for (const [key, lattice] of other) this.at(key).merge(lattice as never);
  }

  /** Iterates over the entries in insertion order, which a rewrite may change. */
  [Symbol.iterator](): IterableIterator<[K, L]> {
    return this[CONTENT].entries() as IterableIterator<[K, L]>;
  }

  override [REVIVE](content: LatticeContent): Lattice {
    // The log knows the container by its identity.
    const entries = content as Map<unknown, unknown>;
    for (const [key, stored] of entries) entries.set(key, reviveLattice(this.make(), stored));
    return super[REVIVE](entries);
  }
}

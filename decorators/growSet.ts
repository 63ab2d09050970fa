import { CONTENT, Lattice, type LatticeKey } from "./lattice.ts";

/**
 * A grow-only set of strings, numbers, bigints or booleans.
 *
 * Members cannot be removed, so `has(x)` and `size >= n` are monotone: once true, they remain true.
 *
 * @example
 * ```ts
 * private readonly seen = new GrowSet<string>();
 *
 * @On() announced(m: { id: string }): void {
 *   this.seen.add(m.id);
 * }
 * ```
 */
export class GrowSet<T extends LatticeKey> extends Lattice<Set<unknown>> implements Iterable<T> {
  constructor(members: Iterable<T> = []) {
    super(new Set(members));
  }

  /** Adds `member` unless it is already present. */
  add(member: T): this {
    this[CONTENT].add(member);
    return this;
  }

  /** Tests whether `member` is present. */
  has(member: T): boolean {
    return this[CONTENT].has(member);
  }

  /** The number of members. */
  get size(): number {
    return this[CONTENT].size;
  }

  /** Adds all of `members`. */
  merge(members: Iterable<T>): void {
    for (const member of members) this[CONTENT].add(member);
  }

  /** Iterates over the members in insertion order, which a rewrite may change. */
  [Symbol.iterator](): IterableIterator<T> {
    return this[CONTENT].values() as IterableIterator<T>;
  }
}

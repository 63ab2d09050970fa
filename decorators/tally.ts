import { CONTENT, Lattice, type LatticeKey } from "./lattice.ts";

/**
 * Counts the distinct sources for each key, as a quorum requires. A duplicate from the same source counts once.
 *
 * {@link Tally.reached} is monotone: once true, it remains true. Use a {@link Once} to act on it only the first time.
 *
 * @typeParam K The type of the keys.
 * @typeParam S The type that identifies a source.
 * @example
 * ```ts
 * private readonly acks = new Tally<number>();
 *
 * @On() acked(m: { slot: number }, from: Ref<Acceptor>): void {
 *   this.acks.add(m.slot, from.id);
 *   if (this.acks.reached(m.slot, 2)) this.chosen.do(m.slot, () => this.learner.chosen(m));
 * }
 * ```
 */
export class Tally<K extends LatticeKey, S extends LatticeKey = string> extends Lattice<Map<unknown, unknown>> {
  constructor() {
    super(new Map());
  }

  /** Records `source` for `key`. */
  add(key: K, source: S): void {
    const sources = this.sourcesOf(key);
    if (sources === undefined) this[CONTENT].set(key, new Set<unknown>([source]));
    else sources.add(source);
  }

  /** Tests whether `key` has at least `n` sources. */
  reached(key: K, n: number): boolean {
    return this.count(key) >= n;
  }

  /** Returns the number of sources for `key`. */
  count(key: K): number {
    return this.sourcesOf(key)?.size ?? 0;
  }

  /** Tests whether `key` has this source or, if `source` is omitted, any source. */
  has(key: K, source?: S): boolean {
    return source === undefined ? this[CONTENT].has(key) : (this.sourcesOf(key)?.has(source) ?? false);
  }

  /** Adds the sources of each key of `other`. */
  merge(other: Tally<K, S>): void {
    for (const [key, sources] of other[CONTENT]) for (const source of sources as Set<S>) this.add(key as K, source);
  }

  private sourcesOf(key: K): Set<unknown> | undefined {
    return this[CONTENT].get(key) as Set<unknown> | undefined;
  }
}

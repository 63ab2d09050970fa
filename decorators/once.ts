import { CONTENT, Lattice, type LatticeKey } from "./lattice.ts";

/**
 * Runs an action at most once per key. Combined with a {@link Tally}, it acts exactly when a quorum is first reached.
 *
 * @example
 * ```ts
 * private readonly decided = new Once<string>();
 *
 * @On() voted(m: { id: string }, from: Ref<Participant>): void {
 *   this.votes.add(m.id, from.id);
 *   if (this.votes.reached(m.id, 3)) {
 *     this.decided.do(m.id, () => this.learner.decided({ id: m.id }));
 *   }
 * }
 * ```
 */
export class Once<K extends LatticeKey = string> extends Lattice<Set<unknown>> {
  constructor() {
    super(new Set());
  }

  /**
   * Calls `act` unless an action has already run for `key`, and ignores its result. If `act` throws, the key
   * stays marked.
   */
  do(key: K, act: () => void): void {
    if (this[CONTENT].has(key)) return;
    this[CONTENT].add(key);
    act();
  }

  /** Tests whether an action has run for `key`. */
  has(key: K): boolean {
    return this[CONTENT].has(key);
  }

  /** Marks every key of `other` as done. */
  merge(other: Once<K>): void {
    for (const key of other[CONTENT]) this[CONTENT].add(key);
  }
}

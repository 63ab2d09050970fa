import { CONTENT, Lattice, type LatticeKey } from "./lattice.ts";

/**
 * A grow-only counter that stores one total per source, so that a duplicate message counts once.
 *
 * A source reports its running total, not an increment. The counter retains the largest total of each source.
 *
 * @typeParam S The type that identifies a source.
 * @example
 * ```ts
 * private readonly votes = new Counter();
 *
 * @On() voted(m: { weight: number }, from: Ref<Voter>): void {
 *   this.votes.add(from.id, m.weight);
 * }
 * ```
 */
export class Counter<S extends LatticeKey = string> extends Lattice<Map<unknown, unknown>> {
  constructor() {
    super(new Map());
  }

  /**
   * Raises the total of `source` to `amount`, which defaults to 1. Ignores smaller amounts, negative amounts and NaN.
   */
  add(source: S, amount = 1): void {
    if (amount > this.of(source)) this[CONTENT].set(source, amount);
  }

  /** Returns the total of one source, or 0 if the source is unknown. */
  of(source: S): number {
    return (this[CONTENT].get(source) as number | undefined) ?? 0;
  }

  /**
   * The sum over all sources. Floating-point addition is not associative, so the totals are added in ascending order.
   * The sum is therefore independent of arrival order, and never falls when a total rises.
   */
  get value(): number {
    const amounts = [...this[CONTENT].values()] as number[];
    return amounts.sort((a, b) => a - b).reduce((total, amount) => total + amount, 0);
  }

  /** Takes the larger of the two totals for each source. */
  merge(other: Counter<S>): void {
    for (const [source, amount] of other[CONTENT]) this.add(source as S, amount as number);
  }
}

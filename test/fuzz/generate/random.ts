import { streamsOf } from "../../../tools/simulator/index.ts";

/** A seeded source of random choices. */
export class Random {
  /** Returns an integer from 0 to `n - 1`. */
  readonly below: (n: number) => number;

  constructor(seed: number) {
    this.below = streamsOf(seed).strategy;
  }

  between(least: number, most: number): number {
    return least + this.below(most - least + 1);
  }

  chance(probability: number): boolean {
    return this.below(10_000) < probability * 10_000;
  }

  /** @throws RangeError if `from` is empty. */
  pick<T>(from: readonly T[]): T {
    const picked = from[from.length === 0 ? 0 : this.below(from.length)];
    if (picked === undefined) throw new RangeError("There is nothing to pick from.");
    return picked;
  }

  /** Picks a value with probability proportional to its weight. */
  weighted<T>(from: readonly (readonly [weight: number, value: T])[]): T {
    const total = from.reduce((sum, [weight]) => sum + weight, 0);
    let left = this.below(total);
    for (const [weight, value] of from) {
      if (left < weight) return value;
      left -= weight;
    }
    return this.pick(from)[1];
  }

  /** Picks up to `count` elements, preserving their order. */
  some<T>(from: readonly T[], count: number): readonly T[] {
    const left = from.map((_, i) => i);
    const taken: number[] = [];
    while (taken.length < count && left.length > 0) taken.push(...left.splice(this.below(left.length), 1));
    return from.filter((_, i) => taken.includes(i));
  }
}

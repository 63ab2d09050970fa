import { CONTENT, Lattice } from "./lattice.ts";

/** A value that a {@link MaxReg} can compare. Strings are ordered by UTF-16 code unit, and tuples lexicographically. */
export type Ordered = number | bigint | string | readonly (number | bigint | string)[];

/** Widens a literal type, so that a register initialised with `0` holds any `number`. */
export type Widened<T extends Ordered> = T extends number
  ? number
  : T extends bigint
    ? bigint
    : T extends string
      ? string
      : T;

/**
 * A register that retains the greatest value merged into it.
 *
 * @example
 * ```ts
 * private readonly ballot = new MaxReg<readonly [round: number, proposer: string]>([0, ""]);
 *
 * @On() prepare(m: { ballot: readonly [number, string] }): void {
 *   this.ballot.merge(m.ballot);
 * }
 * ```
 */
export class MaxReg<T extends Ordered> extends Lattice<Record<string, unknown>> {
  /** @param initial A lower bound of all values that will be merged. */
  constructor(initial: T) {
    super({ value: normalize(initial) });
  }

  /** The greatest value so far. */
  get value(): Widened<T> {
    return this[CONTENT]["value"] as Widened<T>;
  }

  /** Replaces the current value if `value`, or the value of that register, is greater. */
  merge(value: Widened<T> | MaxReg<T>): void {
    const next: Ordered = value instanceof MaxReg ? value.value : value;
    if (compareOrdered(this.value, next) < 0) this[CONTENT]["value"] = normalize(next);
  }
}

/** Copies and freezes tuples so that the caller cannot modify them later, and replaces -0 with 0. */
function normalize(value: Ordered): Ordered {
  if (typeof value === "object")
    return Object.freeze(value.map((element) => normalize(element) as number | bigint | string));
  return value === 0 ? 0 : value;
}

/**
 * Returns a negative number, zero or a positive number. The order is total, so any set of values has a maximum: NaN
 * precedes all numbers, a tuple follows its prefixes, and values of different types are ordered by type name.
 */
export function compareOrdered(a: Ordered, b: Ordered): number {
  if (typeof a === "object" && typeof b === "object") {
    for (let i = 0; i < a.length && i < b.length; i++) {
      const compared = compareOrdered(a[i] as Ordered, b[i] as Ordered);
      if (compared !== 0) return compared;
    }
    return a.length - b.length;
  }
  if (typeof a !== typeof b) return typeof a < typeof b ? -1 : 1;
  if (Number.isNaN(a) || Number.isNaN(b)) return Number(Number.isNaN(b)) - Number(Number.isNaN(a));
  return a < b ? -1 : a > b ? 1 : 0;
}

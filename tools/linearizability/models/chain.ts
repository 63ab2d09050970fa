/**
 * An interned persistent list. Each list is a shorter list plus one value, and equal lists are the same object, so
 * comparing and appending take constant time.
 */
import { keyOfValue } from "../plainValue.ts";

export class Chain {
  readonly length: number;
  private readonly before: Chain | undefined;
  private readonly last: unknown;
  /** Avoids allocating a map for the common case of a single successor. */
  private onlyNext: Chain | undefined;
  private next: Map<unknown, Chain> | undefined;

  private constructor(before?: Chain, last?: unknown) {
    this.before = before;
    this.last = last;
    this.length = before === undefined ? 0 : before.length + 1;
  }

  /** Creates an empty list. Only lists derived from the same empty list are comparable by identity. */
  static empty(): Chain {
    return new Chain();
  }

  with(value: unknown): Chain {
    const key = keyOfValue(value);
    if (this.onlyNext !== undefined && keyOfValue(this.onlyNext.last) === key) return this.onlyNext;
    const known = this.next?.get(key);
    if (known !== undefined) return known;
    const longer = new Chain(this, value);
    if (this.onlyNext === undefined) this.onlyNext = longer;
    else (this.next ??= new Map<unknown, Chain>()).set(key, longer);
    return longer;
  }

  equals(values: readonly unknown[]): boolean {
    if (values.length !== this.length) return false;
    let at = values.length;
    for (const value of this.backwards()) {
      at -= 1;
      if (keyOfValue(value) !== keyOfValue(values[at])) return false;
    }
    return true;
  }

  /** Returns the index of the first occurrence of `value`, or -1. */
  indexOf(value: unknown): number {
    const key = keyOfValue(value);
    let [at, found] = [this.length, -1];
    for (const one of this.backwards()) {
      at -= 1;
      if (keyOfValue(one) === key) found = at;
    }
    return found;
  }

  toJSON(): readonly unknown[] {
    return [...this.backwards()].reverse();
  }

  private *backwards(): Generator {
    let { before, last } = this;
    while (before !== undefined) {
      yield last;
      ({ before, last } = before);
    }
  }
}

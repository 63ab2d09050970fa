/** Limits on the size of a containment check. */
export interface ContainmentBounds {
  /** Pairs of a rewritten state and a set of original states. @defaultValue 1000000 */
  readonly pairs?: number | undefined;
  /** States per system. @defaultValue 2000000 */
  readonly states?: number | undefined;
  /** States in which the original can be after one history. @defaultValue 500000 */
  readonly setSize?: number | undefined;
  /** Wall-clock time. A search that this bound ends is not reproducible. @defaultValue Infinity */
  readonly milliseconds?: number | undefined;
}

/** Aborts a search that exceeds a bound. */
export class BoundReached extends Error {
  override readonly name = "BoundReached";

  constructor(readonly bound: string) {
    super(`The search reached a bound: ${bound}.`);
  }
}

/** Captured before the simulator traps the clock. */
const now = performance.now.bind(performance);

/** Enforces the bounds. Each method throws {@link BoundReached} when a bound is exceeded. */
export class Limits {
  readonly #pairs: number;
  readonly #states: number;
  readonly #setSize: number;
  readonly #deadline: number;
  readonly #explored: () => number;
  #checks = 0;

  /** @param explored Counts the explored states of the larger system. */
  constructor({ pairs, states, setSize, milliseconds }: ContainmentBounds, explored: () => number) {
    this.#pairs = pairs ?? 1_000_000;
    this.#states = states ?? 2_000_000;
    this.#setSize = setSize ?? 500_000;
    this.#deadline = now() + (milliseconds ?? Infinity);
    this.#explored = explored;
  }

  check(): void {
    if (this.#explored() > this.#states) throw new BoundReached(`${String(this.#states)} states`);
    // Reading the clock costs more than a step.
    if (this.#checks++ % 256 === 0 && now() > this.#deadline) throw new BoundReached("the time limit");
  }

  checkPairs(pairs: number): void {
    if (pairs > this.#pairs) throw new BoundReached(`${String(this.#pairs)} pairs`);
  }

  checkSet(size: number): void {
    if (size > this.#setSize) throw new BoundReached(`${String(this.#setSize)} states after one history`);
  }
}

/** The views that last for one activation. */

/** Above this size, a Map is faster than a linear search. */
const MAX_LINEAR_SEARCH = 12;

/**
 * The views of records and arrays for one activation. They cannot outlive it, and most records are short-lived too, so
 * recreating a view costs less than the garbage collector's work for a WeakMap.
 */
export class TemporaryViews {
  readonly #raws: object[] = [];
  readonly #views: object[] = [];
  #many: Map<object, object> | undefined;

  get isEmpty(): boolean {
    return this.#raws.length === 0;
  }

  get(raw: object): object | undefined {
    if (this.#raws.length === 0) return undefined;
    if (this.#many !== undefined) return this.#many.get(raw);
    const at = this.#raws.indexOf(raw);
    return at < 0 ? undefined : this.#views[at];
  }

  remember(raw: object, view: object): object {
    this.#raws.push(raw);
    this.#views.push(view);
    if (this.#many !== undefined) this.#many.set(raw, view);
    else if (this.#raws.length > MAX_LINEAR_SEARCH)
      this.#many = new Map(this.#raws.map((container, i) => [container, this.#views[i] ?? view]));
    return view;
  }

  forEach(visit: (raw: object, view: object) => void): void {
    this.#raws.forEach((raw, index) => visit(raw, this.#views[index] ?? raw));
  }

  clear(): void {
    if (this.#many !== undefined) {
      this.#many = undefined;
      this.#raws.length = 0;
      this.#views.length = 0;
    }
    // Popping preserves the arrays' capacity.
    while (this.#raws.length !== 0) {
      this.#raws.pop();
      this.#views.pop();
    }
  }
}

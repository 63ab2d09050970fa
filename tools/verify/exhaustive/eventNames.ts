/** The event number of a transition that has no external event. */
export const SILENT = 0;

/** Interns event names as numbers, for fast comparison. */
export class EventNames {
  readonly #names: string[] = [];
  readonly #numbers = new Map<string, number>();

  get count(): number {
    return this.#names.length;
  }

  /** Returns {@link SILENT} for undefined, and a positive number for an event. */
  numberOf(event: string | undefined): number {
    if (event === undefined) return SILENT;
    const known = this.#numbers.get(event);
    if (known !== undefined) return known;
    const number = this.#names.push(event);
    this.#numbers.set(event, number);
    return number;
  }

  nameOf(number: number): string {
    return this.#names[number - 1] ?? "nothing";
  }
}

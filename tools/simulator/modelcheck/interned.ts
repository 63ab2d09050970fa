/** Numbers values consecutively, so that states can refer to them. Values with equal texts get equal numbers. */
export class Interned<Value> {
  readonly values: Value[] = [];
  readonly #numbers = new Map<string, number>();

  constructor(private readonly print: (value: Value) => string) {}

  numberOf(value: Value): number {
    const text = this.print(value);
    const known = this.#numbers.get(text);
    if (known !== undefined) return known;
    this.#numbers.set(text, this.values.length);
    return this.values.push(value) - 1;
  }
}

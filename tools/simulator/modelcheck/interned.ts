import { entry } from "../../collections.ts";

/** Numbers values consecutively, so that states can refer to them. Values with equal texts get equal numbers. */
export class Interned<Value> {
  readonly values: Value[] = [];
  readonly #numbers = new Map<string, number>();

  constructor(private readonly print: (value: Value) => string) {}

  numberOf(value: Value): number {
    return entry(this.#numbers, this.print(value), () => this.values.push(value) - 1);
  }
}

import type { Description } from "../../kernel/wire/description.ts";

/** Retains each decision until every partition has acknowledged that it is on stable storage. */
export class Decisions<Input> {
  readonly #inputs: Map<number, Input>;
  /** The last round that each partition has acknowledged. */
  readonly #stable: number[];

  /** @param earlier The decisions of earlier incarnations that some partition may lack, by round. */
  constructor(partitions: number, earlier: ReadonlyMap<number, Input> = new Map()) {
    this.#inputs = new Map([...earlier].sort(([a], [b]) => a - b));
    this.#stable = Array.from({ length: partitions }, () => 0);
  }

  /** The retained rounds, in ascending order. */
  get rounds(): readonly number[] {
    return [...this.#inputs.keys()];
  }

  inputOf(round: number): Input | undefined {
    return this.#inputs.get(round);
  }

  /** @param round Must exceed every earlier round. */
  add(round: number, input: Input): void {
    this.#inputs.set(round, input);
  }

  describe(describeInput: (input: Input) => Description): Description {
    return [[...this.#inputs].map(([round, input]) => [round, describeInput(input)]), this.#stable];
  }

  /**
   * Records that a partition has stored every round up to `round`. Drops and returns the rounds that all have stored.
   */
  acknowledge(partition: number, round: number): readonly number[] {
    if (round <= (this.#stable[partition] ?? 0)) return [];
    this.#stable[partition] = round;
    const everywhere = Math.min(...this.#stable);
    const dropped: number[] = [];
    for (const known of this.#inputs.keys()) {
      if (known > everywhere) break;
      dropped.push(known);
    }
    for (const known of dropped) this.#inputs.delete(known);
    return dropped;
  }
}

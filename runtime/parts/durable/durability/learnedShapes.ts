/**
 * Finds the recurring property names of the records in a log, so that recovery can build them with generated literals.
 * After 16 records in a row with the properties `id` and `client`, there is code for exactly those. Other records take
 * the generic path, which produces the same values.
 */

/** The number of consecutive records of one shape after which code is generated. */
const GENERATION_THRESHOLD = 16;
/** The number of mismatches after which generated code is discarded. */
const MAX_MISMATCHES = 256;
/** Limits code generation per process, because clients may have chosen the names. */
const MAX_GENERATED = 512;
/** Larger records do not benefit from generated code. */
const MAX_PROPERTIES = 23;
const LONGEST_NAME = 23;
/** Matches printable ASCII, which has one byte for each character. `__proto__` would set the prototype in a literal. */
const PLAIN_NAME = /^(?!__proto__$)[ -~]+$/;

interface Learned<Code> {
  readonly names: readonly string[];
  seen: number;
  mismatches: number;
  code: Code | undefined;
}

/** Generates the code for records with these properties in this order. */
type Maker<Code> = (names: readonly string[]) => Code;

export class LearnedShapes<Code> {
  /** Indexed by the number of properties. */
  readonly #learned: (Learned<Code> | undefined)[] = [];
  readonly #make: Maker<Code>;
  #generatedCount = 0;

  constructor(make: Maker<Code>) {
    this.#make = make;
  }

  /** Returns the generated code for records of this size, if any. The code must still check the property names. */
  codeFor(properties: number): Code | undefined {
    return this.#learned[properties]?.code;
  }

  /** Counts a record that took the generic path. */
  learn(names: readonly string[]): void {
    if (names.length === 0 || names.length > MAX_PROPERTIES) return;
    if (this.#generatedCount >= MAX_GENERATED) return;
    const learned = this.#learned[names.length];
    if (learned?.code !== undefined) {
      if (++learned.mismatches >= MAX_MISMATCHES) this.#learned[names.length] = undefined;
    } else if (learned === undefined || learned.names.some((name, index) => name !== names[index])) {
      if (names.some(({ length }) => length > LONGEST_NAME)) return;
      this.#learned[names.length] = { names: [...names], seen: 1, mismatches: 0, code: undefined };
    } else if (++learned.seen === GENERATION_THRESHOLD && areEmbeddable(names)) {
      this.#generatedCount++;
      learned.code = this.#make(learned.names);
    }
  }
}

function areEmbeddable(names: readonly string[]): boolean {
  return names.every((name) => PLAIN_NAME.test(name)) && new Set(names).size === names.length;
}

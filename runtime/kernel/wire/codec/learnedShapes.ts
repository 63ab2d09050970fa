/**
 * Generates specialized codecs for recurring record shapes. Nearly all records at one site of a payload have the same
 * properties, so generated code can skip the generic per-property work.
 *
 * Shapes are learned at run time, so this needs no help from the compiler. Other records take the generic path, which
 * produces the same bytes and values.
 *
 *     leader.voted({ id, client });
 *
 * A *site* is a message type such as `voted`, or a property of one. After 16 payloads in a row with the properties `id`
 * and `client`, this site gets code for exactly those.
 */
import { compile as compileNamed } from "./compile.ts";

/** The number of consecutive records of one shape after which code is generated. */
const GENERATION_THRESHOLD = 16;
/** The number of mismatches after which generated code is discarded. */
const MAX_MISMATCHES = 256;
/** Limits code generation per process, so that a peer cannot use it to exhaust CPU time or memory. */
const MAX_GENERATED = 4_096;
/**
 * Limits it for a site together with the sites inside it, so that one message type cannot use up the share of the
 * others.
 */
const MAX_GENERATED_PER_ROOT = 512;
/** Larger records do not benefit from generated code, which writes their size as a head of one byte. */
const MAX_PROPERTIES = 23;
/** The length of a name is such a head too. */
const LONGEST_NAME = 23;
/** Matches printable ASCII, which has one byte for each character. `__proto__` would set the prototype in a literal. */
const PLAIN_NAME = /^(?!__proto__$)[ -~]+$/;

interface Learned<Code> {
  readonly names: readonly string[];
  seen: number;
  mismatches: number;
  code: Code | undefined;
}

let generatedCount = 0;

/** The number of functions that a site and the sites inside it may still generate. */
export interface Allowance {
  left: number;
}

/** Generates the code for records with these properties in this order, or returns undefined if it cannot. */
type Maker<Code> = (names: readonly string[], allowance: Allowance) => Code | undefined;

/** The record shapes seen at one site. */
export class LearnedShapes<Code> {
  /** Indexed by the number of properties. */
  readonly #learned: (Learned<Code> | undefined)[] = [];
  readonly #make: Maker<Code>;
  readonly #allowance: Allowance;

  /** @param allowance That of the enclosing site, if there is one. */
  constructor(make: Maker<Code>, allowance: Allowance = { left: MAX_GENERATED_PER_ROOT }) {
    this.#make = make;
    this.#allowance = allowance;
  }

  /** Returns the generated code for records of this size, if any. The code must still check the property names. */
  codeFor(properties: number): Code | undefined {
    return this.#learned[properties]?.code;
  }

  /** Counts a record that took the generic path. */
  learn(names: readonly string[]): void {
    if (names.length === 0 || names.length > MAX_PROPERTIES) return;
    if (generatedCount >= MAX_GENERATED || this.#allowance.left === 0) return;
    const learned = this.#learned[names.length];
    if (learned?.code !== undefined) {
      if (++learned.mismatches >= MAX_MISMATCHES) this.#learned[names.length] = undefined;
    } else if (learned === undefined || learned.names.some((name, index) => name !== names[index])) {
      // Input is decoded before it is validated, so a long name would let a rejected message stay in memory.
      if (names.some(({ length }) => length > LONGEST_NAME)) return;
      this.#learned[names.length] = { names: [...names], seen: 1, mismatches: 0, code: undefined };
    } else if (++learned.seen === GENERATION_THRESHOLD && areEmbeddable(names)) {
      generatedCount++;
      this.#allowance.left--;
      learned.code = this.#make(learned.names, this.#allowance);
    }
  }
}

function areEmbeddable(names: readonly string[]): boolean {
  return names.every((name) => PLAIN_NAME.test(name)) && new Set(names).size === names.length;
}

/** Returns the CBOR encoding of a name that matches {@link PLAIN_NAME}. */
export function encodedName(name: string): readonly number[] {
  return [0x60 | name.length, ...Buffer.from(name, "latin1")];
}

/** Compiles a record writer. */
export function compile(scope: { readonly [name: string]: unknown }, text: string): unknown {
  return compileNamed("writer", scope, text);
}

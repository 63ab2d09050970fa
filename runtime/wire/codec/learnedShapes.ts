/**
 * Code of their own for records that come again and again: nearly all records at one place of a payload have the same
 * properties, and code that is made for these need not look at each of them as if it were the first. It is made after a
 * while, by what has been seen, so every message has it, also one that no compiler knows. What does not fit is handled as
 * before: on the wire, and in what comes out, there is no difference.
 */

/** After so many records of the same properties, one after another, code is made for them. */
const ENOUGH = 16;
/** After so many others it is thrown away. */
const TOO_MANY_OTHERS = 256;
/** How many pieces of code are made in the life of a process: nobody can make it busy, or full, with that. */
const MOST = 4_096;
/** Records with more properties, or longer names, are not worth it. */
const MOST_PROPERTIES = 24;
/** What may become part of code. `__proto__` is none: in a literal it is the prototype. */
const PLAIN_NAME = /^(?!__proto__$)[A-Za-z_$][A-Za-z0-9_$]{0,22}$/;

interface Learned<Plan> {
  readonly names: readonly string[];
  seen: number;
  others: number;
  plan: Plan | undefined;
}

let made = 0;

/** What has been learned about the records at one place. */
export class LearnedShapes<Plan> {
  /** By the number of properties. */
  readonly #learned: (Learned<Plan> | undefined)[] = [];
  readonly #make: (names: readonly string[]) => Plan | undefined;

  /** @param make the code for records of these properties, in this order; undefined when there can be none */
  constructor(make: (names: readonly string[]) => Plan | undefined) {
    this.#make = make;
  }

  /** The code for records of so many properties, if there is any. It has to check whether they are the ones it is for. */
  planFor(properties: number): Plan | undefined {
    return this.#learned[properties]?.plan;
  }

  /** A record was handled without code of its own, because there is none, or it did not fit. */
  learn(names: readonly string[]): void {
    if (names.length === 0 || names.length > MOST_PROPERTIES || made >= MOST) return;
    const learned = this.#learned[names.length];
    if (learned?.plan !== undefined) {
      if (++learned.others >= TOO_MANY_OTHERS) this.#learned[names.length] = undefined;
    } else if (learned === undefined || learned.names.some((name, index) => name !== names[index])) {
      this.#learned[names.length] = { names: [...names], seen: 1, others: 0, plan: undefined };
    } else if (++learned.seen === ENOUGH && areFit(names)) {
      made++;
      learned.plan = this.#make(learned.names);
    }
  }
}

function areFit(names: readonly string[]): boolean {
  return names.every((name) => PLAIN_NAME.test(name)) && new Set(names).size === names.length;
}

/**
 * A function from its text. Text is made of names that {@link LearnedShapes} has checked, and of numbers.
 *
 * @returns undefined where the process was told to run no such code
 */
export function compile(parameters: { readonly [name: string]: unknown }, text: string): unknown {
  try {
    // The only way to make objects of properties that are not known before as fast as literals.
    // oxlint-disable-next-line typescript/no-implied-eval, typescript/no-unsafe-call
    return new Function(...Object.keys(parameters), `"use strict"; return ${text}`)(...Object.values(parameters));
  } catch (error) {
    if (error instanceof EvalError) return undefined;
    throw error;
  }
}

/** A property name as the encoding has it, with its head. Only for names that are fit. */
export function encodedName(name: string): readonly number[] {
  return [0x60 | name.length, ...Buffer.from(name, "latin1")];
}

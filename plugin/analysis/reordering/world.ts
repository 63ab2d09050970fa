/**
 * Chooses everything that the model leaves open in a trial, which executes a component's messages in several orders:
 * configuration, initial entries, messages and the results of unknown functions. A proof holds for every such choice,
 * so any choice is a fair test of it. Each trial has its own world with very few values, so that keys collide.
 *
 *     @On() vote(m: { id: string }, from: Ref<Other>) {
 *       this.voters.add(from.id);
 *       if (this.voters.size >= this.quorum) this.log.noted({ id: digest(m.id) });
 *     }
 *
 * One world may draw the senders and `m.id` from "1" and "2", set `quorum` to 2, and let `digest` map both ids to "1".
 */
import { beginsWith } from "../../model/lists.ts";
import { cached, lookUp } from "../../model/lookUp.ts";
import type { Column, Shape } from "../../model/protocol.ts";
import type { Primitive, Term } from "../../model/term.ts";
import { literalOf, type Constants } from "./constants.ts";
import { containerOf, isContainer, isMissing, listOf, print, type Container, type ConcreteValue } from "./values.ts";

/** Returns a whole number below the bound. */
export type Random = (bound: number) => number;

export function seededRandom(seed: number): Random {
  let state = seed;
  return (bound) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

export function shuffled<T>(random: Random, items: readonly T[]): T[] {
  const result: T[] = [];
  for (const item of items) result.splice(random(result.length + 1), 0, item);
  return result;
}

/** These strings are ordered differently as text and as numbers, and their concatenations collide. */
const IDS = ["1", "2", "11", "3"];
const NUMBERS = [-1, 0, 1, 2, 3];
const UNUSUAL = [Infinity, -Infinity, 1.1];
const SETTINGS = [0, 1, 1, 2, 2, 2, 3];
const ANY: Shape = { kind: "scalar" };

export class TrialWorld {
  readonly #random: Random;
  readonly #constants: Constants;
  readonly #strings: readonly string[];
  /** The results of unknown functions. A proof may know that they are numbers, so they contain no separators. */
  readonly #words: readonly string[];
  readonly #numbers: readonly number[];
  readonly #isShrunk: boolean;
  readonly #chosen = new Map<string, ConcreteValue>();

  constructor(random: Random, constants: Constants) {
    this.#random = random;
    this.#constants = constants;
    this.#isShrunk = random(4) > 0;
    const special = this.#pick([[], [], ["", ...constants.strings], constants.composed]);
    const own = shuffled(random, special).slice(0, 1 + random(2));
    this.#strings = [...new Set([...shuffled(random, [...own, "1"]), ...IDS])];
    this.#words = this.#strings.filter((text) => IDS.includes(text) || /^[a-z]+$/i.test(text));
    const near = constants.numbers.map((constant) => this.#number(constant) + random(3) - 1);
    const numbers = shuffled(random, [...new Set([...NUMBERS, ...near])]);
    const hasUnusualNumber = random(4) === 0;
    this.#numbers = hasUnusualNumber
      ? [...shuffled(random, [this.#pick(UNUSUAL), ...numbers.slice(0, 1)]), ...numbers.slice(1)]
      : numbers;
  }

  literal(term: Extract<Term, { readonly kind: "literal" }>): ConcreteValue {
    const value = literalOf(term);
    return typeof value === "number" ? this.#number(value) : value;
  }

  /** Returns the result of an unknown function, which is the same for the same arguments throughout the trial. */
  apply(name: string, args: readonly ConcreteValue[], gives?: Primitive): ConcreteValue {
    return this.#once(`${name}(${args.map(print).join()}) ${gives ?? ""}`, () =>
      this.#scalar(name, gives, gives && this.#strings),
    );
  }

  /** Returns the result of an unknown function that gives distinct results for distinct arguments. */
  applyInjective(name: string, args: readonly ConcreteValue[], gives?: Primitive): ConcreteValue {
    const text = `${name}(${args.map(print).join()})`;
    return gives === "number" || gives === "bigint" ? this.#once(text, () => this.#chosen.size) : text;
  }

  /** Decides an unknown condition that rarely holds. */
  happens(name: string, args: readonly ConcreteValue[]): boolean {
    return this.#once(`whether ${name}(${args.map(print).join()})`, () => this.#random(4) === 0) === true;
  }

  setting({ path, gives, isCount }: Extract<Term, { readonly kind: "configuration" }>): ConcreteValue {
    // An untyped setting is a name. Its properties and elements are unknown functions of that name.
    if (gives === undefined && this.#once(`kind of ${path}`, () => this.#random(2)) === 0) return path;
    return this.#once(`${path} ${gives ?? ""}`, () =>
      gives === "number" ? this.#pick(isCount ? SETTINGS : [-1, ...SETTINGS]) : this.#scalar(path, gives),
    );
  }

  /** Interprets an unknown value as a list. */
  asCollection(value: ConcreteValue): Container {
    if (isContainer(value)) return value;
    if (isMissing(value)) return listOf([]);
    const draw = (): ConcreteValue => listOf(shuffled(this.#random, this.#words.slice(0, this.#pick(SETTINGS))));
    return this.#once(`elements of ${print(value)}`, draw) as Container;
  }

  sender(): string {
    return this.#among("the sender", this.#words);
  }

  /** Draws the part of a message at `path`. */
  payload(columns: readonly Column[], path: readonly string[] = []): ConcreteValue {
    const inside = columns.filter((column) => column.path.length === path.length + 1 && beginsWith(column.path, path));
    if (inside.length === 0) return this.#random(4) === 0 ? null : this.#scalar(path.join("."), undefined);
    const declared = inside.flatMap((column) => {
      const value = this.#column(columns, column);
      return value === undefined ? [] : [[column.path.at(-1), value] as const];
    });
    const isWider = inside.some(({ partial }) => partial);
    return containerOf("record", isWider ? [...declared, ["an undeclared property", this.#random(2)]] : declared);
  }

  /** Returns the initial value of a field. The model lists the values of a collection, but not its keys. */
  initial(term: Term, shape: Shape): ConcreteValue {
    if (term.kind === "literal") return this.literal(term);
    if (term.kind !== "record" || shape.kind === "scalar") return this.#draw(shape);
    const keys = shuffled(this.#random, this.#strings.slice(0, 3));
    const isKeyed = shape.kind === "map" || shape.kind === "set";
    const entries = Object.entries(term.fields).map(([name, part], i) => {
      const key = isKeyed ? (keys[i] ?? `key ${String(i)}`) : name;
      const value = shape.kind === "set" ? true : this.initial(part, partOf(shape, name));
      return [key, value] as const;
    });
    return containerOf(shape.kind === "opaque" ? "record" : shape.kind, entries);
  }

  /** Replaces the parts of a value that cannot be stored in a cell of this shape. They stem from unknown functions. */
  conform(value: ConcreteValue, shape: Shape): ConcreteValue {
    if (shape.kind === "opaque" || (isMissing(value) && shape.optional === true)) return value;
    if (shape.kind === "scalar" && (shape.gives === undefined || typeof value === typeOf(shape.gives))) return value;
    if (shape.kind === "scalar" || !isContainer(value)) {
      const { optional: _, ...present } = shape;
      return this.#once(`${print(value)} as ${JSON.stringify(shape)}`, () => this.#draw(present));
    }
    const parts = [...value.entries].map(
      ([key, part]) => [key, this.conform(part, partOf(shape, String(key)))] as const,
    );
    return containerOf(value.kind, parts);
  }

  #column(columns: readonly Column[], { path, gives, keyable, optional, orNull, collection }: Column): ConcreteValue {
    const name = path.join(".");
    if (optional && this.#random(4) === 0) return orNull === true && this.#random(2) === 0 ? null : undefined;
    if (collection !== undefined) return this.#draw(collection) ?? listOf([]);
    if (!keyable && gives === undefined) return this.payload(columns, path);
    const fitsColumn = (constant: ConcreteValue): boolean =>
      gives === undefined ? !isMissing(constant) : typeof constant === typeOf(gives);
    const compared = this.#constants.byColumn.get(name)?.filter(fitsColumn) ?? [];
    const type = gives ?? this.#pick<Primitive>(["string", "number"]);
    if (compared.length === 0 || this.#random(3) === 0) return this.#scalar(name, type, this.#strings);
    const value = this.#pick(compared);
    return typeof value === "number" ? this.#number(value) : value;
  }

  #draw(shape: Shape): ConcreteValue {
    if (shape.kind === "opaque") return this.#scalar("", undefined);
    if (shape.optional === true && this.#random(4) === 0) return shape.orNull === true ? null : undefined;
    if (shape.kind === "scalar") return this.#scalar("", shape.gives, this.#strings);
    if (shape.kind === "record")
      return containerOf(
        "record",
        Object.entries(shape.fields).map(([name, part]) => [name, this.#draw(part)]),
      );
    const keys = shuffled(this.#random, this.#strings.slice(0, 3)).slice(0, this.#random(3));
    return containerOf(
      shape.kind,
      keys.map((key, i) => [shape.kind === "array" ? i : key, shape.kind === "set" || this.#draw(shape.value)]),
    );
  }

  #scalar(name: string, gives: Primitive | undefined, strings = this.#words): ConcreteValue {
    const type = gives ?? this.#once(`type of ${name}`, () => this.#pick(["string", "string", "number", "boolean"]));
    if (type === "boolean") return this.#random(2) === 0;
    return type === "string" ? this.#among(name, strings) : this.#among(name, this.#numbers);
  }

  /**
   * Draws one of the first few values. Their number is fixed for each name, so some columns hardly vary and others do.
   */
  #among<T>(name: string, values: readonly T[]): T {
    const count = this.#once(`range of ${name}`, () => this.#pick([1, 2, 2, 3, 4])) as number;
    return values[this.#random(count)] as T;
  }

  #number(value: number): number {
    return (this.#isShrunk ? this.#constants.shrunk.get(value) : undefined) ?? value;
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.#random(values.length)] as T;
  }

  #once(name: string, draw: () => ConcreteValue): ConcreteValue {
    return this.#chosen.get(name) ?? cached(this.#chosen, name, draw);
  }
}

function typeOf(gives: Primitive): string {
  return gives === "bigint" ? "number" : gives;
}

export function partOf(shape: Shape, name: string): Shape {
  if (shape.kind === "opaque") return shape;
  if (shape.kind === "map" || shape.kind === "array") return shape.value;
  return (shape.kind === "record" ? lookUp(shape.fields, name) : undefined) ?? ANY;
}

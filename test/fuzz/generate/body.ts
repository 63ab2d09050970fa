/** The scope in which a handler's body is generated. */
import type { Column, Statement, Term, Type } from "../protocolTree.ts";
import type { Dice } from "./dice.ts";

/** The pattern that a role's state follows, which decides which rules can apply. */
export type Mood =
  /** All state has the same key. */
  | "keyed"
  /** Unrestricted: counters, scans of whole collections, several keys. */
  | "loose"
  /** State is monotone and is read through thresholds. */
  | "growing"
  /** Entries are compared with one global epoch. */
  | "epochs";

export type KeyForm = "column" | "sender" | "hash" | "initial" | "half" | "pair" | "joined" | "tagged";

export interface StateField {
  readonly kind: string;
  readonly name: string;
  readonly form: KeyForm;
  readonly durable: boolean;
  /** The predicate of its `@Forget` decorator. */
  readonly forget?: string | undefined;
}

const CONSTANTS: { readonly [T in Type]: readonly string[] } = {
  string: [`"a"`, `"b"`],
  number: ["0", "1", "2"],
  boolean: ["true", "false"],
  strings: ["[]"],
};

export interface BodyOptions {
  readonly dice: Dice;
  readonly mood: Mood;
  /** The column that keys most of the role's state. */
  readonly key: Column;
  /** The terms for the message's columns, by name. */
  readonly given: ReadonlyMap<string, Term>;
  readonly sender: Term | undefined;
  /** Generates a reply or another send, or nothing if no recipient is available. */
  readonly respond: (body: Body) => readonly Statement[];
  /** Generates statements that access fields. */
  readonly touch: (body: Body) => readonly Statement[];
  /** False in helpers that return a value, which must not send or return early. */
  readonly mayEnd: boolean;
}

export class Body {
  readonly dice: Dice;
  readonly mood: Mood;
  readonly #learnt: Term[] = [];
  readonly #names: Set<string>;

  constructor(
    readonly options: BodyOptions,
    names: Set<string> = new Set<string>(),
  ) {
    this.dice = options.dice;
    this.mood = options.mood;
    this.#names = names;
  }

  /** Creates an inner scope. Its values are invisible outside, but names stay unique across scopes. */
  nested(): Body {
    const inner = new Body(this.options, this.#names);
    inner.#learnt.push(...this.#learnt);
    return inner;
  }

  fresh(hint: string): string {
    for (let i = 1; ; i++) {
      const name = i === 1 ? hint : `${hint}${String(i)}`;
      if (this.#names.has(name)) continue;
      this.#names.add(name);
      return name;
    }
  }

  learn(type: Type, code: string, ...args: Term[]): void {
    this.#learnt.push({ type, code, args });
  }

  /** Picks a value of the type: one read from state, a column or a constant. */
  value(type: Type): Term {
    const { dice } = this;
    const learnt = this.#learnt.filter((term) => term.type === type);
    const given = [...this.options.given.values()].filter((term) => term.type === type);
    const { sender } = this.options;
    if (learnt.length > 0 && dice.chance(0.45)) return dice.pick(learnt);
    if (type === "string" && sender !== undefined && dice.chance(0.2)) return sender;
    if (given.length > 0 && dice.chance(0.9)) return dice.pick(given);
    if (type === "number" && dice.chance(0.25)) {
      return { type, code: dice.pick(["#0 + #1", "Math.max(#0, #1)"]), args: [this.value(type), this.value(type)] };
    }
    return { type, code: dice.pick(CONSTANTS[type]) };
  }

  /** Picks a value for a reply, preferring one that was read from state. */
  diagnostic(type: Type): Term {
    const learnt = this.#learnt.filter((term) => term.type === type);
    return learnt.length > 0 && this.dice.chance(0.8) ? this.dice.pick(learnt) : this.value(type);
  }

  /** Picks the key under which this handler accesses a field. */
  key({ form }: StateField): Term {
    const { dice, options } = this;
    const usual = options.given.get(options.key.name) ?? this.value(options.key.type);
    const strays = dice.chance(this.mood === "loose" ? 0.2 : 0.04);
    const base = strays ? this.value(options.key.type) : usual;
    switch (form) {
      case "column":
        return base;
      case "sender":
        return options.sender ?? { type: "string", code: `"nobody"` };
      case "hash":
        return { type: "number", code: "hash(#0)", args: [base] };
      case "initial":
        return { type: "string", code: "initial(#0)", args: [base] };
      case "tagged":
        return { type: "string", code: "tagged(#0)", args: [base] };
      case "half":
        return { type: "number", code: "half(#0)", args: [base] };
      case "pair":
        return { type: "string", code: "`${#0}/${#1}`", args: [base, this.value("number")] };
      case "joined":
        return { type: "string", code: "JSON.stringify([#0, #1])", args: [base, this.value("string")] };
    }
  }

  /** Generates a block that may access state and send. */
  block(): readonly Statement[] {
    const inner = this.nested();
    const touched = inner.dice.chance(0.4) ? inner.options.touch(inner) : [];
    const said =
      inner.options.mayEnd && (touched.length === 0 || inner.dice.chance(0.8)) ? inner.options.respond(inner) : [];
    return [...touched, ...said];
  }

  /** Generates a block that returns from the handler. */
  ending(): readonly Statement[] {
    const inner = this.nested();
    return [...(inner.dice.chance(0.8) ? inner.options.respond(inner) : []), { code: "return;" }];
  }
}

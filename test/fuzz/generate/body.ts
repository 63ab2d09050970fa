/** The scope in which a handler's body is generated. */
import type { Column, Statement, Term, Type } from "../protocolTree.ts";
import type { Random } from "./random.ts";

/** The pattern that a role's state follows, which decides which rules can apply. */
export type RoleStyle =
  /** All state has the same key. */
  | "keyed"
  /** Unrestricted: counters, scans of whole collections, several keys. */
  | "loose"
  /** State is monotone and is read through thresholds. */
  | "monotone"
  /** Entries are compared with one global epoch. */
  | "epochs";

export type KeyForm = "column" | "sender" | "hash" | "initial" | "half" | "pair" | "joined" | "tagged";

export interface StateField {
  readonly kind: string;
  readonly name: string;
  readonly form: KeyForm;
  readonly durable: boolean;
}

const CONSTANTS: { readonly [T in Type]: readonly string[] } = {
  string: [`"a"`, `"b"`],
  number: ["0", "1", "2"],
  boolean: ["true", "false"],
  strings: ["[]"],
};

export interface BodyOptions {
  readonly random: Random;
  readonly style: RoleStyle;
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
  readonly random: Random;
  readonly style: RoleStyle;
  readonly #values: Term[] = [];
  readonly #names: Set<string>;

  constructor(
    readonly options: BodyOptions,
    names: Set<string> = new Set<string>(),
  ) {
    this.random = options.random;
    this.style = options.style;
    this.#names = names;
  }

  /** Creates an inner scope. Its values are invisible outside, but names stay unique across scopes. */
  nested(): Body {
    const inner = new Body(this.options, this.#names);
    inner.#values.push(...this.#values);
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

  addValue(type: Type, code: string, ...args: Term[]): void {
    this.#values.push({ type, code, args });
  }

  /** Picks a value of the type: one read from state, a column or a constant. */
  value(type: Type): Term {
    const { random } = this;
    const computed = this.#values.filter((term) => term.type === type);
    const given = [...this.options.given.values()].filter((term) => term.type === type);
    const { sender } = this.options;
    if (computed.length > 0 && random.chance(0.45)) return random.pick(computed);
    if (type === "string" && sender !== undefined && random.chance(0.2)) return sender;
    if (given.length > 0 && random.chance(0.9)) return random.pick(given);
    if (type === "number" && random.chance(0.25)) {
      return { type, code: random.pick(["#0 + #1", "Math.max(#0, #1)"]), args: [this.value(type), this.value(type)] };
    }
    return { type, code: random.pick(CONSTANTS[type]) };
  }

  /** Picks a value for a reply, preferring one that was read from state. */
  replyValue(type: Type): Term {
    const computed = this.#values.filter((term) => term.type === type);
    return computed.length > 0 && this.random.chance(0.8) ? this.random.pick(computed) : this.value(type);
  }

  /** Picks the key under which this handler accesses a field. */
  key({ form }: StateField): Term {
    const { random, options } = this;
    const usual = options.given.get(options.key.name) ?? this.value(options.key.type);
    const strays = random.chance(this.style === "loose" ? 0.2 : 0.04);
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
    const touched = inner.random.chance(0.4) ? inner.options.touch(inner) : [];
    const sends =
      inner.options.mayEnd && (touched.length === 0 || inner.random.chance(0.8)) ? inner.options.respond(inner) : [];
    return [...touched, ...sends];
  }

  /** Generates a block that returns from the handler. */
  ending(): readonly Statement[] {
    const inner = this.nested();
    return [...(inner.random.chance(0.8) ? inner.options.respond(inner) : []), { code: "return;" }];
  }
}

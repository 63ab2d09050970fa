/**
 * Terms say where a value comes from. They are the counterpart of the attributes and functions in the paper's rules:
 * equal terms in one activation denote equal values, which is all that the rules may rely on.
 */
import { comprehensionOf, type Comprehension } from "./comprehension.ts";
import { loose, printApplication, printLiteral, tight, type Printed } from "./printApplication.ts";
import { shortName } from "./pureForm.ts";
import { printReason, type Reason } from "./reason.ts";
import type { Span } from "./span.ts";

/** The types whose values are compared by value rather than by identity. */
export type Primitive = "string" | "number" | "bigint" | "boolean";

/** A value, by its provenance within one activation. */
export type Term =
  | {
      readonly kind: "literal";
      readonly value: string | number | boolean | null | undefined | { readonly bigint: string };
    }
  /** A column of the message that started the activation; the empty path is the whole payload. */
  | {
      readonly kind: "payload";
      readonly path: readonly string[];
      /** The column is a value that the upstream component computed and added to a forward. */
      readonly forwarded?: true;
    }
  /** `from.id`, the logical id of the sender. */
  | { readonly kind: "sender" }
  /** The key of the one-shot timer that started the activation. */
  | { readonly kind: "timerKey" }
  /** `self.id`. The same in every component and partition of a node, different between nodes. */
  | { readonly kind: "self" }
  /** A value that is constant during a run: membership, or a field that no handler writes. */
  | {
      readonly kind: "configuration";
      readonly field: string;
      /** The source text. */
      readonly path: string;
      /** The primitive type of the value, if it is certainly present. */
      readonly gives?: Primitive;
      /** The value is the size or length of a collection, so it is never negative. */
      readonly isCount?: true;
    }
  /**
   * A loop variable, or the parameter of a per-element callback. See comprehension.ts. Each loop has its own `loop` number. These numbers and
   * the `iterations` of effects come from one counter: an iteration's number is greater than that of its own variable,
   * and less than those of the variables of nested loops.
   */
  | { readonly kind: "element"; readonly loop: number; readonly of: Term }
  /** A value read from the node's mutable state. `gives` is its primitive type when it is present. */
  | { readonly kind: "read"; readonly cell: Cell; readonly gives?: Primitive }
  /**
   * A deterministic function of its arguments and of nothing else. An operator, such as `?:`, `??`, `&&` or `||`, means
   * exactly what it means in JavaScript.
   */
  | {
      readonly kind: "pure";
      readonly name: string;
      readonly args: readonly Term[];
      /** Distinct arguments have distinct results. */
      readonly injective: boolean;
      /**
       * The body of a one-argument module function, if a term can express it. The whole payload represents the
       * argument.
       */
      readonly means?: Term;
      /** The text that users see instead of the name and arguments. Set on terms that an analysis invents. */
      readonly display?: string;
      /** The result type of a module function, if known. */
      readonly gives?: Primitive;
      /** A place where a module function may fail for some values of its arguments, even if guards exclude them at this call. */
      readonly failsAt?: Span;
      /** A call that ends for the messages of the handler that makes it, but may not end for other arguments of the same kinds. */
      readonly partialAt?: Span;
      /** For a message that the handler's guard or types exclude, the result may have another type than `gives`. */
      readonly givesOthers?: true;
      /** In an ownership, the types of the arguments for which a module function was analysed. */
      readonly takes?: readonly (Primitive | "unknown")[];
    }
  /** An object literal; `spreads` come first and are overridden by `fields`. */
  | { readonly kind: "record"; readonly spreads: readonly Term[]; readonly fields: { readonly [name: string]: Term } }
  /**
   * A deterministic function of `inputs`, its data and control dependences, that no other term expresses. Without
   * `inputs`, it may depend on anything. `id` is unique within one handler's body, where one object represents the term.
   * It equals only itself, and only within one loop iteration.
   */
  | {
      readonly kind: "opaque";
      readonly id: number;
      readonly inputs: readonly Term[] | undefined;
      readonly why: Reason;
      readonly span: Span;
      /** Set if the term is exactly the result of one call of the clock or of a random source. It then has no `inputs`. */
      readonly input?: Input;
    };

/** A value that an activation takes from its host, which records it for replays. */
export interface Input {
  /** All readings of the clock in one activation agree. Each draw is a new value. */
  readonly source: "clock" | "random";
  /** The function, as authors write it: `Date.now`, `new Date`, `Math.random`, `randomUUID`. */
  readonly name: string;
  /** The least number of random bits in the value. Zero for the clock, and for a length that is not constant. */
  readonly bits: number;
  /** The type of the value, unless that is an object. */
  readonly gives?: Primitive;
}

/** The property of a location that an access observes or changes. */
export type Aspect =
  | "value"
  /** Membership: `map.has(k)`, `set.has(x)`. */
  | "has"
  | "size"
  /** All entries, in a way that does not depend on their order. */
  | "entries"
  /** All entries, in a way that may depend on their order. */
  | "order";

/**
 * A location in a node's mutable state: a field and a path of keys. For example, `votes` keyed by the column `id` is
 * one cell per ballot. A cell without keys is the whole field.
 */
export interface Cell {
  readonly field: string;
  readonly keys: readonly Term[];
  readonly aspect: Aspect;
}

/**
 * Tests structural equality. Equal terms of one activation denote equal values. Reads and opaque terms equal
 * nothing, not even themselves.
 */
export function sameTerm(a: Term, b: Term): boolean {
  if (a.kind !== b.kind) return false;
  switch (a.kind) {
    case "literal":
      return sameLiteral(a.value, (b as typeof a).value);
    case "payload":
      return samePath(a.path, (b as typeof a).path);
    case "sender":
    case "timerKey":
    case "self":
      return true;
    case "configuration":
      return a.field === (b as typeof a).field && a.path === (b as typeof a).path;
    case "element":
      return a.loop === (b as typeof a).loop;
    case "read":
      return false; // the state may have been written between the two reads
    case "pure": {
      const other = b as typeof a;
      return a.name === other.name && sameTerms(a.args, other.args);
    }
    case "record": {
      const other = b as typeof a;
      // A function can observe the order of the properties.
      return samePath(Object.keys(a.fields), Object.keys(other.fields)) && sameTerms(subterms(a), subterms(other));
    }
    case "opaque":
      return false;
  }
}

function sameTerms(a: readonly Term[], b: readonly Term[]): boolean {
  return a.length === b.length && a.every((term, i) => sameTerm(term, b[i] as Term));
}

function samePath(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && a.every((segment, i) => segment === b[i]);
}

type LiteralValue = Extract<Term, { kind: "literal" }>["value"];

function sameLiteral(a: LiteralValue, b: LiteralValue): boolean {
  if (typeof a === "object" && a !== null && typeof b === "object" && b !== null) return a.bigint === b.bigint;
  return Object.is(a, b);
}

/** Returns the property name that a literal key denotes, or undefined if the key is not a literal. */
export function writtenKey(key: Term): string | undefined {
  if (key.kind !== "literal") return undefined;
  return typeof key.value === "object" && key.value !== null ? key.value.bigint : String(key.value);
}

/** Returns the direct subterms. */
export function subterms(term: Term): readonly Term[] {
  switch (term.kind) {
    case "literal":
    case "payload":
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
      return [];
    case "element":
      return [term.of];
    case "read":
      return term.cell.keys;
    case "pure":
      return term.args;
    case "record":
      return [...term.spreads, ...Object.values(term.fields)];
    case "opaque":
      return term.inputs ?? [];
  }
}

/** Maps the direct subterms. Returns the same object if none of them changes. */
export function mapSubterms(term: Term, map: (subterm: Term) => Term): Term {
  const before = subterms(term);
  const after = before.map((subterm) => map(subterm));
  if (after.every((subterm, i) => subterm === before[i])) return term;
  switch (term.kind) {
    case "literal":
    case "payload":
    case "sender":
    case "timerKey":
    case "self":
    case "configuration":
      return term;
    case "element":
      return { ...term, of: after[0] as Term };
    case "read":
      return { ...term, cell: { ...term.cell, keys: after } };
    case "pure":
      return { ...term, args: after };
    case "record": {
      const fields = Object.keys(term.fields).map((name, i) => [name, after[term.spreads.length + i] as Term] as const);
      return { ...term, spreads: after.slice(0, term.spreads.length), fields: Object.fromEntries(fields) };
    }
    case "opaque":
      return { ...term, inputs: after };
  }
}

/**
 * Caches a function of terms, or of other immutable objects, by identity. Terms share subterms, so a recursive function without a cache may take
 * exponential time.
 */
export function memoise<T, K extends object = Term>(compute: (term: K) => T): (term: K) => T {
  const known = new WeakMap<K, T>();
  return (term) => {
    if (!known.has(term)) known.set(term, compute(term));
    return known.get(term) as T;
  };
}

/**
 * Lists a term and its subterms at any depth in preorder, each shared term once.
 *
 * @param inside Returns the subterms to visit, so that a search can skip some.
 */
export function termsWithin(term: Term, inside: (term: Term) => readonly Term[] = subterms): readonly Term[] {
  const found = new Set<Term>();
  const pending = [term];
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    if (found.has(next)) continue;
    found.add(next);
    const parts = inside(next);
    for (let i = parts.length - 1; i >= 0; i -= 1) pending.push(parts[i] as Term);
  }
  return [...found];
}

/** Returns every cell that a term is known to read, at any depth. See also {@link dependsOnAnything}. */
export const cellsRead = memoise((term): readonly Cell[] => [
  ...new Set(termsWithin(term).flatMap((one) => (one.kind === "read" ? [one.cell] : []))),
]);

/** Tests whether a term contains an opaque term with unknown inputs, which may read any cell. */
export const dependsOnAnything = memoise((term) =>
  termsWithin(term).some((one) => one.kind === "opaque" && one.inputs === undefined),
);

const serials = new WeakMap<Term, number>();
let nextSerial = 0;

/**
 * Returns a number that no other term object has. Neither the `id` nor the span of an opaque term identifies it across
 * handlers.
 */
export function serialOf(term: Term): number {
  const serial = serials.get(term) ?? nextSerial++;
  serials.set(term, serial);
  return serial;
}

/** Bounds the subterms that one printed term shows. Terms share subterms, so the full text may be exponentially long. */
const MAX_PRINTED = 400;

/** Prints a term for users, as close to TypeScript as possible: `m.id`, `hash(m.key) % 4`, `each participants`. */
export const printTerm = memoise((term) => printTermWith(term, "m"));

/** Prints a term like {@link printTerm}, with another name for the payload. An empty name prints bare columns. */
export function printTermWith(term: Term, payloadName: string): string {
  return printExpression(term, { payloadName, variables: new Map(), printed: 0 }).text;
}

interface Printing {
  readonly payloadName: string;
  /** The names of the variables of comprehensions, by loop number. */
  readonly variables: Map<number, string>;
  printed: number;
}

function printExpression(term: Term, printing: Printing): Printed {
  if (printing.printed++ >= MAX_PRINTED) return tight("…");
  const { payloadName, variables } = printing;
  const print = (subterm: Term): string => printExpression(subterm, printing).text;
  switch (term.kind) {
    case "literal":
      return typeof term.value === "number" ? printLiteral(term.value) : tight(termSignature(term));
    case "payload":
      // A plan names an element as `stops.0`, but an expression needs brackets.
      if (payloadName !== "" && term.path.some((name) => /^\d+$/.test(name)))
        return tight(
          `${payloadName}${term.path.map((name) => (/^\d+$/.test(name) ? `[${name}]` : `.${name}`)).join("")}`,
        );
      return tight(
        [...(payloadName === "" || term.forwarded === true ? [] : [payloadName]), ...term.path].join(".") || "m",
      );
    case "sender":
    case "self":
    case "configuration":
      return tight(termSignature(term));
    case "timerKey":
      return tight("timerKey");
    case "element": {
      const variable = variables.get(term.loop);
      if (variable !== undefined) return tight(variable);
      const { of } = term;
      const isWhole = of.kind === "read" && (of.cell.aspect === "entries" || of.cell.aspect === "order");
      return loose(isWhole ? `each of ${printCell({ ...of.cell, aspect: "value" }, print)}` : `each ${print(of)}`);
    }
    case "read": {
      const text = printCell(term.cell, print);
      return term.cell.aspect === "value" || term.cell.aspect === "size" ? tight(text) : loose(text);
    }
    case "pure": {
      if (term.display !== undefined) return tight(term.display);
      const collection = comprehensionOf(term);
      if (collection !== undefined) return tight(printComprehension(collection, variables, print));
      const args = term.args.map((arg) => printExpression(arg, printing));
      return printSynthetic(term.name, args) ?? printApplication(term.name, args);
    }
    case "record":
      return tight(printRecord(term, print));
    case "opaque": {
      if (term.input !== undefined) return tight(`${term.input.name}()`);
      if (term.inputs === undefined) return loose("an unknown value");
      const inputs = [...new Set(term.inputs.map(print))];
      return loose(inputs.length === 0 ? "a computed value" : `a value computed from ${inputs.join(", ")}`);
    }
  }
}

/** Prints `[log[x].ballot for x in log if x > m.from]`. */
function printComprehension(
  { kind, items }: Comprehension,
  variables: Map<number, string>,
  print: TermPrinter,
): string {
  const texts = items.map(({ element, loops, conditions, sorted }) => {
    const headers = loops.map(({ loop, of }) => {
      const name = variables.get(loop) ?? `x${variables.size === 0 ? "" : String(variables.size + 1)}`;
      variables.set(loop, name);
      const isState = of.kind === "read";
      const source = isState ? printCell({ ...of.cell, aspect: "value" }, print) : print(of);
      return ` for ${name} ${isState ? "in" : "of"} ${source}`;
    });
    const tests = conditions.map((condition) => ` if ${print(condition)}`);
    return [print(element), ...headers, ...tests, sorted.length === 0 ? "" : " in sorted order"].join("");
  });
  const list = `[${texts.join(", ")}]`;
  const constructor = { array: undefined, set: "new Set", map: "new Map", record: "Object.fromEntries" }[kind];
  return constructor === undefined ? list : `${constructor}(${items.length === 0 ? "" : list})`;
}

/** Prints the functions that the interpreter invents for constructs that are not expressions. */
function printSynthetic(name: string, args: readonly Printed[]): Printed | undefined {
  const texts = args.map(({ text }) => text);
  const [first = "", ...others] = texts;
  switch (name) {
    case "...":
      return loose(`...${first}`);
    case "entry":
      return tight(`[${texts.join(", ")}]`);
    case ".toSorted":
      return printApplication(name, [...args.slice(0, 1), ...others.map(() => tight("…"))]);
    case "in":
      return loose(`${first} in ${others.join(", ")}`);
    case "end":
    case "sum":
      return loose(`${name} of ${first}`);
    case "the start":
      return loose("the initial value");
    default:
      return undefined;
  }
}

/** Prints the structure of a term in prefix notation, for comparisons and tests. Never show the result to users. */
export function termSignature(term: Term): string {
  let printed = 0;
  const print = (one: Term): string => (printed++ >= MAX_PRINTED ? "…" : signatureOf(one, print));
  return print(term);
}

function signatureOf(term: Term, print: TermPrinter): string {
  switch (term.kind) {
    case "literal":
      if (typeof term.value === "object" && term.value !== null) return `${term.value.bigint}n`;
      return typeof term.value === "string" ? JSON.stringify(term.value) : String(term.value);
    case "payload":
      return ["m", ...term.path].join(".");
    case "sender":
      return "from.id";
    case "timerKey":
      return "the timer's key";
    case "self":
      return "self.id";
    case "configuration":
      return term.path;
    case "element":
      return `each ${print(term.of)}`;
    case "read":
      return printCell(term.cell, print);
    case "pure":
      return `${shortName(term.name)}(${term.args.map(print).join(", ")})`;
    case "record":
      return printRecord(term, print);
    case "opaque":
      if (term.input !== undefined) return `${term.input.name}()`;
      return term.inputs === undefined
        ? `unknown (${printReason(term.why)})`
        : `mix(${term.inputs.map(print).join(", ")})`;
  }
}

export type TermPrinter = (term: Term) => string;

function printRecord(term: Extract<Term, { readonly kind: "record" }>, print: TermPrinter): string {
  const spreads = term.spreads.map((spread) => `...${print(spread)}`);
  const fields = Object.entries(term.fields).map(([name, value]) => `${name}: ${print(value)}`);
  return `{ ${[...spreads, ...fields].join(", ")} }`;
}

/** Prints a cell: `votes[m.id].size`. */
export function printCell(cell: Cell, print: TermPrinter = printTerm): string {
  const location = `${cell.field}${cell.keys.map((key) => `[${print(key)}]`).join("")}`;
  switch (cell.aspect) {
    case "value":
      return location;
    case "has":
      return `has ${location}`;
    case "size":
      return `${location}.size`;
    case "entries":
      return `all of ${location}`;
    case "order":
      return `all of ${location}, in order`;
  }
}

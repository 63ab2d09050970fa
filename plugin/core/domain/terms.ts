/**
 * Builds and simplifies terms, which say where a value comes from. Equal pure terms are one object, so `===` on terms
 * decides whether two expressions have one value. Each read, element of a loop and opaque term is a new object.
 *
 * Accepted, because both keys are the term `m.id.trim()`:
 *
 *     this.totals.set(m.id.trim(), this.totals.get(m.id.trim().trim()) ?? 0);
 *
 * Refused, because the keys are different terms, and may lie on different partitions:
 *
 *     this.totals.set(m.id.trim(), this.totals.get(m.id.toLowerCase()) ?? 0);
 */
import { cached } from "../../model/lookUp.ts";
import { methodName, operatorId, propertyOperator, type Operator } from "../../model/operator.ts";
import type { Reason } from "../../model/reason.ts";
import type { Span } from "../../model/span.ts";
import { subterms, type Cell, type Input, type Primitive, type Term } from "../../model/term.ts";
import type { Constant } from "../ir/ir.ts";

/** One pass through the body of a loop, which stands for any of the loop's iterations. */
export interface Iteration {
  /** The number in `iterations` of effects and reads. */
  readonly number: number;
  readonly parent: Iteration | undefined;
  /** The loop variable of a loop over a collection. */
  readonly element: Element | undefined;
  /** The collection is configuration, so the loop needs no guard. */
  readonly fixed: boolean;
  /** The collection is an immutable array, so a list of its elements equals it. */
  readonly ofArray: boolean;
  /** The condition that an earlier iteration has left the loop. Undefined if none can. */
  stopped: Term | undefined;
  /** The loop, unless its iterations know no more than its statement does. */
  guardedAt: Span | undefined;
  closed: boolean;
}

export type Element = Extract<Term, { readonly kind: "element" }>;
type Pure = Extract<Term, { readonly kind: "pure" }>;

/** Methods of strings that change nothing when they are applied again, as when two layers normalise one key. */
export const IDEMPOTENT: ReadonlySet<Operator> = new Set([".toLowerCase", ".toUpperCase", ".trim"]);

export type Details = Partial<
  Pick<Pure, "injective" | "means" | "gives" | "givesOthers" | "failsAt" | "partialAt" | "display">
>;

/** An opaque term for a value that a loop carries. Its inputs are known only after the loop's last pass. */
export type Pending = Omit<Extract<Term, { readonly kind: "opaque" }>, "inputs"> & { inputs: readonly Term[] };

/** A test narrows its subject to `whenTrue` if it holds, and to `whenFalse` otherwise. */
export interface Implication {
  /** A term, or the identity of a choice. */
  readonly subject: Term | { readonly flat?: object };
  readonly whenTrue: number;
  readonly whenFalse: number;
  /** The conditions under which the test was derived. @defaultValue none */
  readonly given?: readonly { readonly term: Term; readonly negated: boolean }[];
}

/**
 * The number of terms that an activation may still search for the dependences of opaque terms, whose cost grows much
 * faster than the code. Once it is negative, opaque terms list none, and the activation is only a summary.
 */
export interface DependenceBudget {
  left: number;
  /** The number of terms that the activation has searched so far. */
  spent: number;
}

interface Facts {
  readonly id: number;
  /** The number of nodes in the term's tree. An opaque term counts as one. */
  readonly size: number;
  /** The iteration that created a read, an element or an opaque term. */
  readonly scope: Iteration | undefined;
  /** The operations without details of which the term is the first operand, by their second operand. */
  uses: Map<Term | undefined, Pure[]> | undefined;
}

const NO_DETAILS: Details = {};

/** A larger term becomes opaque, so that no consumer has to walk an exponentially large tree. */
const MAX_SIZE = 200;

/** A map would take -0 for 0. */
const NEGATIVE_ZERO = Symbol("-0");

const OPPOSITES: ReadonlyMap<Operator, Operator> = new Map([
  ["===", "!=="],
  ["!==", "==="],
  ["==", "!="],
  ["!=", "=="],
]);

const TESTS: ReadonlySet<Operator> = new Set([
  ...OPPOSITES.keys(),
  "!",
  "<",
  ">",
  "<=",
  ">=",
  ".some",
  ".has",
  ".includes",
  "in",
]);

export class Terms {
  /** The iteration in which new terms are created. */
  scope: Iteration | undefined;
  /** The code for which new terms are created. */
  span: Span;
  /** Returns the operands of the running instruction, unless that only directs the control flow. */
  operands: (() => readonly Term[]) | undefined;
  /** The budget of the running activation. */
  budget: DependenceBudget = { left: Infinity, spent: 0 };
  /** The value of `budget.spent` above which a search throws a `RangeError`. */
  maxSearched = Infinity;
  /** How often the running activation has built or refined a large choice. */
  visitsOfChoices = 0;
  readonly #interned = new Map<string, Term>();
  readonly #literals = new Map<Constant | typeof NEGATIVE_ZERO, Term>();
  readonly #facts = new Map<Term, Facts>();
  readonly #pending = new Set<Term>();
  readonly #objectReads = new Set<Term>();
  readonly #implications = new Map<Term, Implication[]>();
  #count = 0;

  constructor(span: Span) {
    this.span = span;
  }

  get tracksDependences(): boolean {
    return this.budget.left >= 0;
  }

  literal(value: Constant): Term {
    const key = Object.is(value, -0) ? NEGATIVE_ZERO : value;
    const known = this.#literals.get(key);
    if (known !== undefined) return known;
    const term: Term = { kind: "literal", value: typeof value === "bigint" ? { bigint: String(value) } : value };
    this.#literals.set(key, this.#register(term));
    return term;
  }

  payload(path: readonly string[]): Term {
    return this.#intern(`payload ${JSON.stringify(path)}`, { kind: "payload", path });
  }

  named(kind: "sender" | "timerKey" | "self"): Term {
    return this.#intern(kind, { kind });
  }

  configuration(field: string, suffix = ""): Term {
    return this.setting(field, `this.${field}${suffix}`);
  }

  /** Returns configuration that `path` denotes in the source. In place of a field, it may name a module's constant. */
  setting(field: string, path: string): Term {
    return this.#intern(`configuration ${JSON.stringify([field, path])}`, { kind: "configuration", field, path });
  }

  /** Adds what is known about its value to a term of configuration. Any other term is returned as it is. */
  typed(term: Term, gives: Primitive | undefined, isCount = false): Term {
    if (term.kind !== "configuration" || gives === undefined) return term;
    const key = `configuration ${JSON.stringify([term.field, term.path, gives, isCount])}`;
    return this.#intern(key, { ...term, gives, ...(isCount && { isCount }) });
  }

  pure(op: Operator, args: readonly Term[], details: Details = NO_DETAILS): Term {
    const [only, other] = [args[0], args[1]];
    const isAppliedAgain = other === undefined && only?.kind === "pure" && only.op === op;
    if (isAppliedAgain && IDEMPOTENT.has(op)) return only;
    const isSimple = details === NO_DETAILS && typeof op === "string" && args.length <= 2;
    return isSimple && only !== undefined ? this.#simple(op, only, args) : this.#pure(op, args, details);
  }

  /** Finds the tests of guards and the other small terms, which are requested again and again, without building a key. */
  #simple(op: Operator, first: Term, args: readonly Term[]): Term {
    const uses = (this.#factsOf(first).uses ??= new Map<Term | undefined, Pure[]>());
    const known = uses.get(args[1])?.find((use) => use.op === op);
    if (known !== undefined) return known;
    const term = this.#pure(op, args, NO_DETAILS);
    if (term.kind === "pure") cached(uses, args[1], () => []).push(term);
    return term;
  }

  #pure(op: Operator, args: readonly Term[], details: Details): Term {
    // The details depend on the types of the arguments, which differ between guards and between handlers.
    const { gives = "", givesOthers, failsAt, partialAt, injective, means } = details;
    const limits = (givesOthers ? 1 : 0) | (failsAt ? 2 : 0) | (partialAt ? 4 : 0) | (injective ? 8 : 0);
    const name = typeof op === "string" ? op : `${op.kind}:${operatorId({ op, args })}`;
    const key = `pure ${this.#ids(args)} ${gives} ${String(limits)} ${means ? JSON.stringify(means) : ""} ${name}`;
    return this.#interned.get(key) ?? this.#intern(key, { kind: "pure", op, args, injective: false, ...details });
  }

  record(spreads: readonly Term[], fields: readonly (readonly [string, Term])[]): Term {
    const key = `record ${this.#ids(spreads)} ${JSON.stringify(fields.map(([name, term]) => [name, this.idOf(term)]))}`;
    return this.#intern(key, {
      kind: "record",
      spreads,
      fields: Object.setPrototypeOf(Object.fromEntries(fields), null) as { [name: string]: Term },
    });
  }

  /** Returns a constant property of an immutable value. */
  project(term: Term, name: string): Term {
    if (term.kind === "payload") return this.payload([...term.path, name]);
    if (term.kind === "configuration" && /^[\p{ID_Continue}$]+$/u.test(name)) {
      return this.setting(term.field, `${term.path}.${name}`);
    }
    if (term.kind === "record" && term.fields[name] !== undefined) return term.fields[name];
    // A name that strings or arrays have too is written as an index, so that it does not look like their member.
    const isMethodName = name !== "length" && (name in String.prototype || name in Array.prototype);
    const isPlain = /^[\p{ID_Continue}$]+$/u.test(name) && !isMethodName;
    return isPlain ? this.pure(propertyOperator(name), [term]) : this.pure("[]", [term, this.literal(name)]);
  }

  /** @param isObject The value is an object, null or undefined, so it is truthy exactly if it is present. */
  read(cell: Cell, gives: Primitive | undefined, isObject: boolean): Term {
    const term = this.#register<Term>({ kind: "read", cell, ...(gives && { gives }) });
    if (isObject) this.#objectReads.add(term);
    return term;
  }

  isObjectRead(term: Term): boolean {
    return this.#objectReads.has(term);
  }

  element(loop: number, of: Term): Element {
    return this.#register({ kind: "element", loop, of });
  }

  /**
   * Returns a new term for a deterministic function that terms cannot express. It depends on `inputs` and, because such
   * a list is easily too short, on all operands of the running instruction.
   */
  opaque(why: Reason, inputs: readonly Term[]): Term {
    const leaves = this.tracksDependences
      ? this.leaves([...inputs, ...(this.operands?.() ?? [])], (term) => !this.#pending.has(term))
      : [];
    return this.#register({ kind: "opaque", id: this.#count, inputs: leaves, why, span: this.span });
  }

  /** Returns a new term for a value that may depend on anything. */
  unknown(why: Reason): Term {
    return this.#register({ kind: "opaque", id: this.#count, inputs: undefined, why, span: this.span });
  }

  /** Returns a new term for a reading of the clock or a draw. */
  input(input: Input): Term {
    const why = `\`${input.name}()\``;
    return this.#register({ kind: "opaque", id: this.#count, inputs: undefined, why, span: this.span, input });
  }

  pending(why: Reason): Pending {
    const term = this.#register<Pending>({ kind: "opaque", id: this.#count, inputs: [], why, span: this.span });
    this.#pending.add(term);
    return term;
  }

  resolve(term: Pending, inputs: readonly Term[]): void {
    term.inputs = inputs;
    this.#pending.delete(term);
  }

  /** Lists the non-constant leaves of terms. It looks through the opaque terms for which `enters` holds. */
  leaves(terms: readonly Term[], enters: (opaque: Term) => boolean): readonly Term[] {
    const all = new Set(terms);
    const leaves: Term[] = [];
    for (const term of all) {
      const isEntered = term.kind === "opaque" && term.inputs !== undefined && enters(term);
      const isInner = term.kind === "pure" || term.kind === "record" || isEntered;
      if (isInner) for (const inner of subterms(term)) all.add(inner);
      else if (term.kind !== "literal") leaves.push(term);
    }
    this.budget.left -= all.size;
    this.budget.spent += all.size;
    if (this.budget.spent > this.maxSearched) throw new RangeError("A value depends on too many terms.");
    return leaves;
  }

  not(term: Term): Term {
    if (term.kind === "literal") return this.literal(!constantOf(term));
    const [first] = term.kind === "pure" ? term.args : [];
    if (term.kind !== "pure" || first === undefined) return this.pure("!", [term]);
    if (term.op === "!" && this.#isTest(first)) return first;
    const opposite = OPPOSITES.get(term.op);
    return opposite === undefined ? this.pure("!", [term]) : this.pure(opposite, term.args);
  }

  /** Returns a term that is truthy if all the terms are. */
  all(terms: readonly Term[]): Term {
    const [first = this.literal(true), ...others] = terms;
    return others.reduce((left, right) => this.pure("&&", [left, right]), first);
  }

  /** Returns `on ? yes : no`, as one of the logical operators where that is equivalent. */
  select(on: Term, yes: Term, no: Term): Term {
    if (yes === no) return yes;
    if (on.kind === "literal") return constantOf(on) ? yes : no;
    const [TRUE, FALSE] = [this.literal(true), this.literal(false)];
    const isTest = this.#isTest(on);
    const opposite = this.not(on);
    if (yes === on && this.isObjectRead(on)) return this.pure("??", [on, no]);
    if (yes === on || (isTest && yes === TRUE)) return no === FALSE && isTest ? on : this.pure("||", [on, no]);
    if (no === on || (isTest && no === FALSE)) return this.pure("&&", [on, yes]);
    if (yes === FALSE || yes === opposite) return no === TRUE ? opposite : this.pure("&&", [opposite, no]);
    if (no === TRUE || no === opposite) return this.pure("||", [opposite, yes]);
    if (on === this.pure("==", [no, this.literal(undefined)])) return this.pure("??", [no, yes]);
    // In `a?.b ?? c`, the test has narrowed the chain to `a.b`.
    const [chain, nullish] = on.kind === "pure" && on.op === "==" ? on.args : [];
    if (chain !== undefined && nullish === this.literal(undefined) && endsOfChain(chain).includes(no))
      return this.pure("??", [chain, yes]);
    // A column below a missing object is undefined, as in `m.article?.sku`, or after the default in `{ article = {} }`.
    const [parent, missing] = on.kind === "pure" && (on.op === "==" || on.op === "===") ? on.args : [];
    const isBelow =
      parent?.kind === "payload" && no.kind === "payload" && parent.path.every((name, i) => name === no.path[i]);
    if (isBelow && missing === yes && yes === this.literal(undefined)) return no;
    const [inner, innerYes, innerNo] = yes.kind === "pure" && yes.op === "?:" ? yes.args : [];
    if (inner !== undefined && innerYes !== undefined && innerNo === no)
      return this.select(this.all([on, inner]), innerYes, no);
    return this.pure("?:", [on, yes, no]);
  }

  imply(test: Term, implication: Implication): void {
    const { term, negated } = this.positive(test);
    const { subject, whenTrue, whenFalse, given } = implication;
    const known = this.#implications.get(term) ?? [];
    if (known.some((other) => other.subject === subject && other.given === given)) return;
    known.push(negated ? { ...implication, whenTrue: whenFalse, whenFalse: whenTrue } : implication);
    this.#implications.set(term, known);
  }

  implications(test: Term): readonly Implication[] {
    return this.#implications.get(test) ?? [];
  }

  /** Removes the negations around a condition. */
  positive(term: Term): { readonly term: Term; readonly negated: boolean } {
    const first = term.kind === "pure" ? term.args[0] : undefined;
    if (term.kind !== "pure" || first === undefined) return { term, negated: false };
    if (term.op === "!==" || term.op === "!=") return { term: this.not(term), negated: true };
    if (term.op !== "!") return { term, negated: false };
    const inner = this.positive(first);
    return { term: inner.term, negated: !inner.negated };
  }

  /** The id of the next new term. */
  get count(): number {
    return this.#count;
  }

  /** Leaves the ids below `count` to the terms of an earlier analysis. */
  skipTo(count: number): void {
    this.#count = Math.max(this.#count, count);
  }

  has(object: object): boolean {
    return this.#facts.has(object as Term);
  }

  idOf(term: Term): number {
    return this.#factsOf(term).id;
  }

  isPending(term: Term): boolean {
    return this.#pending.has(term);
  }

  /** Tests whether a term may have another value in each iteration of a loop. */
  variesIn(term: Term, iteration: Iteration): boolean {
    if (term.kind === "pure" || term.kind === "record")
      return subterms(term).some((inner) => this.variesIn(inner, iteration));
    return isWithin(this.#factsOf(term).scope, iteration);
  }

  scopeOf(term: Term): Iteration | undefined {
    return this.#factsOf(term).scope;
  }

  #isTest(term: Term): boolean {
    if (term.kind === "read") return term.cell.aspect === "has";
    if (term.kind !== "pure") return false;
    if (methodName(term.op) !== undefined && term.args.length < 2) return false;
    if (term.op === "&&" || term.op === "||") return term.args.every((arg) => this.#isTest(arg));
    return TESTS.has(term.op);
  }

  #ids(terms: readonly Term[]): string {
    return terms.map((term) => this.idOf(term)).join();
  }

  #intern(key: string, term: Term): Term {
    const known = this.#interned.get(key);
    if (known !== undefined) return known;
    this.#register(term);
    // An opaque term belongs to one activation, so it is not interned.
    if (this.#factsOf(term).size > MAX_SIZE)
      return this.opaque(`a computation with more than ${String(MAX_SIZE)} operations and operands`, subterms(term));
    this.#interned.set(key, term);
    return term;
  }

  #register<T extends Term>(term: T): T {
    const isFresh = isUnique(term);
    const inner = isFresh && term.kind !== "element" ? [] : subterms(term);
    this.#facts.set(term, {
      id: this.#count++,
      size: inner.reduce((sum, subterm) => sum + this.#factsOf(subterm).size, 1),
      scope: isFresh ? this.scope : undefined,
      uses: undefined,
    });
    return term;
  }

  #factsOf(term: Term): Facts {
    const facts = this.#facts.get(term);
    if (facts === undefined) throw new Error("A term was not built by this table.");
    return facts;
  }
}

export function isWithin(scope: Iteration | undefined, iteration: Iteration): boolean {
  return scope !== undefined && (scope === iteration || isWithin(scope.parent, iteration));
}

/** Tests for a term that equals only itself: a read, the element of a loop, or an opaque term. */
export function isUnique({ kind }: Term): boolean {
  return kind === "read" || kind === "element" || kind === "opaque";
}

export function constantOf({ value }: Extract<Term, { readonly kind: "literal" }>): Constant {
  return typeof value === "object" && value !== null ? BigInt(value.bigint) : value;
}

/** Lists the terms that an optional chain equals whenever it is not undefined. */
function endsOfChain(term: Term): readonly Term[] {
  const sides = term.kind === "pure" && term.op === "?:" ? term.args.slice(1) : [];
  const [end, other] = sides.filter((side) => side.kind !== "literal" || side.value !== undefined);
  return end === undefined || other !== undefined ? [] : [end, ...endsOfChain(end)];
}

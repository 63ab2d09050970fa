/**
 * A guard is the path condition of an instruction: the conjunction of the tests that lead to it. This file decides what
 * a guard implies about a value, and whether it settles another test.
 *
 * This write cannot throw, because its guard excludes `undefined`:
 *
 *     if (m.note !== undefined) this.totals.set(m.id, m.note.length);
 *
 * This one may throw, because its guard says nothing about `m.note`:
 *
 *     if (m.id !== "") this.totals.set(m.id, m.note!.length);
 */
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { constantOf, isUnique, type Implication, type Iteration, type Terms } from "./terms.ts";
import { ANY, bitsOfConstant, FALSY, NULLISH, TRUTHY, UNDEFINED } from "./bits.ts";

/** One conjunct of a path condition. */
export interface Conjunct {
  /** Never a negation. */
  readonly term: Term;
  readonly negated: boolean;
  readonly span: Span;
  /** The condition of a `while` loop. */
  readonly ofLoop?: true;
  /** The conjunct holds in each iteration of this loop, and nowhere else. */
  readonly iteration?: Iteration;
}

/** The number of facts that a copy duplicates. It shares all older ones. */
const MAX_RECENT = 12;

/**
 * The bits that each term, or the identity of a choice, is narrowed to. Every branch makes a copy, which must therefore
 * be cheap.
 */
export class Facts {
  #shared: ReadonlyMap<object, number>;
  readonly #recent: Map<object, number>;

  constructor(shared: ReadonlyMap<object, number> = new Map(), recent = new Map<object, number>()) {
    this.#shared = shared;
    this.#recent = recent;
  }

  get isEmpty(): boolean {
    return this.#shared.size + this.#recent.size === 0;
  }

  get(subject: object): number | undefined {
    return this.#recent.get(subject) ?? this.#shared.get(subject);
  }

  all(): ReadonlyMap<object, number> {
    if (this.#recent.size > 0) {
      const all = new Map(this.#shared);
      for (const [subject, bits] of this.#recent) all.set(subject, bits);
      this.#shared = all;
      this.#recent.clear();
    }
    return this.#shared;
  }

  copy(): Facts {
    return this.#recent.size > MAX_RECENT ? new Facts(this.all()) : new Facts(this.#shared, new Map(this.#recent));
  }

  /** Adds a fact in place, so only the owner of a new copy may call it. */
  narrow(subject: object, bits: number): this {
    this.#recent.set(subject, (this.get(subject) ?? ANY) & bits);
    return this;
  }
}

export interface Guard {
  readonly conjuncts: readonly Conjunct[];
  readonly facts: Omit<Facts, "narrow">;
}

export const ALWAYS: Guard = { conjuncts: [], facts: new Facts() };

export function conjunct(terms: Terms, test: Term, negated: boolean, span: Span): Conjunct {
  const positive = terms.positive(test);
  return { term: positive.term, negated: negated !== positive.negated, span };
}

export function assume(terms: Terms, guard: Guard, ...added: readonly Conjunct[]): Guard {
  const facts = guard.facts.copy();
  addFacts(terms, facts, added);
  return { conjuncts: [...guard.conjuncts, ...added], facts };
}

/** Adds what conjuncts imply to facts, in place. */
export function addFacts(terms: Terms, facts: Facts, added: readonly Conjunct[]): void {
  const learn = (test: Term, value: boolean): void => {
    const { term, negated } = terms.positive(test);
    const holds = value !== negated;
    narrow(term, holds ? TRUTHY : FALSY);
    for (const { subject, whenTrue, whenFalse, given = [] } of terms.implications(term)) {
      const applies = given.every(
        (premise) => decide(terms, { conjuncts: [], facts }, premise.term) === !premise.negated,
      );
      if (applies) narrow(subject, holds ? whenTrue : whenFalse);
    }
    if (term.kind === "pure" && term.op === (holds ? "&&" : "||")) for (const arg of term.args) learn(arg, holds);
  };
  const narrow = (subject: Implication["subject"], bits: number): void => {
    facts.narrow(subject, bits);
    if (!("kind" in subject)) return;
    // A column below a missing object is undefined, so `m.options?.prefix` proves that `m.options` exists.
    if (subject.kind === "payload" && subject.path.length > 1 && (bits & UNDEFINED) === 0)
      narrow(terms.payload(subject.path.slice(0, -1)), ANY & ~NULLISH);
    const [on, ...sides] = subject.kind === "pure" && subject.op === "?:" ? subject.args : [];
    const excluded = sides.findIndex((side) => side.kind === "literal" && !(bitsOfConstant(constantOf(side)) & bits));
    const taken = sides[1 - excluded];
    if (on === undefined || taken === undefined) return;
    learn(on, excluded === 1);
    if (bits === TRUTHY || bits === FALSY) learn(taken, bits === TRUTHY);
    else narrow(taken, bits);
  };
  for (const { term, negated } of added) learn(term, !negated);
}

/** Narrows a value without adding a conjunct, because every other value has already thrown. */
export function narrowed(guard: Guard, subject: object, bits: number): Guard {
  return { conjuncts: guard.conjuncts, facts: guard.facts.copy().narrow(subject, bits) };
}

/** Returns the truth value that a guard implies for a term, if it implies one. */
export function decide(terms: Terms, guard: Guard, test: Term): boolean | undefined {
  const { term, negated } = terms.positive(test);
  if (term.kind === "literal") return Boolean(constantOf(term)) !== negated;
  const bits = guard.facts.get(term) ?? ANY;
  if ((bits & FALSY) === 0) return !negated;
  if ((bits & TRUTHY) === 0) return negated;
  if (term.kind !== "pure" || (term.op !== "&&" && term.op !== "||")) return undefined;
  const decisive = term.op === "||";
  const values = term.args.map((arg) => decide(terms, guard, arg));
  if (values.includes(decisive)) return decisive !== negated;
  return values.includes(undefined) ? undefined : decisive === negated;
}

export function holds(terms: Terms, guard: Guard, { term, negated }: Conjunct): boolean | undefined {
  const value = decide(terms, guard, term);
  return value === undefined ? undefined : value !== negated;
}

/** Lists the conjuncts of `guard` that `base` does not imply. */
export function beyond(terms: Terms, guard: Guard, base: Guard): readonly Conjunct[] {
  if (guard.conjuncts === base.conjuncts) return [];
  // The marker of a loop says how the loop runs, which no other loop implies.
  return guard.conjuncts.filter(
    (test, i) => test !== base.conjuncts[i] && (test.ofLoop === true || holds(terms, base, test) !== true),
  );
}

/**
 * Tests whether one of some conjunctions holds, whatever the truth of their terms. It finds the cases of nested
 * branches.
 */
export function isExhaustive(cases: readonly (readonly Conjunct[])[]): boolean {
  if (cases.some(({ length }) => length === 0)) return true;
  const [first] = cases[0] ?? [];
  if (first === undefined) return false;
  // Each case belongs to at most one side, so the recursion is not exponential. The marker of a loop is no condition.
  const side = (negated: boolean): readonly (readonly Conjunct[])[] =>
    cases.flatMap(([head, ...rest]) => {
      const isOnSide = head?.term === first.term && head.negated === negated;
      return isOnSide && !isLoopMarker(head) ? [rest] : [];
    });
  return isExhaustive(side(false)) && isExhaustive(side(true));
}

export function isLoopMarker({ iteration, ofLoop }: Conjunct): boolean {
  return iteration !== undefined || ofLoop === true;
}

export function termOfConjunct(terms: Terms, { term, negated }: Conjunct): Term {
  return negated ? terms.not(term) : term;
}

/**
 * Tests whether `guard` says more than `base` about a value that other code could compute too. No other code has the
 * reads, elements and opaque terms from the id `since` on.
 */
export function knowsMore(terms: Terms, guard: Guard, base: Guard, since: number): boolean {
  const isOwn = (leaf: Term): boolean => isUnique(leaf) && terms.idOf(leaf) >= since;
  return [...guard.facts.all()].some(
    ([subject, bits]) =>
      bits !== base.facts.get(subject) &&
      !("kind" in subject && terms.leaves([subject as Term], () => false).some(isOwn)),
  );
}

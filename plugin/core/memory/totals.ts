/**
 * Describes the numbers that a loop without exits accumulates. Any other variable that it changes becomes opaque.
 *
 * | the body | the variable afterwards |
 * |---|---|
 * | `if (job.done) count++` | the length of the list that a `push` there would build |
 * | `count += cart.size` | `sum of sizes(list)` |
 * | `total += cart.price`, also in an inner loop | `sum in order(start, list)` |
 * | `least = Math.min(least, x)` | `Math.min(...[start, ...list])` |
 *
 * `total *= price` has none of these forms, so the term of `total` only says that it depends on the prices.
 */
import { comprehensionOf } from "../../model/comprehension.ts";
import { isOneOf } from "../../model/operator.ts";
import { argumentsOf, termsWithin, type Term } from "../../model/term.ts";
import { flatten, refine } from "../domain/choices.ts";
import { assume, beyond, holds, termOfConjunct, type Conjunct } from "../domain/guard.ts";
import type { Iteration, Terms } from "../domain/terms.ts";
import { NUMBER, primitive } from "../domain/types.ts";
import { bitsOf, isPrimitive, type Binding, type Value } from "../domain/values.ts";
import type { Activation, Checkpoint } from "./activation.ts";
import type { Event } from "./events.ts";

type Assignment = Extract<Event, { readonly kind: "assign" }>;

/** The last pass over the body of a loop. */
interface Pass {
  readonly start: Checkpoint;
  readonly iteration: Iteration;
  /** The condition that holds throughout the body. */
  readonly marker: Conjunct;
  readonly isCarried: (term: Term) => boolean;
  /** The events of the body. */
  readonly events: readonly Event[];
  /** The assignments of the body, after those that have widened its variables. */
  readonly assignments: readonly Assignment[];
  /** The value of each variable at the end of the body. */
  readonly outcomes: ReadonlyMap<Binding, Value | undefined>;
}

/** A variable that holds a number before the loop. */
interface Accumulator {
  readonly binding: Binding;
  readonly initial: Term;
  /** Its value at the start of an iteration. */
  readonly before: Term;
  readonly assignments: readonly Assignment[];
}

/** The variables must have their values from before the loop again. */
export function describeTotals(run: Activation, pass: Pass): readonly (readonly [Binding, Value])[] {
  if (run.phase !== "handler") return [];
  return [...pass.outcomes.keys()].flatMap((binding) => {
    const variable = accumulatorOf(run, pass, binding);
    if (variable === undefined) return [];
    const total = countOf(run, pass, variable) ?? sumOf(run, pass, variable) ?? extremeOf(run, pass, variable);
    return total === undefined ? [] : [[binding, run.data(total, primitive(NUMBER))] as const];
  });
}

function accumulatorOf(run: Activation, pass: Pass, binding: Binding): Accumulator | undefined {
  const initial =
    binding.creationTime < pass.start.creationTime
      ? numberOf(run, binding.value && run.refine(binding.value))
      : undefined;
  const [widening, ...assignments] = pass.assignments.filter((event) => event.binding === binding);
  if (initial === undefined || widening?.value.kind !== "data" || pass.events.includes(widening)) return undefined;
  return { binding, initial, before: widening.value.term, assignments };
}

function numberOf({ terms }: Activation, value: Value | undefined): Term | undefined {
  if (value === undefined || value.kind === "local") return undefined;
  return (bitsOf(value) & ~NUMBER) === 0 ? flatten(terms, value).term : undefined;
}

/** Describes a count to which each iteration adds at most one count. Such sums are exact in any order. */
function countOf({ terms }: Activation, pass: Pass, { initial, before, assignments }: Accumulator): Term | undefined {
  if (!isCount(initial)) return undefined;
  // An assignment does not matter if another always follows it, as the one after an inner loop does.
  const steps = assignments.filter(
    ({ guard }, i) =>
      !assignments
        .slice(i + 1)
        .some((later) => later.guard.conjuncts.every((test) => holds(terms, guard, test) === true)),
  );
  const sums = steps.flatMap(({ guard, value }, i) => {
    const conditions = conditionsOf(terms, pass, guard);
    const isAlone = steps
      .slice(0, i)
      .every((other) => other.guard.conjuncts.some((test) => holds(terms, guard, test) === false));
    if (conditions === undefined || !isAlone) return [];
    const after = value.kind !== "local" && isPrimitive(value) ? flatten(terms, value).term : undefined;
    const amount = after && countAdded(terms, before, after);
    if (amount === undefined || pass.isCarried(amount)) return [];
    return totalOfCounts(terms, terms.pure("array", [terms.pure("when", [amount, ...conditions])])) ?? [];
  });
  if (sums.length === 0 || sums.length < steps.length) return undefined;
  return sums.reduce((sum, next) => plus(terms, sum, next), initial);
}

/** Returns the conditions of an assignment, unless they depend on an inner loop or on an earlier iteration. */
function conditionsOf(terms: Terms, pass: Pass, guard: Assignment["guard"]): readonly Term[] | undefined {
  const { start, iteration, isCarried } = pass;
  const conjuncts = beyond(terms, guard, start.guard);
  const isPlain = conjuncts.every((test) => (test.iteration ?? iteration) === iteration && !isCarried(test.term));
  return isPlain ? conjuncts.map((test) => termOfConjunct(terms, test)) : undefined;
}

/** Returns the count by which one term exceeds another. */
function countAdded(terms: Terms, before: Term, after: Term): Term | undefined {
  if (after === before) return terms.literal(0);
  const [test, yes, no] = argumentsOf(after, "?:");
  if (test !== undefined && yes !== undefined && no !== undefined) {
    const [ifTrue, ifFalse] = [countAdded(terms, before, yes), countAdded(terms, before, no)];
    return ifTrue && ifFalse && terms.pure("?:", [test, ifTrue, ifFalse]);
  }
  const [first, second] = argumentsOf(after, "+", "sum in order");
  if (first === undefined || second === undefined) return undefined;
  const amount = argumentsOf(after, "+").length > 0 ? second : totalOfCounts(terms, second);
  if (amount === undefined || !isCount(amount)) return undefined;
  const earlier = countAdded(terms, before, first);
  return earlier && plus(terms, earlier, amount);
}

function totalOfCounts(terms: Terms, list: Term): Term | undefined {
  const elements = comprehensionOf(list)?.items.map(({ element }) => element) ?? [];
  if (!elements.every(isCount)) return undefined;
  return terms.pure(elements.every((element) => element === terms.literal(1)) ? ".length" : "sum of sizes", [list]);
}

function plus(terms: Terms, sum: Term, next: Term): Term {
  return sum === terms.literal(0) ? next : terms.pure("+", [sum, next]);
}

/** Tests for a small natural number: 0, 1, the size of a collection, or a sum of these. */
function isCount(term: Term): boolean {
  if (term.kind === "literal") return Object.is(term.value, 0) || term.value === 1;
  if (term.kind !== "pure") return term.kind === "read" && term.cell.aspect === "size";
  const { op, args } = term;
  if (op === "+" || op === "?:") return args.length > 1 && args.slice(-2).every(isCount);
  return op === "sum of sizes" || (op === ".length" && args.every((list) => comprehensionOf(list)?.kind === "array"));
}

/** Describes a number to which each iteration only adds. The term keeps the order, on which the rounding depends. */
function sumOf(run: Activation, pass: Pass, { binding, initial, before }: Accumulator): Term | undefined {
  const { terms } = run;
  const outcome = pass.outcomes.get(binding);
  const inside = assume(terms, pass.start.guard, pass.marker);
  const after = numberOf(run, outcome && refine(terms, inside, outcome));
  const addends = after && addendsOf(terms, before, after);
  if (addends === undefined || addends.length === 0 || addends.some(pass.isCarried)) return undefined;
  return terms.pure("sum in order", [initial, terms.pure("array", [itemOf(terms, addends, pass.marker.term)])]);
}

/** Lists what is added to one term to give another, in order, as the items of a list. */
function addendsOf(terms: Terms, before: Term, after: Term): readonly Term[] | undefined {
  if (after === before) return [];
  if (after.kind !== "pure") return undefined;
  const [first, second, third] = after.args;
  if (first === undefined || second === undefined) return undefined;
  const followedBy = (sum: Term, addend: Term): readonly Term[] | undefined =>
    addendsOf(terms, before, sum)?.concat(addend);
  switch (after.op) {
    case "+":
      return termsWithin(first).includes(before) ? followedBy(first, second) : followedBy(second, first);
    case "-":
      return followedBy(first, terms.pure("-", [second]));
    case "sum in order":
      return followedBy(first, second);
    case "?:": {
      const [yes, no] = [addendsOf(terms, before, second), third && addendsOf(terms, before, third)];
      const under = (addends: readonly Term[], condition: Term): readonly Term[] =>
        addends.length === 0 ? [] : [itemOf(terms, addends, condition)];
      return yes && no && [...under(yes, first), ...under(no, terms.not(first))];
    }
    default:
      return undefined;
  }
}

/** Returns one item that stands for several under a condition or a loop. */
function itemOf(terms: Terms, items: readonly Term[], condition: Term): Term {
  const [only, other] = items;
  if (only === undefined || other !== undefined) return terms.pure("when", [terms.pure("array", items), condition]);
  const [element = only, ...inner] = argumentsOf(only, "when");
  return terms.pure("when", [element, condition, ...inner]);
}

/** Describes a number that changes only by `least = Math.min(least, x)`, or by `Math.max`. */
function extremeOf({ terms }: Activation, pass: Pass, { initial, before, assignments }: Accumulator): Term | undefined {
  const [step, other] = assignments;
  if (step?.value.kind !== "data" || other !== undefined) return undefined;
  const after = step.value.term;
  if (after.kind !== "pure" || !isOneOf(after.op, ["Math.min", "Math.max"])) return undefined;
  const [operand, second] = after.args.filter((arg) => arg !== before);
  if (!after.args.includes(before) || operand === undefined || second !== undefined) return undefined;
  const conditions = conditionsOf(terms, pass, step.guard);
  if (conditions === undefined || pass.isCarried(operand)) return undefined;
  const item = terms.pure("when", [operand, ...conditions]);
  return terms.pure(after.op, [terms.pure("...", [terms.pure("array", [initial, item])])]);
}

/**
 * The terms of collections that a handler builds. Every analysis and printer reads them through this file.
 *
 * | term | meaning |
 * |---|---|
 * | `array(item…)`, `set(item…)` | a list or a set |
 * | `map(item…)`, `record(item…)` | a map, or a record with computed keys; each element is `entry(key, value)` |
 * | `when(element, condition…)` | an item that is present under the conditions, once per iteration of the loops among them |
 * | any other item | exactly one element, even if it is a collection |
 * | `each(e)` | a loop condition; `e` is the loop's `element` term, and `e.of` is its source |
 * | `.some(source, condition)` | `some`; `every` is `!(.some(source, !(condition)))` |
 * | `.toSorted(list, comparison?)` | `comparison` is the comparator's result on two instances of the list's element |
 *
 * Chains such as `filter` and `map` are fused, so a source is an original collection wherever possible:
 *
 * | source | `e` |
 * |---|---|
 * | a read of all entries | the key or index; the entry's value is a read under that key |
 * | an array or set in the payload or configuration | the element |
 * | a map or record in the payload or configuration | the pair, with the key `.0(e)` and the value `.1(e)` |
 * | a collection term that cannot be fused | the element |
 *
 * For example, `[...this.log].filter(([s]) => s > m.from).map(([s, v]) => v.ballot)` is
 * `array(when(log[e].ballot, each(e), >(e, m.from)))`. A plain copy of a payload or configuration array is that term
 * itself. Indices, and values that pass from one iteration to the next, are opaque.
 *
 * A loop statement has its source as an `ofLoop` guard, unless that is configuration, and then the list's conditions as
 * ordinary guards. A list derived from a sorted list has the `.toSorted` term as its first condition, and a loop has it
 * as its first `ofLoop` guard. In a comparison, the first argument has the smaller loop numbers. A comparison that
 * mentions the variable of an enclosing loop mentions at least two variables of its own, or is opaque.
 */
import { isOneOf } from "./operator.ts";
import { argumentsOf, termsWithin, type Term } from "./term.ts";

export type LoopVariable = Extract<Term, { readonly kind: "element" }>;

export interface Comprehension {
  readonly kind: "array" | "set" | "map" | "record";
  readonly items: readonly ComprehensionItem[];
}

export interface ComprehensionItem {
  readonly element: Term;
  /** Outermost first. */
  readonly loops: readonly LoopVariable[];
  readonly conditions: readonly Term[];
  /** The sorted lists that determine the order of the iterations. */
  readonly sorted: readonly Term[];
}

/** Takes apart a list, set, map or record with computed keys. Returns undefined for any other term. */
export function comprehensionOf(term: Term): Comprehension | undefined {
  if (term.kind !== "pure") return undefined;
  const { op: kind, args } = term;
  return isOneOf(kind, ["array", "set", "map", "record"]) ? { kind, items: args.map(itemOf) } : undefined;
}

function itemOf(term: Term): ComprehensionItem {
  const [element = term, ...clauses] = argumentsOf(term, "when");
  const loops: LoopVariable[] = [];
  const conditions: Term[] = [];
  const sorted: Term[] = [];
  for (const clause of clauses) {
    const variable = loopOf(clause);
    if (variable !== undefined) loops.push(variable);
    else if (sortOf(clause) !== undefined) sorted.push(clause);
    else conditions.push(clause);
  }
  return { element, loops, conditions, sorted };
}

/** Tests whether an item is exactly one element. */
export function isSingle({ loops, conditions, sorted }: ComprehensionItem): boolean {
  return loops.length + conditions.length + sorted.length === 0;
}

/** Returns the elements of a list of known length, or the key and value of an `entry`. */
export function tupleOf(term: Term): readonly Term[] | undefined {
  if (term.kind === "pure" && term.op === "entry") return term.args;
  const list = comprehensionOf(term);
  if (list?.kind !== "array") return undefined;
  return list.items.every(isSingle) ? list.items.map(({ element }) => element) : undefined;
}

/**
 * Returns the variable of a loop condition. The condition depends on the whole source, whereas the variable elsewhere
 * denotes one element.
 */
export function loopOf(term: Term): LoopVariable | undefined {
  const [variable] = argumentsOf(term, "each");
  return variable?.kind === "element" ? variable : undefined;
}

export function sortOf(term: Term): { readonly list: Term; readonly comparison: Term | undefined } | undefined {
  const [list, comparison] = argumentsOf(term, ".toSorted");
  return list === undefined ? undefined : { list, comparison };
}

/** Lists the numbers of the loops whose variables a term uses. */
export function loopsIn(term: Term): readonly number[] {
  const variables = termsWithin(term).filter((subterm) => subterm.kind === "element");
  return [...new Set(variables.map(({ loop }) => loop))];
}

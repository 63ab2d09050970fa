/**
 * A choice is a value that depends on a condition. This file builds choices, and decides which of their alternatives
 * remain under the guard of a later use.
 *
 * Accepted, because the guard of the access leaves only `m.id`:
 *
 *     const key = m.all ? "all" : m.id;
 *     if (!m.all) this.totals.delete(key);
 *
 * Refused, because both alternatives remain, and a partitioning by `m.id` cannot allow the key "all":
 *
 *     const key = m.all ? "all" : m.id;
 *     this.totals.delete(key);
 */
import type { Span } from "../../model/span.ts";
import type { Term } from "../../model/term.ts";
import { ALWAYS, assume, decide, holds, isLoopMarker, termOfConjunct, type Conjunct, type Guard } from "./guard.ts";
import type { Terms } from "./terms.ts";
import { ABSENT, ANY, FALSY, NULL, NULLISH, TRUTHY, union } from "./types.ts";
import {
  bitsOf,
  isPrimitive,
  type Choice,
  type Data,
  type StateLocation,
  type LocalReference,
  type Value,
  bitsOfKind,
  type LocalObject,
  type HeapObject,
} from "./values.ts";

export function samePath(a: readonly Term[], b: readonly Term[]): boolean {
  return a.length === b.length && a.every((key, i) => key === b[i]);
}

function sameLocation(a: StateLocation | undefined, b: StateLocation | undefined): boolean {
  if (a === undefined || b === undefined) return a === b;
  return a.after === b.after && samePath(a.path, b.path);
}

/**
 * Tests whether no code can tell two values apart. A pure term gives only the content of an object, or the id of a
 * node.
 */
function isOneValue(a: Data, b: Data): boolean {
  if (a.term !== b.term) return false;
  if (a.term.kind !== "pure" || isPrimitive(a) || isPrimitive(b)) return true;
  return (
    a.objects.length === b.objects.length &&
    a.objects.every((object) => b.objects.includes(object) && object.witnesses.comparedAt === undefined)
  );
}

/** Describes two alternatives with one term as one value, unless they are objects from different locations. */
function mergeAlternatives(yes: Data, no: Data): Data | undefined {
  const areObjects = !isPrimitive(yes) && !isPrimitive(no);
  if (areObjects && !sameLocation(yes.location, no.location)) return undefined;
  const location = isPrimitive(yes) ? no.location : yes.location;
  const isPresent = yes.isPresent === true && no.isPresent === true;
  return {
    kind: "data",
    term: yes.term,
    ...union(yes, no),
    ...(location && { location }),
    ...(isPresent && { isPresent }),
  };
}

/** Returns `test ? yes : no`. An alternative without any value is dropped. */
export function choose(terms: Terms, test: Term, ifTrue: Value, ifFalse: Value): Value {
  const { term: on, negated } = terms.positive(test);
  if (on.kind === "literal") return Boolean(on.value) !== negated ? ifTrue : ifFalse;
  const yes = given(terms, restrict(negated ? ifFalse : ifTrue, on, true), on, true);
  const no = given(terms, restrict(negated ? ifTrue : ifFalse, on, false), on, false);
  if (bitsOf(no) === 0 || yes === no) return yes;
  if (bitsOf(yes) === 0) return no;
  if (yes.kind === "local" && no.kind === "local" && yes.object === no.object) return yes;
  if (yes.kind === "data" && no.kind === "data" && isOneValue(yes, no)) {
    const merged = mergeAlternatives(yes, no);
    if (merged !== undefined) return merged;
  }
  const size = isPrimitive(yes) && isPrimitive(no) ? 0 : sizeOf(yes) + sizeOf(no);
  if (size >= LARGE_CHOICE) countVisit(terms);
  return { kind: "choice", on, yes, no, bits: bitsOf(yes) | bitsOf(no), size, identity: {} };
}

/** The number of alternatives from which a choice is too large to be treated as a tree. */
const LARGE_CHOICE = 16;

/** The number of times that an activation may build or refine a large choice. */
const MAX_VISITS = 2_000_000;

/**
 * Bounds the work within an instruction, which no count of instructions sees. In `Object.assign(row, row)`, each copied
 * property can double the size of a choice, and every walk that depends on the guard must take each path through it.
 *
 * @throws RangeError, like a stack overflow. It makes a handler opaque, and refuses a module or a constructor.
 */
function countVisit(terms: Terms): void {
  terms.visitsOfChoices += 1;
  if (terms.visitsOfChoices > MAX_VISITS) throw new RangeError("A value has too many alternatives.");
}

/** Returns `value` if all conjuncts hold, and `otherwise` if one fails. */
export function under(terms: Terms, conjuncts: readonly Conjunct[], value: Value, otherwise: Value): Value {
  // Nested choices repeat `otherwise` once for each conjunct, so a series of assignments would grow exponentially.
  if (conjuncts.length > 1 && sizeOf(otherwise) >= LARGE_CHOICE) {
    const all = conjuncts.map((conjunct) => termOfConjunct(terms, conjunct)).reduce((a, b) => terms.pure("&&", [a, b]));
    return choose(terms, all, value, otherwise);
  }
  const rests = [otherwise];
  for (const { term, negated } of conjuncts) rests.push(restrict(rests.at(-1) ?? otherwise, term, !negated));
  return conjuncts.reduceRight((inner, { term, negated }, i) => {
    const rest = rests[i] ?? otherwise;
    return negated ? choose(terms, term, rest, inner) : choose(terms, term, inner, rest);
  }, value);
}

function restrict(value: Value, on: Term, truth: boolean): Value {
  if (value.kind !== "choice" || value.on !== on) return value;
  return truth ? value.yes : value.no;
}

/** Narrows an alternative by the test that selects it. */
function given(terms: Terms, value: Value, on: Term, truth: boolean): Value {
  if (value.kind !== "data" || value.bits & ABSENT) return value;
  const implied = terms
    .implications(on)
    .find((implication) => implication.subject === value.term && implication.given === undefined);
  if (implied !== undefined) return narrow(value, truth ? implied.whenTrue : implied.whenFalse);
  return value.term === on ? narrow(value, truth ? TRUTHY : FALSY) : value;
}

function sizeOf(value: Value): number {
  return value.kind === "choice" ? Math.max(1, value.size) : 1;
}

/** Describes a primitive value by one term. */
export function flatten(terms: Terms, value: Data | Choice): Data {
  if (value.kind === "data") return value;
  const termOf = (side: Value): Term => (side.kind === "local" ? terms.literal(true) : flatten(terms, side).term);
  value.identity.flat ??= {
    kind: "data",
    term: terms.select(testOf(terms, value), termOf(value.yes), termOf(value.no)),
    bits: value.bits,
    objects: [],
  };
  return value.identity.flat;
}

/** Spells the default of a column that is never null as `??`, which is the form that senders can evaluate. */
function testOf(terms: Terms, { on, no }: Choice): Term {
  if (no.kind !== "data" || no.term.kind !== "payload" || no.bits & NULL) return on;
  const operands = [no.term, terms.literal(undefined)];
  return on === terms.pure("===", operands) ? terms.pure("==", operands) : on;
}

/**
 * The results for the large choices within one value, which share their parts. A walk of them as a tree would be
 * exponential.
 */
type Refinements = Map<Value, { readonly bits: number; readonly result: Value }>;

/** Removes the alternatives that a guard excludes, and those outside `bits`. */
export function refine(terms: Terms, guard: Guard, value: Value, bits = ANY, done?: Refinements): Value {
  if (value.kind !== "choice" || value.size < LARGE_CHOICE) return refineAfresh(terms, guard, value, bits, undefined);
  countVisit(terms);
  const known = done?.get(value);
  if (known?.bits === bits) return known.result;
  const result = refineAfresh(terms, guard, value, bits, done ?? new Map());
  done?.set(value, { bits, result });
  return result;
}

function refineAfresh(terms: Terms, guard: Guard, value: Value, bits: number, done: Refinements | undefined): Value {
  switch (value.kind) {
    case "data":
      return narrow(value, bits & (guard.facts.get(value.term) ?? ANY));
    case "local":
      return (bits & bitsOf(value)) === 0
        ? { kind: "data", term: terms.literal(undefined), bits: 0, objects: [] }
        : value;
    case "choice": {
      const taken = decide(terms, guard, value.on);
      if (taken !== undefined) return at(value, refine(terms, guard, taken ? value.yes : value.no, bits, done));
      if (value.size === 0) {
        const { flat } = value.identity;
        const known = bits & ((flat && guard.facts.get(flat.term)) ?? ANY);
        return (value.bits & ~known) === 0 ? value : narrow(flatten(terms, value), known);
      }
      const known = bits & (guard.facts.get(value.identity) ?? ANY);
      const [yes, no] = [refine(terms, guard, value.yes, known, done), refine(terms, guard, value.no, known, done)];
      if (yes === value.yes && no === value.no) return value;
      const rest = choose(terms, value.on, yes, no);
      return at(value, withIdentityOf(value, rest, [yes, no]));
    }
  }
}

/** The number of tests that {@link withoutUnreachableNullish} follows. A choice may have exponentially many paths. */
const MAX_TESTS = 32;

/**
 * Removes null and undefined from a choice if no path through it leads to one. Unlike {@link refine}, this assumes the
 * tests along each path:
 *
 *     let entry = this.entries.get(m.id);
 *     if (!entry || entry.n < m.n) entry = { n: m.n }; // the old value remains only if `entry` is truthy
 */
export function withoutUnreachableNullish(terms: Terms, guard: Guard, value: Value, span: Span): Value {
  if (value.kind !== "choice" || (value.bits & NULLISH) === 0) return value;
  let tests = 0;
  const mayBeNullish = (alternative: Value, known: Guard, path: Guard): boolean => {
    const rest = refine(terms, known, alternative);
    if ((bitsOf(rest) & NULLISH) === 0) return false;
    if (rest.kind !== "choice" || ++tests > MAX_TESTS) return true;
    return [false, true].some((negated) => {
      const test = { term: rest.on, negated, span };
      const longer = assume(terms, path, test);
      // After `if (!entry) { if (m.n < 0) return; entry = … }`, the guard excludes the path that has returned.
      if (guard.conjuncts.some((conjunct) => !isLoopMarker(conjunct) && holds(terms, longer, conjunct) === false))
        return false;
      return mayBeNullish(negated ? rest.no : rest.yes, assume(terms, known, test), longer);
    });
  };
  if (mayBeNullish(value, guard, ALWAYS)) return value;
  if (value.size > 0) return refine(terms, guard, value, ANY & ~NULLISH);
  // Refining would flatten the choice, which a later guard could then not decide.
  return { ...value, bits: value.bits & ~NULLISH, identity: { flat: narrow(flatten(terms, value), ANY & ~NULLISH) } };
}

/** Lets the facts about a choice hold for one that was rebuilt from its sides, unless that is just one of them. */
export function withIdentityOf({ identity }: Choice, rebuilt: Value, sides: readonly Value[]): Value {
  const isNewChoice = rebuilt.kind === "choice" && rebuilt.size > 0 && !sides.includes(rebuilt);
  return isNewChoice ? { ...rebuilt, identity } : rebuilt;
}

/** Gives `value` the site of `original`. */
export function at({ site }: Pick<Value, "site">, value: Value): Value {
  return site === undefined || isPrimitive(value) ? value : { ...value, site };
}

function narrow(value: Data, bits: number): Data {
  if ((bitsOf(value) & ~bits) === 0) return value;
  return {
    ...value,
    bits: value.bits & bits,
    objects: value.objects.filter(({ kind }) => (bitsOfKind(kind) & bits) !== 0),
  };
}

/** Lists the alternatives of a value. Primitive alternatives are flattened. */
export function leavesOf(terms: Terms, value: Value): readonly (Data | LocalReference)[] {
  if (value.kind !== "choice") return [value];
  const leaves = new Set<Data | LocalReference>();
  const all = new Set<Value>([value]);
  for (const alternative of all) {
    if (alternative.kind !== "choice") leaves.add(alternative);
    else if (alternative.size === 0) leaves.add(flatten(terms, alternative));
    else all.add(alternative.yes).add(alternative.no);
  }
  return [...leaves];
}

/** Replaces each alternative of a value. */
export function mapLeaves(
  terms: Terms,
  value: Value,
  map: (leaf: Data | LocalReference) => Value,
  mapTest = (on: Term) => on,
): Value {
  if (value.kind !== "choice") return map(value);
  if (value.size === 0) return map(flatten(terms, value));
  return choose(
    terms,
    mapTest(value.on),
    mapLeaves(terms, value.yes, map, mapTest),
    mapLeaves(terms, value.no, map, mapTest),
  );
}

/** Lists the objects that a value may be, whether local or in the heap. */
export function referentsOf(terms: Terms, value: Value): readonly (LocalObject | HeapObject)[] {
  return leavesOf(terms, value).flatMap<LocalObject | HeapObject>((leaf) =>
    leaf.kind === "local" ? leaf.object : leaf.objects,
  );
}

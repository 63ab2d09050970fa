/**
 * Decides which members of a declared union a value may be, given the tests of its discriminants. In the examples, a
 * `Command` is `{ op: "set"; key: string } | { op: "noop" }`.
 *
 * This cannot throw, because the test leaves only the member that has a `key`:
 *
 *     if (command.op === "set") this.totals.set(m.id, command.key.length);
 *
 * This may throw, because both members remain, whatever the cast says:
 *
 *     this.totals.set(m.id, (command as any).key.length);
 */
import type { Term } from "../../model/term.ts";
import { isWritten, type HeapObject } from "../domain/heap.ts";
import type { Data } from "../domain/values.ts";
import type { Activation } from "./activation.ts";

/** The loads of each discriminant, by the term of its record. Each read of the state has a term of its own. */
const loads = new WeakMap<Term, Map<string, Set<Term>>>();

export function noteDiscriminant({ term, objects }: Data, name: string, loaded: Term): void {
  // Any other term, such as a literal, may stand for the discriminant only under the current guard.
  const areUnique = [term, loaded].every(({ kind }) => kind === "read" || kind === "opaque");
  if (!areUnique || !objects.some(({ tags }) => tags?.has(name))) return;
  const known = loads.get(term) ?? new Map<string, Set<Term>>();
  loads.set(term, known.set(name, (known.get(name) ?? new Set()).add(loaded)));
}

/** Returns the value of a further discriminant, if the variant for which the handler is specialised has only one. */
export function tagOfVariant(
  { variant, terms }: Activation,
  { term, objects }: Data,
  name: string,
): string | number | undefined {
  if (variant === undefined || term !== terms.payload(variant.path.slice(0, -1))) return undefined;
  if (objects.some((object) => isWritten(object, name))) return undefined;
  const [only, ...others] = new Set(objects.map(({ tags }) => tags?.get(name)).flat());
  return others.length === 0 && typeof only !== "boolean" ? only : undefined;
}

/** Excludes the variants whose discriminants contradict the guard. */
export function variantsOf(run: Activation, { term, objects }: Data): readonly HeapObject[] {
  if (objects.length < 2) return objects;
  const { terms } = run;
  const loadsOf = (name: string): readonly Term[] => [terms.project(term, name), ...(loads.get(term)?.get(name) ?? [])];
  const is = (name: string, value: Tag): boolean | undefined =>
    loadsOf(name)
      .map((tag) => decideTag(run, tag, value))
      .find((truth) => truth !== undefined);
  const all = objects.flatMap(({ tags }) => [...(tags ?? [])]);
  const isKnownToDiffer = (name: string, own: readonly Tag[]): boolean => {
    const candidates = all.flatMap(([other, values]) => (other === name ? values : []));
    return candidates.some((value) => typeof value !== "boolean" && !own.includes(value) && is(name, value) === true);
  };
  const isPossible = ([name, own]: readonly [string, readonly Tag[]]): boolean =>
    own.some((value) => is(name, value) !== false) && !isKnownToDiffer(name, own);
  // The discriminants of an object that some code changes may have any value.
  return objects.filter(({ tags, written }) => written.size > 0 || [...(tags ?? [])].every(isPossible));
}

type Tag = string | number | boolean;

/** Returns whether a discriminant has a value, if the guard decides that. A boolean may also be tested as it is. */
function decideTag(run: Activation, tag: Term, value: Tag): boolean | undefined {
  const isEqual = run.decide(run.terms.pure("===", [tag, run.terms.literal(value)]));
  if (isEqual !== undefined || typeof value !== "boolean") return isEqual;
  const truth = run.decide(tag);
  return truth === undefined ? undefined : truth === value;
}

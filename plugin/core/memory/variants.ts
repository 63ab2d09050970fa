/** Narrows a value of a declared union to the members that the tests of its discriminants allow. */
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
  const is = (name: string, value: string | number | boolean): boolean | undefined =>
    [terms.project(term, name), ...(loads.get(term)?.get(name) ?? [])]
      .map(
        (tag) =>
          run.decide(terms.pure("===", [tag, terms.literal(value)])) ??
          (typeof value === "boolean" ? mapDefined(run.decide(tag), (truth) => truth === value) : undefined),
      )
      .find((truth) => truth !== undefined);
  const all = objects.flatMap(({ tags }) => [...(tags ?? [])]);
  return objects.filter(
    ({ tags, written }) =>
      written.size > 0 ||
      [...(tags ?? [])].every(
        ([name, values]) =>
          values.some((value) => is(name, value) !== false) &&
          !all.some(
            ([other, theirs]) =>
              other === name &&
              theirs.some((value) => typeof value !== "boolean" && !values.includes(value) && is(name, value) === true),
          ),
      ),
  );
}

function mapDefined<T, U>(value: T | undefined, map: (value: T) => U): U | undefined {
  return value === undefined ? undefined : map(value);
}

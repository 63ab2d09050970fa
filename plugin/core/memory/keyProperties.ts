/**
 * A **key property** of a map is a property that every entry has, and that equals the entry's key, as `id` does in a repository
 * whose `save(entity)` calls `set(entity.id, entity)`. A key that is read from such a property is the key of that entry.
 *
 * The proof is an induction over the stores. Each store keeps only the key properties that its value is known to have, and may
 * assume them for the entries that it has read. A property that any code changes is none, so an object keeps its key when it
 * leaves the map. The equality is that of maps, which ignores the sign of zero, so it applies only to keys.
 */
import { writtenKey, type Term } from "../../model/term.ts";
import { flatten } from "../domain/choices.ts";
import { isWritten, keyPropertiesOf, type HeapObject } from "../domain/heap.ts";
import { NULLISH, type Type } from "../domain/types.ts";
import { isPrimitive, type Data, type Value } from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import { lookup } from "./locals.ts";

/** Replaces a primitive key that is a key property of an entry by the key of that entry. */
export function canonicalKey(run: Activation, key: Data): Data {
  // Only a property that is present proves that its entry was.
  const term = (key.bits & NULLISH) === 0 ? canonicalTerm(run, key.term) : key.term;
  return term === key.term ? key : run.data(term, key);
}

function canonicalTerm(run: Activation, term: Term): Term {
  if (term.kind === "read") return keyAt(run, pathOf(run, term)) ?? term;
  const [first, yes, no] = term.kind === "pure" ? term.args : [];
  if (term.kind !== "pure" || first === undefined) return term;
  if (term.name === "?:" && yes !== undefined && no !== undefined) {
    const common = canonicalTerm(run, yes);
    return common === canonicalTerm(run, no) ? common : term;
  }
  // A spread describes the properties of its copy as projections of the entry.
  const name = term.name.slice(1);
  const isProjection = first.kind === "read" && term === run.terms.project(first, name);
  return (isProjection ? keyAt(run, [...pathOf(run, first), run.terms.literal(name)]) : undefined) ?? term;
}

function pathOf({ terms }: Activation, { cell }: Extract<Term, { readonly kind: "read" }>): readonly Term[] {
  return cell.aspect === "value" ? [terms.literal(cell.field), ...cell.keys] : [];
}

/** Returns the key of the entry, if a path ends with an entry of a map and one of its key properties. */
function keyAt({ heap, instance: { root } }: Activation, path: readonly Term[]): Term | undefined {
  const [field, ...keys] = path.map(writtenKey);
  const name = keys.at(-1);
  if (root === undefined || field === undefined || name === undefined || keys.length < 2) return undefined;
  // The name of a helper's field is its path.
  const steps = [...(root.properties.has(field) ? [field] : field.split(".")), ...keys.slice(0, -2)];
  const maps = steps.reduce<readonly HeapObject[]>(
    (objects, step) => [
      ...new Set(objects.flatMap((one) => heap.lookup(one, one.kind === "record" ? step : undefined).objects)),
    ],
    [root],
  );
  return maps.length > 0 && maps.every((map) => isKeyProperty(map, name)) ? path.at(-2) : undefined;
}

export function isKeyProperty(map: HeapObject, name: string): boolean {
  const isFixed = (entry: HeapObject): boolean =>
    entry.kind === "record" && entry.escape === undefined && !isWritten(entry, name);
  const names = map.kind === "map" && map.prototype === "Map" && map.escape === undefined ? keyPropertiesOf(map) : [];
  return (names === "all" || names.includes(name)) && map.elements.objects.every(isFixed);
}

/** Lists the key properties that a map keeps when it stores `value`, which has the type `type`. */
export function keyPropertiesAfter(
  run: Activation,
  map: HeapObject,
  key: Data,
  value: Value,
  type: Type,
): readonly string[] {
  const before = keyPropertiesOf(map);
  const candidates = before === "all" ? [...(type.objects[0]?.properties.keys() ?? [])] : before;
  // The heap forgets the writes of the initialisation, which may have changed the property.
  return run.phase === "handler" && isPrimitive(key)
    ? candidates.filter((name) => holdsKey(run, value, name, key.term))
    : [];
}

function holdsKey(run: Activation, given: Value, name: string, key: Term): boolean {
  const value = run.refine(given);
  if (isPrimitive(value)) return false;
  switch (value.kind) {
    case "choice":
      return [value.yes, value.no].every((side, i) =>
        run.supposing(value.on, i === 1, () => holdsKey(run, side, name, key)),
      );
    case "data":
      return value.place === undefined
        ? value.term.kind === "payload" && run.terms.project(value.term, name) === key
        : keyAt(run, [...value.place.path, run.terms.literal(name)]) === key;
    case "local": {
      const { value: own, isExact } = lookup(run, value.object, run.constant(name), () => run.undefined);
      return (
        isExact && own.kind !== "local" && isPrimitive(own) && canonicalKey(run, flatten(run.terms, own)).term === key
      );
    }
  }
}

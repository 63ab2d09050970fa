/**
 * Decides whether one object may occur twice within some values. Neither a term nor a decoded copy shows that, although
 * code can tell it with `===`. In the examples, `same` is a `pure` function whose code is not analysed.
 *
 * This call has an exact term, because its arguments are distinct objects:
 *
 *     same([m.id], [m.id]);
 *
 * The result of this one is an opaque term, because the call has equal terms as arguments, but may give another result:
 *
 *     const ids = [m.id];
 *     same(ids, ids);
 */
import { leavesOf } from "../domain/choices.ts";
import { coinciding, isAsReceived, isNode, reachable, type HeapObject } from "../domain/heap.ts";
import { isWithin, type Iteration } from "../domain/terms.ts";
import { loopsOf, type Data, type LocalObject, type Value } from "../domain/values.ts";
import type { Activation } from "./activation.ts";
import { resolve } from "./locals.ts";
import { partsOf } from "./observe.ts";

/** Tests whether one object may occur twice in or among some values. */
export function mayHoldAliases(run: Activation, values: readonly Value[]): boolean {
  const seen = new Set<LocalObject | HeapObject>();
  const recurs = (object: LocalObject | HeapObject): boolean => seen.size === seen.add(object).size;
  const inData = ({ objects: all, term }: Data, loops: readonly Iteration[]): boolean => {
    const objects = all.filter((object) => !isNode(object));
    if (objects.length === 0) return false;
    if (loops.some(({ element }) => element !== term) || [...reachable(objects)].some(recurs)) return true;
    // The codec decodes trees.
    if ([...reachable(objects)].every(isAsReceived) && loops.every(isOverPayload)) return false;
    const parts = objects.flatMap(({ elements, keys, properties }) => [elements, keys, ...properties.values()]);
    const inner = loops.length > 0 ? objects : parts.flatMap((type) => type.objects);
    return [...reachable(inner)].some(
      ({ flags }) => flags.has("shared") || flags.has("describedTwice") || flags.has("alteredByCodec"),
    );
  };
  const inLocal = (object: LocalObject, loops: readonly Iteration[]): boolean =>
    recurs(object) ||
    loops.some((loop) => !isWithin(object.scope, loop)) ||
    object.log.some((entry) => {
      const keys = entry.kind === "put" ? [entry.key] : [];
      return [...partsOf(run, entry), ...keys].some((part) => visit(part, [...loops, ...loopsOf(entry)]));
    });
  const visit = (value: Value, loops: readonly Iteration[]): boolean =>
    leavesOf(run.terms, resolve(run, value)).some((leaf) =>
      leaf.kind === "data" ? inData(leaf, loops) : inLocal(leaf.object, loops),
    );
  if (values.some((value) => visit(value, []))) return true;
  return coinciding([...seen].filter((object) => "flags" in object)).length > 0;
}

function isOverPayload({ element }: Iteration): boolean {
  return element?.of.kind === "payload";
}

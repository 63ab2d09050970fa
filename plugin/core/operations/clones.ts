/**
 * Describes the result of `structuredClone`, and decides which terms and which aliases of the original it keeps.
 *
 * The key is kept, because a primitive property of the clone equals that of the original:
 *
 *     @On() put(m: { id: string }) { const copy = structuredClone(m); this.totals.set(copy.id, 1); }
 *
 * The key is lost, because a nested object is known only as a part of the whole clone:
 *
 *     @On() put(m: { job: { id: string } }) { const copy = structuredClone(m); this.totals.set(copy.job.id, 1); }
 */
import type { Term } from "../../model/term.ts";
import {
  assumeClosed,
  coinciding,
  isComputed,
  isIsolated,
  isRepeated,
  isWritten,
  reachable,
  type HeapObject,
} from "../domain/heap.ts";
import { ABSENT, primitive, union, type Type } from "../domain/types.ts";
import { isPrimitive, type Value } from "../domain/values.ts";
import { PRIVATE_MEMBER } from "../ir/ir.ts";
import type { Activation } from "../memory/activation.ts";
import { summarise } from "../memory/publish.ts";
import { isCopy } from "./comparedCopies.ts";
import { define } from "./assignments.ts";
import { spread } from "./copies.ts";
import { allocate } from "./objects.ts";
import { load } from "./properties.ts";

/** Says whether the cloned value may have several paths to one object, and whether it may contain itself. */
interface Sharing {
  readonly hasAliases: boolean;
  readonly mayBeCyclic: boolean;
}

/**
 * Returns the clone of a value. If no part of a record refers back to it, its clone equals
 * `{ ...clone, id: original.id }` for any primitive `id` that it owns and enumerates. That form keeps the terms of
 * those properties, so a key passes through the clone.
 *
 * @param term The term of the whole clone.
 */
export function clone(run: Activation, original: Value, term: Term, sharing: Sharing): Value {
  const type = summarise(run, original);
  const whole = run.data(term, cloneOf(run, type, sharing));
  const names = sharing.mayBeCyclic ? [] : ownPrimitives(type);
  if (names.length === 0 || isOnCycle(whole)) return whole;
  const copy = allocate(run, "record", "clone");
  spread(run, copy, whole, []);
  for (const name of names.map((text) => run.constant(text))) {
    const value = load(run, original, name);
    if (isPrimitive(value)) define(run, copy, name, value);
  }
  return copy;
}

/** Lists the properties that are primitives in every one of some ordinary records. */
function ownPrimitives({ bits, objects }: Type): readonly string[] {
  const isOrdinary = ({ kind, prototype, flags, escape }: HeapObject): boolean => {
    const isKnownRecord = kind === "record" && prototype === "Object" && escape === undefined;
    return isKnownRecord && !flags.has("nonEnumerable") && !flags.has("alteredByCodec");
  };
  const isPrimitiveIn = (name: string, { properties }: HeapObject): boolean => {
    const type = properties.get(name);
    return type?.objects.length === 0 && (type.bits & ABSENT) === 0;
  };
  const names = bits === 0 && objects.every(isOrdinary) ? [...(objects[0]?.properties.keys() ?? [])] : [];
  return names.filter((name) => objects.every((object) => isPrimitiveIn(name, object)));
}

function isOnCycle({ objects }: Type): boolean {
  const parts = objects.flatMap(({ elements, properties }) => [elements, ...properties.values()]);
  const inner = reachable(parts.flatMap((part) => part.objects));
  return objects.some((object) => inner.has(object));
}

/**
 * Tests whether no validation limits the depth of an object. An object that a handler builds or changes may hold a
 * clone of its predecessor, as in `{ previous: structuredClone(entry) }`, and so gain a level in each activation.
 */
function mayGrow(object: HeapObject): boolean {
  const { origin } = object.original ?? object;
  const isFromHandler = origin === "handler" || isWritten(object);
  return isFromHandler || isRepeated(object) || isComputed(object);
}

/** Describes the result of `structuredClone`, which has the shape of its argument but none of its classes. */
function cloneOf(run: Activation, type: Type, { hasAliases, mayBeCyclic }: Sharing): Type {
  const { heap } = run;
  const copyOf = (object: HeapObject): HeapObject => {
    const original = object.original ?? object;
    return run.site(object.kind, `clone of ${String(original.id)}`, (copy) => {
      copy.original = original;
      if (original.witnesses.untypedAt !== undefined) copy.witnesses.untypedAt = original.witnesses.untypedAt;
      // The clone of a `Buffer` is a `Uint8Array`.
      if (object.kind === "instance" || (object.kind === "bytes" && object.prototype !== "Buffer"))
        Object.assign(copy, { prototype: object.prototype, elements: object.elements });
      for (const [name, { bits }] of object.properties) copy.properties.set(name, primitive(bits));
      // A clone keeps the aliases and the cycles of its original.
      copy.flags.add("shared").add("cloned");
    });
  };
  const copied = ({ bits, objects }: Type): Type => {
    const known = { bits, objects: [...new Set(objects.filter((object) => !isIsolated(object)).map(copyOf))] };
    return objects.some(isIsolated) ? union(known, cloneOfEntry(run)) : known;
  };
  const repeated = hasAliases ? repeatedIn(type) : new Set<HeapObject>();
  for (const object of [...reachable(type.objects)].filter((part) => !isIsolated(part))) {
    const copy = copyOf(object);
    assumeClosed(object);
    if (mayBeCyclic) heap.flag(copy, "cyclic");
    if (isCopy(object)) heap.flag(copy, "clonedCopy");
    if (mayGrow(object)) heap.flag(copy, "unboundedDepth");
    if (repeated.has(object)) (object.clones ??= new Map()).set(copy, run.span);
    // The clones of two views share their memory too.
    const viewedAt = repeated.has(object) ? (object.witnesses.viewedAt ?? run.viewed.get(object)) : undefined;
    if (viewedAt !== undefined) run.viewed.set(copy, viewedAt);
    for (const name of new Set([...object.properties.keys(), ...copy.properties.keys()])) {
      heap.add(copy, name, copied(object.properties.get(name) ?? primitive(ABSENT)));
      // A clone lacks the private members.
      if (name.includes(PRIVATE_MEMBER)) heap.add(copy, name, primitive(ABSENT));
    }
    heap.add(copy, undefined, copied(object.elements));
    heap.addKeys(copy, copied(object.keys));
    for (const flag of ["open", "openPureResult", "alteredByCodec", "untyped", "hasNamedProperties"] as const)
      if (object.flags.has(flag)) heap.flag(copy, flag);
  }
  return copied(type);
}

/** The clone of an isolated entry's result is any data, and belongs to the role. */
function cloneOfEntry(run: Activation): Type {
  const type = run.heap.anyData(`clone ${String(run.site("record", "entry clone").id)}`, "handler");
  for (const object of type.objects)
    for (const flag of ["shared", "cloned", "cyclic", "unboundedDepth"] as const) run.heap.flag(object, flag);
  return type;
}

/**
 * Finds the objects to which one value may have several paths: the elements of collections, and the values of two
 * properties.
 */
function repeatedIn(type: Type): ReadonlySet<HeapObject> {
  const all = [...reachable(type.objects)];
  const held = [type, ...all.flatMap(({ properties }) => [...properties.values()])].flatMap(({ objects }) => objects);
  const seen = new Set<HeapObject>();
  const heldTwice: HeapObject[] = [];
  for (const object of held) {
    if (seen.has(object)) heldTwice.push(object);
    seen.add(object);
  }
  return reachable([
    ...heldTwice,
    ...coinciding(all),
    ...all.flatMap(({ elements, keys }) => [...elements.objects, ...keys.objects]),
  ]);
}

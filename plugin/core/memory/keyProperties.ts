/**
 * Decides which properties are **key properties** of a map: every entry has them, and they equal the entry's key. A key
 * that is read from such a property is the key of that entry.
 *
 * Accepted, because every store puts the key into `id`, so `user.id` is `m.id`:
 *
 *     @On() save(m: { id: string; name: string }) { this.users.set(m.id, { id: m.id }); }
 *     @On() visit(m: { id: string }) {
 *       const user = this.users.get(m.id);
 *       if (user) this.totals.set(user.id, 1);
 *     }
 *
 * `visit` is refused with this store, because `user.id` may then be the key of another partition:
 *
 *     @On() save(m: { id: string; name: string }) { this.users.set(m.id, { id: m.name }); }
 *
 * The proof is an induction over the stores. Each store keeps only the key properties that its value is known to have,
 * and may assume them for the entries that it has read. A property that any code changes is none, so an object keeps
 * its key when it leaves the map. The equality is that of maps, which ignores the sign of zero, so it applies only to
 * keys.
 *
 * The entries of a constructor's argument and of the log are the base of that induction. The analysis assumes for them
 * the key properties that the handlers establish, and a rewritten system checks those on which it has relied before it
 * starts.
 */
import { propertyName } from "../../model/operator.ts";
import { termsWithin, writtenKey, type Term } from "../../model/term.ts";
import { flatten } from "../domain/choices.ts";
import { isWritten, keyPropertiesOf, type Heap, type HeapObject, type Name } from "../domain/heap.ts";
import { NULLISH, type Type } from "../domain/types.ts";
import {
  isPrimitive,
  type Data,
  type StateLocation,
  type LocalReference,
  type Value,
  type AssumedKeys,
} from "../domain/values.ts";
import type { Activation, Instance } from "./activation.ts";
import { lookup } from "./locals.ts";
import { fieldOf, isDurable } from "./state.ts";

/** Decides whether a proof may rely on a key property that is only assumed for the initial entries of a map. */
type Trust = (assumed: AssumedKeys, name: string) => boolean;

/** A key property that the runtime must check, because a proof has relied on it. */
interface Assumption {
  readonly assumed: AssumedKeys;
  readonly name: string;
}

/** Adds no assumption. */
export const ifAssumed: Trust = ({ used }, name) => used.has(name);

/** Runs a proof, and lists the assumptions that it has consulted. It changes nothing, so the caller records them. */
function prove<T>(mayAssume: Trust, proof: (trust: Trust) => T): { result: T; assumptions: readonly Assumption[] } {
  const assumptions: Assumption[] = [];
  const result = proof((assumed, name) => {
    if (!mayAssume(assumed, name)) return false;
    assumptions.push({ assumed, name });
    return true;
  });
  return { result, assumptions };
}

function recordAssumptions({ heap }: Activation, assumptions: readonly Assumption[]): void {
  for (const { assumed, name } of assumptions) {
    if (!assumed.used.has(name)) heap.version += 1;
    assumed.used.add(name);
  }
}

/** Replaces a primitive key that is a key property of an entry by the key of that entry, and records its assumptions. */
export function canonicalKey(run: Activation, key: Data, mayAssume: Trust = () => true): Data {
  const { result, assumptions } = prove(mayAssume, (trust) => keyBehind(run, key, trust));
  recordAssumptions(run, assumptions);
  return result;
}

function keyBehind(run: Activation, key: Data, trust: Trust): Data {
  // Only a property that is present proves that its entry was.
  const term = (key.bits & NULLISH) === 0 ? canonicalTerm(run, key.term, trust) : key.term;
  return term === key.term ? key : run.data(term, key);
}

/** Relies on the key properties of durable maps that a comparator reads, because they show that no two entries tie. */
export function relyOnKeyProperties(run: Activation, comparison: Term): void {
  // Partitions can list an injected map only if it starts empty, so its given entries need no check.
  const isOfDurableMap: Trust = ({ field }) => isDurable(run, field);
  for (const term of termsWithin(comparison, (part) => (part.kind === "pure" ? part.args : []))) {
    const { assumptions } = prove(isOfDurableMap, (trust) => canonicalTerm(run, term, trust));
    recordAssumptions(run, assumptions);
  }
}

function canonicalTerm(run: Activation, term: Term, trust: Trust): Term {
  if (term.kind === "read") return keyAt(run, pathOf(run, term), trust) ?? term;
  const [first, yes, no] = term.kind === "pure" ? term.args : [];
  if (term.kind !== "pure" || first === undefined) return term;
  if (term.op === "?:" && yes !== undefined && no !== undefined) {
    const common = canonicalTerm(run, yes, trust);
    return common === canonicalTerm(run, no, trust) ? common : term;
  }
  // A spread describes the properties of its copy as projections of the entry.
  const name = propertyName(term.op);
  if (name === undefined) return term;
  const isProjection = first.kind === "read" && term === run.terms.project(first, name);
  return (isProjection ? keyAt(run, [...pathOf(run, first), run.terms.literal(name)], trust) : undefined) ?? term;
}

function pathOf({ terms }: Activation, { cell }: Extract<Term, { readonly kind: "read" }>): readonly Term[] {
  return cell.aspect === "value" ? [terms.literal(cell.field), ...cell.keys] : [];
}

/** Returns the key of the entry, if a path ends with an entry of a map and one of its key properties. */
function keyAt({ heap, instance: { root } }: Activation, path: readonly Term[], trust: Trust): Term | undefined {
  const [field, ...keys] = path.map(writtenKey);
  const name = keys.at(-1);
  if (root === undefined || field === undefined) return undefined;
  if (name === undefined || keys.length < 2) return undefined;
  const maps = objectsAt(heap, root, field, keys.slice(0, -2));
  return maps.length > 0 && maps.every((map) => isKeyProperty(map, name, trust)) ? path.at(-2) : undefined;
}

function objectsAt(heap: Heap, root: HeapObject, field: string, keys: readonly Name[] = []): readonly HeapObject[] {
  // The name of a helper's field is its path.
  const steps = [...(root.properties.has(field) ? [field] : field.split(".")), ...keys];
  return steps.reduce<readonly HeapObject[]>(
    (objects, step) => [
      ...new Set(objects.flatMap((holder) => heap.lookup(holder, holder.kind === "record" ? step : undefined).objects)),
    ],
    [root],
  );
}

export function isKeyProperty(map: HeapObject, name: string, trust = ifAssumed): boolean {
  const isFixed = (entry: HeapObject): boolean =>
    entry.kind === "record" && entry.escape === undefined && !isWritten(entry, name);
  const names = map.kind === "map" && map.prototype === "Map" && map.escape === undefined ? keyPropertiesOf(map) : [];
  const wasStoredWithKey = names === "all" || names.includes(name);
  if (!wasStoredWithKey || !map.elements.objects.every(isFixed)) return false;
  return map.assumedKeys === undefined || trust(map.assumedKeys, name);
}

/**
 * Assumes all key properties for the maps in some fields. `addRestored` gives the durable ones their entries. Each map
 * must have a single path, by which the runtime finds it, and the constructor must not have filled it.
 */
export function assumeKeyProperties(fields: ReadonlyMap<string, Type>, addRestored: () => void): readonly HeapObject[] {
  const maps = [...fields].flatMap(([field, { objects }]) =>
    objects
      .filter(({ kind, origin, flags }) => kind === "map" && origin === "constructor" && !flags.has("shared"))
      .filter((map) => (map.flags.has("injected") ? map.keyProperties === undefined : keyPropertiesOf(map) === "all"))
      .map((map) => ({ field, map })),
  );
  addRestored();
  return maps
    .filter(({ map }) => keyPropertiesOf(map) !== "all")
    .map(({ field, map }) =>
      Object.assign(map, { keyProperties: "all", assumedKeys: { field, established: new Map(), used: new Set() } }),
    );
}

/**
 * Drops the assumptions that no store has established, and returns true if there were any. The runtime checks whichever
 * map a restart finds in the field, so every map that a handler may put there must have the property too.
 */
export function dropUnestablished(heap: Heap, { root, isOpaque }: Instance, maps: readonly HeapObject[]): boolean {
  const { version } = heap;
  for (const map of maps) {
    if (map.assumedKeys === undefined || root === undefined) continue;
    const { field, established, used } = map.assumedKeys;
    const isKept = (name: string): boolean =>
      isOpaque !== true &&
      (!used.has(name) || objectsAt(heap, root, field).every((alternative) => isKeyProperty(alternative, name)));
    const names = [...established].flatMap(([name, at]) => (at === version && isKept(name) ? [name] : []));
    heap.restrictKeyProperties(map, names);
  }
  return heap.version !== version;
}

/** Lists the assumptions that the runtime must check, by field. */
export function assumedKeyProperties(
  maps: readonly HeapObject[],
): { readonly [field: string]: readonly string[] } | undefined {
  const found = new Map<string, readonly string[]>();
  for (const map of maps) {
    const { field = "", used = [] } = map.assumedKeys ?? {};
    const names = [...used].filter((name) => isKeyProperty(map, name));
    if (names.length > 0) found.set(field, [...new Set([...(found.get(field) ?? []), ...names])]);
  }
  return found.size === 0 ? undefined : Object.fromEntries(found);
}

/** Lists the key properties that a map keeps when it stores `value`, which has the type `type`. */
export function keyPropertiesAfter(
  run: Activation,
  map: HeapObject,
  key: Data,
  value: Value,
  type: Type,
  location: StateLocation | undefined,
): readonly string[] {
  // A map that only this field holds keeps an assumed property of its own entries, whichever alternative of the field
  // it is.
  const isOnlyThere = location?.path.length === 1 && map.origin === "constructor" && !map.flags.has("shared");
  const target = { map, field: isOnlyThere ? fieldOf(location) : undefined };
  const before = keyPropertiesOf(map);
  const candidates = before === "all" ? [...(type.objects[0]?.properties.keys() ?? [])] : before;
  // The heap forgets the writes of the initialisation, which may have changed the property.
  return run.phase === "handler" && isPrimitive(key)
    ? candidates.filter((name) => holdsKey(run, target, value, name, key.term))
    : [];
}

interface Target {
  readonly map: HeapObject;
  readonly field: string | undefined;
}

/** Tests whether a stored value has `key` in a property. Records what that assumes, and what it establishes. */
function holdsKey(run: Activation, target: Target, given: Value, name: string, key: Term): boolean {
  const value = run.refine(given);
  if (isPrimitive(value)) return false;
  if (value.kind === "choice")
    return [value.yes, value.no].every((side, i) =>
      run.supposing(value.on, i === 1, () => holdsKey(run, target, side, name, key)),
    );
  // That a property survives a store matters only if something else relies on it, so that assumption is not recorded.
  const isOwn: Trust = (assumed, other) => assumed.field === target.field && other === name;
  const holdsAssuming = (mayAssume: Trust): boolean => {
    const { result, assumptions } = prove(mayAssume, (trust) => hasKey(run, value, name, key, trust));
    const others = assumptions.filter((assumption) => !isOwn(assumption.assumed, assumption.name));
    recordAssumptions(run, others);
    return result;
  };
  const establish = (): void => void target.map.assumedKeys?.established.set(name, run.heap.version);
  if (holdsAssuming((assumed, other) => !isOwn(assumed, other))) {
    establish();
    return true;
  }
  const survives = target.field !== undefined && holdsAssuming(() => true);
  if (!survives) return false;
  // The copy in `{ ...(entry ?? fresh) }` establishes the property in one of its cases.
  if (value.kind === "local" && casesOf(propertyOf(run, value, name)?.term).includes(key)) establish();
  return true;
}

function casesOf(term: Term | undefined): readonly (Term | undefined)[] {
  return term?.kind === "pure" && term.op === "?:" ? term.args.slice(1).flatMap(casesOf) : [term];
}

/** Returns a property of a local object, if it is a primitive with an exact term. */
function propertyOf(run: Activation, { object }: LocalReference, name: string): Data | undefined {
  const { value, isExact } = lookup(run, object, run.constant(name), () => run.undefined);
  return isExact && value.kind !== "local" && isPrimitive(value) ? flatten(run.terms, value) : undefined;
}

function hasKey(
  run: Activation,
  value: Exclude<Value, { kind: "choice" }>,
  name: string,
  key: Term,
  trust: Trust,
): boolean {
  switch (value.kind) {
    case "data":
      return value.location === undefined
        ? value.term.kind === "payload" && run.terms.project(value.term, name) === key
        : keyAt(run, [...value.location.path, run.terms.literal(name)], trust) === key;
    case "local": {
      const own = propertyOf(run, value, name);
      return own !== undefined && keyBehind(run, own, trust).term === key;
    }
  }
}

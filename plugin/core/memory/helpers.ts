/**
 * Decides which objects are **helpers**: instances that the constructor has created once, and that stay at one path
 * from `this`. The properties of a helper count as fields of the role, so each is state or configuration on its own.
 *
 * A plan can move `order` to another component, because `store.users` and `store.orders` are two fields:
 *
 *     private store = new Store();
 *     @On() join(m: { id: string }) { this.store.users.add(m.id); }
 *     @On() order(m: { id: string }) { this.store.orders.add(m.id); }
 *
 * With this further handler, the plan is refused, because `store` is one field that all three share:
 *
 *     @On() reset() { this.store = new Store(); }
 *
 * Any reference to a helper denotes its path, however it was obtained, so a helper may be shared without loss of
 * precision.
 *
 * A plain record that groups collections or instances is a helper too. The runtime knows such a record, and what lies
 * inside it, only by the path that a handler has taken, so these helpers must have no second reference.
 *
 * The treatment is optimistic. When a handler replaces a helper or uses it as a whole, the helper is demoted to an
 * ordinary object, and the handlers run again.
 */
import { writtenKey, type Term } from "../../model/term.ts";
import { reachable, type HeapObject } from "../domain/heap.ts";
import { ABSENT, NOTHING, NULLISH, union, type Type } from "../domain/types.ts";
import type { Binding, StateLocation } from "../domain/values.ts";
import type { Activation, Instance } from "./activation.ts";

type Context = Pick<Activation, "heap" | "instance">;

const PART_NAME = /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u;

/** Tests whether the primitives of a field only stand for a helper that the constructor has not created. */
export function isHelperOrMissing(bits: number): boolean {
  return (bits & ~(NULLISH | ABSENT)) === 0;
}

/** Lists the properties of some objects as fields. */
export function partsOfHelper(name: string | undefined, objects: readonly HeapObject[]): ReadonlyMap<string, Type> {
  const names = new Set(objects.flatMap(({ properties }) => [...properties.keys()]));
  const typeOf = (part: string): Type => objects.map(({ properties }) => properties.get(part) ?? NOTHING).reduce(union);
  return new Map([...names].map((part) => [name === undefined ? part : `${name}.${part}`, typeOf(part)]));
}

/**
 * Finds the helpers, each under its shortest name. Several objects may be alternatives for one helper, such as an
 * argument and its default, as long as nothing else refers to them. A path that may be missing names only objects that
 * no other path or closure reaches, because the runtime finds the state of a helper by its name.
 *
 * @param whole The fields that must not be divided.
 */
export function findHelpers(instance: Instance, root: HeapObject, whole: readonly string[]): void {
  const helpers = new Map<string, readonly HeapObject[]>();
  const fields = candidatesIn(root, undefined, [root], new Set()).filter(({ name }) => PART_NAME.test(name));
  const untracked = bypassingViews(root);
  // The paths without records come first, so that an instance keeps the name under which it may be shared.
  const inRecords: Candidate[] = [];
  const consider = (candidate: Candidate, queue: Candidate[]): void => {
    const { name, elsewhere } = candidate;
    const { bits, objects } = candidate.type;
    if (queue === fields && objects.some(isGroup)) return void inRecords.push(candidate);
    const hasOtherPath = (object: HeapObject): boolean =>
      elsewhere.has(object) || untracked.has(object) || object.helper !== undefined;
    const qualifies = (object: HeapObject): boolean => object !== root && !hasOtherPath(object) && mayBeHelper(object);
    // A quoted field may have the name that a property of this helper would get.
    if ([...root.properties.keys()].some((other) => other.startsWith(`${name}.`))) return;
    const holdsOnlyCandidates = isHelperOrMissing(bits) && objects.length > 0 && objects.every(qualifies);
    if (!holdsOnlyCandidates || whole.includes(name)) return;
    for (const object of objects) {
      object.helper = name;
      if (objects.length > 1 || queue === inRecords) object.flags.add("helperUnlessShared");
    }
    helpers.set(name, objects);
    queue.push(...candidatesIn(root, name, objects, elsewhere));
  };
  for (const queue of [fields, inRecords]) for (const candidate of queue) consider(candidate, queue);
  instance.helpers = helpers;
}

/** Tests for an instance or a group whose properties could be fields of the role. */
function mayBeHelper(object: HeapObject): boolean {
  const { flags, origin, escape, elements, properties, prototype } = object;
  const isOnePerNode = flags.has("singleton") && origin === "constructor";
  const hasKnownParts =
    escape === undefined && elements === NOTHING && [...properties.keys()].every((part) => PART_NAME.test(part));
  if (!isOnePerNode || !hasKnownParts) return false;
  return typeof prototype === "object" || isGroup(object);
}

/** Tests for a plain record that holds a keyed collection or an instance, directly or in further records. */
function isGroup(object: HeapObject): boolean {
  const isPart = (part: HeapObject): boolean =>
    isInitial(part) && ["map", "set", "record"].includes(part.kind) && !hasFixedParts(part);
  if (!hasFixedParts(object)) return false;
  const held = [...reachable([object], hasFixedParts)];
  return held.some(isPart) && held.every(({ kind }) => kind !== "accessor");
}

/** Tests for a plain record that has properties, all of them under constant names. */
function hasFixedParts({ kind, prototype, elements, properties }: HeapObject): boolean {
  const isPlainRecord = kind === "record" && prototype === "Object";
  return isPlainRecord && elements === NOTHING && properties.size > 0;
}

/** Demotes those of some objects that are helpers only as long as one reference leads to them. */
export function demoteShared(run: Context, objects: Iterable<HeapObject>): void {
  for (const { helper, flags } of objects)
    if (flags.has("helperUnlessShared") && flags.has("shared")) demote(run, helper);
}

/**
 * Lists the captured objects whose changes may bypass the runtime's views. The runtime can turn a captured instance
 * into its own view, unless it is frozen. It does so only if it sees a function, which the method of a class is not.
 */
function bypassingViews(root: HeapObject): ReadonlySet<HeapObject> {
  const captured = usableFrom([...usableFrom([root], [])].flatMap(heldWithoutPath).filter(isInitial), [root]);
  const frozen = [...captured].filter(({ flags }) => flags.has("frozen"));
  return new Set([...frozen, ...usableFrom(localPrototypes(root), [root])]);
}

function isInitial({ origin }: HeapObject): boolean {
  return origin === "constructor";
}

/** A field that may hold a helper. */
interface Candidate {
  readonly name: string;
  readonly type: Type;
  /** The objects that the node may use even if the path to this field is missing. */
  readonly elsewhere: ReadonlySet<HeapObject>;
}

/** Lists the properties of `this` or of a helper that hold objects. */
function candidatesIn(
  root: HeapObject,
  owner: string | undefined,
  holders: readonly HeapObject[],
  elsewhere: Candidate["elsewhere"],
): Candidate[] {
  const parts = [...partsOfHelper(undefined, holders)].filter(([, { objects }]) => objects.length > 0);
  return parts.map(([part, type]) => {
    const name = owner === undefined ? part : `${owner}.${part}`;
    if (type.bits === 0 && holders.length === 1) return { name, type, elsewhere };
    const siblings = parts.flatMap(([other, { objects }]) => (other === part ? [] : objects));
    return { name, type, elsewhere: usableFrom([root, ...root.elements.objects, ...siblings], holders) };
  });
}

/** Lists the objects that properties, closures and classes lead to, without entering the objects in `skipped`. */
export function usableFrom(start: readonly HeapObject[], skipped: readonly HeapObject[]): ReadonlySet<HeapObject> {
  const found = reachable(start, (object) => !skipped.includes(object));
  const captured = [...found].flatMap(heldWithoutPath).filter(isInitial);
  return captured.every((object) => found.has(object)) ? found : usableFrom([...found, ...captured], skipped);
}

/** Lists the prototypes of the initial objects whose classes were declared while the constructor ran. */
export function localPrototypes(root: HeapObject): readonly HeapObject[] {
  return [...usableFrom([root], [])].flatMap(prototypeOf).filter(isInitial);
}

function prototypeOf({ prototype }: HeapObject): readonly HeapObject[] {
  return typeof prototype === "object" ? prototype.objects : [];
}

/**
 * Lists the objects to which an object refers without a property: its prototype, and those that its code or its timers
 * have captured.
 */
export function heldWithoutPath(object: HeapObject): readonly HeapObject[] {
  const inner = object.callee?.kind === "trusted" ? object.callee.inner : undefined;
  const values = [...capturedBy(object).map(({ value }) => value), inner];
  const captured = values.flatMap((value) => (value?.kind === "data" ? value.objects : []));
  return [...captured, ...prototypeOf(object), ...(object.callbacks ?? [])];
}

export function capturedBy({ callee }: HeapObject): readonly Binding[] {
  if (callee?.kind !== "closure" || callee.closure.bindings.size === 0) return [];
  const { code, bindings } = callee.closure;
  return code().mentions.flatMap((slot) => bindings.get(slot) ?? []);
}

/** Lists the objects that are reachable from some others without passing `this` or another helper. */
export function ownedBy({ root }: Instance, start: readonly HeapObject[]): readonly HeapObject[] {
  const isOwned = (object: HeapObject): boolean => object !== root && object.helper === undefined;
  return [...reachable(start, isOwned)].filter(isOwned);
}

/** Makes a helper and those inside it ordinary objects. */
export function demote({ heap, instance }: Context, name: string | undefined): void {
  const { helpers } = instance;
  if (name === undefined || helpers?.has(name) !== true) return;
  const isInside = (field: string): boolean => field === name || field.startsWith(`${name}.`);
  const demoted = [...helpers].flatMap(([field, objects]) => (isInside(field) ? objects : []));
  for (const object of demoted) {
    helpers.delete(object.helper ?? "");
    object.helper = undefined;
  }
  for (const helper of demoted) {
    for (const object of ownedBy(instance, [helper])) {
      if (helper.flags.has("shared")) {
        heap.flag(object, "shared");
        delete object.witnesses.sharedAt;
      }
      if (object !== helper && object.origin === "constructor" && object.kind !== "handle")
        object.holdingFields.push(...helper.holdingFields);
    }
  }
  for (const { holdingFields, kind } of instance.initial ?? []) {
    if (kind !== "handle" && holdingFields.some(isInside))
      holdingFields.splice(
        0,
        holdingFields.length,
        ...new Set(holdingFields.map((field) => (isInside(field) ? name : field))),
      );
  }
  heap.version += 1;
}

/** Returns the helper that a value certainly is. A helper that the value only may be is demoted. */
export function helperOf(run: Context, objects: readonly HeapObject[]): string | undefined {
  const name = objects[0]?.helper;
  if (objects.every(({ helper }) => helper === name)) return name;
  for (const { helper } of objects) demote(run, helper);
  return undefined;
}

/**
 * Returns the path of an access to a container, or of the container itself if there is no key. A property of a helper
 * is a field. Any other access to a helper demotes it.
 */
export function pathTo(
  run: Activation,
  { objects, location }: { readonly objects: readonly HeapObject[]; readonly location: StateLocation },
  key: Term | undefined,
): readonly Term[] {
  const helper = helperOf(run, objects);
  const [first, second] = location.path;
  const name = key && writtenKey(key);
  const isAtOwnField = first !== undefined && second === undefined && writtenKey(first) === helper;
  const isPart = isAtOwnField && PART_NAME.test(name ?? "");
  if (helper !== undefined && isPart) return [run.terms.literal(`${helper}.${name ?? ""}`)];
  demote(run, helper);
  return key === undefined ? location.path : [...location.path, key];
}

/** Lists the properties of all helpers, under their names as fields. */
export function helperFields({ helpers }: Instance): readonly (readonly [string, Type])[] {
  return [...(helpers ?? [])].flatMap(([name, objects]) => [...partsOfHelper(name, objects)]);
}

/**
 * Decides which objects are *plain data*, which a message can carry: records, arrays, Maps, Sets and bytes.
 *
 *     class Point { x = 0; y = 0; }                     // a record, because a copy of its properties loses nothing
 *     class Money { cents = 0; format(): string { … } } // not plain data, because the receiver would lack `format`
 *
 * Dates and the other typed arrays have the kind `other` here, and the codec tests for them separately.
 */
import { isFrozenCollection } from "./frozenCollections.ts";
import { isBound } from "../../../decorators/binding.ts";
import { isLattice } from "../../../decorators/lattice.ts";
import { ENTRIES, WRAPS_ENTRIES } from "../../../decorators/ambient.ts";

export type DataKind = "record" | "array" | "map" | "set" | "bytes" | "other";

/** The encoder and the decoder reject deeper nesting, which indicates a cycle or could overflow the stack. */
export const MAX_NESTING = 216;

/**
 * The levels by which a handler's input stays below {@link MAX_NESTING}. The compiler relies on a received value being
 * encodable inside a message, a forward or a journal record, because a rewrite may separate such an exception from the
 * code that it skips.
 */
export const HEADROOM = 16;

/** A payload that is nested less deeply than this is within every limit, even around the bytes of a received one. */
export const DEEP_NESTING = MAX_NESTING / 3;

/** The key under which a membrane view exposes its raw container. Views count as plain data. */
export const VIEWED = Symbol("riven.viewed");

/** Marks the prototype that a Map or a Set of untracked state has while its keys are checked. */
export const CHECKED = Symbol("riven.checked");

/** The values behind the getters with which the ownership check has replaced data properties. */
export const checkedValues = new WeakMap<object, { readonly value: unknown }>();

/** Describes an own property as it would be without the ownership check. */
export function declaredProperty(object: object, name: string | symbol): PropertyDescriptor | undefined {
  const property: TypedPropertyDescriptor<unknown> | undefined = Object.getOwnPropertyDescriptor(object, name);
  const slot = property?.get && checkedValues.get(property.get);
  if (slot === undefined) return property;
  return { value: slot.value, writable: true, enumerable: property?.enumerable === true, configurable: true };
}

/** Excludes the subclasses that keep their entries in a hidden property. The state treats those as any other class. */
export function isMap(value: unknown): value is Map<unknown, unknown> {
  return value instanceof Map && !(WRAPS_ENTRIES in value);
}

/** See {@link isMap}. */
export function isSet(value: unknown): value is Set<unknown> {
  return value instanceof Set && !(WRAPS_ENTRIES in value);
}

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

export function isCollection(value: unknown): value is Map<unknown, unknown> | Set<unknown> {
  return isMap(value) || isSet(value);
}

/** Iterates over a collection without asking the ownership check of untracked state. */
export function uncheckedEntries(collection: Map<unknown, unknown> | Set<unknown>): Iterable<[unknown, unknown]> {
  if (!(CHECKED in collection)) return collection.entries();
  return collection instanceof Map ? Map.prototype.entries.call(collection) : Set.prototype.entries.call(collection);
}

/** Classifies an object. An instance of a class without methods and accessors is a record. */
export function kindOf(value: object): DataKind {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype) return "record";
  if (prototype === null) return isRawJson(value) ? "other" : "record";
  if (value instanceof Uint8Array) return "bytes";
  if (Array.isArray(value)) return prototype === Array.prototype || rootDistance(prototype) === 1 ? "array" : "other";
  if (isMap(value)) return prototype === Map.prototype || isRuntimeCollection(value) ? "map" : "other";
  if (isSet(value)) return prototype === Set.prototype || isRuntimeCollection(value) ? "set" : "other";
  return rootDistance(prototype) === 0 || isDataClass(prototype as object) ? "record" : "other";
}

/** Such an object looks like a record, but `JSON.stringify` prints its text. */
export const { isRawJSON: isRawJson, rawJSON: rawJson } = JSON as unknown as {
  readonly isRawJSON: (value: unknown) => boolean;
  readonly rawJSON: (text: string) => object;
};

/** Tests for a collection whose prototype is the runtime's, and not that of an author's subclass. */
function isRuntimeCollection(value: object): boolean {
  return isFrozenCollection(value) || VIEWED in value || CHECKED in value;
}

const dataClasses = new WeakMap<object, boolean>();

function isDataClass(prototype: object): boolean {
  const known = dataClasses.get(prototype);
  if (known !== undefined) return known;
  const base = Object.getPrototypeOf(prototype) as object | null;
  const isData =
    base === null || (Reflect.ownKeys(prototype).every((name) => name === "constructor") && isDataClass(base));
  dataClasses.set(prototype, isData);
  return isData;
}

/** Tests whether an object of the kind `record` may be sent without its class. `toJSON` need not be enumerable. */
export function admitsRecord(record: object, admits: (prototype: object) => boolean): boolean {
  const prototype = classOf(record);
  return prototype === undefined || (admits(prototype) && !hasToJson(record));
}

export function hasToJson(value: object): boolean {
  return "toJSON" in value && typeof value.toJSON === "function";
}

/** Tests for an instance of a class with methods or accessors whose content is its properties. That includes errors. */
export function isInstance(value: object): boolean {
  if (kindOf(value) !== "other" || isBound(value) || isLattice(value)) return false;
  if (WRAPS_ENTRIES in value) return ENTRIES in value;
  const tag = Object.prototype.toString.call(value);
  return tag === "[object Object]" || tag === "[object Error]";
}

export function isOfClass(value: object): boolean {
  return isInstance(value) || (kindOf(value) === "record" && classOf(value) !== undefined);
}

/** Returns the prototype of an instance of a class, and undefined for a literal or a record without a prototype. */
export function classOf(record: object): object | undefined {
  const prototype = Object.getPrototypeOf(record) as object | null;
  return prototype === Object.prototype || prototype === null || rootDistance(prototype) === 0 ? undefined : prototype;
}

/** Tests for a record that inherits nothing. Some parsers put an empty object before `null`, which V8 runs faster. */
export function lacksPrototype(record: object): boolean {
  const prototype = Object.getPrototypeOf(record) as object | null;
  if (prototype === null) return true;
  return !("toString" in prototype) && Reflect.ownKeys(prototype).length === 0 && rootDistance(prototype) === 0;
}

export function classNameOf(prototype: object): string {
  return prototype.constructor.name;
}

/**
 * Counts the steps to the end of a prototype chain. This identifies literals from another realm, such as a `vm`
 * context.
 */
function rootDistance(prototype: unknown): number {
  let distance = 0;
  for (let next: unknown = Object.getPrototypeOf(prototype); next !== null; next = Object.getPrototypeOf(next))
    distance++;
  return distance;
}

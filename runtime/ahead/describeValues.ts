/** Describes the operands and results of pure calls, so that two processes can tell whether theirs are equal. */
import { TYPED_ARRAYS } from "../../decorators/constants.ts";
import type { KeyObject } from "node:crypto";
import { isKeyObject, isProxy } from "node:util/types";
import { copyPayload } from "../wire/codec/copyPayload.ts";
import { digestOf } from "../state/constants/digests.ts";
import { isFrozenDate } from "../wire/codec/dates.ts";
import { anyOverlap, bytesOf } from "../wire/codec/typedArrays.ts";

const MAX_DEPTH = 32;

/**
 * Returns a text that two lists share only if one is a copy of the other. The codec is no substitute: it runs getters,
 * reads the state through its views, and writes `[a, a]` like `[a, { ...a }]`.
 *
 * @param seen Receives the objects.
 * @returns undefined unless the values are disjoint trees of primitives, bytes, keys, dates and ordinary containers.
 */
export function describeValues(values: readonly unknown[], seen = new Set<object>(), depth = 0): string | undefined {
  let text = "";
  for (const value of values) {
    const part = describe(value, seen, depth);
    if (part === undefined) return undefined;
    text += part;
  }
  return text;
}

/** Each description begins with its kind, and has a length or an end mark. */
function describe(value: unknown, seen: Set<object>, depth: number): string | undefined {
  switch (typeof value) {
    case "string":
      return `"${value.length}:${value}`;
    case "number":
      return Object.is(value, -0) ? "n-0;" : `n${value};`;
    case "object":
      return value === null ? "null;" : describeObject(value, seen, depth);
    case "function":
    case "symbol":
      return undefined;
    default:
      return `p${String(value)};`;
  }
}

const TYPED_PROTOTYPES: readonly unknown[] = [
  Buffer.prototype,
  ...TYPED_ARRAYS.map((name) => (Reflect.get(globalThis, name) as { prototype: unknown }).prototype),
];

function describeObject(object: object, seen: Set<object>, depth: number): string | undefined {
  if (isProxy(object) || seen.has(object) || depth > MAX_DEPTH) return undefined;
  seen.add(object);
  const prototype: unknown = Object.getPrototypeOf(object);
  if (prototype === Object.prototype) return Array.isArray(object) ? undefined : describeRecord(object, seen, depth);
  if (prototype === Array.prototype) return Array.isArray(object) ? describeArray(object, seen, depth) : undefined;
  const typedArray = TYPED_PROTOTYPES.indexOf(prototype);
  if (typedArray >= 0) {
    const { buffer, byteOffset, byteLength } = object as ArrayBufferView;
    const bytes = Buffer.isBuffer(object) ? object : Buffer.from(buffer, byteOffset, byteLength);
    return `T${typedArray} ${byteLength}:${bytes.toString("latin1")}`;
  }
  if (isKeyObject(object)) return describeKey(object);
  if (prototype === Date.prototype || isFrozenDate(object))
    return `${isFrozenDate(object) ? "F" : "D"}${(object as Date).getTime()};`;
  if (prototype === Map.prototype) return enclosed("M", [...(object as Map<unknown, unknown>)].flat(), seen, depth);
  return prototype === Set.prototype ? enclosed("S", [...(object as Set<unknown>)], seen, depth) : undefined;
}

function describeRecord(record: object, seen: Set<object>, depth: number): string | undefined {
  const names = Object.keys(record);
  if (Reflect.ownKeys(record).length !== names.length) return undefined;
  let text = "{";
  for (const name of names) {
    const property = Reflect.getOwnPropertyDescriptor(record, name) as PropertyDescriptor;
    const part = "value" in property ? describe(property.value, seen, depth + 1) : undefined;
    if (part === undefined) return undefined;
    text += `${name.length}:${name}${part}`;
  }
  return `${text}}`;
}

/** A list with holes or with further properties has no copy. */
function describeArray(array: readonly unknown[], seen: Set<object>, depth: number): string | undefined {
  if (Reflect.ownKeys(array).length !== array.length + 1) return undefined;
  const elements: unknown[] = [];
  for (let index = 0; index < array.length; index++) {
    const property = Reflect.getOwnPropertyDescriptor(array, index);
    if (property?.enumerable !== true || !("value" in property)) return undefined;
    elements.push(property.value);
  }
  return enclosed("[", elements, seen, depth);
}

function enclosed(kind: string, parts: readonly unknown[], seen: Set<object>, depth: number): string | undefined {
  const content = describeValues(parts, seen, depth + 1);
  return content === undefined ? undefined : `${kind}${content}]`;
}

const keyDigests = new WeakMap<KeyObject, string>();

function describeKey(key: KeyObject): string {
  const digest = keyDigests.get(key) ?? `K${digestOf(key)};`;
  keyDigests.set(key, digest);
  return digest;
}

/**
 * Describes a result, provided that a copy can stand for it. That is false for `(m) => m.header` and
 * `(name) => TABLE[name]`, whose callers can compare the object or write through it. A second call reveals those,
 * because it returns some of the same memory.
 */
export function describeResult(result: unknown, callAgain: () => unknown): string | undefined {
  const objects = new Set<object>();
  const text = describeValues([result], objects);
  if (text === undefined || objects.size === 0) return text;
  if (describeValues([callAgain()], objects) !== text) return undefined;
  return !sharesMemory(objects) && hasExactCopy(result, text, objects) ? text : undefined;
}

/** Tests whether two of the typed arrays among some objects are views of the same bytes. */
export function sharesMemory(objects: Iterable<object>): boolean {
  return anyOverlap([...objects].filter((object) => ArrayBuffer.isView(object)).map(bytesOf));
}

/** Tests whether the codec's copy of a value behaves like it, given its description and its objects. */
export function hasExactCopy(value: unknown, text: string, objects: Iterable<object>): boolean {
  try {
    return [...objects].every(isWritable) && describeValues([copyPayload(value)]) === text;
  } catch {
    return false; // the codec refuses a key, or a list with holes
  }
}

function isWritable(object: object): boolean {
  if (ArrayBuffer.isView(object)) return true;
  const isOpen = ({ writable, enumerable, configurable }: PropertyDescriptor): boolean =>
    writable === true && configurable === enumerable;
  return Object.isExtensible(object) && Object.values(Object.getOwnPropertyDescriptors(object)).every(isOpen);
}

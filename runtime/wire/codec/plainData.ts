/** Defines which objects are plain data, for both the encoder and its error messages. */
import { isFrozenCollection } from "./frozenCollections.ts";

export type ObjectKind = "record" | "array" | "map" | "set" | "bytes" | "other";

/** The encoder and the decoder reject deeper nesting, which indicates a cycle or could overflow the stack. */
export const MAX_NESTING = 200;

/** The key under which a membrane view exposes its raw container. Views count as plain data. */
export const VIEWED = Symbol("riven.viewed");

/** Classifies an object. Returns `other` if it is not plain data. */
export function kindOf(value: object): ObjectKind {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || prototype === null) return "record";
  if (value instanceof Uint8Array) return "bytes";
  if (Array.isArray(value)) return prototype === Array.prototype || rootDistance(prototype) === 1 ? "array" : "other";
  if (value instanceof Map)
    return prototype === Map.prototype || isFrozenCollection(value) || VIEWED in value ? "map" : "other";
  if (value instanceof Set)
    return prototype === Set.prototype || isFrozenCollection(value) || VIEWED in value ? "set" : "other";
  return rootDistance(prototype) === 0 ? "record" : "other";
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

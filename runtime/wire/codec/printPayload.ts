/**
 * Prints plain data canonically, so that two values print alike exactly when they count as the same message. Property
 * order and identity are ignored, but the order of a Map or Set is not, nor is the sign of zero.
 *
 *     client.got({ a: 1, b: 2 }); client.got({ b: 2, a: 1 });                     // both print as `{ a: 1, b: 2 }`
 *     client.got({ ids: new Set([1, 2]) }); client.got({ ids: new Set([2, 1]) }); // these differ
 *
 * The verifier compares the messages of two runs by such texts.
 */
import { typedArrayTag } from "./typedArrays.ts";
import { isDate } from "./dates.ts";
export function printPayload(value: unknown): string {
  return print(value, (properties) => properties.toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

/** Prints plain data as an external role observes it, preserving property order. */
export function printInOrder(value: unknown): string {
  return print(value, (properties) => properties);
}

type Properties = readonly (readonly [string, unknown])[];

function print(
  value: unknown,
  arrange: (properties: Properties) => Properties,
  enclosing: readonly object[] = [],
): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "function") return "(function)";
  if (typeof value === "bigint") return `${String(value)}n`;
  if (typeof value !== "object" || value === null) return Object.is(value, -0) ? "-0" : String(value);
  if (value instanceof Uint8Array) return `bytes(${Buffer.from(value).toString("hex")})`;
  if (typedArrayTag(value) !== undefined)
    return `${value.constructor.name} [${Array.from(value as ArrayLike<unknown>, (element) => print(element, arrange)).join(", ")}]`;
  if (isDate(value)) return `Date(${value.toJSON()})`;
  if (enclosing.includes(value)) return "(cycle)";
  const inner = (element: unknown): string => print(element, arrange, [...enclosing, value]);
  if (value instanceof Map)
    return `Map { ${[...value].map(([key, entry]) => `${inner(key)} => ${inner(entry)}`).join(", ")} }`;
  if (value instanceof Set) return `Set { ${[...value].map(inner).join(", ")} }`;
  if (Array.isArray(value)) return `[${value.map(inner).join(", ")}]`;
  const properties = arrange(Object.entries(value));
  return properties.length === 0
    ? "{}"
    : `{ ${properties.map(([name, property]) => `${printName(name)}: ${inner(property)}`).join(", ")} }`;
}

function printName(name: string): string {
  return /^[\p{ID_Start}$_][\p{ID_Continue}$]*$/u.test(name) ? name : JSON.stringify(name);
}

/**
 * Answers questions about property names for the code that intercepts accesses to records, arrays and instances.
 *
 *     this.slots[3] = value; // a proxy receives the name "3", which is an index; "-1" is only a numeral
 *     delete this.leader;    // found in the text of the class, because an accessor cannot intercept its deletion
 *     delete this.votes[id]; // deletes no field, so it needs no such care
 */
import { classOf } from "../wire/codec/plainData.ts";
import { isHidden } from "./hiddenProperties.ts";

export type RawRecord = Record<string, unknown>;

/** Returns the array index that a property name denotes, or -1. */
export function indexOf(property: string | symbol): number {
  if (typeof property !== "string" || property.length > 10) return -1;
  const first = property.charCodeAt(0);
  if (!(first >= 0x30 && first <= 0x39)) return -1;
  const index = Number(property);
  return Number.isInteger(index) && index < 0xffff_ffff && String(index) === property ? index : -1;
}

/** Tests for a name that a computed index can be, such as `-1`, `0.5` or `NaN`. */
export function isNumeral(name: string | symbol): name is string {
  return typeof name === "string" && String(Number(name)) === name;
}

/** Defines an own property. An assignment to `__proto__` would set the prototype instead. */
export function define(record: RawRecord, name: string, value: unknown): boolean {
  const enumerable = !isHidden(record, name);
  return Reflect.defineProperty(record, name, { value, writable: true, enumerable, configurable: true });
}

/** Matches `delete this.leader` and `delete this[name]`, but not `delete this.votes[id]`. */
const DELETION = /\bdelete[\s(]+this[\s)]*(?:\??\.([\p{ID_Continue}$]+)(?![\p{ID_Continue}$.[])|\[)/gu;

/** The names that each class deletes. Undefined stands for a computed one. */
const deletedNames = new WeakMap<object, readonly (string | undefined)[]>();

function namesDeletedFrom(object: object): readonly (string | undefined)[] {
  const prototype = classOf(object);
  if (prototype === undefined) return [];
  const names = deletedNames.get(prototype) ?? [
    ...Array.from(String(prototype.constructor).matchAll(DELETION), (match) => match[1]),
    ...namesDeletedFrom(prototype),
  ];
  deletedNames.set(prototype, names);
  return names;
}

/** Tests whether a method of an object's class may delete one of its properties. */
export function isDeletedByClass(object: object, name: string): boolean {
  return namesDeletedFrom(object).some((deleted) => (deleted ?? name) === name);
}

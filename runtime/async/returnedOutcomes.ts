/**
 * Copies the outcome of a wait to the instance that has handed it off. Unlike a reply, it must arrive as the handler
 * would have seen it: with errors anywhere, as in the result of `Promise.allSettled`, and with its aliases.
 */
import { AssertionError } from "node:assert";
import { isNativeError } from "node:util/types";
import type { ErrorClasses } from "../kernel/system/errors.ts";
import { OutcomeUnknown, type Outcome } from "../kernel/system/replies.ts";
import { kindOf } from "../kernel/wire/codec/plainData.ts";

/** A primitive, or the index of an object. */
type Part = { readonly value: unknown } | number;
type Entry = readonly [key: unknown, part: Part, isEnumerable?: boolean];

/** An empty container or a whole leaf, the class of an error, or the arguments of a `DOMException`. */
type Shell =
  | { readonly start: object }
  | { readonly class: string; readonly isCoded: boolean }
  | { readonly exception: readonly [message: string, name: string] };
type Flattened = Shell & { readonly entries: readonly Entry[] };

/** Plain data. The first of the objects is the outcome. */
export type Returned = Outcome | { readonly objects: readonly Flattened[] };

/** No class of the protocol can have these names. */
const RUNTIME_ERRORS: ErrorClasses = new Map([
  ["#Error", Error.prototype],
  ["#AggregateError", AggregateError.prototype],
  ["#AssertionError", AssertionError.prototype],
  ["#OutcomeUnknown", OutcomeUnknown.prototype],
]);

/** @throws TypeError for an error whose class the other instance could not find. */
export function flattenOutcome(outcome: Outcome, classes: ErrorClasses): Returned {
  if (isTreeOfData(outcome, new Set())) return outcome;
  const indexes = new Map<object, number>([[outcome, 0]]);
  const partOf = (value: unknown): Part => {
    if (typeof value !== "object" || value === null) return { value };
    if (!indexes.has(value)) indexes.set(value, indexes.size);
    return indexes.get(value) as number;
  };
  const objects: Flattened[] = [];
  for (const object of indexes.keys()) {
    const entries = entriesOf(object).map(([key, value]): Entry => [
      key,
      partOf(value),
      Object.prototype.propertyIsEnumerable.call(object, String(key)),
    ]);
    objects.push({ ...shellOf(object, classes), entries });
  }
  return { objects };
}

export function restoreOutcome(returned: Returned, classes: ErrorClasses): Outcome {
  if (!("objects" in returned)) return returned;
  const objects = returned.objects.map((shell) => create(shell, classes));
  for (const [i, object] of objects.entries()) {
    for (const [key, part, enumerable = true] of returned.objects[i]?.entries ?? []) {
      const value = typeof part === "number" ? objects[part] : part.value;
      if (kindOf(object) === "map") (object as Map<unknown, unknown>).set(key, value);
      else Object.defineProperty(object, String(key), { value, enumerable, writable: true, configurable: true });
    }
  }
  return objects[0] as Outcome;
}

function isTreeOfData(value: unknown, seen: Set<object>): boolean {
  if (typeof value !== "object" || value === null) return true;
  if (seen.has(value) || isError(value)) return false;
  seen.add(value);
  return entriesOf(value).every(([, part]) => isTreeOfData(part, seen));
}

function entriesOf(object: object): readonly (readonly [unknown, unknown])[] {
  if (isError(object)) {
    const names = Object.getOwnPropertyNames(object).filter((name) => name !== "stack");
    return names.map((name) => [name, Reflect.get(object, name)]);
  }
  const kind = kindOf(object);
  if (kind === "map") return [...(object as Map<unknown, unknown>)];
  return kind === "array" || kind === "record" ? Object.entries(object) : [];
}

function emptied(object: object): object {
  const kind = kindOf(object);
  return kind === "array" ? [] : kind === "record" ? {} : kind === "map" ? new Map() : object;
}

function isError(object: object): object is Error {
  return isNativeError(object) || object instanceof DOMException;
}

function shellOf(object: object, classes: ErrorClasses): Shell {
  if (object instanceof DOMException) return { exception: [object.message, object.name] };
  if (!isError(object)) return { start: emptied(object) };
  // An error of Node, such as ERR_OUT_OF_RANGE, has a hidden subclass whose `constructor` is the built-in one.
  const [name, prototype] =
    [...RUNTIME_ERRORS, ...classes].find(([, one]) => one === object.constructor.prototype) ?? [];
  if (name === undefined) throw new TypeError(`An error of the class ${object.name} cannot return. Export its class.`);
  return { class: name as string, isCoded: prototype !== Object.getPrototypeOf(object) };
}

function create(shell: Shell, classes: ErrorClasses): object {
  if ("start" in shell) return shell.start;
  if ("exception" in shell) return new DOMException(...shell.exception);
  const base = (RUNTIME_ERRORS.get(shell.class) ?? classes.get(shell.class)) as object;
  const prototype = shell.isCoded ? (Object.create(base, { toString: { value: printCoded } }) as object) : base;
  return Object.setPrototypeOf(new Error(), prototype) as object;
}

function printCoded(this: NodeJS.ErrnoException): string {
  return `${this.name} [${String(this.code)}]: ${this.message}`;
}

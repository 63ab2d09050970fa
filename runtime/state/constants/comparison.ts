/**
 * Generates a test of whether some objects are unchanged. For `{ limit: 3 }`, it amounts to:
 *
 *     () => is(object["limit"], 3) && prototypeOf(object) === Object.prototype && countKeys([object]) === 1
 *
 * V8 reduces such code to almost nothing, whereas a loop would slow short activations noticeably. The test finds what an
 * assignment, a `delete` or a method of a collection does. It may miss `defineProperty`, and a new order.
 */
import { types } from "node:util";
import { compile } from "../../wire/codec/compile.ts";

/** @param mayChange Tests for the value of a property that is not compared. */
export function compileComparison(
  objects: readonly object[],
  mayChange: (owner: object, value: unknown) => boolean = () => false,
): () => boolean {
  const names = new Map<unknown, string>();
  const bind = (value: unknown): string => {
    if (Object.is(value, -0)) return "-0"; // a Map would take it for 0
    return names.get(value) ?? (names.set(value, `v${String(names.size)}`).get(value) as string);
  };
  const tests = objects.flatMap((object) => {
    const readings = readingsOf(object, bind).filter(([, value]) => !mayChange(object, value));
    if (Object.isExtensible(object) && !types.isDate(object)) readings.push(prototypeOf(object, bind(object)));
    return readings.map(([code, value]) => `is(${code}, ${bind(value)})`);
  });
  // The elements of an array are slow to count, and its `length` shows a new one.
  const open = objects.filter((object) => Object.isExtensible(object) && !(Array.isArray(object) && object.length > 0));
  tests.push(`${bind(countKeys)}(${bind(open)}) === ${String(countKeys(open))}`);
  const values = Object.fromEntries([...names].map(([value, name]) => [name, value]));
  const scope = { ...values, is: Object.is, prototypeOf: Object.getPrototypeOf };
  return compile("comparison", scope, `() => ${tests.join(" && ")}`) as () => boolean;
}

/** An expression, and its present value. */
type Reading = readonly [code: string, value: unknown];

/** A function whose prototype has become data inherits another `constructor`, which is much cheaper to read. */
function prototypeOf(object: object, self: string): Reading {
  const inherits = typeof object === "function" && !Object.hasOwn(object, "constructor");
  return inherits
    ? [`${self}.constructor`, object.constructor]
    : [`prototypeOf(${self})`, Object.getPrototypeOf(object)];
}

function readingsOf(object: object, bind: (value: unknown) => string): Reading[] {
  const self = bind(object);
  if (types.isDate(object)) return [[`${self}.getTime()`, object.getTime()]];
  if (types.isMap(object) || types.isSet(object)) {
    const read = ([key, value]: readonly [unknown, unknown]): Reading =>
      types.isMap(object) ? [`${self}.get(${bind(key)})`, value] : [`${self}.has(${bind(key)})`, true];
    return [[`${self}.size`, object.size], ...[...object.entries()].map(read)];
  }
  return Object.entries(Object.getOwnPropertyDescriptors(object))
    .filter(([, { writable, value }]) => writable === true || Object(value) === value)
    .map(([name, { value }]) => [`${self}[${JSON.stringify(name)}]`, value]);
}

/** Counts what `for...in` finds, which includes every property that an assignment has added. */
function countKeys(objects: readonly object[]): number {
  let count = 0;
  for (const object of objects) for (const _ in object) count++;
  return count;
}

/**
 * Fails the call of a port or a handle that writes to its argument. That is a copy, so the write would be lost:
 *
 *     async insert(row: Row) { row.id = await nextId(); }
 *
 * The arguments are compared, because code that is not strict ignores a frozen object in silence.
 */
import { isDate, isMap, isSet } from "node:util/types";
import type { Log } from "../wire/log.ts";
import { checksumOfBytes } from "./checksumOfBytes.ts";

/**
 * @param subject For example `insert of the port rows`.
 * @param log Gets the error too, because a `catch` for the failures of a database would hide it.
 */
export function callWithoutChange(
  subject: string,
  values: readonly unknown[],
  call: () => unknown,
  log?: Log,
): unknown {
  if (values.every((value) => typeof value !== "object")) return call();
  const before = contentsOf(values);
  const compare = <T>(outcome: T): T => {
    if (isSame(before, contentsOf(values))) return outcome;
    const error = new TypeError(
      `The method ${subject} has changed its argument, which is a copy, so its caller cannot see the change. ` +
        "Return the new data instead, and let the method change only a copy of its own, such as { ...row }.",
    );
    log?.(error.message);
    throw error;
  };
  let result: unknown;
  try {
    result = call();
  } catch (error) {
    throw compare(error);
  }
  if (!isThenable(result)) return compare(result);
  // The simulator's fake returns a promise of its host, which a native one cannot adopt.
  const promise = "finally" in (result as object) ? (result as Promise<unknown>) : Promise.resolve(result);
  return promise.then(compare, (error: unknown) => {
    throw compare(error);
  });
}

function isSame(before: readonly unknown[], after: readonly unknown[]): boolean {
  return after.length === before.length && after.every((part, index) => Object.is(part, before[index]));
}

function isThenable(value: unknown): boolean {
  return typeof (value as Partial<PromiseLike<unknown>> | undefined)?.then === "function";
}

/** Lists the keys and the values of all objects in some data. */
function contentsOf(root: object): readonly unknown[] {
  const contents: unknown[] = [];
  const objects = new Set([root]);
  for (const object of objects) {
    const parts = partsOf(object);
    contents.push(parts.length);
    for (const part of parts) {
      contents.push(part);
      if (typeof part === "object" && part !== null) objects.add(part);
    }
  }
  return contents;
}

function partsOf(object: object): readonly unknown[] {
  if (Array.isArray(object)) return object;
  // A buffer that has been transferred is empty.
  if (ArrayBuffer.isView(object))
    return [object.byteLength && checksumOfBytes(new Uint8Array(object.buffer, object.byteOffset, object.byteLength))];
  if (isDate(object)) return [object.getTime()];
  if (isMap(object) || isSet(object)) return [...object.keys(), ...object.values()];
  return (Object.values(object) as unknown[]).concat(Object.keys(object));
}

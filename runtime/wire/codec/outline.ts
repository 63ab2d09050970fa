/**
 * Lets a client compute the routing key of a payload from the values that it has sent, without decoding all of them.
 * While it encodes, generated code copies the records of fixed layout, and leaves out all other objects:
 *
 *     shop.order({ user: { id: "ada" }, items: [ … ] }); // has the outline { user: { id: "ada" }, items: OMITTED }
 *
 * The key `m.user.id` is read from the outline. A key that reads `m.items` makes the payload be decoded.
 */
import { isObject } from "./plainData.ts";

/** Stands for a part of a payload that its outline lacks. */
export const OMITTED = Symbol("omitted");

type Properties = Record<string, unknown>;

/** Turns an outline into a value that equals its payload. Each omitted part becomes a getter, which calls `decode`. */
export function completed(outline: unknown, decode: () => unknown): unknown {
  if (outline === OMITTED) return decode();
  if (!isObject(outline)) return outline;
  const record: Properties = {};
  for (const [name, part] of Object.entries(outline)) {
    const get = (): unknown => (decode() as Properties)[name];
    if (part === OMITTED) Object.defineProperty(record, name, { get, enumerable: true });
    else record[name] = completed(part, get);
  }
  return record;
}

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

/**
 * Turns an outline into a value that equals its payload. Reading an omitted part calls `decode`. A proxy does that,
 * because defining a getter takes longer than all the rest of a call.
 */
export function completed(outline: unknown, decode: () => unknown): unknown {
  if (outline === OMITTED) return decode();
  if (!isObject(outline)) return outline;
  const record = outline as Properties;
  const decodePart = (name: string): unknown => (decode() as Properties)[name];
  let isWhole = true;
  for (const name of Object.keys(record)) {
    const part = record[name];
    if (part === OMITTED) isWhole = false;
    else if (isObject(part)) record[name] = completed(part, () => decodePart(name));
  }
  if (isWhole) return record;
  return new Proxy(record, { get: (_, name: string) => (record[name] === OMITTED ? decodePart(name) : record[name]) });
}

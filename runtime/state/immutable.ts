/**
 * Records in which nothing can ever be changed, mostly what came in a message: they need no view, and nobody has to tell one from
 * another that is like it.
 */
import { FEW_PROPERTIES, lastRead } from "../wire/codec/lastRead.ts";

/** How many more properties are looked at: few, for this is done at each access. */
let left = 0;

/**
 * Whether a value is a small record that is frozen, as is everything in it. Collections and bytes never count, nor does a property that
 * is there and undefined, which no message has.
 */
export function isImmutable(value: object): boolean {
  if (lastRead.indexOf(value) >= 0) return true;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false; // as most others are
  left = FEW_PROPERTIES;
  return isFrozenThroughout(value);
}

function isFrozenThroughout(record: object): boolean {
  if (!Object.isFrozen(record)) return false;
  for (const name in record) {
    const value = (record as Readonly<Record<string, unknown>>)[name];
    if (--left < 0 || value === undefined) return false;
    if (typeof value !== "object" || value === null) continue;
    if (Object.getPrototypeOf(value) !== Object.prototype || !isFrozenThroughout(value)) return false;
  }
  return true;
}

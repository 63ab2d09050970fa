/**
 * Recognizes deeply immutable records, which mostly come from messages. They need no view, and their identity is
 * irrelevant.
 */
import { FEW_PROPERTIES, lastRead } from "../wire/codec/lastRead.ts";

/** The number of properties that may still be inspected. The budget is small because the test runs on every access. */
let budget = 0;

/**
 * Tests whether a value is a small, deeply frozen record. Collections and bytes never qualify, nor does a record with
 * an explicitly undefined property, which no message contains.
 */
export function isImmutable(value: object): boolean {
  if (lastRead.indexOf(value) >= 0) return true;
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  budget = FEW_PROPERTIES;
  return isFrozenThroughout(value);
}

function isFrozenThroughout(record: object): boolean {
  if (!Object.isFrozen(record)) return false;
  for (const name in record) {
    const value = (record as Readonly<Record<string, unknown>>)[name];
    if (--budget < 0 || value === undefined) return false;
    if (typeof value !== "object" || value === null) continue;
    if (Object.getPrototypeOf(value) !== Object.prototype || !isFrozenThroughout(value)) return false;
  }
  return true;
}

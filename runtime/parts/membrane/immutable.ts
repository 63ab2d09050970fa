/** Finds the records that cannot change, and so need no view. */
import { isFixed } from "../../state/fixedObjects.ts";

/** The most properties that a small record can have, counting those of nested records. */
const FEW_PROPERTIES = 24;

/** The number of properties that may still be inspected. The budget is small because the test runs on every access. */
let budget = 0;

/**
 * Tests whether a value is a small, deeply frozen record, as those from messages are. Such a record needs no view.
 * Collections and bytes never qualify.
 */
export function isImmutable(value: object): boolean {
  if (Object.getPrototypeOf(value) !== Object.prototype) return false;
  budget = FEW_PROPERTIES;
  return isFrozenThroughout(value);
}

function isFrozenThroughout(record: object): boolean {
  if (!isFixed(record)) return false;
  for (const name in record) {
    const value = (record as Readonly<Record<string, unknown>>)[name];
    if (--budget < 0) return false;
    if (typeof value !== "object" || value === null) continue;
    if (Object.getPrototypeOf(value) !== Object.prototype || !isFrozenThroughout(value)) return false;
  }
  return true;
}

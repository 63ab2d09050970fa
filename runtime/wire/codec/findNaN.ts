/**
 * Finds the values that no comparison can order: NaN, and invalid dates.
 *
 *     @On() bid(m: { amount: number }) { this.highest = Math.max(this.highest, m.amount); }
 *
 * A proof that the order of bids does not matter may rely on all amounts being comparable. The plan then lists the
 * column `amount`, and a payload is refused if this search finds NaN there. NaN in any other column is accepted.
 */
import type { ValuePath } from "../../../decorators/schema.ts";
import { isDate } from "./dates.ts";
import { joinPath, printKey } from "./payloadError.ts";
import { isCollection, isObject } from "./plainData.ts";

/**
 * Describes the first such value at or below a path, as in `.rows[2].mean is NaN`.
 *
 * @param value A value without cycles below the end of the path.
 */
export function findNaN(value: unknown, path: ValuePath = []): string | undefined {
  if (typeof value === "number") return Number.isNaN(value) && path.length === 0 ? " is NaN" : undefined;
  if (!isObject(value) || value instanceof Uint8Array) return undefined;
  if (isDate(value)) return Number.isNaN(value.getTime()) ? " is an invalid Date" : undefined;
  const [step, ...rest] = path;
  if (typeof step === "string") {
    const found = Object.hasOwn(value, step) ? findNaN(Reflect.get(value, step), rest) : undefined;
    return found && joinPath("", step) + found;
  }
  for (const [key, entry] of isCollection(value) ? value.entries() : Object.entries(value)) {
    if (step?.each !== "value" && Number.isNaN(key)) return " has the key NaN";
    const found = step?.each === "key" ? undefined : findNaN(entry, rest);
    if (found !== undefined) return printStep(value, key) + found;
  }
  return undefined;
}

function printStep(container: object, key: unknown): string {
  if (isCollection(container)) return `.get(${printKey(key)})`;
  const isList = Array.isArray(container) || ArrayBuffer.isView(container);
  return isList ? `[${String(key)}]` : joinPath("", String(key));
}

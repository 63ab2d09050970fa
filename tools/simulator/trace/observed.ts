/** Prints the values that handlers observe, for comparison and for reports. */
import { isDate, type CellAspect } from "../../../runtime/index.ts";

/**
 * Prints an observed value so that different observations have different texts. Obtaining a container observes only its
 * kind, because its contents have their own cells. Observing an order yields the list of keys.
 */
export function printObserved(value: unknown, aspect: CellAspect): string {
  if (aspect === "order" && Array.isArray(value)) return `[${value.map(printStep).join(", ")}]`;
  if (typeof value !== "object" || value === null) return printStep(value);
  if (value instanceof Uint8Array) return `bytes ${Buffer.from(value).toString("hex")}`;
  if (ArrayBuffer.isView(value)) {
    const bytes = Buffer.from(value.buffer, value.byteOffset, value.byteLength);
    return `a ${value.constructor.name} of the bytes ${bytes.toString("hex")}`;
  }
  if (isDate(value)) return `the date ${String(value.getTime())}`;
  if (value instanceof Map) return "a Map";
  if (value instanceof Set) return "a Set";
  return Array.isArray(value) ? "an array" : "a record";
}

/** Prints a key or a primitive. `1`, `"1"` and `1n` differ, but -0 prints as 0, because keys and `===` equate them. */
export function printStep(value: unknown): string {
  switch (typeof value) {
    case "string":
      return JSON.stringify(value);
    case "bigint":
      return `${String(value)}n`;
    case "function":
      return "a function";
    default:
      return String(value);
  }
}

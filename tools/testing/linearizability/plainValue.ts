/** A primitive that represents a value in structural comparisons. */

export type ValueKey = string | number | boolean | bigint | null | undefined;

/**
 * Returns a primitive that two values share exactly when they are structurally equal. Arrays and plain objects are
 * represented by their canonical text.
 *
 * @throws TypeError for any other object, such as a function or a Map.
 */
export function keyOfValue(value: unknown): ValueKey {
  const key = keyOfPlainValue(value);
  if (key !== undefined || value === undefined) return key;
  throw new TypeError("Values are compared structurally, so they must be primitives, arrays or plain objects.");
}

/** Works like {@link keyOfValue}, but returns undefined instead of throwing. */
export function keyOfPlainValue(value: unknown): ValueKey {
  switch (typeof value) {
    case "number":
    case "boolean":
    case "bigint":
      return value;
    case "string":
      return value.startsWith(MARK) ? MARK + JSON.stringify(value) : value;
    case "object": {
      if (value === null) return null;
      const text = canonicalText(value);
      return text === undefined ? undefined : MARK + text;
    }
    default:
      return undefined;
  }
}

export function equalValues(a: unknown, b: unknown): boolean {
  return (
    a === b ||
    Object.is(a, b) ||
    (typeof a === "object" && typeof b === "object" && a !== null && b !== null && keyOfValue(a) === keyOfValue(b))
  );
}

/** Prefixes encoded values, so that they cannot collide with plain strings. */
const MARK = "\u0000";

/** Prints JSON with sorted keys, extended with `undefined`, non-finite numbers and bigints. */
function canonicalText(value: unknown): string | undefined {
  if (value === undefined) return "undefined";
  if (typeof value === "bigint") return `${String(value)}n`;
  if (typeof value === "number") return Object.is(value, -0) ? "0" : String(value);
  if (value === null || typeof value === "boolean" || typeof value === "string") return JSON.stringify(value);
  if (typeof value !== "object") return undefined;
  if (Array.isArray(value)) return joined(value.map(canonicalText), "[", "]");
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype !== Object.prototype && prototype !== null) return undefined;
  const entries = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
  return joined(
    entries.map(([key, one]) => {
      const text = canonicalText(one);
      return text === undefined ? undefined : `${JSON.stringify(key)}:${text}`;
    }),
    "{",
    "}",
  );
}

function joined(parts: readonly (string | undefined)[], open: string, close: string): string | undefined {
  return parts.includes(undefined) ? undefined : open + parts.join(",") + close;
}

/** Formats a value as JSON for display, truncating long values. */
export function showValue(value: unknown): string {
  const text = typeof value === "bigint" || typeof value === "undefined" ? String(value) : JSON.stringify(value);
  return text.length > MAX_LENGTH ? `${text.slice(0, MAX_LENGTH - 1)}…` : text;
}

const MAX_LENGTH = 40;

const DEEPEST = 8;

/** Tests for primitives and bytes, and for shallow arrays and records of those. Every way to copy them is exact. */
export function isSimpleData(value: unknown, depth = 0): boolean {
  if (typeof value !== "object") return typeof value !== "function" && typeof value !== "symbol";
  if (value === null || value instanceof Uint8Array) return true;
  const prototype: unknown = Object.getPrototypeOf(value);
  if (depth === DEEPEST || (prototype !== Array.prototype && prototype !== Object.prototype)) return false;
  const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  return parts.every((part) => isSimpleData(part, depth + 1));
}

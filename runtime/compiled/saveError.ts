import { isBound } from "../../decorators/binding.ts";
import { isView } from "../state/membraneViews.ts";

/**
 * Saves the properties of a thrown object before a rollback. Compiled code logs its writes to every object, so the rollback also
 * undoes `error.code = 1`.
 *
 * @returns a function that gives the error as it was thrown: itself, or a copy if the rollback has changed it.
 */
export function saveError(error: unknown): () => unknown {
  if (typeof error !== "object" || error === null || isBound(error) || isView(error)) return () => error;
  const saved = Object.getOwnPropertyNames(error).map((name) => {
    const value: unknown = Reflect.get(error, name);
    return { name, value, enumerable: Object.prototype.propertyIsEnumerable.call(error, name) };
  });
  return () => {
    if (saved.every(({ name, value }) => Object.is(Reflect.get(error, name), value))) return error;
    const blank = error instanceof Error ? new Error() : Array.isArray(error) ? [] : {};
    const copy = Object.setPrototypeOf(blank, Object.getPrototypeOf(error) as object | null) as object;
    for (const { name, ...property } of saved)
      Reflect.defineProperty(copy, name, { ...property, writable: true, configurable: true });
    return copy;
  };
}

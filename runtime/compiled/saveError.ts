/**
 * Saves the properties of an error before a rollback. Compiled code logs its writes to every object, so the rollback also
 * undoes `error.code = 1`.
 *
 * @returns a function that gives the error as it was thrown: itself, or a copy if the rollback has changed it.
 */
export function saveError(error: Error): () => Error {
  const saved = Object.getOwnPropertyNames(error).map((name) => {
    const value: unknown = Reflect.get(error, name);
    return { name, value, enumerable: Object.prototype.propertyIsEnumerable.call(error, name) };
  });
  return () => {
    if (saved.every(({ name, value }) => Object.is(Reflect.get(error, name), value))) return error;
    const copy = Object.setPrototypeOf(new Error(), Object.getPrototypeOf(error) as object) as Error;
    for (const { name, ...property } of saved)
      Object.defineProperty(copy, name, { ...property, writable: true, configurable: true });
    return copy;
  };
}

/**
 * Looks up a name from the author's code in a record. Plain indexing would find the members of `Object.prototype` for a
 * handler or field called `valueOf` or `constructor`.
 */
export function lookUp<T>(record: { readonly [name: string]: T } | undefined, name: string): T | undefined {
  return record !== undefined && Object.hasOwn(record, name) ? record[name] : undefined;
}

/** Returns the value of a key in a map, after storing the result of `make` if there is none. */
export function cached<K, V>(
  known: { get(key: K): V | undefined; set(key: K, value: V): unknown },
  key: K,
  make: () => V,
): V {
  const found = known.get(key);
  if (found !== undefined && found !== null) return found;
  const made = make();
  known.set(key, made);
  return made;
}

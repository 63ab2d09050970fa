/** Returns the value of a key, which it first creates if the map has none. */
export function entry<K, V>(map: Map<K, V>, key: K, create: () => NoInfer<V>): V {
  let value = map.get(key);
  if (value === undefined) map.set(key, (value = create()));
  return value;
}

export function sum(values: Iterable<number>): number {
  let result = 0;
  for (const value of values) result += value;
  return result;
}

/** Adds up a number of each item. */
export function total<T>(items: readonly T[], count: (item: T) => number): number {
  return items.reduce((soFar, item) => soFar + count(item), 0);
}

export function mapValues<T>(
  record: Readonly<Record<string, T>>,
  change: (value: T, name: string) => T,
): Readonly<Record<string, T>> {
  return Object.fromEntries(Object.entries(record).map(([name, value]) => [name, change(value, name)]));
}

/** Follows a path of property names. A missing property gives `undefined`. */
export function valueAt(value: unknown, path: readonly string[]): unknown {
  return path.reduce((outer, name): unknown => Reflect.get(Object(outer) as object, name), value);
}

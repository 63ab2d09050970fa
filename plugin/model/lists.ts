/** Keeps the first of the items that a test finds equal. An item that does not equal itself is dropped. */
export function distinct<T>(items: readonly T[], isSame: (a: T, b: T) => boolean): readonly T[] {
  return items.filter((item, i) => items.findIndex((other) => isSame(item, other)) === i);
}

/** Keeps the first of the items with each key. */
export function distinctBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const seen = new Set<string>();
  return items.filter((item) => seen.size < seen.add(keyOf(item)).size);
}

export function beginsWith(path: readonly string[], prefix: readonly string[]): boolean {
  return prefix.every((step, i) => step === path[i]);
}

export function samePath(a: readonly string[], b: readonly string[]): boolean {
  return a.length === b.length && beginsWith(a, b);
}

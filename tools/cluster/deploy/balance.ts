/** Places instances in processes by their loads. */

/** Divides items into groups of similar total load. Items of equal load are dealt out in turn. */
export function balance<T>(items: readonly T[], count: number, loadOf: (item: T) => number): readonly (readonly T[])[] {
  const groups = Array.from({ length: count }, () => ({ members: new Set<T>(), load: 0 }));
  for (const item of items.toSorted((a, b) => loadOf(b) - loadOf(a))) {
    const lightest = groups.reduce((a, b) => ((b.load - a.load || b.members.size - a.members.size) < 0 ? b : a));
    lightest.members.add(item);
    lightest.load += loadOf(item);
  }
  return groups.map(({ members }) => items.filter((item) => members.has(item)));
}

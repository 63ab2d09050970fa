/** Places instances in processes, and processes on machines, by their loads. */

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

/**
 * Gives every node one machine, and each further machine to the node whose machines are busiest. No two nodes share
 * one.
 *
 * @param nodes The processes of each node.
 * @returns For each node, the processes on each of its machines.
 */
export function shareMachines<T>(
  nodes: readonly (readonly T[])[],
  machines: number,
  loadOf: (process: T) => number,
): readonly (readonly (readonly T[])[])[] {
  const placed = nodes.map((processes) => balance(processes, 1, loadOf));
  // A machine with a single process cannot be relieved.
  const excessOf = (own: readonly (readonly T[])[]): number =>
    Math.max(...own.map((some) => (some.length === 1 ? -1 : some.reduce((sum, one) => sum + loadOf(one), 0))));
  for (let spare = machines - nodes.length; spare > 0; spare--) {
    const busiest = placed.reduce((a, b) => (excessOf(b) > excessOf(a) ? b : a));
    if (excessOf(busiest) < 0) break;
    const node = placed.indexOf(busiest);
    placed[node] = balance(nodes[node] ?? [], busiest.length + 1, loadOf);
  }
  return placed;
}

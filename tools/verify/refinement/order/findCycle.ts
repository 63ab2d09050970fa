/** Cycle detection and topological sorting for directed graphs whose vertices are numbered from 0. */

export type Successors = readonly ReadonlyMap<number, unknown>[];

/** Tests whether an edge counts towards the length of a cycle. */
export type Counts = (from: number, to: number) => boolean;

/** Returns the vertices of a shortest cycle in order, or undefined if the graph is acyclic. */
export function findShortestCycle(successors: Successors, counts: Counts): readonly number[] | undefined {
  let shortest: { readonly path: readonly number[]; readonly length: number } | undefined;
  const members = verticesBetweenCycles(successors);
  for (const start of members) {
    const found = shortestCycleThrough(start, successors, members, counts);
    if (found !== undefined && (shortest === undefined || found.length < shortest.length)) shortest = found;
  }
  return shortest?.path;
}

/** Sorts the vertices topologically, breaking ties by time and then by number. */
export function topologicalOrder(
  successors: Successors,
  timeOf: (vertex: number) => number = () => 0,
): readonly number[] {
  const waiting = successors.map(() => 0);
  for (const next of successors) for (const to of next.keys()) waiting[to] = (waiting[to] ?? 0) + 1;
  const ready = new Set(waiting.flatMap((count, vertex) => (count === 0 ? [vertex] : [])));
  const order: number[] = [];
  while (ready.size > 0) {
    const vertex = first(ready, timeOf);
    ready.delete(vertex);
    order.push(vertex);
    for (const to of successors[vertex]?.keys() ?? []) {
      waiting[to] = (waiting[to] ?? 0) - 1;
      if (waiting[to] === 0) ready.add(to);
    }
  }
  return order;
}

function first(ready: Iterable<number>, timeOf: (vertex: number) => number): number {
  let [earliest, time] = [Infinity, Infinity];
  for (const vertex of ready) {
    const at = timeOf(vertex);
    if (at < time || (at === time && vertex < earliest)) [earliest, time] = [vertex, at];
  }
  return earliest;
}

/** Returns the vertices that follow a cycle and precede one. A topological order omits them in both directions. */
function verticesBetweenCycles(successors: Successors): ReadonlySet<number> {
  const before = topologicalOrder(successors);
  if (before.length === successors.length) return new Set();
  const predecessors = successors.map(() => new Map<number, unknown>());
  for (const [from, next] of successors.entries()) for (const to of next.keys()) predecessors[to]?.set(from, undefined);
  const sorted = new Set([...before, ...topologicalOrder(predecessors)]);
  return new Set([...successors.keys()].filter((vertex) => !sorted.has(vertex)).reverse());
}

/** Finds a shortest cycle through `start` by 0-1 breadth-first search. */
function shortestCycleThrough(
  start: number,
  successors: Successors,
  within: ReadonlySet<number>,
  counts: Counts,
): { readonly path: readonly number[]; readonly length: number } | undefined {
  const lengths = new Map([[start, 0]]);
  const cameFrom = new Map<number, number>();
  const done = new Set<number>();
  const queue = [start];
  let best: { readonly path: readonly number[]; readonly length: number } | undefined;
  for (let vertex = queue.shift(); vertex !== undefined; vertex = queue.shift()) {
    if (done.has(vertex)) continue;
    done.add(vertex);
    const length = lengths.get(vertex) ?? 0;
    if (best !== undefined && best.length <= length) break;
    for (const to of successors[vertex]?.keys() ?? []) {
      const step = counts(vertex, to) ? 1 : 0;
      if (to === start) {
        if (best === undefined || length + step < best.length)
          best = { path: pathTo(vertex, cameFrom), length: length + step };
        continue;
      }
      if (!within.has(to) || length + step >= (lengths.get(to) ?? Infinity)) continue;
      lengths.set(to, length + step);
      cameFrom.set(to, vertex);
      if (step === 0) queue.unshift(to);
      else queue.push(to);
    }
  }
  return best;
}

function pathTo(vertex: number, cameFrom: ReadonlyMap<number, number>): number[] {
  const path: number[] = [];
  for (let step: number | undefined = vertex; step !== undefined; step = cameFrom.get(step)) path.unshift(step);
  return path;
}

export function reachedFrom(start: number, successors: Successors): ReadonlySet<number> {
  const found = new Set([start]);
  for (const vertex of found) for (const next of successors[vertex]?.keys() ?? []) found.add(next);
  return found;
}

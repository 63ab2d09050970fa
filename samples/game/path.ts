/** Returns a seeded generator of numbers from 0 to 1. */
export function mulberry32(seed: number): () => number {
  return () => {
    seed = (seed + 0x6d2b79f5) | 0;
    let t = Math.imul(seed ^ (seed >>> 15), 1 | seed);
    t = (t + Math.imul(t ^ (t >>> 7), 61 | t)) ^ t;
    return ((t ^ (t >>> 14)) >>> 0) / 4294967296;
  };
}

/** Each cell holds the cost of entering it; 0 is a wall. */
export function makeTerrain(size: number, seed: number): Uint8Array {
  const random = mulberry32(seed);
  const cells = new Uint8Array(size * size);
  for (let i = 0; i < cells.length; i++) cells[i] = random() < 0.1 ? 0 : 1 + Math.floor(random() * 9);
  cells[0] = cells[1] = cells[size] = 1;
  return cells;
}

interface Candidate {
  readonly cell: number;
  readonly cost: number;
}

class MinHeap {
  private readonly items: Candidate[] = [];

  get size(): number {
    return this.items.length;
  }

  push(cell: number, cost: number): void {
    let i = this.items.push({ cell, cost }) - 1;
    while (i > 0 && this.at((i - 1) >> 1).cost > this.at(i).cost) {
      const parent = (i - 1) >> 1;
      this.swap(i, parent);
      i = parent;
    }
  }

  pop(): number {
    const top = this.at(0);
    const last = this.items.pop() as Candidate;
    if (this.size > 0) {
      this.items[0] = last;
      for (let i = 0, least = 0; ; i = least) {
        for (const child of [2 * i + 1, 2 * i + 2])
          if (child < this.size && this.at(child).cost < this.at(least).cost) least = child;
        if (least === i) break;
        this.swap(i, least);
      }
    }
    return top.cell;
  }

  private at(index: number): Candidate {
    return this.items[index] as Candidate;
  }

  private swap(i: number, j: number): void {
    [this.items[i], this.items[j]] = [this.at(j), this.at(i)];
  }
}

/** Searches with A*, and returns the cells after `from`, or null if there is no way. */
export function findPath(cells: Uint8Array, size: number, from: number, to: number): number[] | null {
  const best = new Float64Array(cells.length).fill(Infinity);
  const previous = new Int32Array(cells.length).fill(-1);
  const open = new MinHeap();
  const estimate = (c: number): number =>
    Math.abs((c % size) - (to % size)) + Math.abs(Math.floor(c / size) - Math.floor(to / size));
  best[from] = 0;
  open.push(from, estimate(from));
  while (open.size > 0) {
    const cell = open.pop();
    if (cell === to) {
      const path: number[] = [];
      for (let c = to; c !== from; c = previous[c] as number) path.push(c);
      return path.reverse();
    }
    const x = cell % size;
    for (const next of [x > 0 ? cell - 1 : -1, x < size - 1 ? cell + 1 : -1, cell - size, cell + size]) {
      if (next < 0 || next >= cells.length || cells[next] === 0) continue;
      const cost = (best[cell] as number) + (cells[next] as number);
      if (cost < (best[next] as number)) {
        best[next] = cost;
        previous[next] = cell;
        open.push(next, cost + estimate(next));
      }
    }
  }
  return null;
}

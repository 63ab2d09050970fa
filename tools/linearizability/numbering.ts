/** Assigns consecutive numbers to any number of distinct keys. */

export class Numbering {
  private readonly maps: Map<unknown, number>[] = [];
  private readonly mapSize: number;
  /** The number of keys, which is also the next number. */
  size = 0;

  /** @param mapSize The capacity of each underlying map. A V8 map throws beyond 2^24 entries. */
  constructor(mapSize = 2 ** 23) {
    this.mapSize = mapSize;
  }

  find(key: unknown): number | undefined {
    for (const map of this.maps) {
      const number = map.get(key);
      if (number !== undefined) return number;
    }
    return undefined;
  }

  /** Returns the number of `key`, assigning the next one if the key is new. */
  of(key: unknown): number {
    const known = this.find(key);
    if (known !== undefined) return known;
    let last = this.maps.at(-1);
    if (last === undefined || last.size >= this.mapSize) {
      last = new Map<unknown, number>();
      this.maps.push(last);
    }
    last.set(key, this.size);
    return this.size++;
  }
}

/** A hash map from pairs of numbers to numbers. It uses typed arrays, because a `Map` needs an allocation per key. */

const FIRST_CAPACITY = 1 << 12;
const MAX_LOAD = 0.6;

export class PairTable {
  #capacity = FIRST_CAPACITY;
  #first = new Uint32Array(FIRST_CAPACITY);
  #second = new Uint32Array(FIRST_CAPACITY);
  /** Each value plus one, so that 0 marks a free slot. */
  #values = new Uint32Array(FIRST_CAPACITY);
  #size = 0;

  get size(): number {
    return this.#size;
  }

  /** The number of bytes that adding one pair may allocate. */
  get bytesToAdd(): number {
    return this.#size >= this.#capacity * MAX_LOAD ? 2 * this.bytes : 0;
  }

  get bytes(): number {
    return this.#capacity * 12;
  }

  /** Returns the value of a pair, or -1 if it has none. */
  get(first: number, second: number): number {
    return (this.#values[this.#find(first, second)] ?? 0) - 1;
  }

  /** Adds a pair, which must not be present. */
  add(first: number, second: number, value: number): void {
    if (this.#size >= this.#capacity * MAX_LOAD) this.#grow();
    this.#size++;
    const slot = this.#find(first, second);
    this.#first[slot] = first;
    this.#second[slot] = second;
    this.#values[slot] = value + 1;
  }

  /** Finds the slot that holds a pair, or the free slot where it belongs. */
  #find(first: number, second: number): number {
    const mask = this.#capacity - 1;
    let slot = mix(first, second) & mask;
    while (this.#values[slot] !== 0 && (this.#first[slot] !== first || this.#second[slot] !== second))
      slot = (slot + 1) & mask;
    return slot;
  }

  #grow(): void {
    const [first, second, values] = [this.#first, this.#second, this.#values];
    this.#capacity *= 2;
    this.#first = new Uint32Array(this.#capacity);
    this.#second = new Uint32Array(this.#capacity);
    this.#values = new Uint32Array(this.#capacity);
    for (const [old, value] of values.entries()) {
      if (value === 0) continue;
      const slot = this.#find(first[old] ?? 0, second[old] ?? 0);
      this.#first[slot] = first[old] ?? 0;
      this.#second[slot] = second[old] ?? 0;
      this.#values[slot] = value;
    }
  }
}

function mix(first: number, second: number): number {
  let hash = Math.imul(first, 0x9e3779b1) ^ Math.imul(second, 0x85ebca6b);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39);
  return hash ^ (hash >>> 15);
}

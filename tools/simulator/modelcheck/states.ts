/**
 * Sets of states, where a state is a list of 32-bit words. They use typed arrays, because V8's `Set` is limited to 2^24
 * members and needs several times the memory.
 */

import { PairTable } from "./pairTable.ts";
import { WordList } from "./wordList.ts";

export interface States {
  readonly size: number;
  readonly bytes: number;
  /** The number of bytes that adding one state may allocate. */
  readonly bytesToAdd: number;
  has(words: Uint32Array, length: number): boolean;
  /** Adds a state, and returns false if it was already present. */
  add(words: Uint32Array, length: number): boolean;
}

const FIRST_CAPACITY = 1 << 14;
const MAX_LOAD = 0.7;

/** The 64-bit result of `hash`. Returning two numbers would allocate. */
let upper = 0;
let lower = 0;

/** Hashes a state with the mixing steps of MurmurHash3 (Appleby, public domain), in two interdependent lanes. */
function hash(words: Uint32Array, length: number): void {
  let a = 0x9e3779b9 ^ length;
  let b = 0x85ebca6b;
  for (let i = 0; i < length; i++) {
    const word = words[i] ?? 0;
    let x = Math.imul(word, 0xcc9e2d51);
    x = (x << 15) | (x >>> 17);
    a ^= Math.imul(x, 0x1b873593);
    a = ((a << 13) | (a >>> 19)) + b;
    a = (Math.imul(a, 5) + 0xe6546b64) | 0;
    let y = Math.imul(word, 0x239b961b);
    y = (y << 16) | (y >>> 16);
    b ^= Math.imul(y, 0xab0e9789);
    b = ((b << 17) | (b >>> 15)) + a;
    b = (Math.imul(b, 5) + 0x0bcaa747) | 0;
  }
  a = (a + b) | 0;
  b = (b + a) | 0;
  a = finish(a);
  b = finish(b);
  a = (a + b) | 0;
  upper = (b + a) >>> 0;
  lower = a >>> 0;
}

function finish(hashed: number): number {
  let h = hashed ^ (hashed >>> 16);
  h = Math.imul(h, 0x85ebca6b);
  h ^= h >>> 13;
  h = Math.imul(h, 0xc2b2ae35);
  return h ^ (h >>> 16);
}

/**
 * Stores a 64-bit fingerprint of each state. With n distinct states among m generated ones, the probability of a
 * collision is about n(m - n)/2^64. TLC reports the same figure as its optimistic estimate.
 */
export class FingerprintSet implements States {
  readonly #table = new PairTable();

  get size(): number {
    return this.#table.size;
  }

  get bytes(): number {
    return this.#table.bytes;
  }

  get bytesToAdd(): number {
    return this.#table.bytesToAdd;
  }

  has(words: Uint32Array, length: number): boolean {
    hash(words, length);
    return this.#table.get(upper, lower) >= 0;
  }

  add(words: Uint32Array, length: number): boolean {
    const isNew = !this.has(words, length);
    if (isNew) this.#table.add(upper, lower, 0);
    return isNew;
  }
}

/** Stores and numbers complete states, so that membership is exact and states can be read back. */
export class StateStore implements States {
  #capacity = FIRST_CAPACITY;
  /** Each state's number plus one, so that 0 marks a free slot. */
  #slots = new Uint32Array(FIRST_CAPACITY);
  readonly #words = new WordList();
  /** The offset in `#words` at which each state ends. */
  readonly #ends = new WordList();

  get size(): number {
    return this.#ends.length;
  }

  get bytes(): number {
    return 4 * this.#capacity + this.#words.bytes + this.#ends.bytes;
  }

  get bytesToAdd(): number {
    const isNearlyFull = this.#words.bytes / 4 - this.#words.length < MAX_STATE_WORDS;
    return (this.#isFull ? 8 * this.#capacity : 0) + (isNearlyFull ? 2 * this.#words.bytes : 0);
  }

  has(words: Uint32Array, length: number): boolean {
    return this.#slots[this.#slotOf(words, length)] !== 0;
  }

  add(words: Uint32Array, length: number): boolean {
    const before = this.size;
    this.numberOf(words, length);
    return this.size > before;
  }

  /** Returns the number of a state, and adds the state if it is new. */
  numberOf(words: Uint32Array, length: number): number {
    if (this.#isFull) this.#grow();
    const slot = this.#slotOf(words, length);
    const known = this.#slots[slot] ?? 0;
    if (known !== 0) return known - 1;
    this.#words.pushAll(words, length);
    this.#ends.push(this.#words.length);
    this.#slots[slot] = this.size;
    return this.size - 1;
  }

  /** Returns a view of a state's words, which the caller must not modify. */
  read(number: number): Uint32Array {
    if (number >= this.size) throw new Error(`There is no state ${String(number)}.`);
    return this.#words.slice(this.#ends.get(number - 1), this.#ends.get(number));
  }

  get #isFull(): boolean {
    return this.size >= this.#capacity * MAX_LOAD;
  }

  /** Finds the slot that holds a state, or the free slot where it belongs. */
  #slotOf(words: Uint32Array, length: number): number {
    hash(words, length);
    const mask = this.#capacity - 1;
    let slot = lower & mask;
    for (; this.#slots[slot] !== 0; slot = (slot + 1) & mask)
      if (this.#equals((this.#slots[slot] ?? 0) - 1, words, length)) return slot;
    return slot;
  }

  #equals(number: number, words: Uint32Array, length: number): boolean {
    const start = this.#ends.get(number - 1);
    if (this.#ends.get(number) - start !== length) return false;
    for (let i = 0; i < length; i++) if (this.#words.get(start + i) !== words[i]) return false;
    return true;
  }

  #grow(): void {
    this.#capacity *= 2;
    this.#slots = new Uint32Array(this.#capacity);
    for (let number = 0; number < this.size; number++) {
      const words = this.read(number);
      this.#slots[this.#slotOf(words, words.length)] = number + 1;
    }
  }
}

/** An assumed bound on the length of a state, used only to estimate memory. */
const MAX_STATE_WORDS = 1 << 12;

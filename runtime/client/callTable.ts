/**
 * The pending calls of a client. The id of a call spells its place in an array, so a reply finds its call without hashing
 * a text.
 */
import { randomBytes } from "node:crypto";

interface Entry {
  readonly id: string;
}

/** An id has a random prefix, and then a number. Each character holds six bits. */
const PREFIX_LENGTH = 8;
const NUMBERS = 2 ** 30;
const ZERO = "0".charCodeAt(0);
/** A power of two, like every later size. */
const FEWEST_SLOTS = 4096;

export class CallTable<Call extends Entry> {
  size = 0;
  #slots = emptySlots<Call>(FEWEST_SLOTS);
  /** A reply may still be on its way to an earlier client with this client's id. */
  #prefix = drawPrefix();
  #number = 0;

  /** Returns an unused id. Its call must be added before any other. */
  nextId(): string {
    if (2 * this.size > this.#slots.length) this.#grow();
    const slots = this.#slots;
    do this.#advance();
    while (slots[this.#number & (slots.length - 1)] !== undefined);
    return spell(this.#prefix, this.#number);
  }

  /** @param call Has the latest result of {@link nextId}. */
  add(call: Call): void {
    this.#slots[this.#number & (this.#slots.length - 1)] = call;
    this.size++;
  }

  get(id: string): Call | undefined {
    const call = this.#slots[numberOf(id) & (this.#slots.length - 1)];
    return call?.id === id ? call : undefined;
  }

  /** Returns false if the call is not in the table. */
  delete(call: Call): boolean {
    const slot = numberOf(call.id) & (this.#slots.length - 1);
    if (this.#slots[slot] !== call) return false;
    this.#slots[slot] = undefined;
    if (--this.size === 0 && this.#slots.length > FEWEST_SLOTS) this.#slots = emptySlots(FEWEST_SLOTS);
    return true;
  }

  /** Lists the calls, in no particular order. */
  list(): Call[] {
    return this.#slots.filter((call) => call !== undefined);
  }

  #advance(): void {
    if (++this.#number < NUMBERS) return;
    this.#number = 0;
    this.#prefix = drawPrefix();
  }

  /** Numbers that differ in their low bits still differ in one bit more. */
  #grow(): void {
    const slots = emptySlots<Call>(2 * this.#slots.length);
    for (const call of this.list()) slots[numberOf(call.id) & (slots.length - 1)] = call;
    this.#slots = slots;
  }
}

function emptySlots<Call>(length: number): (Call | undefined)[] {
  return new Array<Call | undefined>(length).fill(undefined);
}

/** Two numbers of 24 bits. */
type Prefix = readonly [number, number];

function drawPrefix(): Prefix {
  const bytes = randomBytes(6);
  return [bytes.readUIntLE(0, 3), bytes.readUIntLE(3, 3)];
}

function digit(number: number, place: number): number {
  return ZERO + ((number >> (6 * place)) & 63);
}

/** Builds the text in one call, because V8 would have to flatten a concatenation. */
function spell(prefix: Prefix, number: number): string {
  const first = prefix[0];
  const second = prefix[1];
  // prettier-ignore
  return String.fromCharCode(
    digit(first, 0), digit(first, 1), digit(first, 2), digit(first, 3),
    digit(second, 0), digit(second, 1), digit(second, 2), digit(second, 3),
    digit(number, 0), digit(number, 1), digit(number, 2), digit(number, 3), digit(number, 4),
  );
}

/** Returns some integer for any text. */
function numberOf(id: string): number {
  let number = 0;
  for (let index = id.length - 1; index >= PREFIX_LENGTH; index--)
    number = (number << 6) | (id.charCodeAt(index) - ZERO);
  return number;
}

import { MESSAGE_OVERHEAD_BYTES } from "./message.ts";

/** A queue that may grow long. `Array.shift` copies a large array, so draining 150,000 elements would take seconds. */
export class Queue<T> {
  /** The total of `bytesOf` over the elements. */
  bytes = 0;
  readonly #bytesOf: (element: T) => number;
  #elements: T[] = [];
  #head = 0;

  constructor(bytesOf: (element: T) => number = () => 0) {
    this.#bytesOf = bytesOf;
  }

  get size(): number {
    return this.#elements.length - this.#head;
  }

  /** The bytes that the elements take from the budget. */
  get weight(): number {
    return this.size * MESSAGE_OVERHEAD_BYTES + this.bytes;
  }

  at(index: number): T | undefined {
    return this.#elements[this.#head + index];
  }

  toArray(): T[] {
    return this.#elements.slice(this.#head);
  }

  push(element: T): void {
    this.#elements.push(element);
    this.bytes += this.#bytesOf(element);
  }

  /** Returns false if the element is absent. The time is proportional to its distance from the front. */
  delete(element: T): boolean {
    const index = this.#elements.indexOf(element, this.#head);
    if (index < 0) return false;
    if (index > this.#head) this.#elements.copyWithin(this.#head + 1, this.#head, index);
    this.bytes -= this.#bytesOf(element);
    if (2 * ++this.#head >= this.#elements.length) [this.#elements, this.#head] = [this.toArray(), 0];
    return true;
  }
}

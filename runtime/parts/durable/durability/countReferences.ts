/**
 * Counts how often a log names each container, so that a replay can release it after its last use. A log that has
 * replaced every row would otherwise need twice the memory of its state.
 */
import { reading } from "../../../wire/codec/payloadDecoder.ts";
import { CONTAINER, OPERATION } from "./durableRecord.ts";

export class ReferenceCounts {
  /** True if the log names a record that it has stored as immutable. */
  namesThawed = false;
  /** Negative numbers have the odd indexes. */
  #counts = new Uint32Array(16);

  has(number: number): boolean {
    const index = indexOf(number);
    return index < this.#counts.length && this.#counts[index] !== 0;
  }

  add(number: number, change: 1 | -1): void {
    const index = indexOf(number);
    if (index >= this.#counts.length) {
      const grown = new Uint32Array(2 * index);
      grown.set(this.#counts);
      this.#counts = grown;
    }
    this.#counts[index] = (this.#counts[index] ?? 0) + change;
    this.namesThawed ||= number < 0;
  }
}

function indexOf(number: number): number {
  return number < 0 ? -2 * number - 1 : 2 * number;
}

/**
 * Scans the records without building their values. Apart from the content of a container, an array that begins with an
 * integer is a record, a written container or a change.
 */
export function countReferences(records: Iterable<Uint8Array>): ReferenceCounts {
  const counts = new ReferenceCounts();
  for (const record of records) {
    reading.begin(record);
    while (reading.skipToArray()) {
      const length = reading.array();
      if (length < 2 || !reading.isAtInteger()) continue;
      const first = reading.integer();
      if (reading.isAtArray()) reading.array();
      else if (length > 2) {
        counts.add(first, 1);
        skipHeadOfOperands(reading.integer());
      } else if (first === CONTAINER.known) counts.add(reading.integer(), 1);
    }
  }
  return counts;
}

function skipHeadOfOperands(operation: number): void {
  if (operation === OPERATION.elements) reading.integer();
  if (operation === OPERATION.elements || operation === OPERATION.fill) reading.array();
}

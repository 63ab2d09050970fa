/** Reads choices from bytes, for fuzzers. Every byte string is a valid run, and similar strings are similar runs. */
import type { Scheduler, Concern } from "./scheduler.ts";

/**
 * Assigns byte positions to concerns, cyclically. Each concern reads only its own bytes, so an extra choice in one
 * concern does not shift the others.
 */
const READERS: readonly Concern[] = [
  "schedule",
  "faults",
  "schedule",
  "network",
  "schedule",
  "faults",
  "schedule",
  "workload",
];

/**
 * Creates a scheduler that reads its choices from `bytes`. A choice among more than 256 alternatives takes two bytes.
 * After the last byte, it chooses the first alternative.
 *
 * @example
 * simulate({ deployment, operations: 4, scheduler: bytesScheduler(Uint8Array.of(3, 0, 7)) });
 */
export function bytesScheduler(bytes: Uint8Array): Scheduler {
  const next: Record<Concern, number> = { schedule: -1, network: -1, workload: -1, faults: -1 };
  const read = (concern: Concern): number => {
    do next[concern]++;
    while (next[concern] < bytes.length && READERS[next[concern] % READERS.length] !== concern);
    return bytes[next[concern]] ?? 0;
  };
  return {
    choose(n, concern) {
      if (n === 1) return 0;
      return (n <= 256 ? read(concern) : read(concern) * 256 + read(concern)) % n;
    },
  };
}

/**
 * Returns `length` random bytes.
 *
 * @example
 * const bytes = drawBytes(streamsOf(1).strategy, 512);
 */
export function drawBytes(draw: (n: number) => number, length: number): Uint8Array {
  return Uint8Array.from({ length }, () => draw(256));
}

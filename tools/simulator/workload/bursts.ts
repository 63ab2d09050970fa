/**
 * Reaches the limits of a protocol, such as twenty failures of one user or a hundred entries. A burst repeats one
 * operation slightly more often than a number of the source, either as it is or with new values in some properties.
 */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import type { Choose } from "../../../runtime/index.ts";
import { pick } from "./generateValue.ts";

/** Short runs reach the smaller limits, and no build could afford the larger ones. */
const [SMALLEST, LARGEST, USUAL] = [4, 256, 12];

export interface Burst {
  /** Determines the choices of each operation. */
  readonly seed: string;
  /** The number of the first operation after the burst. */
  readonly end: number;
  /** The number of properties in two that get a new value each time. */
  readonly renews: number;
}

export function sizesOf({ numbers }: WorkloadSpec): readonly number[] {
  const limits = numbers.filter((number) => Number.isInteger(number) && number >= SMALLEST && number <= LARGEST);
  return limits.length === 0 ? [USUAL] : limits.map((limit) => limit + 2);
}

/** Leaves room for two bursts, and for the operations that observe their results. */
export function operationsOfLongRun(spec: WorkloadSpec): number {
  return 2 * Math.max(...sizesOf(spec)) + USUAL;
}

/** Returns the burst to which an operation belongs, if any. */
export function nextBurst(
  current: Burst | undefined,
  operation: number,
  spec: WorkloadSpec,
  choose: Choose,
): Burst | undefined {
  if (current !== undefined) return operation < current.end ? current : undefined;
  if (choose(3) !== 1) return undefined;
  return {
    seed: String(choose(1000)),
    end: operation + pick(choose, sizesOf(spec)),
    renews: pick(choose, [0, 2, 1, 2]),
  };
}

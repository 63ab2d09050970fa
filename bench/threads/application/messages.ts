/** The messages between the benchmark and the process of a contender. */

export const KINDS = ["plain", "piscina", "riven"] as const;

export type Kind = (typeof KINDS)[number];

export const WORKERS = 2;

/** The first message of a contender. */
export interface Start {
  readonly milliseconds: number;
  /** The growth of the resident memory. */
  readonly megabytes: number;
}

export interface Load {
  readonly bytes: number;
  readonly inFlight: number;
  readonly milliseconds: number;
}

/** The answer to a load. Times are in microseconds for each call. */
export interface Window {
  readonly wall: number;
  /** The CPU time of the main thread, and that of all others. */
  readonly main: number;
  readonly others: number;
}

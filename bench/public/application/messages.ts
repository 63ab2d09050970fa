/** The messages between the benchmark and the process of a contender. */

export const KINDS = ["plain", "pool", "riven"] as const;

export type Kind = (typeof KINDS)[number];

export const WORKERS = 2;
export const KEYS = 16;
export const IN_FLIGHT_PER_KEY = 4;

/** Asks for a transcript of each key's script, or for the time of some calls of each key. */
export type Request = "check" | { readonly calls: number };

/** The output of a key, as JSON. The lists are separate, because a direct call emits before it can be awaited. */
export interface Transcript {
  readonly replies: string[];
  readonly events: string[];
}

/** Times are in microseconds for each call. */
export interface Window {
  readonly wall: number;
  /** The CPU time of the main thread, and that of the whole process. */
  readonly main: number;
  readonly process: number;
}

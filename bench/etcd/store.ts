import type { ChildProcess } from "node:child_process";

export const KEYS = 6400;
export const VALUE = "sixteen bytes...";

/** A replicated store whose servers run on this machine. */
export interface Store {
  readonly servers: readonly ChildProcess[];
  /** Resolves when a majority has the put on disk, and it has been applied. */
  readonly put: (key: string) => Promise<void>;
  readonly close: () => Promise<void>;
}

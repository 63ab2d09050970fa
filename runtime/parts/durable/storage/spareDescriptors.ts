/** Holds file descriptors for the logs, because a port may use up all others, as with a socket for each slow request. */
import { closeSync, openSync } from "node:fs";
import { devNull } from "node:os";

const SPARES = 8;
const spares: number[] = [];

/**
 * Runs a synchronous operation that begins by opening one file. If no descriptor is free, it gets a spare one.
 *
 * @throws Error from `operation`.
 */
export function withSpareDescriptor<T>(operation: () => T): T {
  try {
    for (;;) {
      try {
        return operation();
      } catch (error) {
        const spare = (error as NodeJS.ErrnoException).code === "EMFILE" ? spares.pop() : undefined;
        if (spare === undefined) throw error;
        closeSync(spare);
      }
    }
  } finally {
    replenish();
  }
}

function replenish(): void {
  try {
    while (spares.length < SPARES) spares.push(openSync(devNull, "r"));
  } catch {
    // The next operation tries again.
  }
}

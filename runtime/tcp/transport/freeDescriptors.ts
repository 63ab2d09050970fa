/** Keeps connections from taking the last file descriptors of the process. */
import { closeSync, openSync, readFileSync } from "node:fs";
import { devNull } from "node:os";

/** The descriptors that must remain free, so that each use gives way to the more important ones below it. */
export const RESERVE = {
  /** Leaves room for siblings that reconnect, for operators and for probes. */
  client: 48,
  /** Leaves room for the log's files, for ports and for connections to other processes. */
  connection: 24,
  /** Node aborts if it cannot create the event loop behind the time limit of a script. */
  timeLimit: 8,
} as const;

export const FEW_DESCRIPTORS =
  "the process is short of file descriptors; close clients, or raise its limit (ulimit -n)";

/**
 * Tests whether more than `reserve` descriptors are free. The system assigns the lowest free number, so all below that
 * of a new descriptor are in use. Only Linux tells the limit; elsewhere this fails only when no descriptor is left.
 */
export function hasFreeDescriptors(reserve: number): boolean {
  let descriptor: number | undefined;
  try {
    descriptor = openSync(process.platform === "linux" ? "/proc/self/limits" : devNull, "r");
    const limit = /^Max open files +(\d+)/m.exec(readFileSync(descriptor, "latin1"))?.[1];
    return limit === undefined || Number(limit) - descriptor > reserve;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code !== "EMFILE" && code !== "ENFILE";
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

/**
 * A start replays each log to check it before anything is changed. The instances take over those results, which halves
 * the time and the memory of a recovery. The directory's lock keeps the files unchanged in between.
 */
import type { StoredLog } from "../storage/storedLog.ts";
import type { DurableReplay } from "./durableReplay.ts";

/** By the directory of the log. */
export const inspectedLogs = new Map<string, StoredLog>();
export const inspectedReplays = new WeakMap<Iterable<Uint8Array>, DurableReplay>();

export function takeOnce<Key, Value>(from: Pick<Map<Key, Value>, "get" | "delete">, key: Key): Value | undefined {
  const value = from.get(key);
  from.delete(key);
  return value;
}

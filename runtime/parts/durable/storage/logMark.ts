/**
 * Ties each log to its place in one data directory. The layout records a mark for every log, so that an intact log of
 * another instance, of another directory or from an earlier time is not taken for the right one.
 *
 * A mark is always recorded after the manifest that it describes, so no crash leaves a log behind its mark.
 */
import { join } from "node:path";
import { printInstance } from "../../../wire/address.ts";
import { diskFiles } from "./fileOperations.ts";
import { addressOfLog, findLogs } from "./instanceDirectory.ts";
import type { Layout, LogMark } from "./layout.ts";
import { readManifest, type LogManifest } from "./logManifest.ts";
import { catchDamage, DamagedLogError } from "./readLog.ts";

export function markOf({ id, segments }: LogManifest): LogMark {
  const { first = 0, bytes = 0 } = segments.at(-1) ?? {};
  return { id, first, bytes };
}

/** Returns the manifest of a log, or the reason why it is not the log that the layout expects at this path. */
export function identifyLog(directory: string, layout: Layout, path: string): LogManifest | DamagedLogError {
  const manifest = catchDamage(() => readManifest(join(directory, path)));
  if (manifest instanceof DamagedLogError) return manifest;
  const difference = compareWithMark(layout, path, manifest);
  return difference === undefined ? manifest : new DamagedLogError(`${join(directory, path)} ${difference}.`);
}

function compareWithMark({ marks, starting }: Layout, path: string, manifest: LogManifest): string | undefined {
  const [mark, found] = [marks[path], markOf(manifest)];
  if (mark === "any") return undefined;
  if (mark?.id === found.id) {
    const isBehind = (found.first - mark.first || found.bytes - mark.bytes) < 0;
    return isBehind ? "is an older copy of the log that layout.json records" : undefined;
  }
  // A process may have created or opened the log, and the run may have been killed before it recorded that.
  if (starting && (mark === undefined || mark.id === manifest.previous)) return undefined;
  const owner = Object.entries(marks).find(([, other]) => other !== "any" && other.id === found.id);
  if (owner !== undefined) return `holds the log of ${printInstance(addressOfLog(owner[0]))}`;
  return "is not the log that layout.json records: one of the two comes from another time or another data directory";
}

/**
 * Records the current mark of each log. A log that does not match its old mark keeps that mark, and is refused later.
 */
export function markLogs(directory: string, layout: Layout): Layout {
  const logs = [...new Set([...layout.logs, ...findLogs(directory)])].sort();
  const current = logs.flatMap((path) => {
    const manifest = identifyLog(directory, layout, path);
    if (manifest instanceof DamagedLogError) return [];
    // The writer may not have synced its rename yet, and a power failure must not leave the mark ahead of the manifest.
    diskFiles.syncDirectory(join(directory, path));
    return [[path, markOf(manifest)] as const];
  });
  return { ...layout, logs, marks: { ...layout.marks, ...Object.fromEntries(current) } };
}

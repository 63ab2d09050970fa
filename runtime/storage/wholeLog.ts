import { join } from "node:path";
import type { FileOperations } from "./fileOperations.ts";
import { segmentName, writeManifest } from "./logManifest.ts";
import { encodeLogRecords } from "./logRecord.ts";
import { SEGMENT_HEAD } from "./readLog.ts";

/** Keeps a long journal from producing a file too large to read. */
const RECORD_BYTES_PER_SEGMENT = 64 * 1024 * 1024;

/**
 * Writes a sealed log into a new directory.
 *
 * @param payloads a snapshot and the records after it; none for the log of an instance that has never started
 */
export function writeWholeLog(files: FileOperations, directory: string, payloads: readonly Uint8Array[]): void {
  const segments: { readonly first: number; bytes: number; readonly pieces: Buffer[] }[] = [];
  for (const [index, payload] of payloads.entries()) {
    let segment = segments.at(-1);
    if (segment === undefined || segment.bytes >= RECORD_BYTES_PER_SEGMENT) {
      segment = { first: index + 1, bytes: SEGMENT_HEAD.length, pieces: [SEGMENT_HEAD] };
      segments.push(segment);
    }
    const record = encodeLogRecords([{ isSnapshot: index === 0, sequence: index + 1, durable: index, payload }]);
    segment.pieces.push(record);
    segment.bytes += record.length;
  }
  files.makeDirectory(directory);
  for (const { first, pieces } of segments) files.write(join(directory, segmentName(first)), Buffer.concat(pieces));
  const listed = segments.map(({ first, bytes }) => ({ first, bytes }));
  writeManifest(files, directory, listed);
}

import { join } from "node:path";
import { digest } from "../../../wire/routing/tableVersion.ts";
import type { FileOperations } from "./fileOperations.ts";
import { listSegment, segmentName, writeManifest, type LogManifest } from "./logManifest.ts";
import { encodeLogRecords } from "./logRecord.ts";
import { SEGMENT_BYTES, SEGMENT_HEAD } from "./readLog.ts";

/**
 * Writes a sealed log into a new directory.
 *
 * @param payloads A snapshot and the records after it, or none for an instance that has never started.
 * @param origin Identifies the log's path and generation. Together with the content, it determines the log's id.
 */
export function writeWholeLog(
  files: FileOperations,
  directory: string,
  payloads: readonly Uint8Array[],
  origin: unknown,
): LogManifest {
  const segments: { readonly first: number; bytes: number; readonly pieces: Buffer[] }[] = [];
  for (const [index, payload] of payloads.entries()) {
    let segment = segments.at(-1);
    if (segment === undefined || segment.bytes >= SEGMENT_BYTES) {
      segment = { first: index + 1, bytes: SEGMENT_HEAD.length, pieces: [SEGMENT_HEAD] };
      segments.push(segment);
    }
    const kind = index === 0 ? "snapshot" : "changes";
    const record = encodeLogRecords([{ kind, sequence: index + 1, durable: index, payload }]);
    segment.pieces.push(record);
    segment.bytes += record.length;
  }
  files.makeDirectory(directory);
  const listed = segments.map(({ first, pieces }) => {
    const content = Buffer.concat(pieces);
    files.write(join(directory, segmentName(first)), content);
    return listSegment(first, content);
  });
  const manifest = { id: digest([origin, listed]), segments: listed };
  writeManifest(files, directory, manifest);
  return manifest;
}

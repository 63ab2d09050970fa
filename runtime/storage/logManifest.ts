/**
 * The manifest of a log lists its segments, and how many bytes of each are on stable storage. Records alone cannot show
 * that the end of a log is missing; the manifest can. A log updates it before it acknowledges the first record of a
 * segment, and on a clean stop, which seals the log: every byte is then accounted for.
 */
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseJson, replaceFile, type FileOperations } from "./fileOperations.ts";
import { DamagedLogError } from "./readLog.ts";

export const MANIFEST_FILE = "manifest.json";

export interface ListedSegment {
  /** The sequence number of its first record. */
  readonly first: number;
  /** A lower bound, unless the log is sealed. */
  readonly bytes: number;
}

export function segmentName(first: number): string {
  return `${String(first).padStart(15, "0")}.log`;
}

export function hasManifest(directory: string): boolean {
  return existsSync(join(directory, MANIFEST_FILE));
}

/** Replaces the manifest atomically. All that it lists must be on stable storage already. */
export function writeManifest(files: FileOperations, directory: string, segments: readonly ListedSegment[]): void {
  replaceFile(files, directory, MANIFEST_FILE, `${JSON.stringify(segments)}\n`);
}

/** @throws DamagedLogError when the manifest is missing or damaged. */
export function readManifest(directory: string): readonly ListedSegment[] {
  const file = join(directory, MANIFEST_FILE);
  if (!existsSync(file)) throw new DamagedLogError(`${existsSync(directory) ? file : directory} is missing.`);
  const segments = parseJson(readFileSync(file, "utf8"));
  if (Array.isArray(segments) && segments.every(isListedSegment)) return segments;
  throw new DamagedLogError(`${file} is damaged.`);
}

function isListedSegment(value: Partial<ListedSegment> | null): value is ListedSegment {
  return Number.isSafeInteger(value?.first) && Number.isSafeInteger(value?.bytes);
}

/**
 * The manifest of a log lists its segments, and how many bytes of each are on stable storage. Records alone cannot show
 * that the end of a log is missing; the manifest can. A log updates it before acknowledging the first record of a
 * segment, a second after any other write, and on a clean stop. That last update seals the log: it accounts for every
 * byte.
 */
import { createHash, type Hash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { digest } from "../../../wire/routing/tableVersion.ts";
import { parseJson, replaceFile, type FileOperations } from "./fileOperations.ts";
import { DamagedLogError } from "./readLog.ts";

export const MANIFEST_FILE = "manifest.json";

export interface ListedSegment {
  /** The sequence number of its first record. */
  readonly first: number;
  /** A lower bound, unless the log is sealed. */
  readonly bytes: number;
  /** The hash of those bytes, which distinguishes the segment from one of the same name in another log. */
  readonly hash: string;
}

export interface LogManifest {
  /** Changes whenever the log is opened or rewritten, so that two copies of a log differ once either is used. */
  readonly id: string;
  /** The id before the log was last opened. */
  readonly previous?: string | undefined;
  readonly segments: readonly ListedSegment[];
}

/** Begins the hash of a segment, to which later writes can be added. */
export function hashSegment(bytes: Uint8Array): Hash {
  return createHash("sha256").update(bytes);
}

export function printHash(hash: Hash): string {
  return hash.copy().digest("hex").slice(0, 16);
}

export function listSegment(first: number, content: Uint8Array): ListedSegment {
  return { first, bytes: content.length, hash: printHash(hashSegment(content)) };
}

export function segmentName(first: number): string {
  return `${String(first).padStart(15, "0")}.log`;
}

export function hasManifest(directory: string): boolean {
  return existsSync(join(directory, MANIFEST_FILE));
}

/** Replaces the manifest atomically. The bytes that it lists must already be on stable storage. */
export function writeManifest(files: FileOperations, directory: string, manifest: LogManifest): void {
  replaceFile(files, directory, MANIFEST_FILE, `${JSON.stringify({ ...manifest, digest: digest(manifest) })}\n`);
}

/** @throws DamagedLogError when the manifest is missing or damaged. */
export function readManifest(directory: string): LogManifest {
  const file = join(directory, MANIFEST_FILE);
  if (!existsSync(file)) throw new DamagedLogError(`${existsSync(directory) ? file : directory} is missing.`);
  const stored = parseJson(readFileSync(file, "utf8")) as
    (LogManifest & { readonly digest?: string }) | null | undefined;
  if (typeof stored?.digest === "string") {
    const { digest: recorded, ...manifest } = stored;
    if (recorded === digest(manifest)) return manifest;
  }
  throw new DamagedLogError(`${file} is damaged.`);
}

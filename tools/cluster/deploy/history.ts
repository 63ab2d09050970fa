/** `riven deploy` keeps the versions that a cluster may run, and the cluster files that it replaced, in its output directory. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isUnedited, withChecksum } from "../../../plugin/internal.ts";
import { type ClusterFile, readClusterFile } from "../../../runtime/index.ts";
import { isPlacedAlike, type Release } from "./diff.ts";

/** Describes the bundle and its cluster file, for the comparison with the next version. */
export const VERSION = "version.json";
/** Lists the earlier versions from which an upgrade is still due. `cluster.sh` or the operator deletes it afterwards. */
export const DUE = "due.json";
const REPLACED = /^replaced-(\d+)\.cluster\.json$/;

/** The checksum reveals an edit or a merge, after which the file would describe no version. */
export function printRelease(release: Release): string {
  return withChecksum(`${JSON.stringify({ release })}\n`, "json");
}

/** @throws Error when the file exists, and is not as {@link printRelease} wrote it. */
export function readRelease(out: string): Release | undefined {
  return (readRecord(join(out, VERSION)) as { readonly release: Release } | undefined)?.release;
}

export function printDue(releases: readonly Release[]): string {
  return withChecksum(`${JSON.stringify({ releases })}\n`, "json");
}

/**
 * Returns the versions in the order in which they were written.
 *
 * @throws Error when the file exists, and is not as {@link printDue} wrote it.
 */
export function readDue(out: string): readonly Release[] {
  return (readRecord(join(out, DUE)) as { readonly releases: readonly Release[] } | undefined)?.releases ?? [];
}

function readRecord(path: string): unknown {
  if (!existsSync(path)) return undefined;
  const text = new TextDecoder().decode(readFileSync(path));
  if (isUnedited(text)) return JSON.parse(text);
  throw new Error(
    `${path} is damaged, or riven deploy did not write it. Nothing was changed. ` +
      "Restore that of the running version, move the file away, or name another directory with --out.",
  );
}

export interface ReplacedFile {
  /** Its name in the output directory. */
  readonly name: string;
  readonly file: ClusterFile;
}

/** Lists the kept files of a cluster, oldest first. */
export function listReplaced(out: string, { id }: ClusterFile): readonly ReplacedFile[] {
  return listNumbers(out)
    .map(nameOf)
    .map((name) => ({ name, file: readClusterFile(join(out, name)) }))
    .filter(({ file }) => file.id === id);
}

/**
 * Returns the copy to keep of a cluster file that `migrate` may need. Each gets a new name, because `riven deploy`
 * cannot know which of them the cluster runs with. On Kubernetes, the cluster stores that file itself.
 */
export function planReplaced(out: string, before: ClusterFile | undefined, file: ClusterFile): readonly ReplacedFile[] {
  if (before === undefined || file.kubernetes !== undefined || isPlacedAlike(before, file)) return [];
  return [{ name: nameOf(Math.max(0, ...listNumbers(out)) + 1), file: before }];
}

function listNumbers(out: string): readonly number[] {
  const names = existsSync(out) ? readdirSync(out) : [];
  const numbers = names.flatMap((name) => REPLACED.exec(name)?.[1] ?? []).map(Number);
  return numbers.sort((a, b) => a - b);
}

function nameOf(number: number): string {
  return `replaced-${String(number)}.cluster.json`;
}

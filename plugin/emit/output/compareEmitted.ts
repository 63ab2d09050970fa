import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { isGenerated, type EmittedFile } from "../text/emittedFile.ts";
import { isForeign, withoutChecksum } from "./ownFiles.ts";

/** A file on disk that differs from the emitted output. */
export interface Difference {
  readonly path: string;
  /**
   * - `missing`: the file does not exist
   * - `changed`: the file is generated, but its text differs
   * - `stale`: an earlier build generated the file, and this one does not
   * - `foreign`: it would be `changed` or `stale`, but Riven did not write it, or it was edited
   */
  readonly kind: "missing" | "changed" | "stale" | "foreign";
}

/**
 * Compares emitted files with the disk, ignoring line endings. An empty result means that a build would change nothing.
 *
 * @param root The folder to which paths are relative.
 * @param folder The output folder, which is searched for stale files.
 */
export function compareEmitted(root: string, folder: string, files: readonly EmittedFile[]): readonly Difference[] {
  const emitted = files.flatMap(({ path, text }): readonly Difference[] => {
    const present = readIfExists(join(root, path));
    if (present === undefined) return [{ path, kind: "missing" }];
    // Git may convert line endings on checkout (core.autocrlf).
    if (withoutChecksum(present).replaceAll("\r\n", "\n") === text) return [];
    return [{ path, kind: isForeign(join(root, path)) ? "foreign" : "changed" }];
  });
  const stale = staleFiles(root, folder, files).map((path): Difference => ({
    path,
    kind: isForeign(join(root, path)) ? "foreign" : "stale",
  }));
  return [...emitted, ...stale];
}

function staleFiles(root: string, folder: string, files: readonly EmittedFile[]): readonly string[] {
  const current = new Set(files.map(({ path }) => path));
  return listIfExists(join(root, folder))
    .map((name) => `${folder}/${name}`)
    .filter((path) => !current.has(path) && /\.m?ts(?:\.map)?$/.test(path))
    .filter((path) => isGenerated(readIfExists(join(root, path)) ?? ""))
    .sort();
}

function readIfExists(path: string): string | undefined {
  return ignoreMissing(() => readFileSync(path, "utf8"));
}

function listIfExists(folder: string): readonly string[] {
  const entries = ignoreMissing(() => readdirSync(folder, { withFileTypes: true })) ?? [];
  return entries.filter((entry) => entry.isFile()).map(({ name }) => name);
}

function ignoreMissing<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const hasCode = typeof error === "object" && error !== null && "code" in error;
    if (hasCode && error.code === "ENOENT") return undefined;
    throw error;
  }
}

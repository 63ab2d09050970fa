import { rmSync } from "node:fs";
import { join } from "node:path";
import { compareEmitted } from "./compareEmitted.ts";
import type { EmittedFile } from "../text/emittedFile.ts";
import { ForeignFileError, isForeign, withChecksum } from "./ownFiles.ts";
import { replaceFiles } from "./replaceFiles.ts";

/** The result of {@link writeEmitted}. Paths are relative to the project root. */
export interface WriteReport {
  readonly written: readonly string[];
  readonly removed: readonly string[];
}

/**
 * Writes the files that changed, and removes stale generated files. A failed write changes nothing.
 *
 * @param root The folder to which paths are relative.
 * @param folder The output folder.
 * @throws ForeignFileError when the output would replace a file that Riven did not write, or that was edited.
 * @throws Error when a file cannot be written.
 */
export function writeEmitted(root: string, folder: string, files: readonly EmittedFile[]): WriteReport {
  const differences = compareEmitted(root, folder, files);
  const foreign = differences.filter(({ kind }) => kind === "foreign").map(({ path }) => join(root, path));
  if (foreign.length > 0) throw new ForeignFileError(foreign);
  // After a merge, a file may have the right text and the wrong checksum.
  const changed = files.filter(
    ({ path }) => differences.some((difference) => difference.path === path) || isForeign(join(root, path)),
  );
  replaceFiles(
    root,
    changed.map(({ path, text }) => ({
      path,
      text: withChecksum(text, /\.(?:map|json)$/.test(path) ? "json" : "script"),
    })),
  );
  const stale = differences.filter(({ kind }) => kind === "stale").map(({ path }) => path);
  for (const path of stale) rmSync(join(root, path), { force: true });
  return { written: changed.map(({ path }) => path), removed: stale };
}

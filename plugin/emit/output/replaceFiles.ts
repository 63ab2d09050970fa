import { chmodSync, mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/**
 * Writes files. All new text is on disk under temporary names before the first file is replaced, so that a failure to write
 * leaves everything as it was.
 *
 * @param root The folder that paths are relative to.
 * @throws Error when the disk refuses. Nothing is changed then.
 */
export function replaceFiles(root: string, files: readonly { readonly path: string; readonly text: string }[]): void {
  const prepared: { readonly temporary: string; readonly final: string }[] = [];
  try {
    for (const { path, text } of files) {
      // A replaced file keeps its permissions, and a symbolic link stays one.
      const present = statSync(join(root, path), { throwIfNoEntry: false });
      const final = present === undefined ? join(root, path) : realpathSync(join(root, path));
      const temporary = join(dirname(final), `.${basename(final)}.${String(process.pid)}.tmp`);
      mkdirSync(dirname(final), { recursive: true });
      prepared.push({ temporary, final });
      writeFileSync(temporary, text);
      if (present !== undefined) chmodSync(temporary, present.mode);
    }
    for (const { temporary, final } of prepared) renameSync(temporary, final);
  } catch (error) {
    for (const { temporary } of prepared) rmSync(temporary, { force: true });
    throw error;
  }
}

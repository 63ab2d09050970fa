import { chmodSync, mkdirSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

/**
 * Writes all files under temporary names and then renames them, so that a failed write changes nothing.
 *
 * @param root The folder to which paths are relative.
 * @throws Error when a file cannot be written.
 */
export function replaceFiles(root: string, files: readonly { readonly path: string; readonly text: string }[]): void {
  const prepared: { readonly temporary: string; readonly final: string }[] = [];
  try {
    for (const { path, text } of files) {
      // Preserve the permissions of a replaced file, and write through symbolic links.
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

import { existsSync, statSync } from "node:fs";
import { relative, resolve, sep } from "node:path";
import { UsageError } from "../usageError.ts";

/**
 * Resolves a folder argument to an absolute path.
 *
 * @throws UsageError unless the folder exists.
 */
export function existingFolder(folder: string, cwd: string, help = "Name the folder that holds the protocol."): string {
  const path = resolve(cwd, folder);
  if (!existsSync(path)) throw new UsageError(`There is no folder ${folder}.`, help);
  if (!statSync(path).isDirectory()) {
    throw new UsageError(`${folder} is a file, not a folder.`, help);
  }
  return path;
}

/** Formats a path for output: relative to `cwd`, with forward slashes. */
export function displayPath(path: string, cwd: string): string {
  return relative(cwd, path).split(sep).join("/") || ".";
}

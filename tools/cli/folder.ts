import { statSync } from "node:fs";
import { relative, resolve, sep } from "node:path";
import { UsageError } from "../usageError.ts";

/** Resolves a folder argument to an absolute path, and throws a usage error unless the folder exists. */
export function existingFolder(folder: string, cwd: string): string {
  const path = resolve(cwd, folder);
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined)
    throw new UsageError(`There is no folder ${folder}.`, "Name the folder that holds the protocol.");
  if (!stats.isDirectory()) {
    throw new UsageError(`${folder} is a file, not a folder.`, "Name the folder that holds the protocol.");
  }
  return path;
}

/** Formats a path for output: relative to `cwd`, with forward slashes. */
export function displayPath(path: string, cwd: string): string {
  return relative(cwd, path).split(sep).join("/") || ".";
}

import { existsSync, statSync } from "node:fs";
import { join, relative, resolve, sep, dirname } from "node:path";
import {
  ForeignFileError,
  hasRoles,
  hasService,
  type OwnFile,
  protocolsBelow,
  replaceFiles,
  requireOwn,
  writeOwnFiles,
} from "../../plugin/internal.ts";
import { findAheadModules } from "../../plugin/loader/findAheadModules.ts";
import { errorText } from "../errorText.ts";
import { UsageError } from "../usageError.ts";

/**
 * Resolves a folder argument to an absolute path. The module of a service stands for its folder.
 *
 * @throws UsageError unless the folder exists.
 */
export function existingFolder(folder: string, cwd: string, help = "Name the folder that holds the protocol."): string {
  const path = resolve(cwd, folder);
  if (!existsSync(path)) throw new UsageError(`There is no folder ${folder}.`, help);
  if (statSync(path).isDirectory()) return path;
  if (hasService(dirname(path))) return dirname(path);
  throw new UsageError(`${folder} is a file, not a folder.`, help);
}

/** Chooses the folder of a command that names none: the working directory, unless only one folder below it has any use. */
export function defaultFolder(cwd: string): string {
  if (!existsSync(join(cwd, "package.json")) || hasRoles(cwd)) return ".";
  const [only, another] = protocolsBelow(cwd);
  return only === undefined || another !== undefined || findAheadModules(cwd).length > 0 ? "." : displayPath(only, cwd);
}

/** Formats a path for output: relative to `cwd`, with forward slashes. */
export function displayPath(path: string, cwd: string): string {
  return relative(cwd, path).split(sep).join("/") || ".";
}

/** @throws UsageError if `file` is a folder or the user's, or its parent folder does not exist. */
export function checkTarget(file: string, cwd: string): void {
  const path = resolve(cwd, file);
  if (statSync(dirname(path), { throwIfNoEntry: false })?.isDirectory() !== true)
    throw new UsageError(`There is no folder ${displayPath(dirname(path), cwd)} to write ${file} to.`);
  if (statSync(path, { throwIfNoEntry: false })?.isDirectory() === true) throw new UsageError(`${file} is a folder.`);
  explainWriteErrors(cwd, () => requireOwn([path]));
}

/** Writes generated files, all or none. Their paths are absolute. */
export function writeOutput(files: readonly OwnFile[], cwd: string): void {
  explainWriteErrors(cwd, () => writeOwnFiles("", files));
}

/** Writes all files or none, even those that Riven did not write. Their paths are absolute, or else relative to `root`. */
export function writeFiles(files: readonly { readonly path: string; readonly text: string }[], root = ""): void {
  explainWriteErrors(root, () => replaceFiles(root, files));
}

/** @throws UsageError if `write`, which changes everything or nothing, fails. */
export function explainWriteErrors<T>(cwd: string, write: () => T): T {
  try {
    return write();
  } catch (error) {
    if (!(error instanceof ForeignFileError)) throw new UsageError(`Nothing was changed: ${errorText(error)}`);
    throw new UsageError(new ForeignFileError(error.paths.map((path) => displayPath(path, cwd))).message);
  }
}

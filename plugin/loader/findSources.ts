/** Searches a project's folders, without its packages and its hidden folders. */
import { readdirSync, type Dirent } from "node:fs";
import { join } from "node:path";

const MODULE = /(?<!\.d)\.[cm]?[jt]sx?$/;

/** The subfolder of a protocol's folder that receives the generated components. */
export const OUTPUT_FOLDER = "rewritten";

/** Lists the modules in a folder and below it that an author may have written, sorted. */
export function findSources(folder: string): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return [OUTPUT_FOLDER, "dist"].includes(entry.name) ? [] : findSources(path);
    return entry.isFile() && MODULE.test(entry.name) ? [path] : [];
  });
}

/** @param path Relative to the root of its package. */
export function isTestPath(path: string): boolean {
  return /(?:^|[\\/])(?:tests?|__tests__)[\\/]|\.(?:test|spec)\.\w+$/.test(path);
}

/** A parser would take ten times as long. A match in a comment only makes a check read one more module. */
const IMPORT = /\b(?:from|import|require)\s*\(?\s*["']([^"'\n]+)/g;

/** Lists what the text of a module may import. */
export function specifiersIn(text: string): readonly string[] {
  return Array.from(text.matchAll(IMPORT), ([, specifier = ""]) => specifier);
}

/** Lists the generated folders below a folder, and their compiled forms. */
export function findOutputFolders(folder: string): readonly string[] {
  return entriesOf(folder)
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => (name === OUTPUT_FOLDER ? join(folder, name) : findOutputFolders(join(folder, name))));
}

function entriesOf(folder: string): readonly Dirent[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => !entry.isDirectory() || !/^(?:node_modules$|\.)/.test(entry.name))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch {
    return []; // such as the data directory of a database, which belongs to another user
  }
}

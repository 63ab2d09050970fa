/** Searches a project's folders, without its packages and its hidden folders. */
import { readdirSync, type Dirent } from "node:fs";
import { join } from "node:path";

const MODULE = /(?<!\.d)\.[cm]?[jt]sx?$/;
const GENERATED = /^(?:rewritten|dist)$/;

/** Lists the modules in a folder and below it that an author may have written, sorted. */
export function findSources(folder: string): readonly string[] {
  return entriesOf(folder).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return GENERATED.test(entry.name) ? [] : findSources(path);
    return entry.isFile() && MODULE.test(entry.name) ? [path] : [];
  });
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

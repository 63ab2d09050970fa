/** Locates the protocol fixtures, which are laid out as `test/fixtures/protocols/<rule>/<verdict>/<name>`. */
import { readdirSync } from "node:fs";
import { basename, join } from "node:path";

export const PROTOCOLS = join(process.cwd(), "test/fixtures/protocols");

const folders = new Map<string, string>();
for (const folder of subfolders(PROTOCOLS).flatMap(subfolders).flatMap(subfolders)) {
  if (folders.has(basename(folder))) throw new Error(`Two protocol fixtures are named ${basename(folder)}.`);
  folders.set(basename(folder), folder);
}

/** Returns the names of all fixtures in alphabetical order. */
export function fixtureNames(): readonly string[] {
  return [...folders.keys()].sort();
}

/** Returns the absolute path of a fixture. */
export function fixtureFolder(name: string): string {
  const folder = folders.get(name);
  if (folder === undefined) throw new Error(`No protocol fixture is named ${name}.`);
  return folder;
}

function subfolders(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => join(folder, name));
}

/** Reads from `package.json` files which packages load which. */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { folderWith } from "../../loader/folderWith.ts";
import { manifestOf } from "../project/loads.ts";

/** Names a package and all that it may load. `Big.DP = 2` also reaches a library of prices that is built on `big.js`. */
export function installedWith(name: string, importer: string): readonly string[] {
  const folders = new Map([[name, installedFolder(name, importer)]]);
  for (const folder of folders.values()) {
    if (folder === undefined) continue;
    for (const dependency of dependenciesIn(folder))
      if (!folders.has(dependency)) folders.set(dependency, installedFolder(dependency, folder));
  }
  return [...folders.keys()];
}

export function dependenciesOf(name: string, importer: string): readonly string[] {
  return dependenciesIn(installedFolder(name, importer));
}

function dependenciesIn(folder: string | undefined): readonly string[] {
  const { dependencies, peerDependencies } = manifestOf(folder);
  return Object.keys({ ...dependencies, ...peerDependencies });
}

function installedFolder(name: string, importer: string): string | undefined {
  const root = folderWith(join("node_modules", name, "package.json"), importer);
  return root === undefined ? undefined : realpathSync(join(root, "node_modules", name));
}

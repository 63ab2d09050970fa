/** Finds out which installed packages load which. */
import { installedFolder } from "../../loader/installedFolder.ts";
import { dependenciesOf, readPackage } from "../../loader/packageOf.ts";

/** Names a package and all that it may load. `Big.DP = 2` also reaches a library of prices that is built on `big.js`. */
export function installedWith(name: string, importer: string): readonly string[] {
  const folders = new Map([[name, installedFolder(name, importer)]]);
  for (const folder of folders.values())
    for (const dependency of dependenciesOf(readPackage(folder)))
      if (!folders.has(dependency)) folders.set(dependency, installedFolder(dependency, folder ?? importer));
  return [...folders.keys()];
}

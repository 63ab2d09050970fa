import { realpathSync } from "node:fs";
import { join } from "node:path";
import { folderWith } from "../../decorators/manifest.ts";

/** Finds a package as Node does from the importer's folder. */
export function installedFolder(name: string, importer: string): string | undefined {
  const owner = folderWith(join("node_modules", name, "package.json"), importer);
  return owner && realpathSync(join(owner, "node_modules", name));
}

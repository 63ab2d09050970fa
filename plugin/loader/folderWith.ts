import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";
import { findUp, withAncestors } from "../../decorators/manifest.ts";

/** Finds the nearest folder, from `folder` upwards, that contains a relative path. */
export function folderWith(path: string, folder: string): string | undefined {
  return withAncestors(folder).find((ancestor) => existsSync(join(ancestor, path)));
}

/** Finds a package as Node does from the importer's folder. */
export function installedFolder(name: string, importer: string): string | undefined {
  const manifest = findUp(join("node_modules", name, "package.json"), importer);
  return manifest && realpathSync(dirname(manifest));
}

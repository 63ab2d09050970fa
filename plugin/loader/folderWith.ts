import { existsSync, realpathSync } from "node:fs";
import { dirname, join } from "node:path";

/** Finds the nearest folder, from `folder` upwards, that contains a relative path. */
export function folderWith(path: string, folder: string): string | undefined {
  if (existsSync(join(folder, path))) return folder;
  const parent = dirname(folder);
  return parent === folder ? undefined : folderWith(path, parent);
}

/** Finds a package as Node does from the importer's folder. */
export function installedFolder(name: string, importer: string): string | undefined {
  const root = folderWith(join("node_modules", name, "package.json"), importer);
  return root === undefined ? undefined : realpathSync(join(root, "node_modules", name));
}

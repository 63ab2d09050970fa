/** Lists the files that decide what a program holds, although they are no part of it. Many of them do not exist. */
import { existsSync, readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { folderWith, withAncestors } from "../../decorators/manifest.ts";
import { isProjectModule } from "../loader/bindModule.ts";
import { specifiersIn } from "../loader/findSources.ts";
import { withBaseConfigs } from "./configurations.ts";

const EXTENSIONS = ["ts", "tsx", "mts", "cts", "js", "jsx", "mjs", "cjs", "json"];

/**
 * Lists the files that decide what an import stands for, with their symbolic links unresolved. pnpm upgrades a package
 * by changing such a link, and leaves the earlier files in place.
 */
export function lookupsOfImport(specifier: string, folder: string): readonly string[] {
  if (isBuiltin(specifier) || isAbsolute(specifier) || specifier.startsWith("file:")) return [];
  if (specifier.startsWith(".")) {
    const path = resolve(folder, specifier);
    const stems = /\.[cm]?[jt]sx?$/.test(path) ? [path.replace(/\.\w+$/, "")] : [path, join(path, "index")];
    return stems.flatMap((stem) => EXTENSIONS.map((extension) => `${stem}.${extension}`));
  }
  const name = /^(?:@[^/]+\/)?[^/]+/.exec(specifier)?.[0] ?? specifier;
  return withAncestors(folder).map((ancestor) => join(ancestor, "node_modules", name, "package.json"));
}

/** Lists the files that decide what some modules import, and what the modules among those import in turn. */
export function lookupsOfModules(modules: readonly string[]): readonly string[] {
  const files = new Set(modules);
  for (const file of files) {
    if (!isProjectModule(file) || !existsSync(file)) continue;
    for (const specifier of specifiersIn(readFileSync(file, "utf8")))
      for (const lookup of lookupsOfImport(specifier, dirname(file))) files.add(lookup);
  }
  return [...files];
}

/** Lists the files that decide how the modules of a folder are compiled. */
export function lookupsOfFolder(folder: string): readonly string[] {
  return [...upToNearest("package.json", folder), ...upToNearest("tsconfig.json", folder).flatMap(withBaseConfigs)];
}

function upToNearest(name: string, folder: string): readonly string[] {
  const nearest = folderWith(name, folder) ?? "";
  return withAncestors(folder)
    .filter((ancestor) => ancestor.startsWith(nearest))
    .map((ancestor) => join(ancestor, name));
}

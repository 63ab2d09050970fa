/**
 * Decides which modules of an application are bound: the generated ones, and those that a build lists. All others stay
 * as they are. Where no build can tell which code the roles run, every module is bound.
 */
import { readFileSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve, sep } from "node:path";
import { folderWith, readManifest, type BuildManifest } from "../../decorators/manifest.ts";
import { isProjectModule } from "./bindModule.ts";
import { findOutputFolders, findSources, OUTPUT_FOLDER } from "./findSources.ts";
import { installedFolder } from "./installedFolder.ts";
import { dependsOnRiven, packageOf, readPackage, stemOf } from "./packageOf.ts";

/** The absolute paths of the listed modules, with any extension. */
export type ListedModules = readonly string[] | "all";

/**
 * @param list Is given the folder of the application's package, which is that of the working directory. Other packages
 *   cannot know which builds list their modules.
 */
export function needsBinding(file: string, list: (root: string) => ListedModules): boolean {
  if (!isProjectModule(file)) return false;
  const root = folderWith("package.json", process.cwd());
  if (root === undefined || !isSearched(file, root) || basename(dirname(file)) === OUTPUT_FOLDER) return true;
  const listed = list(root);
  return listed === "all" || listed.some((module) => stemOf(module) === stemOf(resolve(file)));
}

/** Tests for a module of a package, outside the folders that a search for builds skips. */
function isSearched(file: string, root: string): boolean {
  const path = relative(root, file);
  if (isAbsolute(path) || path.split(sep).some((name) => name === "node_modules" || name.startsWith("."))) return false;
  return packageOf(file).name === packageOf(join(root, "package.json")).name;
}

/** @param manifests One for each protocol of the package. It is undefined if the protocol has errors. */
export function bindsAll(root: string, manifests: Iterable<Partial<BuildManifest> | undefined>): boolean {
  // The role of another package may run the application's callbacks.
  const { dependencies, devDependencies } = readPackage(root);
  const installed = Object.keys({ ...dependencies, ...devDependencies }).map((name) => installedFolder(name, root));
  if (installed.map(readPackage).some(dependsOnRiven)) return true;
  let isEmpty = true;
  for (const manifest of manifests) {
    if (manifest === undefined || manifest.runsUnlistedCode === true) return true;
    isEmpty = false;
  }
  return isEmpty;
}

/** Tests whether one of some modules may start the simulator, whose hosts also run the drivers and invariants of tests. */
export function maySimulate(files: readonly string[]): boolean {
  return files.some((file) => {
    const text = textOf(file);
    return (
      /["']riven\/testing["']/.test(text) &&
      /\b(?:verifySystem|replay|shrinkViolation|explainCounterexample)\b/.test(text)
    );
  });
}

function textOf(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return ""; // such as the temporary copy of a bundler's configuration, which is gone
  }
}

/**
 * Reads the manifests that `riven build` has written. A compiler copies none, but keeps the paths from `rewritten/` to
 * the modules, so each manifest is applied to each such folder.
 */
export function listBuiltModules(root: string): ListedModules {
  const folders = findOutputFolders(root);
  const manifests = folders.flatMap((folder) => readManifest(folder) ?? []);
  if (bindsAll(root, manifests) || maySimulate(findSources(root))) return "all";
  const paths = new Set(manifests.flatMap(({ inputs }) => Object.keys(inputs)));
  return folders.flatMap((folder) => [...paths].map((path) => resolve(folder, path)));
}

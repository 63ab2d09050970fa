/** Reads from `package.json` files which packages load which, and which of them an application leaves unconfigured. */
import { realpathSync } from "node:fs";
import { join } from "node:path";
import { ts } from "ts-morph";
import { folderWith } from "../../loader/folderWith.ts";

interface Manifest {
  readonly dependencies?: object;
  readonly optionalDependencies?: object;
  readonly peerDependencies?: object;
  readonly riven?: { readonly unconfigured?: unknown };
}

/** Returns the path of the nearest `package.json`, from a folder upwards. */
export function manifestOf(folder: string): string | undefined {
  const root = folderWith("package.json", folder);
  return root === undefined ? undefined : join(root, "package.json");
}

/**
 * Returns the packages of which a project says that it changes no setting.
 *
 * @throws Error when the entry is no list of names.
 */
export function unconfiguredPackages(manifest: string | undefined): readonly string[] {
  if (manifest === undefined) return [];
  const listed = read(manifest).riven?.unconfigured ?? [];
  if (Array.isArray(listed) && listed.every((name) => typeof name === "string")) return listed;
  throw new Error(`In ${manifest}, "riven.unconfigured" must list names of packages, such as ["lodash"].`);
}

/**
 * Lists the folders of a package and of all that it may load, as Node finds them from the importer's folder. A package
 * that is not in `node_modules` is listed by its name.
 */
export function installedWith(name: string, importer: string): readonly string[] {
  const first = installedFolder(name, importer);
  if (first === undefined) return [name];
  const folders = new Set([first]);
  for (const folder of folders) {
    const { dependencies, optionalDependencies, peerDependencies } = read(join(folder, "package.json"));
    for (const dependency of Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })) {
      const installed = holdsNoSettings(dependency) ? undefined : installedFolder(dependency, folder);
      if (installed !== undefined) folders.add(installed);
    }
  }
  return [...folders];
}

/** Declarations of types and the helpers of compilers would connect almost any two packages. */
function holdsNoSettings(name: string): boolean {
  return name.startsWith("@types/") || ["tslib", "@babel/runtime", "@swc/helpers", "typescript"].includes(name);
}

function installedFolder(name: string, importer: string): string | undefined {
  const root = folderWith(join("node_modules", name, "package.json"), importer);
  return root === undefined ? undefined : realpathSync(join(root, "node_modules", name));
}

function read(manifest: string): Manifest {
  // Node reports a malformed manifest itself, with its name.
  return ts.readConfigFile(manifest, (file) => ts.sys.readFile(file)).config as Manifest;
}

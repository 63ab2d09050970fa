/** Reads `package.json` files, and names modules in terms that survive compilation. */
import { readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";

export interface PackageJson {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly dependencies?: object;
  readonly devDependencies?: object;
  readonly peerDependencies?: object;
}

export function readPackage(folder: string | undefined): PackageJson {
  if (folder === undefined) return {};
  try {
    return { ...JSON.parse(readFileSync(join(folder, "package.json"), "utf8").replace(/^\uFEFF/, "")) } as PackageJson;
  } catch {
    return {}; // most folders have none, and Node reports a malformed one
  }
}

/**
 * Reads the package that contains a file. A source and its compiled form have the same package, so the compiler and
 * the loaders agree on it. A manifest without a name, such as `dist/cjs/package.json`, only sets a module format.
 */
export function packageOf(file: string): PackageJson {
  return readPackage(packageFolderOf(file));
}

/** Returns the folder of {@link packageOf}, or the root of the file system. */
export function packageFolderOf(file: string): string {
  const folder = dirname(file);
  return readPackage(folder).name !== undefined || folder === dirname(folder) ? folder : packageFolderOf(folder);
}

export function dependenciesOf({ dependencies, peerDependencies }: PackageJson): readonly string[] {
  return Object.keys({ ...dependencies, ...peerDependencies });
}

/** Such a package may contain protocol code. */
export function dependsOnRiven(manifest: PackageJson): boolean {
  return dependenciesOf(manifest).includes("riven");
}

/** Removes a module's extension, to which tsx may have appended a query. */
export function stemOf(file: string): string {
  return file.replace(/\.[cm]?[jt]sx?(?:(?:\?|%3F).*)?$/, "");
}

export function moduleNameOf(file: string): string {
  return basename(stemOf(file));
}

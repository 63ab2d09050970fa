/**
 * The record of what was built from what, and the one test of whether that is still current. The compiler writes a
 * manifest beside each result, and the runtime reads it. No application imports this file through `riven`.
 */
import { createHash } from "node:crypto";
import { readFileSync, statSync, type Stats } from "node:fs";
import { dirname, isAbsolute, join, relative, resolve } from "node:path";
import { VERSION } from "./version.ts";

export const MANIFEST_FILE = "manifest.json";

/**
 * Identifies files. A path that is relative to the manifest's folder has a digest of the text, which holds on every
 * machine. An absolute path has a stamp, which holds on one machine, and can be compared without reading the file.
 */
export type Fingerprints = { readonly [path: string]: string };

export interface Manifest {
  /** The version of Riven. */
  readonly riven: string;
  readonly inputs: Fingerprints;
  /** Further inputs, which count only where they exist: a deployment may have the sources, but no `tsconfig.json`. */
  readonly configuration?: Fingerprints;
}

/** The manifest of `rewritten/`. Its inputs are the plan, the roles' modules, and the project's modules that they import. */
export interface BuildManifest extends Manifest {
  /** Covers the version, the inputs and the configuration. `schema.ts` repeats it, so that its compiled form has it too. */
  readonly digest: string;
  /** The optional parts of the runtime that its hosts need. Absent if they may need any. */
  readonly parts?: readonly string[] | undefined;
  /** A role may run code of the application beyond the inputs, so the loader must bind every module. */
  readonly runsUnlistedCode?: true;
  /** The names of the services that run plain on threads. */
  readonly plain?: readonly string[];
  /** The names of the other files in the folder. */
  readonly outputs: readonly string[];
}

/** Returns undefined if the folder has none, or a damaged one. */
export function readManifest(folder: string): (Partial<BuildManifest> & Manifest) | undefined {
  try {
    const manifest = JSON.parse(readFileSync(join(folder, MANIFEST_FILE), "utf8")) as Manifest;
    return "inputs" in manifest ? manifest : undefined;
  } catch {
    return undefined;
  }
}

export function isCurrent(manifest: Manifest | undefined, folder = ""): boolean {
  return manifest?.riven === VERSION && listChanges(manifest, folder).length === 0;
}

/** Returns the absolute paths of the files that are not as the manifest in a folder has recorded them. */
export function listChanges({ inputs, configuration = {} }: Manifest, folder: string): readonly string[] {
  const present = Object.entries(configuration).filter(([path]) => exists(resolve(folder, path)));
  return [...Object.entries(inputs), ...present]
    .filter(([path, recorded]) => fingerprintOf(path, folder) !== recorded)
    .map(([path]) => resolve(folder, path));
}

/**
 * Records files as they are now. They need not exist.
 *
 * @param begun The time at which the work began. A file that was saved later may have been read in its earlier version.
 * @param folder Makes the paths relative to it.
 */
export function recordInputs(files: readonly string[], begun: number, folder?: string): Manifest {
  const entries = files.map((file) => {
    const path = folder === undefined ? resolve(file) : relative(folder, file);
    return [path, (statOf(file)?.ctimeMs ?? 0) > begun ? "unknown" : fingerprintOf(path, folder)] as const;
  });
  return { riven: VERSION, inputs: Object.fromEntries(entries) };
}

export const ABSENT = "absent";

export function fingerprintOf(path: string, folder = ""): string {
  const file = isAbsolute(path) ? path : resolve(folder, path);
  const stats = statOf(file);
  if (stats === undefined) return ABSENT;
  // Installers set the time of modification, but not that of the last change.
  return isAbsolute(path) ? [stats.ino, stats.ctimeMs, stats.size].join(" ") : digestOfText(readFileSync(file, "utf8"));
}

/** Ignores a byte order mark, and the line endings that Git may convert on checkout. */
export function digestOfText(text: string): string {
  const normalised = text.replaceAll(/^\uFEFF|\r(?=\n)/g, "");
  return createHash("sha256").update(normalised).digest("hex").slice(0, 16);
}

/** Ignores only what depends on the version of TypeScript or on its command line: indentation, the map, and `import a, {}`. */
export function digestOfCompiled(javascript: string): string {
  const code = javascript.replaceAll(/^\/\/# sourceMappingURL=.*|^\s+|, \{\}(?= from )/gm, "");
  return digestOfText(code.replaceAll(/\.([cm]?)ts(?=["']\)?;)/g, ".$1js").trimEnd());
}

/** Returns undefined for any path that leads to no file, such as `data.json/index.ts`. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

/** Under `--permission`, `existsSync` throws for a path that the process may not read. */
export function exists(path: string): boolean {
  return statOf(path) !== undefined;
}

export function withAncestors(folder: string): readonly string[] {
  return dirname(folder) === folder ? [folder] : [folder, ...withAncestors(dirname(folder))];
}

/** Finds the nearest folder, from `folder` upwards, that contains a relative path. */
export function folderWith(path: string, folder: string): string | undefined {
  return withAncestors(folder).find((ancestor) => exists(join(ancestor, path)));
}

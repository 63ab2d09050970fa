/**
 * Records all that a synchronous computation learns from the disk. A list of the source files would not do: an import
 * resolves differently once a missing file appears, a `package.json` changes, or a symbolic link leads elsewhere.
 */
import { createHash } from "node:crypto";
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { OUTPUT_FOLDER } from "../../plugin/internal.ts";

/** The state of an absolute path: either only whether and where it exists, or also its content. */
export interface Observation {
  readonly path: string;
  readonly aspect: "presence" | "content";
  readonly found: string;
}

/** TypeScript and the compiler reach the disk only through these functions. */
const READERS = {
  existsSync: "presence",
  statSync: "presence",
  realpathSync: "presence",
  readFileSync: "content",
  readdirSync: "content",
} as const;

const original = { ...fs };

/** Runs a function, and returns its result with its observations. */
export function observeDisk<T>(compute: () => T): { readonly value: T; readonly observations: readonly Observation[] } {
  const observations = new Map<string, Observation>();
  const note = (target: unknown, aspect: Observation["aspect"]): void => {
    const path = target instanceof URL ? fileURLToPath(target) : resolve(String(target));
    const key = `${aspect} ${path}`;
    if (!observations.has(key)) observations.set(key, { path, aspect, found: inspect(path, aspect) });
  };
  const readers = Object.entries(READERS).map(([name, aspect]) => {
    const reader = Reflect.get(fs, name) as (...args: readonly unknown[]) => unknown;
    const observing = (...args: readonly unknown[]): unknown => {
      note(args[0], aspect);
      return reader(...args);
    };
    // `realpathSync` has a property `native`.
    return { name, reader, observing: Object.assign(observing, reader) };
  });
  for (const { name, observing } of readers) Reflect.set(fs, name, observing);
  syncBuiltinESMExports();
  try {
    const value = compute();
    return { value, observations: [...observations.values()] };
  } finally {
    for (const { name, reader } of readers) Reflect.set(fs, name, reader);
    syncBuiltinESMExports();
  }
}

/** Tests whether a computation would find the same on the disk now. */
export function stillHold(observations: readonly Observation[]): boolean {
  return observations.every(({ path, aspect, found }) => inspect(path, aspect) === found);
}

/** Returns what an observation of a path would find now. */
export function inspect(path: string, aspect: Observation["aspect"]): string {
  try {
    const stats = original.statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) return "missing";
    if (aspect === "presence")
      return `${stats.isDirectory() ? "folder" : "file"} ${original.realpathSync.native(path)}`;
    const content = stats.isDirectory() ? entriesOf(path).join("/") : original.readFileSync(path);
    return createHash("sha1").update(content).digest("base64");
  } catch (error) {
    return String((error as NodeJS.ErrnoException).code);
  }
}

/**
 * Lists what a search for sources may find in a folder. That leaves out logs, an editor's backups, and the output of a
 * build, which would otherwise make the first build of a protocol invalidate its own compilation.
 */
function entriesOf(folder: string): readonly string[] {
  if (basename(folder) === OUTPUT_FOLDER) return [];
  return original
    .readdirSync(folder, { withFileTypes: true })
    .filter((entry) => (entry.isFile() ? /\.([cm]?[jt]sx?|json)$/.test(entry.name) : entry.name !== OUTPUT_FOLDER))
    .map(({ name }) => name)
    .sort();
}

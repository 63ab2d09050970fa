/** What belongs to a protocol, on disk or in memory. */
import { existsSync } from "node:fs";
import { join } from "node:path";

export const PLAN_FILE = "riven.plan.ts";

/** Matches the extensions of TypeScript sources. */
const EXTENSION = /\.[cm]?ts$/;

/** Tells whether a file name is `wanted`, which ends with `.ts`, or its `.mts` or `.cts` variant. */
export function isNamed(name: string, wanted: string): boolean {
  return name.replace(EXTENSION, ".ts") === wanted;
}

/** Lists the paths that a module may have in a folder, given its name with `.ts`. */
export function variantsOf(folder: string, name: string): readonly string[] {
  return [".ts", ".mts", ".cts"].map((extension) => join(folder, name.replace(EXTENSION, extension)));
}

/** Finds a module in a folder, given its name with `.ts`, whichever extension it has. */
export function findModule(
  folder: string,
  name: string,
  exists: (path: string) => boolean = existsSync,
): string | undefined {
  return variantsOf(folder, name).find((path) => exists(path));
}

/** Folders whose contents are not part of a protocol: what Riven or a compiler generated, and what others wrote. */
const FOREIGN_FOLDERS = new Set(["node_modules", "rewritten", "dist"]);

/**
 * Whether a file belongs to the protocol: neither its plan, nor about it, nor a test, nor generated.
 *
 * @param path Relative to the folder of the protocol, with forward slashes.
 */
export function isProtocolFile(path: string): boolean {
  const parts = path.split("/");
  const name = parts.at(-1) ?? "";
  return (
    isProtocolFolder(parts.slice(0, -1)) &&
    EXTENSION.test(name) &&
    !/\.(d|test|spec)\.[cm]?ts$/.test(name) &&
    ![PLAN_FILE, ...ABOUT_PROTOCOL].some((other) => isNamed(name, other))
  );
}

/** Systems to be run and measured, and what must hold of them. What they import takes longer to read than most protocols. */
const ABOUT_PROTOCOL = ["run.ts", "bench.ts", "invariants.ts"];

/** Whether the files below a folder, given by the names on the way to it, may belong to the protocol. */
export function isProtocolFolder(names: readonly string[]): boolean {
  return !names.some((name) => FOREIGN_FOLDERS.has(name) || name.startsWith("."));
}

/**
 * What the processes of a run execute, as one file. A system that is written in TypeScript would otherwise be compiled and linked
 * by each of its processes, and forty of them take half a minute for that.
 */
import { join } from "node:path";
import { temporaryDirectory, type TemporaryDirectory } from "../../../runtime/index.ts";
import { bundleModules } from "./bundleModules.ts";
import { childMainPath } from "./childMainPath.ts";

/** An ended run removes what it executed. */
export interface Program extends TemporaryDirectory {
  /** The absolute path of the file to fork. */
  readonly file: string;
}

/**
 * Writes the program that runs the instances of a system.
 *
 * @param modules the absolute paths of the modules that the processes will ask for
 * @param tsconfig the tsconfig.json whose import aliases and options they rely on
 * @throws Error when a module cannot be compiled, naming the place.
 */
export async function writeProgram(modules: readonly string[], tsconfig: string | undefined): Promise<Program> {
  const directory = temporaryDirectory("riven-program-");
  const file = join(directory.path, "child.mjs");
  const imports = modules.map((path) => `${JSON.stringify(path)}: () => import(${JSON.stringify(path)})`);
  const entry = `import { runChild } from ${JSON.stringify(childMainPath)};
    const modules = { ${imports.join(", ")} };
    runChild((path) => modules[path]());`;
  try {
    await bundleModules({ entry, outfile: file, tsconfig });
  } catch (error) {
    directory.release();
    throw error;
  }
  return { ...directory, file };
}

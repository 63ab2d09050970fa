/**
 * Bundles the program of the child processes into one file. Otherwise each process would compile and link the
 * TypeScript itself, which takes half a minute for forty processes.
 */
import { join } from "node:path";
import { temporaryDirectory, type TemporaryDirectory } from "../../../runtime/index.ts";
import { bundleModules } from "../bundleModules.ts";
import { childMainPath } from "./childMainPath.ts";

/** A bundled program, which is deleted when the run ends. */
export interface Program extends TemporaryDirectory {
  /** The absolute path of the file to fork. */
  readonly file: string;
}

/**
 * Writes the program that runs the instances of a system.
 *
 * @param modules The absolute paths of the modules that the processes import.
 * @param tsconfig The configuration that defines their import aliases and compiler options.
 * @throws Error with the source location when a module cannot be compiled.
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

/**
 * All plain services run on the same part of Riven, which takes four fifths of the time to link a program. The package
 * therefore holds that part already linked, and a program that stays on this machine imports it.
 */
import { join } from "node:path";
import { ownModule } from "../loader/ownModule.ts";
import { link, writeProgram } from "./link.ts";

/** Relative to the package's `dist`. Riven's own repository has no such file. */
const FILE = "runtime/threads/plainRuntime.mjs";

export const PLAIN_RUNTIME = {
  file: join(ownModule("index"), "..", FILE),
  /** The modules whose exports it has. */
  modules: ["runtime/threads/plain/runPlain", "decorators/index"].map(ownModule),
};

/** Adds the file to a build of the package. */
export async function writePlainRuntime(dist: string): Promise<void> {
  const entry = PLAIN_RUNTIME.modules.map((module) => `export * from ${JSON.stringify(module)};`).join("\n");
  const program = await link({ entry, outfile: PLAIN_RUNTIME.file, tsconfig: undefined, withRiven: true });
  writeProgram({ ...program, inputs: [] }, { outfile: join(dist, FILE) });
}

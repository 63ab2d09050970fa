import { join, sep } from "node:path";
import { Engine } from "../../../plugin/editor/index.ts";
import {
  compareEmitted,
  type CompileResult,
  findModule,
  OUTPUT_FOLDER,
  readImportedFiles,
  relativePath,
} from "../../../plugin/internal.ts";
import { observeDisk } from "../../build/observeDisk.ts";
import type { Context } from "../context.ts";
import { displayPath } from "../folder.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { type Change, DiskChanges } from "./changes.ts";

/**
 * Builds a protocol, and rebuilds it whenever an input changes, until interrupted. Errors in the protocol do not end
 * the loop.
 *
 * @param folder Absolute path of the protocol's folder.
 * @param write Writes a compilation's output and returns the outcome to print.
 */
export async function watchAndBuild(
  folder: string,
  write: (compiled: CompileResult) => Outcome,
  { io, show, progress }: Context,
): Promise<Outcome> {
  const interruption = new AbortController();
  void io.interrupted().then(() => interruption.abort());
  const changes = new DiskChanges();
  const engine = new Engine();
  const output = join(folder, OUTPUT_FOLDER);
  const compile = (): CompileResult => {
    const { value, observations } = observeDisk(() => {
      try {
        // The verifier runs this module.
        const system = findModule(folder, "run.ts");
        if (system !== undefined) readImportedFiles(system);
        return { compiled: engine.build(folder) };
      } catch (error) {
        return { error };
      }
    });
    changes.add(observations.filter(({ path }) => !(path + sep).startsWith(output + sep)));
    if (value.compiled === undefined) throw value.error;
    return value.compiled;
  };
  const writeAndWatch = (compiled: CompileResult): Outcome => {
    const { root, files } = compiled;
    try {
      return write(compiled);
    } finally {
      // A checkout may replace the output, and the user may remove a file that was in its way.
      changes.replace(observeDisk(() => compareEmitted(root, relativePath(root, output), files)).observations);
    }
  };
  const build = (): Outcome => {
    progress(`building ${displayPath(folder, io.cwd)} ...`);
    try {
      return writeAndWatch(compile());
    } catch (error) {
      engine.reset();
      return { text: `error: ${describe(error)}`, result: null };
    }
  };
  show(build());
  io.err(`Watching ${displayPath(folder, io.cwd)} and its imports; press Ctrl-C to stop.\n`);
  for (;;) {
    const batch = await changes.next(interruption.signal);
    if (batch.length === 0) return { text: "", result: null };
    if (batch.every(isEditOfSource))
      engine.changedOnDisk(batch.map(({ before }) => ({ file: before.path, kind: "written" })));
    else engine.reset();
    show(build());
  }
}

/** Any other change may alter the options, or the files to which imports resolve. */
function isEditOfSource({ before, found }: Change): boolean {
  const isSource = /\.[cm]?tsx?$/.test(before.path) && !before.path.includes(`${sep}node_modules${sep}`);
  return isSource && before.aspect === "content" && ![before.found, found].includes("missing");
}

/** Formats an error, with a stack trace unless it is a usage error. */
function describe(error: unknown): string {
  if (error instanceof UsageError) return [error.message, error.help ?? ""].join("\n").trimEnd();
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

import { Engine } from "../../../plugin/editor/index.ts";
import type { CompileResult } from "../../../plugin/internal.ts";
import type { Context } from "../context.ts";
import { displayPath } from "../folder.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { ProtocolChanges } from "./changes.ts";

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
  const interrupted = io.interrupted().then(() => undefined);
  const changes = new ProtocolChanges(folder);
  const engine = new Engine();
  const build = (): Outcome => {
    progress(`building ${displayPath(folder, io.cwd)} ...`);
    try {
      return write(engine.check(folder));
    } catch (error) {
      engine.reset();
      return { text: `error: ${describe(error)}`, result: null };
    }
  };
  try {
    show(build());
    io.err(`Watching ${displayPath(folder, io.cwd)} and its imports; press Ctrl-C to stop.\n`);
    for (;;) {
      const burst = await Promise.race([changes.next(), interrupted]);
      if (burst === undefined) break;
      engine.changedOnDisk(burst);
      show(build());
    }
  } finally {
    await changes.close();
  }
  return { text: "", result: null };
}

/** Formats an error, with a stack trace unless it is a usage error. */
function describe(error: unknown): string {
  if (error instanceof UsageError) return [error.message, error.help ?? ""].join("\n").trimEnd();
  return error instanceof Error ? (error.stack ?? error.message) : String(error);
}

/** Runs the command after `--`, for `riven verify` and `riven plan`. */
import { spawn } from "node:child_process";
import { addAbortListener, once } from "node:events";
import { pathToFileURL } from "node:url";
import { ownLoader, ownModule } from "../../../plugin/loader/ownModule.ts";
import { errorText } from "../../errorText.ts";
import { UsageError } from "../../usageError.ts";

/** Activates `Ahead` in the modules that Node loads, so that a command needs no `riven/register` of its own. */
export const ACTIVATION = "plugin/loader/registerInPlace";

export interface CommandSettings {
  readonly cwd: string;
  /** The module of Riven that each of its Node processes imports first. */
  readonly preload: string;
  readonly variables: { readonly [name: string]: string };
  /** Receives both of its output streams. */
  readonly write: (text: string) => void;
  /** Ends the command. */
  readonly signal?: AbortSignal;
}

/**
 * Returns how the command has ended, or undefined if it has succeeded.
 *
 * @throws UsageError if there is no such program.
 */
export async function runUserCommand(
  command: readonly string[],
  { cwd, preload, variables, write, signal: interruption }: CommandSettings,
): Promise<string | undefined> {
  const [program, ...args] = command;
  if (program === undefined)
    throw new UsageError("There is no command after --.", "Name your tests or a script, as in -- npm test");
  const imported = `--import=${pathToFileURL(ownModule(preload)).href}`;
  const options = [process.env["NODE_OPTIONS"] ?? "", ...ownLoader(), imported];
  const env = { ...process.env, ...variables, NODE_OPTIONS: options.join(" ").trim() };
  // On Windows, npm is a batch file, which needs a shell.
  const child = spawn(program, args, {
    cwd,
    env,
    stdio: ["inherit", "pipe", "pipe"],
    shell: process.platform === "win32",
  });
  for (const stream of [child.stdout, child.stderr]) stream.setEncoding("utf8").on("data", write);
  const stop = (): void => {
    child.kill();
    // A process that the command has started may outlive it, and would keep these open.
    for (const stream of [child.stdout, child.stderr]) stream.destroy();
  };
  using _listener = interruption && addAbortListener(interruption, stop);
  try {
    const [code, signal] = (await once(child, "close")) as [number | null, string | null];
    if (code === 0) return undefined;
    return code === null ? `was ended by ${String(signal)}` : `has failed with the exit code ${String(code)}`;
  } catch (error) {
    throw new UsageError(
      `Cannot run ${program}: ${errorText(error)}`,
      "Put the whole command after --, without quotes around it.",
    );
  }
}

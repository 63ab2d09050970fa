/** Runs the command line in this process. */
import { join } from "node:path";
import type { Io } from "../../../tools/cli/io.ts";
import { main } from "../../../tools/cli/main.ts";

export interface CommandResult {
  readonly exitCode: number;
  readonly out: string;
  readonly err: string;
}

export const repository = join(__dirname, "..", "..", "..");

/** Runs `riven ...argv`, by default in the repository's root. */
export async function riven(argv: readonly string[], changes: Partial<Io> = {}): Promise<CommandResult> {
  let [out, err] = ["", ""];
  const exitCode = await main(argv, {
    out: (text) => (out += text),
    err: (text) => (err += text),
    cwd: repository,
    colour: false,
    interactive: false,
    version: "1.2.3",
    interrupted: () => new Promise(() => undefined),
    importModule: async (file) => (await import(file)) as unknown,
    ...changes,
  });
  return { exitCode, out, err };
}

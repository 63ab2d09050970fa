/** Runs `riven check --json`, the reference for all other integrations. */
import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import { main } from "../../tools/cli/main.ts";

/** JSON has `null` where a diagnostic lacks a property. */
function nullAsAbsent(_key: string, value: unknown): unknown {
  return value ?? undefined;
}

/** @param project The folder that file names are relative to. */
export async function checkOnCommandLine(project: string, folder: string): Promise<readonly Diagnostic[]> {
  let [out, err] = ["", ""];
  await main(["check", folder, "--json"], {
    out: (text) => (out += text),
    err: (text) => (err += text),
    cwd: project,
    colour: false,
    interactive: false,
    version: "0.0.0",
    interrupted: () => new Promise(() => undefined),
    importModule: async (file) => (await import(file)) as unknown,
  });
  if (out === "") throw new Error(`riven check ${folder} printed nothing. ${err}`);
  return (JSON.parse(out, nullAsAbsent) as { readonly diagnostics: readonly Diagnostic[] }).diagnostics;
}

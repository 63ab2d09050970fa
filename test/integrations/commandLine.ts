/** `riven check --json`, which all others are held against. */
import type { Finding } from "../../plugin/diagnostics/diagnostic.ts";
import { main } from "../../tools/cli/main.ts";

interface Printed {
  readonly findings: readonly (Omit<Finding, "advice"> & { readonly advice: string | null })[];
}

/** @param project The folder that files are named relative to. */
export async function checkOnCommandLine(project: string, folder: string): Promise<readonly Finding[]> {
  let [out, err] = ["", ""];
  await main(["check", folder, "--json"], {
    out: (text) => (out += text),
    err: (text) => (err += text),
    cwd: project,
    colour: false,
    watched: false,
    version: "0.0.0",
    interrupted: () => new Promise(() => undefined),
    importModule: async (file) => (await import(file)) as unknown,
  });
  if (out === "") throw new Error(`riven check ${folder} printed nothing. ${err}`);
  const { findings } = JSON.parse(out) as Printed;
  return findings.map(({ advice, ...finding }) => ({ ...finding, advice: advice ?? undefined }));
}

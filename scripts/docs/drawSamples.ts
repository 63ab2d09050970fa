/** `tsx scripts/docs/drawSamples.ts NAME...`: writes the page of `riven viz` for each of these samples. */
import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { main } from "../../tools/cli/main.ts";
import { viewerOf } from "./viewers.ts";

const root = join(import.meta.dirname, "../..");

for (const name of process.argv.slice(2)) {
  console.log(`Drawing samples/${name}`);
  const file = viewerOf(root, name);
  mkdirSync(dirname(file), { recursive: true });
  rmSync(file, { force: true });
  const exitCode = await main(["viz", `samples/${name}`, "--out", file], {
    out: () => undefined,
    err: (text) => process.stderr.write(text),
    cwd: root,
    colour: false,
    interactive: false,
    columns: undefined,
    version: "",
    importModule: (module) => import(pathToFileURL(module).href),
    interrupted: () => new Promise(() => undefined),
  });
  // Exit code 1 means that the plan is refused, which the viewer shows.
  if (exitCode > 1) throw new Error(`riven viz failed on samples/${name}.`);
}

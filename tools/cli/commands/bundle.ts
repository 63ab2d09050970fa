import { resolve } from "node:path";
import { bundleProgram, loadProgram, writeWhole } from "../cluster/options.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Outcome } from "../outcome.ts";
import { loadMigration } from "./migrate.ts";

interface BundleOptions {
  readonly out: string;
  readonly base?: true;
  readonly external?: string;
  readonly migration?: string;
}

export function declare(command: RivenCommand): void {
  command
    .description(
      "Writes one file that holds the protocol, its rewrite and the runtime, but not the compiler. It needs only " +
        "Node, and has the commands start and relay, and cluster init, status, replace, backup, restore and reshard.",
    )
    .folderArgument()
    .option("--out <file>", "file to write; its name must end in .mjs", "deploy/bundle.mjs")
    .option("--base", "omit the rewrite")
    .option("--external <packages>", "comma-separated packages to load from node_modules at run time")
    .option("--migration <file>", "the module, as for riven migrate, that cluster reshard --migrate applies")
    .examples(
      "riven bundle counter",
      "riven bundle counter --out releases/v2.mjs",
      "riven bundle counter --external pino",
    )
    .operates(bundle);
}

async function bundle(folder: string, options: BundleOptions, { io, progress }: Context): Promise<Outcome> {
  if (!options.out.endsWith(".mjs")) throw new Error(`The bundle is an ES module, so ${options.out} must end in .mjs.`);
  progress("Reading the protocol ...");
  const loaded = await loadProgram(folder, io, options.base);
  progress("Bundling ...");
  const path = options.migration === undefined ? undefined : resolve(io.cwd, options.migration);
  const migration = path === undefined ? undefined : { path, digest: (await loadMigration(path, io)).digest };
  const external = options.external?.split(",");
  const { text, build, locating } = await bundleProgram(folder, io, loaded, { external, migration });
  writeWhole(resolve(io.cwd, options.out), text);
  const bytes = Buffer.byteLength(text);
  return {
    text: `Wrote ${options.out}: ${(bytes / 1000).toFixed(0)} kB, build ${build}.${warnOf(locating)}`,
    result: { written: options.out, bytes, build, ...(locating.length > 0 && { locating }) },
  };
}

function warnOf(packages: readonly string[]): string {
  if (packages.length === 0) return "";
  return (
    `\nwarning: ${packages.join(", ")} may load files that the bundle lacks, as pino does for a transport.` +
    `\nhelp: if the bundle cannot find a file, add --external ${packages.join()}, and install those packages beside it.`
  );
}

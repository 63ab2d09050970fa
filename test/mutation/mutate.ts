/** `npm run test:mutation`: see HELP, and docs/internals/testing.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { noteIn } from "./notes.ts";
import { record } from "./record.ts";
import { readRecordings, writeRecordings } from "./recordings.ts";
import { hashOf, LIST, readOutcomes } from "./survivors.ts";

const HELP = `Mutates the rules and analyses, and checks that a test fails for each mutant.

    npm run test:mutation -- plugin/rules/decoupling/functional.ts plugin/analysis/keys

The default is all of plugin/rules, then all of plugin/analysis.

  --reuse          record only new fixtures and tests; use this if the frontend is unchanged since the last run
  --patience <ms>  count a mutant as a survivor after this much CPU time; with 150, a later test would have
                   killed one mutant in twenty
  --continue       skip files that are unchanged since they were last tested
  --help           print this help

Survivors are listed in test/mutation/survivors.json. Each needs a hand-written explanation.
Exit code: 0 if all survivors are explained, 1 if some are not, 2 if the run failed.
`;

const STRYKER = "test/mutation/stryker/node_modules/@stryker-mutator/core/bin/stryker.js";
/** Must match stryker.config.json. */
const PLUGINS = "test/mutation/stryker/node_modules/.cache/plugins.mjs";

const ALL = ["plugin/rules", "plugin/analysis"];

function filesOf(place: string): readonly string[] {
  if (statSync(place).isFile()) return [place];
  return readdirSync(place, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts"))
    .sort()
    .map((file) => join(place, file));
}

async function main(): Promise<void> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: {
      reuse: { type: "boolean" },
      patience: { type: "string" },
      continue: { type: "boolean" },
      help: { type: "boolean" },
    },
  });
  if (values.help === true) {
    process.stdout.write(HELP);
    return;
  }
  if (values.patience !== undefined && !/^\d+$/.test(values.patience))
    throw new Error("--patience takes milliseconds.");
  if (values.patience !== undefined) process.env["RIVEN_MUTATION_PATIENCE"] = values.patience;
  const log = (line: string): void => void process.stdout.write(`${line}\n`);
  writeRecordings(await record(values.reuse === true ? readRecordings() : undefined, log));
  const wanted = (positionals.length === 0 ? ALL : positionals)
    .flatMap(filesOf)
    .filter((file) => values.continue !== true || readOutcomes()[file]?.hash !== hashOf(file));
  if (wanted.length === 0) {
    log("All of these files are unchanged since they were last tested.");
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), "riven-mutants-"));
  noteIn(join(folder, "notes"));
  try {
    await build({
      entryPoints: ["test/mutation/stryker/plugins.ts"],
      outfile: PLUGINS,
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
    });
    // Stryker runs without the TypeScript loader, which would slow down every import.
    const { status } = spawnSync(process.execPath, [STRYKER, "run", "--mutate", wanted.join(",")], {
      stdio: "inherit",
    });
    if (status !== 0) process.exitCode = 2;
  } finally {
    rmSync(folder, { recursive: true });
  }
  const open = wanted.flatMap((file) => readOutcomes()[file]?.survivors ?? []).filter(({ why }) => why === "");
  if (open.length === 0) return;
  log(`${open.length} survivors have no explanation in ${LIST}. Add an explanation or a test.`);
  process.exitCode ??= 1;
}

try {
  await main();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
}

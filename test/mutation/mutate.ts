/** `npm run test:long -- mutation`: see HELP, and docs/internals/mutation-testing.md. */
import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { build } from "esbuild";
import { noteIn } from "./notes.ts";
import { record } from "./record.ts";
import { readRecordings, writeRecordings } from "./recordings.ts";
import { PAGE, renderPage } from "./renderPage.ts";
import { hashOf, LIST, readOutcomes } from "./survivors.ts";

const HELP = `Changes the rules and the analysis in one place after another, and asks each time whether a test notices.

    npm run test:long -- mutation plugin/rules/decoupling/functional.ts plugin/analysis/keys

Without files or folders: all of plugin/rules, then all of plugin/analysis.

  --reuse          read only the fixtures and tests that are new: when the frontend has not changed since the last time
  --patience <ms>  call a mutant a survivor when tests have been tried on it for so long, in processor time; with 150, one
                   mutant in twenty would have been noticed later
  --continue       leave out the files that have been done and not changed since
  --help           print this

What survives is listed in test/mutation/survivors.json, with the reason why no test has to notice it, which people write there.
Exit code: 0 when all survivors have one, 1 when some do not, 2 when it could not be done.
`;

const STRYKER = "node_modules/@stryker-mutator/core/bin/stryker.js";
/** As stryker.config.json has it. */
const PLUGINS = "node_modules/.cache/riven/plugins.mjs";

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
  const tell = (line: string): void => void process.stdout.write(`${line}\n`);
  writeRecordings(await record(values.reuse === true ? readRecordings() : undefined, tell));
  const wanted = (positionals.length === 0 ? ALL : positionals)
    .flatMap(filesOf)
    .filter((file) => values.continue !== true || readOutcomes()[file]?.hash !== hashOf(file));
  if (wanted.length === 0) {
    tell("All of these files have been done, and have not changed since.");
    return;
  }
  const folder = mkdtempSync(join(tmpdir(), "riven-mutants-"));
  noteIn(join(folder, "notes"));
  try {
    await build({
      entryPoints: ["test/mutation/plugins.ts"],
      outfile: PLUGINS,
      bundle: true,
      packages: "external",
      platform: "node",
      format: "esm",
    });
    // A process without the loader for TypeScript, which would slow down all that Stryker loads.
    const { status } = spawnSync(process.execPath, [STRYKER, "run", "--mutate", wanted.join(",")], {
      stdio: "inherit",
    });
    if (status !== 0) process.exitCode = 2;
  } finally {
    rmSync(folder, { recursive: true });
  }
  writeFileSync(PAGE, renderPage(readFileSync(PAGE, "utf8"), readOutcomes()));
  const open = wanted.flatMap((file) => readOutcomes()[file]?.survivors ?? []).filter(({ why }) => why === "");
  if (open.length === 0) return;
  tell(`${open.length} survivors have no reason in ${LIST}: write one there, or a test that notices.`);
  process.exitCode ??= 1;
}

try {
  await main();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 2;
}

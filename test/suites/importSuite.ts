/**
 * Jest loads and warms up the compiler again for each file that it runs, which takes longer than most files' tests.
 * A tier therefore runs a few suites, each of which imports the test files of some folders, in alphabetical order.
 */
import { appendFileSync, readdirSync } from "node:fs";
import { join, posix } from "node:path";

/** A file belongs to the first suite with a prefix of its path. The last suite takes all that remain. */
const PREFIXES = {
  core: ["plugin/core/"],
  analysis: ["plugin/analysis/"],
  rules: ["plugin/rules/", "plugin/planner/"],
  plugin: ["plugin/"],
  host: ["batches", "client", "host", "schema", "state", "system", "wire"].map((folder) => `runtime/${folder}/`),
  runtime: ["runtime/", "untracked/"],
  verifier: ["tools/simulator/", "tools/verify/", "tools/testing/"],
  cli: ["tools/cli/"],
  tools: ["tools/"],
  samples: ["samples/", "bench/"],
  package: ["package/", "scripts/"],
  documentation: ["docs/", "diagnostics/"],
  others: [""],
} as const;

type Suite = keyof typeof PREFIXES;

const TESTS = join(__dirname, "..");
/** These hold inputs and scratch files. A walk must not enter them, because other workers delete folders in `.tmp`. */
const WITHOUT_TESTS = /^(fixtures|\.tmp)$|\/node_modules$/;

/** Declares the tests of the suite's files in the current tier, each file under its path. */
export function importSuite(suite: Suite): void {
  const files = testFiles().filter((file) => suiteOf(file) === suite && belongsToTier(file));
  for (const file of files) {
    const start = performance.now();
    describe(`test/${file}`, () => {
      jest.requireActual(join(TESTS, file));
    });
    recordLoading(`test/${file}`, performance.now() - start);
  }
}

/** Jest's report has the times of the tests only, so scripts/test.mjs asks for these. */
function recordLoading(file: string, milliseconds: number): void {
  const log = process.env["RIVEN_LOADING_TIMES"];
  if (log !== undefined) appendFileSync(log, `${JSON.stringify([file, milliseconds])}\n`);
}

/** The name of a test file states its tier. A push and a night have two tiers in each suite, and the nightly files run by themselves. */
function belongsToTier(file: string): boolean {
  const tier = process.env["RIVEN_TIER"];
  if (tier === "push" || tier === "nightly") return !file.endsWith(".nightly.test.ts");
  if (tier === "full") return file.endsWith(".full.test.ts");
  return !/\.(full|nightly)\.test\.ts$/.test(file);
}

/** Omits the isolated files, which Jest runs by themselves. */
function testFiles(): readonly string[] {
  return filesIn("")
    .filter((file) => file.endsWith(".test.ts") && !file.includes(".isolated."))
    .sort();
}

function filesIn(folder: string): readonly string[] {
  return readdirSync(join(TESTS, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = posix.join(folder, entry.name);
    if (!entry.isDirectory()) return [path];
    return WITHOUT_TESTS.test(path) ? [] : filesIn(path);
  });
}

function suiteOf(file: string): string | undefined {
  const found = Object.entries(PREFIXES).find(([, prefixes]) => prefixes.some((prefix) => file.startsWith(prefix)));
  return found?.[0];
}

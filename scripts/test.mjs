/**
 * `node scripts/test.mjs TIER [argument...]` runs a tier of tests: `standard` for `npm test`, `full` for
 * `npm run test:full`, `push` for both in one run, or `nightly`. Arguments go to Jest, and leave out the static checks.
 * The last line counts each test and each static check.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { JEST, root, run } from "./lib/commands.mjs";
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";
import { runStaticChecks, STATIC_CHECKS } from "./lib/staticChecks.mjs";
import { formatTimes } from "./lib/testTimes.mjs";

const CHECKS_OF_TIER = {
  standard: ["types"],
  full: Object.keys(STATIC_CHECKS).filter((name) => name !== "types"),
  push: Object.keys(STATIC_CHECKS),
  nightly: [],
};

const SEQUENCER = ["--testSequencer", join(root, "test/support/jest/longestFirst.cjs")];

/** Returns the arguments with which Jest runs a whole tier. */
function selectionOf(tier) {
  switch (tier) {
    case "standard":
      return ["--testMatch", "**/*.suite.ts", "**/*.isolated.test.ts"];
    case "full":
      return ["--testMatch", "**/*.suite.ts", "**/*.isolated.full.test.ts"];
    case "push":
      return ["--testMatch", "**/*.suite.ts", "**/*.isolated.test.ts", "**/*.isolated.full.test.ts"];
    case "nightly":
      return ["--testMatch", "**/*.suite.ts", "**/*.isolated.*test.ts", "**/*.nightly.test.ts"];
  }
  throw new Error(`There is no tier ${tier}.`);
}

/** Returns the counts of each file. */
function runJest(args, env, printsTimes) {
  const scratch = mkdtempSync(join(tmpdir(), "riven-test-"));
  const reportFile = join(scratch, "jest.json");
  const loadingFile = join(scratch, "loading.jsonl");
  try {
    const status = run([[JEST, "--ci", "--json", `--outputFile=${reportFile}`, ...args]], {
      ...env,
      RIVEN_LOADING_TIMES: loadingFile,
    });
    const reports = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, "utf8")).testResults : [];
    if (printsTimes) console.log(`\n${formatTimes(reports, readLoadingTimes(loadingFile))}`);
    const files = reports.map(countFile);
    const isUnexplained = status !== 0 && files.every(({ failed }) => failed === 0);
    return isUnexplained ? [...files, { passed: 0, failed: 1 }] : files;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Reads what test/suites/importSuite.ts has written. */
function readLoadingTimes(file) {
  const lines = existsSync(file) ? readFileSync(file, "utf8").trim().split("\n") : [];
  return new Map(lines.map((line) => JSON.parse(line)));
}

/** A test file that cannot load counts as one failure. */
function countFile({ status, assertionResults }) {
  const count = (wanted) => assertionResults.filter((test) => test.status === wanted).length;
  return { passed: count("passed"), failed: Math.max(count("failed"), status === "failed" ? 1 : 0) };
}

if (!ensureInstalled(root)) process.exit(1);
const [tier, ...args] = process.argv.slice(2);
const isWhole = args.length === 0;
// The build uses one core, and so does the type check.
const checks = runStaticChecks(isWhole ? CHECKS_OF_TIER[tier] : []);
// The tests that need dist would build it too, but other workers might have to wait for them.
const results = isWhole && !ensureBuilt() ? [{ passed: 0, failed: 1 }] : [];
results.push(await checks);
results.push(...runJest(isWhole ? [...SEQUENCER, ...selectionOf(tier)] : args, { RIVEN_TIER: tier }, isWhole));
const total = (key) => results.reduce((sum, counts) => sum + counts[key], 0);
console.log(`\n${total("passed")} passed, ${total("failed")} failed`);
process.exitCode = total("failed") === 0 ? 0 : 1;

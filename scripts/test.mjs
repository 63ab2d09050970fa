/**
 * `node scripts/test.mjs TIER [argument...]` runs a tier of tests: `standard` for `npm test`, `full` for
 * `npm run test:full`, `push` for both in one run, or `nightly`. Arguments go to Jest, and leave out the static checks.
 * The last line counts each test and each static check.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { JEST, root, run } from "./lib/commands.mjs";
import { ensureBuilt } from "./lib/ensureBuilt.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";
import { runStaticChecks, STATIC_CHECKS } from "./lib/staticChecks.mjs";

const CHECKS_OF_TIER = {
  standard: ["types"],
  full: Object.keys(STATIC_CHECKS).filter((name) => name !== "types"),
  push: Object.keys(STATIC_CHECKS),
  nightly: [],
};

const SEQUENCER = ["--testSequencer", join(root, "test/support/jest/longestFirst.cjs")];
/** The number of test files whose times a whole tier prints. */
const SLOWEST = 20;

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
  try {
    const status = run([[JEST, "--ci", "--json", `--outputFile=${reportFile}`, ...args]], env);
    const reports = existsSync(reportFile) ? JSON.parse(readFileSync(reportFile, "utf8")).testResults : [];
    if (printsTimes) printSlowest(reports);
    const files = reports.map(countFile);
    const isUnexplained = status !== 0 && files.every(({ failed }) => failed === 0);
    return isUnexplained ? [...files, { passed: 0, failed: 1 }] : files;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Jest reports only the time of a suite. Each of its files is a `describe` block, which is named by its path. */
function printSlowest(reports) {
  const seconds = new Map();
  for (const { name, assertionResults } of reports) {
    for (const { ancestorTitles, duration } of assertionResults) {
      const file = name.endsWith(".suite.ts") ? ancestorTitles[0] : relative(root, name);
      seconds.set(file, (seconds.get(file) ?? 0) + (duration ?? 0) / 1000);
    }
  }
  const slowest = [...seconds].sort((a, b) => b[1] - a[1]).slice(0, SLOWEST);
  console.log("\nThe slowest files:");
  for (const [file, time] of slowest) console.log(`${time.toFixed(0).padStart(5)} s  ${file}`);
}

/** A test file that cannot load counts as one failure. */
function countFile({ status, assertionResults }) {
  const count = (wanted) => assertionResults.filter((test) => test.status === wanted).length;
  return { passed: count("passed"), failed: Math.max(count("failed"), status === "failed" ? 1 : 0) };
}

if (!ensureInstalled(root)) process.exit(1);
const [tier, ...args] = process.argv.slice(2);
const isWhole = args.length === 0;
// The tests that need dist would build it too, but other workers might have to wait for them.
const results = isWhole && !ensureBuilt() ? [{ passed: 0, failed: 1 }] : [];
if (isWhole) results.push(await runStaticChecks(CHECKS_OF_TIER[tier]));
results.push(...runJest(isWhole ? [...SEQUENCER, ...selectionOf(tier)] : args, { RIVEN_TIER: tier }, isWhole));
const total = (key) => results.reduce((sum, counts) => sum + counts[key], 0);
console.log(`\n${total("passed")} passed, ${total("failed")} failed`);
process.exitCode = total("failed") === 0 ? 0 : 1;

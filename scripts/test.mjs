/**
 * `npm test` runs the static checks and the standard tier of tests. `npm run test:unit` runs only the files that
 * test/support/jest/tiers.cjs selects. Further arguments go to Jest. The last line counts each test and each static check.
 */
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { JEST, root, run } from "./lib/commands.mjs";
import { ensureInstalled } from "./lib/ensureInstalled.mjs";
import { runStaticChecks } from "./lib/staticChecks.mjs";

function runJest(args, env) {
  const scratch = mkdtempSync(join(tmpdir(), "riven-test-"));
  const reportFile = join(scratch, "jest.json");
  try {
    const status = run([[JEST, "--ci", "--json", `--outputFile=${reportFile}`, ...args]], env);
    if (!existsSync(reportFile)) return { passed: 0, failed: 1 };
    const report = JSON.parse(readFileSync(reportFile, "utf8"));
    // A test file that cannot load counts as one failure.
    const failed = report.numFailedTests + report.numRuntimeErrorTestSuites;
    return { passed: report.numPassedTests, failed: status === 0 ? failed : Math.max(1, failed) };
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

if (!ensureInstalled(root)) process.exit(1);
const args = process.argv.slice(2);
const results =
  args[0] === "--unit"
    ? [runJest(args.slice(1), { RIVEN_TIER: "unit" })]
    : [await runStaticChecks(), runJest(args, { RIVEN_TIER: "standard" })];
const total = (key) => results.reduce((sum, counts) => sum + counts[key], 0);
console.log(`\n${total("passed")} passed, ${total("failed")} failed`);
process.exitCode = total("failed") === 0 ? 0 : 1;

import { spawn } from "node:child_process";
import { root, TSC } from "./commands.mjs";

const SOURCE_FOLDERS = [
  "decorators",
  "runtime",
  "plugin",
  "tools",
  "samples",
  "scripts",
  "bench",
  "test",
  "docs/playground",
];

/** The slowest checks come first, so that the two lanes finish together. */
export const STATIC_CHECKS = {
  imports: ["node_modules/dependency-cruiser/bin/dependency-cruiser.mjs", ...SOURCE_FOLDERS],
  format: ["node_modules/prettier/bin/prettier.cjs", "--check", "--cache", "--log-level", "warn", "."],
  lint: ["node_modules/oxlint/bin/oxlint", "--type-aware", "--deny-warnings", "--report-unused-disable-directives"],
  unused: ["node_modules/knip/bin/knip.js", "--no-progress"],
  // Each further checker repeats much of the work.
  types: [TSC, "-p", "tsconfig.json", "--checkers", "1"],
  "page-types": [TSC, "-p", "tools/viz/page/tsconfig.json"],
  "playground-types": [TSC, "-p", "docs/playground/tsconfig.json", "--checkers", "1"],
  vocabulary: ["scripts/checkVocabulary.mjs"],
};

/** Runs the named checks two at a time, and counts the results. */
export async function runStaticChecks(names = Object.keys(STATIC_CHECKS)) {
  const queue = [...names];
  const counts = { passed: 0, failed: 0 };
  const lane = async () => {
    while (queue.length > 0) {
      const passed = await runCheck(queue.shift());
      counts[passed ? "passed" : "failed"]++;
    }
  };
  await Promise.all([lane(), lane()]);
  return counts;
}

/** Buffers the output of a check so that concurrent checks do not interleave, and prints it only on failure. */
function runCheck(name) {
  const started = Date.now();
  return new Promise((resolve) => {
    const child = spawn(process.execPath, STATIC_CHECKS[name], { cwd: root, stdio: ["ignore", "pipe", "pipe"] });
    const output = [];
    child.stdout.on("data", (chunk) => output.push(chunk));
    child.stderr.on("data", (chunk) => output.push(chunk));
    child.on("close", (code) => {
      if (code !== 0) console.log(`\n${Buffer.concat(output).toString().trim()}`);
      console.log(`${code === 0 ? "PASS" : "FAIL"} ${name} (${((Date.now() - started) / 1000).toFixed(1)} s)`);
      resolve(code === 0);
    });
  });
}

/**
 * Measures what verification adds to `riven build`, with the compiled command line: without verification, with an empty cache,
 * and with a cached pass, in alternation. `npm run bench:build` prints the table and writes bench/results/build-verification.json.
 */
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { describeMachine } from "../plugin/measure/machine.ts";
import { median } from "../plugin/measure/statistics.ts";

const SAMPLES = ["samples/voting", "samples/paxos"];
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);

function millisecondsOf(sample: string, ...options: readonly string[]): number {
  const start = performance.now();
  execFileSync(process.execPath, ["dist/plugin/cli/riven.js", "build", sample, "--check", ...options]);
  return Math.round(performance.now() - start);
}

const rows = SAMPLES.map((sample) => {
  const rounds = Array.from({ length: ROUNDS }, () => {
    rmSync("node_modules/.cache/riven", { recursive: true, force: true });
    return {
      unverified: millisecondsOf(sample, "--no-verify"),
      cold: millisecondsOf(sample),
      cached: millisecondsOf(sample),
    };
  });
  return {
    sample,
    unverified: median(rounds.map(({ unverified }) => unverified)),
    addedCold: median(rounds.map(({ cold, unverified }) => cold - unverified)),
    addedCached: median(rounds.map(({ cached, unverified }) => cached - unverified)),
    rounds,
  };
});

const result = { benchmark: "verification in a build, milliseconds", ...describeMachine("npm run bench:build"), rows };
writeFileSync(new URL("./results/build-verification.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
for (const { sample, unverified, addedCold, addedCached } of rows) {
  const added = `verification adds ${String(addedCold)} ms, or ${String(addedCached)} ms when cached`;
  process.stdout.write(`${sample.padEnd(18)} ${String(unverified).padStart(6)} ms   ${added}\n`);
}

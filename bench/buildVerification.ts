/**
 * Measures what verification adds to `riven build`, in a project that has the compiled package: without verification, with an empty cache,
 * and with a cached pass, in alternation. `npm run bench -- build` prints the table and writes bench/results/build-verification.json.
 */
import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";

const SAMPLES = ["samples/voting", "samples/paxos"];
const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 5);

const project = mkdtempSync(join(tmpdir(), "riven-build-"));
process.on("exit", () => rmSync(project, { recursive: true }));
mkdirSync(join(project, "node_modules"));
symlinkSync(resolve("."), join(project, "node_modules/riven"));
symlinkSync(resolve("node_modules/@types"), join(project, "node_modules/@types"));
for (const sample of SAMPLES) cpSync(sample, join(project, sample), { recursive: true });
const compilerOptions = {
  strict: true,
  target: "es2023",
  module: "nodenext",
  allowImportingTsExtensions: true,
  noEmit: true,
};
writeFileSync(join(project, "tsconfig.json"), JSON.stringify({ compilerOptions }));
writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module" }));

function millisecondsOf(sample: string, ...options: readonly string[]): number {
  const start = performance.now();
  execFileSync(process.execPath, ["dist/tools/cli/riven.js", "build", join(project, sample), ...options]);
  return Math.round(performance.now() - start);
}

const rows = SAMPLES.map((sample) => {
  const rounds = Array.from({ length: ROUNDS }, () => {
    rmSync(join(project, "node_modules/.cache"), { recursive: true, force: true });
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

const result = {
  benchmark: "verification in a build, milliseconds",
  ...describeMachine("npm run bench -- build"),
  rows,
};
writeFileSync(new URL("./results/build-verification.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
for (const { sample, unverified, addedCold, addedCached } of rows) {
  const added = `verification adds ${String(addedCold)} ms, or ${String(addedCached)} ms when cached`;
  process.stdout.write(`${sample.padEnd(18)} ${String(unverified).padStart(6)} ms   ${added}\n`);
}

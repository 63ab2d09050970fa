/**
 * Measures a cold build, pass by pass. Each build runs in a new process, which loads the compiler through tsx. `npm run
 * bench -- build` prints the table and writes bench/results/build-time.json.
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { describeMachine } from "../tools/bench/machine.ts";
import { median } from "../tools/bench/statistics.ts";

const FOLDER = "samples/voting";
const RUNS = Number(process.env["BENCH_ROUNDS"] ?? 7);

interface Build {
  /** Milliseconds from the first import to the end. */
  readonly total: number;
  readonly passes: { readonly [pass: string]: number };
}

async function build(): Promise<Build> {
  const child = fork(fileURLToPath(new URL("./buildTime/build.ts", import.meta.url)), [FOLDER], {
    execArgv: ["--import", "tsx"],
  });
  const [made] = (await once(child, "message")) as [Build];
  return made;
}

await build(); // warms tsx's cache and the page cache
const builds: Build[] = [];
for (let run = 0; run < RUNS; run++) builds.push(await build());

const estimate = (values: readonly number[]): { median: number; min: number; max: number } => ({
  median: Math.round(median(values)),
  min: Math.round(Math.min(...values)),
  max: Math.round(Math.max(...values)),
});
const rows = Object.keys(builds[0]?.passes ?? {}).map((pass) => ({
  pass,
  ...estimate(builds.map(({ passes }) => passes[pass] ?? 0)),
}));
const total = { pass: "total", ...estimate(builds.map((one) => one.total)) };

const folder = new URL("./results/", import.meta.url);
mkdirSync(folder, { recursive: true });
const result = {
  benchmark: `cold build of ${FOLDER}, milliseconds`,
  ...describeMachine("npm run bench -- build"),
  rows,
  total,
  builds,
};
writeFileSync(new URL("build-time.json", folder), `${JSON.stringify(result, null, 2)}\n`);
for (const { pass, median: middle, min, max } of [...rows, total]) {
  process.stdout.write(`${pass.padEnd(18)} ${String(middle).padStart(6)} ms   (${String(min)} to ${String(max)})\n`);
}

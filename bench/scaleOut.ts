/**
 * Compares the throughput of the samples before and after rewriting. `npm run bench -- all` takes a night and writes to
 * bench/results. `npm run bench -- short` takes ten minutes and writes to riven-bench, so that it does not replace
 * better results. Both accept entry names and a number of rounds: `npm run bench -- all voting paxos --pairs 3`.
 * The goals are for plain TCP. With `--tls`, the results go to riven-bench as well. docs/internals/benchmarks.md describes the method.
 */
import { spawnSync } from "node:child_process";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { compare } from "../tools/bench/compare.ts";
import { renderSummary } from "../tools/bench/renderSummary.ts";
import { renderResult, writeResult } from "../tools/bench/resultFiles.ts";
import { prepare, removeGenerated } from "./scaleOut/prepare.ts";
import { writeReport } from "./scaleOut/report.ts";
import { SUITE, type Entry } from "./scaleOut/suite.ts";

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { pairs: { type: "string" }, tls: { type: "boolean", default: false } },
});
const [mode = "", ...names] = positionals;
if (mode !== "all" && mode !== "short")
  throw new Error("Expected all or short: npm run bench -- all, npm run bench -- short.");

const LENGTH = {
  all: { pairs: 5, seconds: 2, warmUpSeconds: 3 },
  short: { pairs: 1, seconds: 1, warmUpSeconds: 3 },
}[mode];
const PAIRS = values.pairs === undefined ? LENGTH.pairs : Number(values.pairs);
if (!Number.isSafeInteger(PAIRS) || PAIRS < 1) throw new Error("--pairs takes a positive number.");
/** Small enough that the machine can run forty processes when one of them is saturated. */
const CPU_SHARE = 0.06;

const isStored = mode === "all" && !values.tls;
const RESULTS = isStored ? "./results" : "../riven-bench";
/** Standalone benchmarks that a full run includes. */
const CONTEXT = ["messageCost.ts", "handWrittenPaxos.ts", "leaderChange.ts", "etcd/main.ts"];

function unknownNames(): readonly string[] {
  return names.filter((name) => !SUITE.some((entry) => entry.name === name));
}

async function measure(entry: Entry): Promise<boolean> {
  const log = (text: string): void => void process.stderr.write(`${entry.name}: ${text}\n`);
  const directory = fileURLToPath(new URL(`${RESULTS}/${entry.name}`, import.meta.url));
  const partitions = mode === "short" ? entry.partitions.slice(-1) : entry.partitions;
  const comparison = await compare({
    name: entry.title,
    contenders: await prepare(entry, partitions),
    settings: {
      cpuShare: entry.cpuShare ?? CPU_SHARE,
      ...LENGTH,
      pairs: PAIRS,
      together: entry.together === true,
      plainTcp: !values.tls,
      clients: 64,
      clientProcesses: 1,
      seeds: [],
    },
    limited: true,
    data: entry.data,
    command: `npm run bench -- ${mode} ${entry.name} --pairs ${String(PAIRS)}${values.tls ? " --tls" : ""}`,
    log,
    progress: log,
    save: (soFar) => {
      writeResult(directory, soFar);
    },
    onStopped: (reason) => {
      removeGenerated();
      log(reason);
    },
  });
  removeGenerated();
  await renderResult(directory);
  process.stdout.write(`\n${entry.title}\n${renderSummary(comparison)}\n`);
  return comparison.stoppedBecause === null;
}

const unknown = unknownNames();
if (unknown.length > 0) {
  throw new Error(`Unknown entries: ${unknown.join(", ")}. Available: ${SUITE.map(({ name }) => name).join(", ")}.`);
}
const chosen = SUITE.filter(({ name, short }) => (names.length > 0 ? names.includes(name) : mode === "all" || short));
for (const entry of chosen) {
  // A failed entry does not stop the others.
  if (!(await measure(entry))) process.exitCode = 1;
}
if (isStored) writeReport();
for (const file of isStored && names.length === 0 ? CONTEXT : []) {
  const program = fileURLToPath(new URL(file, import.meta.url));
  if (spawnSync(process.execPath, [...process.execArgv, program], { stdio: "inherit" }).status !== 0)
    process.exitCode = 1;
}

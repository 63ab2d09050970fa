/**
 * `npm run bench -- speedup` reproduces the table of the README. It runs `riven bench` on each protocol, writes the results to
 * bench/results, and prints the table. It accepts the names of protocols, and `--only capacity`, which omits the rest.
 */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { parseArgs } from "node:util";
import { printEstimate, renderMarkdownTable } from "../tools/bench/renderSummary.ts";
import { readResult } from "../tools/bench/resultFiles.ts";
import { summarise, type Estimate, type Latency, type Row } from "../tools/bench/summary.ts";
import { renderWithPlots } from "./plots.ts";

/** `cpu` is small enough that two cores can run all processes when one of them is saturated. */
const PROTOCOLS = [
  { name: "twopc", title: "Two-phase commit", folder: "samples/twopc", cpu: "5%" },
  { name: "paper-paxos", title: "The paper's Paxos", folder: "bench/paperPaxos", cpu: "6%" },
  { name: "paxos", title: "Multi-Paxos", folder: "samples/paxos", cpu: "6%" },
];

/** The logs are in memory, because processes that would each have a disk would contend for one. */
const SETTINGS = ["--partitions", "5", "--plain-tcp", "--data", "/dev/shm"];
const RIVEN = ["--import", "tsx", "--import", "./tools/loader/register.ts", "tools/cli/riven.ts"];

function resultsOf(name: string): string {
  return `bench/results/${name}`;
}

/** Returns the rows of the original and of the rewritten protocol. */
function rowsOf(name: string): readonly Row[] {
  return existsSync(resultsOf(name)) ? summarise(readResult(resultsOf(name))) : [];
}

function printRate(estimate: Estimate | undefined): string {
  return estimate === undefined ? "-" : Number(estimate.median.toPrecision(3)).toLocaleString("en-US");
}

function printMedian(latency: Latency | undefined): string {
  return latency === undefined ? "-" : String(Number((latency.p50Microseconds / 1000).toPrecision(2)));
}

function printTable(): string {
  const header = ["protocol", "method", "commands per second", "speedup", "median latency, ms"];
  const rows = PROTOCOLS.flatMap(({ name, title, cpu }) => {
    const both = rowsOf(name);
    const change = (print: (row: Row) => string): string => both.map(print).join(" → ");
    const rewritten = both.at(-1);
    return [
      [
        `${title}, ${change(({ processes }) => String(processes))} processes`,
        "capacity, a core each",
        change(({ capacity }) => printRate(capacity?.perSecond)),
        printEstimate(rewritten?.capacity?.speedup, 1),
        `${change(({ unloaded }) => printMedian(unloaded))} unloaded`,
      ],
      [
        "",
        `whole system, ${cpu} of a core each`,
        change(({ peak }) => printRate(peak)),
        printEstimate(rewritten?.peakSpeedup, 1),
        `${change(({ half }) => printMedian(half))} at half load`,
      ],
    ];
  });
  return renderMarkdownTable([header, ...rows]);
}

const { positionals: names, values } = parseArgs({ allowPositionals: true, options: { only: { type: "string" } } });
const unknown = names.find((name) => !PROTOCOLS.some((protocol) => protocol.name === name));
if (unknown !== undefined)
  throw new Error(`There is no protocol ${unknown}. There are: ${PROTOCOLS.map(({ name }) => name).join(", ")}.`);
for (const { name, folder, cpu } of PROTOCOLS.filter((one) => names.length === 0 || names.includes(one.name))) {
  const only = values.only === undefined ? [] : ["--only", values.only];
  const argv = [...RIVEN, "bench", folder, ...SETTINGS, ...only, "--cpu", cpu, "--out", resultsOf(name)];
  // A failure does not stop the other protocols.
  if (spawnSync(process.execPath, argv, { stdio: "inherit" }).status !== 0) process.exitCode = 1;
  if (existsSync(resultsOf(name))) await renderWithPlots(resultsOf(name));
}
console.log(`\n${printTable()}`);

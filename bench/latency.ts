/**
 * Measures the CPU time of commands as a ratio to `tsc --noEmit` on the same files. `npm run bench -- latency` prints the
 * table and writes bench/results/latency.json. Arguments select rows, as in `npm run bench -- latency "check paxos"`.
 */
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { describeMachine } from "../tools/performance/bench/machine.ts";
import { median } from "../tools/performance/measure/statistics.ts";
import { createProject, type ProtocolName } from "./latency/project.ts";

interface Case {
  readonly protocol: ProtocolName;
  /** The arguments of `riven`, which runs in the protocol's folder. */
  readonly command: string;
  /** The same command has just run. Otherwise nothing is known about the protocol. */
  readonly isRepeated?: true;
  readonly target: number;
}

const CASES: readonly Case[] = [
  { protocol: "voting", command: "--help", target: 0.1 },
  { protocol: "voting", command: "check", target: 0.7 },
  { protocol: "voting", command: "explain", target: 0.7 },
  { protocol: "voting", command: "build", target: 2 },
  { protocol: "voting", command: "build", isRepeated: true, target: 0.3 },
  { protocol: "voting", command: "plan --quick", target: 1.5 },
  { protocol: "paxos", command: "check", target: 2 },
  { protocol: "paxos", command: "explain", target: 2 },
  { protocol: "paxos", command: "build", target: 4.5 },
  { protocol: "paxos", command: "build", isRepeated: true, target: 0.3 },
  { protocol: "paxos", command: "plan --quick", target: 6 },
  { protocol: "pbft", command: "check", target: 2.5 },
  { protocol: "pbft", command: "build", target: 8 },
  { protocol: "exchange", command: "check", target: 2.5 },
  { protocol: "many-roles", command: "check", target: 2.5 },
];

const ROUNDS = Number(process.env["BENCH_ROUNDS"] ?? 3);
const TSC = resolve("node_modules/typescript-5.9/bin/tsc");

const project = createProject();
const riven = join(project, "node_modules/riven/dist/tools/cli/riven.js");

/** Runs Node, and returns the CPU time of all its threads and children. Only a shell reports that of a child. */
function cpuSeconds(protocol: ProtocolName, args: readonly string[]): number {
  const script = '"$@" >/dev/null && times';
  const output = execFileSync("bash", ["-c", script, "bash", process.execPath, ...args], {
    cwd: join(project, protocol),
    encoding: "utf8",
    env: { ...process.env, LC_ALL: "C" },
  });
  const times = [...output.matchAll(/(\d+)m([\d.]+)s/g)];
  return times.reduce((sum, [, minutes, seconds]) => sum + 60 * Number(minutes) + Number(seconds), 0);
}

function measure({ protocol, command, isRepeated }: Case): number {
  if (isRepeated !== true) rmSync(join(project, "node_modules/.cache"), { recursive: true, force: true });
  return cpuSeconds(protocol, [riven, ...command.split(" ")]);
}

function nameOf({ protocol, command, isRepeated }: Case): string {
  return command === "--help" ? command : `${command} ${protocol}${isRepeated ? ", unchanged" : ""}`;
}

const filters = process.argv.slice(2);
const cases = CASES.filter((one) => filters.length === 0 || filters.some((text) => nameOf(one).includes(text)));

// The first command after an installation also writes V8's code cache, so it has a row of its own.
const firstUse: Case = { protocol: "voting", command: "check", target: 0.7 };
const firstSeconds = measure(firstUse);

const rounds = Array.from({ length: ROUNDS }, (_, round) => {
  process.stderr.write(`round ${String(round + 1)} of ${String(ROUNDS)} ...\n`);
  const units = new Map<ProtocolName, number>();
  return cases.map((one) => {
    const tsc = units.get(one.protocol) ?? cpuSeconds(one.protocol, [TSC, "--noEmit"]);
    units.set(one.protocol, tsc);
    return { tsc, seconds: measure(one) };
  });
});

const rounded = (value: number): number => Number(value.toFixed(2));
const rows = cases.map((one, i) => {
  const samples = rounds.flatMap((round) => round[i] ?? []);
  return {
    command: nameOf(one),
    seconds: rounded(median(samples.map(({ seconds }) => seconds))),
    tscSeconds: rounded(median(samples.map(({ tsc }) => tsc))),
    ratio: rounded(median(samples.map(({ seconds, tsc }) => seconds / tsc))),
    target: one.target,
  };
});

console.log(`${"command".padEnd(26)}${["CPU s", "tsc s", "ratio", "target"].map((cell) => cell.padStart(8)).join("")}`);
for (const { command, seconds, tscSeconds, ratio, target } of rows) {
  const cells = [seconds, tscSeconds, ratio, target].map((value) => value.toFixed(2).padStart(8));
  console.log(`${command.padEnd(26)}${cells.join("")}${ratio > target ? "  missed" : ""}`);
}
console.log(`\nThe first check of voting after an installation took ${firstSeconds.toFixed(2)} s.`);

if (filters.length === 0) {
  const result = {
    benchmark: "CPU time of commands, relative to tsc 5.9 with --noEmit on the same files",
    ...describeMachine("npm run bench -- latency"),
    rounds: ROUNDS,
    firstSeconds: rounded(firstSeconds),
    rows,
  };
  writeFileSync(new URL("./results/latency.json", import.meta.url), `${JSON.stringify(result, null, 2)}\n`);
}

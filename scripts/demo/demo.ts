/**
 * Takes one sample from source to measured processes, using ordinary `riven` commands. `npm run demo -- --seconds 10`
 * measures for longer.
 */
import { createRequire } from "node:module";
import { isatty } from "node:tty";
import { pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import type { Io } from "../../tools/cli/io.ts";
import { main } from "../../tools/cli/main.ts";
import { coloursFor, wrap } from "../../plugin/diagnostics/renderText.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";
import { bottleneckReduction, renderComparison } from "./comparison.ts";

const SAMPLE = "samples/voting";
const PARTITIONS = "3";
const SEEDS = "300";

const { values: options } = parseArgs({ options: { seconds: { type: "string", default: "8" } } });
const { version } = createRequire(import.meta.url)("../../package.json") as { readonly version: string };
const io: Io = {
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  cwd: process.cwd(),
  colour: isatty(1) && process.env["NO_COLOR"] === undefined,
  interactive: isatty(2),
  version,
  importModule: (file) => import(pathToFileURL(file).href),
  interrupted: () => new Promise(() => undefined),
};
const colours = coloursFor(io.colour);

/** Prints the introduction and the command line of a step. */
function announce(text: string, argv: readonly string[]): void {
  io.out(`\n${wrap(text)}\n\n${colours.bold(`$ riven ${argv.join(" ")}`)}\n`);
}

/** Runs a step and prints its output. A failed step ends the demo. */
async function show(text: string, ...argv: readonly string[]): Promise<void> {
  announce(text, argv);
  const exitCode = await main(argv, io);
  if (exitCode !== 0) throw new StepFailed(argv, exitCode);
}

/** Runs a step and returns its measurements. */
async function measure(text: string, ...argv: readonly string[]): Promise<RunResult> {
  announce(text, argv);
  let json = "";
  const exitCode = await main([...argv, "--json"], { ...io, out: (part) => (json += part) });
  const report = JSON.parse(json) as { readonly error: string | null; readonly result: RunResult };
  if (exitCode !== 0) throw new StepFailed(argv, exitCode, report.error ?? "");
  const { commands, seconds } = report.result;
  io.out(`${String(commands)} commands in ${seconds.toFixed(1)} s\n`);
  return report.result;
}

class StepFailed extends Error {
  constructor(argv: readonly string[], exitCode: number, why = "") {
    super(`riven ${argv.join(" ")} ended with exit code ${String(exitCode)}. ${why}`.trim());
  }
}

async function demo(): Promise<void> {
  const started = performance.now();
  const load = [
    "--transport",
    "tcp",
    "--seconds",
    options.seconds,
    "--warm-up",
    "4",
    "--clients",
    "4",
    "--inflight",
    "128",
  ];
  await show(
    `${SAMPLE}/protocol.ts defines a protocol as plain classes, with one process per node. First, check it for errors.`,
    "check",
    SAMPLE,
  );
  await show(
    "Riven infers the state and messages of each handler, and the ways to decouple and partition each role.",
    "explain",
    SAMPLE,
  );
  await show(
    "The plan requests components and partitions. Riven checks each step, tests the result against the original, and writes it.",
    "build",
    SAMPLE,
  );
  await show(
    "As an independent check, Riven runs the result in a simulator that delivers messages in any order, and replays the original against each run.",
    "verify",
    SAMPLE,
    "--seeds",
    SEEDS,
  );
  const base = await measure(
    "Now measure both versions over TCP, with one process per instance. The original protocol:",
    "run",
    SAMPLE,
    "--base",
    ...load,
  );
  const rewritten = await measure("The rewritten protocol:", "run", SAMPLE, "--partitions", PARTITIONS, ...load);
  io.out(`\n${renderComparison(base, rewritten)}\n\n${meaning(bottleneckReduction(base, rewritten))}\n`);
  io.out(`\n${colours.dim(`The demo took ${((performance.now() - started) / 1000).toFixed(0)} s.`)}\n`);
}

function meaning(relief: number): string {
  return [
    wrap(
      `In a cluster with one core per process, the busiest process's CPU time per command limits throughput. The rewrite ` +
        `divided it by ${relief.toFixed(1)}, so the cluster could serve about ${relief.toFixed(1)} times as many commands.`,
    ),
    wrap(
      "Throughput and latency were measured on one machine, where all processes and clients compete for the same cores, so " +
        "those rows do not show the benefit of the rewrite. Batching reduces the CPU time per message, so compare only runs " +
        "with similar batch sizes. None of these numbers includes a real network.",
    ),
  ].join("\n\n");
}

try {
  await demo();
} catch (error) {
  if (!(error instanceof StepFailed)) throw error;
  io.err(`\n${error.message}\n`);
  process.exitCode = 1;
}

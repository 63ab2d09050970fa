/**
 * Takes a protocol without a plan to measured processes, using ordinary `riven` commands. `npm run demo -- --seconds 10`
 * measures for longer.
 */
import { cpSync, readFileSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { join, relative } from "node:path";
import { isatty } from "node:tty";
import { fileURLToPath, pathToFileURL } from "node:url";
import { parseArgs } from "node:util";
import type { Io } from "../../tools/cli/io.ts";
import { main } from "../../tools/cli/main.ts";
import { coloursFor, wrap } from "../../plugin/diagnostics/renderText.ts";
import type { RunResult } from "../../tools/cluster/runResult.ts";
import { readPrediction } from "../../plugin/internal.ts";
import { renderComparison } from "./comparison.ts";

const NAME = "voting";
const MACHINES = "10";
const SEEDS = "200";

const repository = fileURLToPath(new URL("../../", import.meta.url));

const { values: options } = parseArgs({ options: { seconds: { type: "string", default: "4" } } });
const { version } = createRequire(import.meta.url)("../../package.json") as { readonly version: string };
const io: Io = {
  out: (text) => process.stdout.write(text),
  err: (text) => process.stderr.write(text),
  // Git ignores this folder, and it lies inside the repository, so that the copy can import the package by name.
  cwd: join(repository, "bench", "generated"),
  colour: isatty(1) && process.env["NO_COLOR"] === undefined,
  interactive: isatty(2),
  version,
  importModule: (file) => import(pathToFileURL(file).href),
  interrupted: () => new Promise(() => undefined),
};
const colours = coloursFor(io.colour);

/** Prints the introduction and the command line of a step. */
function announce(text: string, argv: readonly string[]): void {
  io.out(`${text === "" ? "" : `\n${wrap(text)}\n\n`}${colours.bold(`$ riven ${argv.join(" ")}`)}\n`);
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
  const folder = join(io.cwd, NAME);
  rmSync(folder, { recursive: true, force: true });
  for (const file of ["protocol.ts", "run.ts"]) cpSync(join(repository, "samples", NAME, file), join(folder, file));
  await show(
    `samples/${NAME}/protocol.ts is a leader and three participants, written as plain classes. Riven profiles a copy that ` +
      `has no plan, and finds the best safe way to spread it over ${MACHINES} machines.`,
    ...["plan", NAME, "--machines", MACHINES, "--one-address", "--write"],
  );
  io.out(
    `\n${colours.dim(readFileSync(join(folder, "riven.plan.ts"), "utf8").replace(/^[^]*?(?=export default)|^ *\/\/.*\n/gm, ""))}`,
  );
  await show(
    "The compiler proves each step of that plan, tests the result against the original, and writes it.",
    "build",
    NAME,
  );
  await show(
    "As an independent check, a simulator reorders and loses messages, and crashes nodes.",
    "verify",
    NAME,
    "--faults",
    "--seeds",
    SEEDS,
  );
  const load = [
    "--transport",
    "tcp",
    "--seconds",
    options.seconds,
    "--warm-up",
    "3",
    "--clients",
    "64",
    "--inflight",
    "32",
  ];
  const base = await measure(
    "Both versions now run over TCP, with one process per instance.",
    "run",
    NAME,
    "--base",
    ...load,
  );
  const rewritten = await measure("", "run", NAME, ...load);
  const prediction = readPrediction(folder);
  if (prediction === undefined) throw new Error("riven plan stored no prediction.");
  io.out(`\n${renderComparison(prediction, base, rewritten)}\n\n${wrap(MEANING)}\n`);
  if (Math.min(base.commands, rewritten.commands) < ENOUGH_COMMANDS) io.out(`\n${wrap(STARVED)}\n`);
  const seconds = ((performance.now() - started) / 1000).toFixed(0);
  io.out(`\n${colours.dim(`The demo took ${seconds} s. Its files are in ${relative(repository, folder)}.`)}\n`);
}

/** A shorter run measures the JIT compiler and tiny batches, not the protocol. */
const ENOUGH_COMMANDS = 20_000;

const STARVED =
  "So few commands completed that the measured column is not valid: this machine is too busy. Run the demo again when it " +
  "is idle, or for longer: npm run demo -- --seconds 30.";

const MEANING =
  "With a core for each process, the busiest process's CPU time per command limits throughput, so the speedup is the " +
  "ratio of those times. Here all processes share this machine, and none of the figures includes a real network.";

try {
  await demo();
} catch (error) {
  if (!(error instanceof StepFailed)) throw error;
  io.err(`\n${error.message}\n`);
  process.exitCode = 1;
}

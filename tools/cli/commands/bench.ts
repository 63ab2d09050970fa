import { existsSync, mkdirSync, readdirSync, rmdirSync, rmSync, statSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { outputIndex, requireOwn } from "../../../plugin/internal.ts";
import { compare } from "../../performance/bench/compare.ts";
import { renderSummary } from "../../performance/bench/renderSummary.ts";
import { readResult, renderResult, resultFiles, writeResult } from "../../performance/bench/resultFiles.ts";
import type { Comparison } from "../../performance/bench/result.ts";
import { isIncomplete } from "../../performance/bench/summary.ts";
import { baseAndRewritten } from "../../performance/bench/contenders.ts";
import { requireNoApplication } from "../../../runtime/index.ts";
import { withExternalOption } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder, explainWriteErrors } from "../folder.ts";
import { benchFile, loadSystem } from "../loadModules.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import { MAX_PARTITIONS, seconds, wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";

interface BenchOptions {
  readonly partitions?: readonly number[];
  readonly pairs: number;
  readonly plainTcp?: true;
  readonly inFlight: number;
  readonly seconds: number;
  readonly clients: number;
  readonly data?: string;
  readonly external?: readonly string[];
  readonly out?: string;
  readonly render?: string;
}

export function declare(command: RivenCommand): void {
  withExternalOption(command)
    .description(
      "Compares a service on this machine's threads with its plain class, called directly. For a protocol, it also " +
        "compares the original and the rewrite as clusters: by their capacity with a core for each process, and by the " +
        "latency of one command at a time. Writes a result file and a table. See docs/guides/optimize.md.",
    )
    .folderArgument()
    .option(
      "--partitions <n,...>",
      "partition counts to compare as clusters (default: as planned; none for a service)",
      partitionCounts,
    )
    .option("--pairs <n>", "number of times to measure each system", wholeNumber(1, 1000), 3)
    .option("--plain-tcp", "omit TLS")
    .option("--in-flight <n>", "commands in flight under load", wholeNumber(1, 65_536), 2048)
    .option("--seconds <s>", "length of a measurement window; recordings and replays scale with it", seconds, 2)
    .option("--clients <n>", "number of clients", wholeNumber(1, 10_000), 64)
    .dataOption("directory for durable state; use /dev/shm to exclude disk latency")
    .option("--out <dir>", "directory for the results (default: riven-bench/<system name>)")
    .option("--render <dir>", "regenerate the table from an existing result, without measuring")
    .examples(
      "riven bench src/accounts.ts",
      "riven bench voting",
      "riven bench paxos --partitions 1,3,5 --pairs 5 --data /dev/shm",
      "riven bench voting --pairs 1",
      "riven bench --render riven-bench/voting",
    )
    .performs((folder: string, options: BenchOptions, context: Context) =>
      options.render === undefined ? measure(folder, options, context) : renderSavedResult(options.render, context),
    );
}

async function measure(folder: string, options: BenchOptions, context: Context): Promise<Outcome> {
  const { io, progress } = context;
  const path = existingFolder(folder, io.cwd);
  const loaded = await loadSystem(path, io, false, benchFile(path), options.partitions !== undefined);
  const { system, rewritten, roleModules, hasServices } = loaded;
  // Most services never run as a cluster, and measuring one takes minutes.
  const measuresClusters = !hasServices || options.partitions !== undefined;
  if (measuresClusters) await withUsageErrors(() => requireNoApplication(system));
  const directory = resolve(io.cwd, options.out ?? join("riven-bench", system.name));
  const data =
    options.data === undefined ? undefined : existingFolder(options.data, io.cwd, "Create the folder for --data.");
  const partial = createPartial(directory, io.cwd);
  const contenders = baseAndRewritten(
    { system, path: benchFile(path) },
    { system: rewritten, path: outputIndex(path) },
    options.partitions ?? [],
  );
  if (contenders.length === 1)
    io.err("No role is rewritten, so only the original is measured. riven plan finds a plan.\n");
  if (system.generated !== undefined)
    io.err("The clients are generated from the payload types. A bench.ts can describe the real workload.\n");
  const { pairs, clients, inFlight } = options;
  const comparison = await withUsageErrors(() =>
    compare({
      name: system.name,
      contenders: measuresClusters ? contenders : [],
      // A bench.ts may run the roles of another folder.
      onThreads: roleModules.length === 0 ? undefined : contenders[1],
      roleModules,
      settings: { pairs, inFlight, plainTcp: options.plainTcp === true, seconds: options.seconds, clients },
      data,
      external: options.external,
      command: describeCommand(relative(io.cwd, path), options),
      log: (line) => io.err(`${line}\n`),
      progress,
      onEstimate: (text) => io.err(`${text}\n\n`),
      save: (soFar) => {
        writeResult(partial, soFar);
      },
      onStopped: (reason) => io.err(`\n${reason}\nThe partial results are in ${relative(io.cwd, partial)}.\n`),
    }),
  );
  if (isIncomplete(comparison)) return report(comparison, partial, context);
  explainWriteErrors(io.cwd, () => writeResult(directory, comparison));
  removeResult(partial, io.cwd);
  if (readdirSync(partial).length === 0) rmdirSync(partial);
  return report(comparison, directory, context);
}

/** Creates the folder for the results so far, so that a run that ends early does not replace a complete result. */
function createPartial(directory: string, cwd: string): string {
  const partial = join(directory, "riven-partial");
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true)
    explainWriteErrors(cwd, () => requireOwn(resultFiles(directory)));
  try {
    mkdirSync(partial, { recursive: true });
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    throw new UsageError(
      `Cannot write results to ${relative(cwd, directory)} (${code}).`,
      "Name a writable folder with --out.",
    );
  }
  removeResult(partial, cwd);
  return partial;
}

function removeResult(directory: string, cwd: string): void {
  explainWriteErrors(cwd, () => requireOwn(resultFiles(directory)));
  for (const file of resultFiles(directory)) rmSync(file, { force: true });
}

async function renderSavedResult(out: string, context: Context): Promise<Outcome> {
  const directory = existingFolder(out, context.io.cwd);
  if (!existsSync(join(directory, "result.json")))
    throw new UsageError(
      `There is no result.json in ${out}.`,
      "Name the directory that riven bench wrote its results to.",
    );
  return report(await withUsageErrors(() => readResult(directory)), directory, context);
}

function report(comparison: Comparison, directory: string, { io }: Context): Outcome {
  const written = explainWriteErrors(io.cwd, () => renderResult(directory)).map((file) => relative(io.cwd, file));
  return {
    text: `${renderSummary(comparison)}\n\nwrote ${written.join(", ")}`,
    result: { ...comparison, written },
    failed: isIncomplete(comparison),
  };
}

function describeCommand(folder: string, options: BenchOptions): string {
  const { partitions, pairs, seconds: length, inFlight, plainTcp, data } = options;
  const values = {
    partitions: partitions?.join(","),
    pairs,
    seconds: length,
    "in-flight": inFlight,
    clients: options.clients,
    data,
  };
  const given = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : `--${name} ${String(value)}`,
  );
  return ["riven bench", folder, ...given, ...(plainTcp === true ? ["--plain-tcp"] : [])].join(" ");
}

function partitionCounts(text: string): readonly number[] {
  return text.split(",").map(wholeNumber(1, MAX_PARTITIONS));
}

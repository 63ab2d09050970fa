import { resolve } from "node:path";
import { Option } from "commander";
import { runInMemory } from "../../cluster/load/runInMemory.ts";
import { hasFailed, type RunResult } from "../../cluster/load/runResult.ts";
import { folderWith } from "../../../decorators/manifest.ts";
import { runAsCluster } from "../../cluster/local/clusterUnderLoad.ts";
import { bundleProgram, withExternalOption } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { loadSystem, systemFile } from "../loadModules.ts";
import { seconds, wholeNumber } from "../numbers.ts";
import { UsageError } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";
import { renderRun } from "../run/renderRun.ts";

interface RunCommandOptions {
  readonly transport: "memory" | "tcp";
  readonly base?: true;
  readonly partitions?: number;
  readonly clients?: number;
  readonly inflight?: number;
  readonly seconds: number;
  readonly warmUp: number;
  readonly external?: readonly string[];
  readonly data?: string;
  readonly giveUp?: number;
}

/** In seconds. Generated clients do not know which messages get a reply. */
const GENERATED_TIMEOUT = 0.1;

const GENERATED_NOTE =
  "No run.ts has a driver, so the clients were generated from the payload types, and any reply completed an operation.\n" +
  "Write a driver to measure a real workload.";

export function declare(command: RivenCommand): void {
  withExternalOption(command)
    .description(
      "Runs the system that run.ts describes under closed-loop clients, and reports throughput, latency and CPU " +
        "time. Uses the code in rewritten/, or the original protocol if there is no plan. Without a driver, Riven " +
        "generates clients from the payload types. Over TCP, the system runs as a temporary cluster, with the " +
        "processes that riven deploy would give it.",
    )
    .folderArgument()
    .addOption(new Option("--transport <kind>", "message transport").choices(["memory", "tcp"]).default("memory"))
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--clients <n>", "number of clients", wholeNumber(1, 10_000))
    .option("--inflight <n>", "concurrent operations per client", wholeNumber(1, 10_000))
    .option("--seconds <s>", "time to measure", seconds, 5)
    .tuningOption("--warm-up <s>", seconds, 2)
    .dataOption("in memory: directory that stores durable state across runs (default: a temporary one)")
    .tuningOption("--give-up <s>", seconds)
    .examples(
      "riven run voting",
      "riven run voting --transport tcp --partitions 3",
      "riven run voting --transport tcp --base --seconds 10",
      "riven run twopc --data /tmp/twopc",
    )
    .operates(runSystem);
}

async function runSystem(folder: string, options: RunCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours, progress } = context;
  if (options.transport === "tcp" && options.data !== undefined) {
    throw new UsageError(
      "--data requires --transport memory.",
      "The data of a run over TCP is temporary. For a cluster that keeps its data, use riven deploy.",
    );
  }
  const path = existingFolder(folder, io.cwd);
  const program = await loadSystem(path, io, options.base, systemFile(path));
  const { system, rewritten } = program;
  const { clients, inflight, partitions } = options;
  const log = (line: string): void => io.err(`${line}\n`);
  const common = {
    rewritten,
    clients,
    inflight,
    partitions,
    seconds: options.seconds,
    warmUpSeconds: options.warmUp,
    giveUpSeconds: options.giveUp ?? (system.generated === undefined ? undefined : GENERATED_TIMEOUT),
    log,
  };
  progress(`running ${displayPath(path, io.cwd)} for ${String(options.seconds)} s ...`);
  let run: RunResult;
  if (options.transport === "memory") {
    run = await runInMemory(system, { ...common, data: options.data && resolve(io.cwd, options.data) });
  } else {
    const { text: bundle, sourceMap } = await bundleProgram(folder, io, program, { external: options.external });
    run = await runAsCluster(system, { ...common, bundle, sourceMap, project: folderWith("node_modules", path) });
  }
  const text = [renderRun(run, colours), ...(system.generated === undefined ? [] : [GENERATED_NOTE])].join("\n\n");
  return { text, result: run, failed: hasFailed(run) };
}

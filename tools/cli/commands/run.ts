import { resolve } from "node:path";
import { Option } from "commander";
import { runInMemory } from "../../cluster/load/runInMemory.ts";
import { hasFailed } from "../../cluster/load/runResult.ts";
import { launch } from "../../cluster/supervisor/launch.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder, displayPath } from "../folder.ts";
import { loadSystem, modulesOf, systemFile } from "../loadModules.ts";
import { seconds, wholeNumber } from "../numbers.ts";
import { withUsageErrors } from "../../usageError.ts";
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
  readonly basePort?: number;
  readonly data?: string;
  readonly giveUp?: number;
}

/** In seconds. Generated clients do not know which messages get a reply. */
const GENERATED_TIMEOUT = 0.1;

const GENERATED_NOTE =
  "No run.ts has a driver, so the clients were generated from the payload types, and any reply completed an operation.\n" +
  "Write a driver to measure a real workload.";

export function declare(command: RivenCommand): void {
  command
    .description(
      "Runs the system that run.ts describes under closed-loop clients, and reports throughput, latency and CPU " +
        "time. Uses the code in rewritten/, or the original protocol if there is no plan. Without a driver, Riven " +
        "generates clients from the payload types. Over TCP, each instance is a separate process that exits with " +
        "the command.",
    )
    .folderArgument()
    .addOption(new Option("--transport <kind>", "message transport").choices(["memory", "tcp"]).default("memory"))
    .option("--base", "run the original protocol instead of the rewritten one")
    .partitionsOption()
    .option("--clients <n>", "number of clients", wholeNumber(1, 10_000))
    .option("--inflight <n>", "concurrent operations per client", wholeNumber(1, 10_000))
    .option("--seconds <s>", "time to measure", seconds, 5)
    .tuningOption("--warm-up <s>", seconds, 2)
    .option("--base-port <port>", "first TCP port to listen on (default: free ports)", wholeNumber(1, 65_000))
    .option("--data <dir>", "directory that stores durable state across runs (default: a temporary directory)")
    .tuningOption("--give-up <s>", seconds)
    .examples(
      "riven run voting",
      "riven run voting --transport tcp --partitions 3",
      "riven run voting --transport tcp --base --seconds 10",
      "riven run twopc --transport tcp --data /tmp/twopc",
    )
    .performs(runSystem);
}

async function runSystem(folder: string, options: RunCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours, progress } = context;
  const path = existingFolder(folder, io.cwd);
  const { system, rewritten } = await loadSystem(path, io, options.base, systemFile(path));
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
    data: options.data === undefined ? undefined : resolve(io.cwd, options.data),
    log,
  };
  progress(`running ${displayPath(path, io.cwd)} for ${String(options.seconds)} s ...`);
  const run = await withUsageErrors(() =>
    options.transport === "memory"
      ? runInMemory(system, common)
      : launch(system, { ...common, ...modulesOf(path, rewritten), basePort: options.basePort }),
  );
  const text = [renderRun(run, colours), ...(system.generated === undefined ? [] : [GENERATED_NOTE])].join("\n\n");
  return { text, result: run, failed: hasFailed(run) };
}

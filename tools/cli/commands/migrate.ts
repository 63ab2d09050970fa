import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { deploy, holdsOneProcess, LAYOUT_FILE } from "../../../runtime/index.ts";
import { migrateCluster } from "../../cluster/data/dataCommands.ts";
import { migrateDirectory } from "../../cluster/data/migrateDirectory.ts";
import { MaintenanceRefusal } from "../../cluster/repartition/refusal.ts";
import { UsageError } from "../../usageError.ts";
import { asDataCommand, type DataCommandOptions, dataOptionsOf, loadClusterProgram } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { conversionOf, type ConversionCommandOptions, withConversionOptions } from "../conversionOptions.ts";
import { existingFolder } from "../folder.ts";
import type { Io } from "../io.ts";
import { loadSystem } from "../loadModules.ts";
import type { Outcome } from "../outcome.ts";

interface MigrateCommandOptions extends DataCommandOptions, ConversionCommandOptions {
  readonly base?: true;
  readonly partitions?: number;
  readonly acceptDataLoss?: true;
  readonly dryRun?: true;
}

const UNCHANGED = "Nothing was changed.";

export function declare(command: RivenCommand): void {
  asDataCommand(
    command,
    "Makes the durable state fit the protocol, its plan and the cluster file: it converts changed fields, and moves " +
      "each entry to the partition that now owns it. The old data is kept aside. --data may also name the one " +
      "directory of start() or riven run. See docs/reference/durability.md.",
  ).folderArgument();
  withConversionOptions(command)
    .option("--base", "without a cluster: the data is for the original protocol")
    .partitionsOption("without a cluster: the partition count that the system will run with")
    .option("--accept-data-loss", "discard lost logs, accept old copies and duplicate entries, and repair the rest")
    .option("--dry-run", "convert and check the data without writing it")
    .examples(
      "riven migrate counter --tls certs/operator",
      "riven migrate counter --data data --partitions 5",
      "riven migrate counter --data data --migration migrations/totals.ts --dry-run",
    )
    .operates(migrate);
}

async function migrate(folder: string, options: MigrateCommandOptions, { io, colours }: Context): Promise<Outcome> {
  try {
    const outcome = await migrateData(folder, options, io);
    return { ...outcome, result: { refused: null, ...outcome.result } };
  } catch (error) {
    if (!(error instanceof MaintenanceRefusal)) throw error;
    const { message } = error;
    const lines = [`${colours.red("refused")} ${message}`, ...(message.includes(UNCHANGED) ? [] : [UNCHANGED])];
    return { text: lines.join("\n"), result: { refused: message }, failed: true };
  }
}

async function migrateData(folder: string, options: MigrateCommandOptions, io: Io): Promise<Outcome> {
  const { base, partitions, acceptDataLoss, dryRun } = options;
  const steps = { acceptDataLoss, dryRun, convert: await conversionOf(options, io) };
  const data = options.data === undefined ? undefined : resolve(io.cwd, options.data);
  if (data !== undefined && !belongsToCluster(data)) {
    const { system, rewritten } = await loadSystem(existingFolder(folder, io.cwd), io, base);
    return migrateDirectory(deploy(system, { rewritten, partitions }), { ...steps, data });
  }
  if (base !== undefined || partitions !== undefined) {
    throw new UsageError(
      "--base and --partitions apply only to the data directory of start() or riven run.",
      "For a cluster, pass them to riven deploy, which updates the cluster file.",
    );
  }
  return migrateCluster(await loadClusterProgram(folder, options, io), { ...dataOptionsOf(options, io), ...steps });
}

/** Tells the parent of the processes' directories, even after an interruption, from the directory of a whole system. */
function belongsToCluster(data: string): boolean {
  if (!existsSync(data)) return false;
  return holdsOneProcess(data) || !existsSync(join(data, LAYOUT_FILE));
}

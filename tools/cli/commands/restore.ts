import { resolve } from "node:path";
import { restore } from "../../cluster/data/dataCommands.ts";
import { asDataCommand, type DataCommandOptions, dataOptionsOf, loadClusterProgram } from "../clusterOptions.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { conversionOf, type ConversionCommandOptions, withConversionOptions } from "../conversionOptions.ts";
import type { Outcome } from "../outcome.ts";

interface RestoreCommandOptions extends DataCommandOptions, ConversionCommandOptions {
  readonly foreignBackup?: true;
}

export function declare(command: RivenCommand): void {
  asDataCommand(command, "Replaces the data of all processes. Each keeps its old data aside.")
    .argument("<backup>", "a backup, or the data directory of start() or riven run, with any partition count")
    .folderArgument()
    .option("--foreign-backup", "replace existing data with data that is not from this cluster");
  withConversionOptions(command)
    .examples(
      "riven restore backups/monday counter --tls certs/operator",
      "riven restore backups/monday counter --data data",
    )
    .operates(restoreBackup);
}

async function restoreBackup(
  from: string,
  folder: string,
  options: RestoreCommandOptions,
  { io }: Context,
): Promise<Outcome> {
  const convert = await conversionOf(options, io);
  const program = await loadClusterProgram(folder, options, io);
  return restore(program, { ...options, ...dataOptionsOf(options, io), convert }, resolve(io.cwd, from));
}

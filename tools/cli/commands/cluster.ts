import { resolve } from "node:path";
import type { Command } from "commander";
import { replaceLogs } from "../../maintenance/replaceLogs.ts";
import { withSharedOptions, type Context, type Run } from "../context.ts";
import type { Outcome } from "../outcome.ts";
import { maintainData } from "../repartition/maintainData.ts";

interface ReplaceCommandOptions {
  readonly data: string;
  readonly acceptDataLoss?: true;
}

export function declareCluster(program: Command, run: Run): void {
  const cluster = program
    .command("cluster")
    .summary("administer the processes of a system")
    .description("Administers the processes of a system. riven cluster <command> --help shows examples.");
  withSharedOptions(cluster.command("replace"))
    .summary("readmit processes whose log is missing or damaged")
    .description(
      "Gives each process an empty log. The system must be stopped. The process loses everything that it has " +
        "acknowledged, which the protocol may not tolerate, so restore the files instead if you can. Any " +
        "remaining files of the old log are moved to a backup directory.",
    )
    .argument("<process...>", "process names, as printed by the failed start: Role/id#component.partition")
    .requiredOption("--data <dir>", "the data directory that was passed to riven run")
    .option("--accept-data-loss", "confirm that the durable state of these processes is discarded")
    .addHelpText(
      "after",
      "\nExamples:\n  riven cluster replace Store/store#main.0 --data /var/lib/locks --accept-data-loss",
    )
    .action((processes: readonly string[], options: ReplaceCommandOptions, command: Command) =>
      run(command, (context) => replace(processes, options, context)),
    );
}

function replace(processes: readonly string[], options: ReplaceCommandOptions, context: Context): Promise<Outcome> {
  const data = resolve(context.io.cwd, options.data);
  return maintainData(
    context,
    false,
    () => replaceLogs({ data, processes, acceptDataLoss: options.acceptDataLoss === true }),
    ({ replaced, backup }) =>
      `Replaced ${replaced.join(", ")}. Any remaining files were moved to ${String(backup)}. The system can start again.`,
  );
}

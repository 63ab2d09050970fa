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
      "Gives each process an empty log, while nothing runs on the data directory. The process forgets all that it has " +
        "acknowledged, which the protocol may not tolerate: restore the files instead if you can. The remains of the " +
        "old log are kept in a backup directory.",
    )
    .argument("<process...>", "as the refused run names it: Role/id#component.partition")
    .requiredOption("--data <dir>", "the data directory, as given to riven run")
    .option("--accept-data-loss", "confirm that the durable state of these processes is given up")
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
      `Replaced ${replaced.join(", ")}. Any files that were left are in ${String(backup)}. The system can start again.`,
  );
}

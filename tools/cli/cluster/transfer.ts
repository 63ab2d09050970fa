/** `riven cluster move`, `gather` and `scatter`, which work on the directories of stopped processes. */
import { resolve } from "node:path";
import type { Command } from "commander";
import { count } from "../../../plugin/diagnostics/index.ts";
import { nodeOfInstance } from "../../../runtime/index.ts";
import { gather, moveInstance, scatter } from "../../maintenance/transfer.ts";
import { withSharedOptions, type Run } from "../context.ts";
import { outcomeOf, readCluster, withClusterOption, writeWhole, type ClusterOption } from "./options.ts";

interface TransferOptions extends ClusterOption {
  readonly from: string;
  readonly to: string;
  readonly acceptDataLoss?: true;
}

export function declareMove(cluster: Command, run: Run): void {
  withClusterOption(withSharedOptions(cluster.command("move")))
    .summary("transfer an instance and its data to another process")
    .description(
      "Transfers an instance to another process of its node, or to a new one, and updates the cluster file. Stop the " +
        "node first. Other nodes keep running, and adopt the new file. If the command is interrupted, run it again.",
    )
    .argument("<instance>", "Role/id#component.partition")
    .argument("<process>", "the process that receives it")
    .requiredOption("--from <dir>", "data directory of the process that has the instance")
    .requiredOption("--to <dir>", "data directory of the process that receives it")
    .option("--address <host:port>", "address of a new process")
    .addHelpText(
      "after",
      "\nExamples:\n  riven cluster move Server/server-1#main.2 server-1-1 --from data/server-1 --to data/server-1-1 --address 127.0.0.1:7410",
    )
    .action(
      (instance: string, process: string, options: TransferOptions & { readonly address?: string }, command: Command) =>
        run(command, (context) =>
          outcomeOf(context, async () => {
            const { cwd } = context.io;
            const directories = { from: resolve(cwd, options.from), to: resolve(cwd, options.to) };
            const file = await moveInstance(readCluster(options, context.io), {
              ...options,
              ...directories,
              instance,
              process,
            });
            writeWhole(resolve(cwd, options.cluster), `${JSON.stringify(file, null, 2)}\n`);
            const text = `Moved ${instance} to ${process}. Distribute ${options.cluster}, and start the processes of ${nodeOfInstance(instance)}.`;
            return { text, result: { cluster: file } };
          }),
        ),
    );
}

const COPIES = {
  gather: {
    work: gather,
    summary: "copy the data of all processes into one directory",
    description: "Copies the data of a stopped cluster into one directory, for riven repartition or riven migrate.",
    from: "directory with one subdirectory for each process, named like the process",
    to: "empty directory that receives the data",
    example: "--from data --to gathered",
  },
  scatter: {
    work: scatter,
    summary: "copy one data directory into one for each process",
    description:
      "Divides gathered data, or that of riven run, among the processes. They then start without riven cluster init.",
    from: "directory with the data",
    to: "empty directory that receives one subdirectory for each process",
    example: "--from gathered --to data-2",
  },
};

export function declareCopies(cluster: Command, run: Run): void {
  for (const [name, { work, summary, description, from, to, example }] of Object.entries(COPIES)) {
    const declared = withClusterOption(withSharedOptions(cluster.command(name)));
    if (work === gather)
      declared.option("--accept-data-loss", "accept old copies, empty directories and lost logs, and repair the copy");
    declared
      .summary(summary)
      .description(`${description} The source is not changed.`)
      .requiredOption("--from <dir>", from)
      .requiredOption("--to <dir>", to)
      .addHelpText("after", `\nExamples:\n  riven cluster ${name} ${example}`)
      .action((options: TransferOptions, command: Command) =>
        run(command, (context) =>
          outcomeOf(context, async () => {
            const { io } = context;
            const logs = await work(
              readCluster(options, io),
              resolve(io.cwd, options.from),
              resolve(io.cwd, options.to),
              options.acceptDataLoss,
            );
            return { text: `Copied ${count(logs, "log")} to ${options.to}.`, result: { logs } };
          }),
        ),
      );
  }
}

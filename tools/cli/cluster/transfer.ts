/** `riven cluster move`, `backup`, `restore` and `reshard`, which work on the data of processes. */
import { resolve } from "node:path";
import { nodeOfInstance } from "../../../runtime/index.ts";
import { backup, type ConversionOptions, reshard, restore } from "../../cluster/data/dataCommands.ts";
import { moveInstance } from "../../cluster/data/transfer.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Io } from "../io.ts";
import { wholeNumber } from "../numbers.ts";
import type { Outcome } from "../outcome.ts";
import {
  accessOf,
  loadProgram,
  readCluster,
  withClusterOption,
  withTlsOptions,
  writeWhole,
  type AccessCommandOptions,
  type ClusterOption,
} from "./options.ts";

interface TransferOptions extends ClusterOption {
  readonly from: string;
  readonly to: string;
  readonly address?: string;
}

export function declareMove(cluster: RivenCommand): void {
  withClusterOption(cluster.command("move"))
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
    .examples(
      "riven cluster move Server/server-1#main.2 server-1-1 --from data/server-1 --to data/server-1-1 --address 127.0.0.1:7410",
    )
    .operates(move);
}

async function move(instance: string, process: string, options: TransferOptions, { io }: Context): Promise<Outcome> {
  const { cwd } = io;
  const directories = { from: resolve(cwd, options.from), to: resolve(cwd, options.to) };
  const file = await moveInstance(readCluster(options, io), {
    ...options,
    ...directories,
    instance,
    process,
  });
  writeWhole(resolve(cwd, options.cluster), `${JSON.stringify(file, null, 2)}\n`);
  const text = `Moved ${instance} to ${process}. Distribute ${options.cluster}, and start the processes of ${nodeOfInstance(instance)}.`;
  return { text, result: { cluster: file } };
}

type DataCommandOptions = AccessCommandOptions & Omit<ConversionOptions, "migrate">;

function resolvePaths(options: DataCommandOptions, io: Io): ConversionOptions {
  const [data, oldCluster] = [options.data, options.oldCluster].map((path) => path && resolve(io.cwd, path));
  return { ...options, ...accessOf(options, io), cluster: resolve(io.cwd, options.cluster), data, oldCluster };
}

export function declareDataCommands(cluster: RivenCommand): void {
  const declare = (name: string, example: string, description: string): RivenCommand =>
    withTlsOptions(withClusterOption(cluster.command(name)), "the operator")
      .description(`${description} The processes stop serving meanwhile. If the command is interrupted, run it again.`)
      .option("--data <dir>", "for a stopped cluster: the parent of its data directories, named like their processes")
      .option("--wait <seconds>", "wait for processes that do not answer yet", wholeNumber(0, 86_400))
      .examples(
        `riven cluster ${name} ${example} --tls certs/operator`,
        `riven cluster ${name} ${example} --data data`,
      );
  const load = (folder: string, options: ClusterOption, io: Io) =>
    loadProgram(folder, io, !readCluster(options, io).rewritten);

  declare("backup", "backups/monday", "Copies the durable state of all processes, at one instant, and checks the copy.")
    .summary("copy the data of all processes into one directory")
    .argument("<backup>", "the directory to create")
    .operates((to: string, options: DataCommandOptions, { io }: Context) =>
      backup(resolvePaths(options, io), resolve(io.cwd, to)),
    );
  declare("restore", "backups/monday counter", "Replaces the data of all processes. Each keeps its old data aside.")
    .summary("return all processes to a backup")
    .argument("<backup>", "a backup, or the data directory of riven run, with any partition count")
    .folderArgument()
    .option("--old-cluster <file>", "the cluster file in use, if the new one omits some of its processes")
    .option("--foreign-backup", "replace existing data with that of another cluster, or of riven run")
    .operates(async (from: string, folder: string, options: DataCommandOptions, { io }: Context) =>
      restore(await load(folder, options, io), resolvePaths(options, io), resolve(io.cwd, from)),
    );
  declare("reshard", "counter", "Moves each entry to the partition and the process that now own it.")
    .summary("make the data fit a changed cluster file or plan")
    .folderArgument()
    .option("--old-cluster <file>", "the cluster file in use, if the new one omits some of its processes")
    .option("--accept-data-loss", "accept old copies, empty directories and lost logs, and repair the rest")
    .operates(async (folder: string, options: DataCommandOptions, { io }: Context) =>
      reshard(await load(folder, options, io), resolvePaths(options, io)),
    );
}

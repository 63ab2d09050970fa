/** `riven cluster init`, `status` and `replace`, which ask the running processes, and `reconcile`. */
import { resolve } from "node:path";
import { init, replace, status } from "../../cluster/process/processCommands.ts";
import { replaceLogs } from "../../cluster/data/replaceLogs.ts";
import { reconcile } from "../../cluster/repartition/reconcile.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import type { Outcome } from "../outcome.ts";
import { maintainData } from "../repartition/maintainData.ts";
import { accessOf, withClusterOption, withTlsOptions, type AccessCommandOptions } from "./options.ts";

function asOperator(command: RivenCommand): RivenCommand {
  return withTlsOptions(withClusterOption(command), "the operator");
}

export function declareClusterInit(cluster: RivenCommand): void {
  asOperator(cluster.command("init"))
    .summary("format the data directories of a new cluster")
    .description(
      "Formats the empty data directories of the running processes, which then begin to serve. It refuses if one " +
        "process has served and another is empty. It is safe to run again.",
    )
    .examples("riven cluster init --tls certs/operator")
    .operates((options: AccessCommandOptions, { io }: Context) => init(accessOf(options, io)));
}

export function declareStatus(cluster: RivenCommand): void {
  asOperator(cluster.command("status"))
    .summary("show the state of every process")
    .description("Queries every process. The exit code is 1 unless all of them are running and connected.")
    .examples("riven cluster status --tls certs/operator")
    .operates((options: AccessCommandOptions, { io }: Context) => status(accessOf(options, io)));
}

interface ReplaceCommandOptions extends AccessCommandOptions {
  readonly data?: string;
  readonly acceptDataLoss?: true;
}

export function declareReplace(cluster: RivenCommand): void {
  asOperator(cluster.command("replace"))
    .summary("readmit processes that have lost their data")
    .description(
      "Readmits running processes whose data directories are empty. With --data, it instead gives empty logs to " +
        "instances in a directory that is not in use, and moves their remaining files to a backup. A process loses " +
        "everything that it has acknowledged, which the protocol may not tolerate, so restore the files instead if you can.",
    )
    .argument(
      "<process...>",
      "names in the cluster file; with --data, as the failed start prints them: Role/id#component.partition",
    )
    .option("--data <dir>", "the data directory whose logs are missing or damaged")
    .option("--accept-data-loss", "confirm that the durable state of these processes is discarded")
    .examples(
      "riven cluster replace store-main-0 --tls certs/operator --accept-data-loss",
      "riven cluster replace Store/store#main.0 --data /var/lib/locks --accept-data-loss",
    )
    .operates(replaceProcesses);
}

function replaceProcesses(
  processes: readonly string[],
  options: ReplaceCommandOptions,
  context: Context,
): Promise<Outcome> {
  const acceptDataLoss = options.acceptDataLoss === true;
  if (options.data === undefined) return replace(accessOf(options, context.io), processes, acceptDataLoss);
  const data = resolve(context.io.cwd, options.data);
  return maintainData(
    context,
    false,
    () => replaceLogs({ data, processes, acceptDataLoss }),
    ({ replaced, backup }) =>
      `Replaced ${replaced.join(", ")}. Any remaining files were moved to ${String(backup)}. The system can start again.`,
  );
}

export function declareReconcile(cluster: RivenCommand): void {
  cluster
    .command("reconcile")
    .summary("make the logs of each node agree again")
    .description(
      "Gives all partitions the replicated fields of the most advanced one, and aligns their coordinator. " +
        "It works on a whole system that is stopped. For a cluster, riven cluster reshard --accept-data-loss does the same.",
    )
    .requiredOption("--data <dir>", "the data directory")
    .option("--accept-data-loss", "confirm that a partition that is behind skips the rounds that it has missed")
    .examples("riven cluster reconcile --data data --accept-data-loss")
    .performs((options: { readonly data: string; readonly acceptDataLoss?: true }, context: Context) =>
      maintainData(
        context,
        false,
        () =>
          reconcile({ data: resolve(context.io.cwd, options.data), acceptDataLoss: options.acceptDataLoss === true }),
        ({ repaired, backup }) =>
          repaired.length === 0
            ? "The logs agree already."
            : `Repaired ${repaired.join(", ")}. The old logs were moved to ${String(backup)}.`,
      ),
    );
}

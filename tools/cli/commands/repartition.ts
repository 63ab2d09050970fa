import { resolve } from "node:path";
import { repartition } from "../../cluster/repartition/repartition.ts";
import type { RivenCommand } from "../command.ts";
import type { Context } from "../context.ts";
import { existingFolder } from "../folder.ts";
import { loadSystem } from "../loadModules.ts";
import type { Outcome } from "../outcome.ts";
import { CLUSTER_HELP, deployOnData, maintainData, type DataOptions } from "../repartition/maintainData.ts";
import { renderRepartition } from "../repartition/renderRepartition.ts";

interface RepartitionCommandOptions extends DataOptions {
  readonly acceptDataLoss?: true;
  readonly component?: string;
  readonly dryRun?: true;
}

export function declare(command: RivenCommand): void {
  command
    .description(
      "Rewrites the logs in a data directory after a partition count or key function changes. The system must " +
        "be stopped. Each entry moves to the partition that owns it according to the routing table in rewritten/. " +
        "The old data is moved to a backup directory. An interrupted command either has no effect or is completed " +
        "by the next run or repartition.",
    )
    .folderArgument()
    .requiredOption(
      "--data <dir>",
      "the data directory that was passed to riven run, or written by riven cluster backup",
    )
    .option("--cluster <file>", CLUSTER_HELP)
    .partitionsOption(
      "new partition count of every partitioned component (default: as in the cluster file or rewritten/)",
    )
    .option("--component <name>", "repartition only the components with this name")
    .option("--accept-data-loss", "keep only the owner's copy of an entry that two partitions have")
    .option("--dry-run", "read and check the data without writing it")
    .examples(
      "riven repartition twopc --data /tmp/twopc --partitions 5",
      "riven repartition twopc --data /tmp/twopc --partitions 5 --dry-run",
      "riven repartition twopc --data /tmp/twopc --component committer",
    )
    .performs(repartitionData);
}

async function repartitionData(folder: string, options: RepartitionCommandOptions, context: Context): Promise<Outcome> {
  const { io, colours, progress } = context;
  const path = existingFolder(folder, io.cwd);
  const program = await loadSystem(path, io);
  const { component, dryRun, acceptDataLoss } = options;
  const data = resolve(io.cwd, options.data);
  return maintainData(
    context,
    dryRun === true,
    () =>
      repartition({
        deployment: deployOnData(program, options, io.cwd),
        data,
        component,
        dryRun,
        acceptDataLoss,
        progress,
      }),
    (result) => renderRepartition(result, dryRun === true, colours),
  );
}

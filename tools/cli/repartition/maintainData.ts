import { resolve } from "node:path";
import { MaintenanceRefusal } from "../../cluster/repartition/refusal.ts";
import {
  CLUSTER_FILE,
  deploy,
  type Deployment,
  deployMembership,
  type ExchangeResult,
  GATHERED,
  type Program,
  readClusterFile,
  readProcessRecord,
} from "../../../runtime/index.ts";
import { keepMembership } from "../../cluster/deploy/planCluster.ts";
import type { Context } from "../context.ts";
import { withUsageErrors } from "../../usageError.ts";
import type { Outcome } from "../outcome.ts";

export interface DataOptions {
  readonly data: string;
  readonly cluster?: string;
  readonly partitions?: number;
}

export const CLUSTER_HELP = `the cluster file, which supplies the nodes and the partition count (default for a backup: ${CLUSTER_FILE})`;

/**
 * Lays out the system that will run on a directory. The nodes of a cluster are those of its file, and not those of
 * `run.ts`.
 *
 * @throws Error when the cluster file is unusable, or describes another cluster.
 */
export function deployOnData(program: Program, { data, cluster, partitions }: DataOptions, cwd: string): Deployment {
  const record = readProcessRecord(resolve(cwd, data));
  if (cluster === undefined && record?.process !== GATHERED)
    return deploy(program.system, { rewritten: program.rewritten, partitions });
  const file = readClusterFile(resolve(cwd, cluster ?? CLUSTER_FILE));
  if (record !== undefined && record.cluster !== file.id)
    throw new Error(
      `${data} belongs to another cluster than ${cluster ?? CLUSTER_FILE}. Name its file with --cluster.`,
    );
  return deployMembership(program, keepMembership(program, file, partitions));
}

/** Runs a command that rewrites a data directory, and reports its result or its refusal. */
export async function maintainData<Result extends ExchangeResult>(
  { colours }: Context,
  dryRun: boolean,
  work: () => Promise<Result>,
  render: (result: Result) => string,
): Promise<Outcome> {
  try {
    const result = await withUsageErrors(work);
    const { finished } = result;
    const earlier =
      finished === undefined
        ? ""
        : `Completed an earlier command that was interrupted. The old data is in ${finished}.\n`;
    return { text: earlier + render(result), result: { dryRun, refused: null, ...result } };
  } catch (error) {
    if (!(error instanceof MaintenanceRefusal)) throw error;
    const unchanged = error.message.includes(UNCHANGED) ? "" : `\n${UNCHANGED}`;
    const text = `${colours.red("refused")} ${error.message}${unchanged}`;
    return { text, result: { dryRun, refused: error.message }, failed: true };
  }
}

const UNCHANGED = "Nothing was changed.";

/** Discards logs that are missing, damaged or not the recorded ones, so that their processes can start again. */
import {
  addressOfLog,
  dependsOnSiblings,
  exchangeLogs,
  CLUSTER_REPAIR,
  holdsOneProcess,
  logPath,
  printInstance,
  type ExchangeOptions,
  type ExchangeResult,
  type InstanceAddress,
  type Layout,
} from "../../../runtime/index.ts";
import { listLostLogs, planRepairs, stageRepairs } from "../repartition/reconcile.ts";

export interface ReplaceOptions extends ExchangeOptions {
  /** Names of the form `Role/id#component.partition`. */
  readonly processes: readonly string[];
  readonly acceptDataLoss: boolean;
}

export interface ReplaceResult extends ExchangeResult {
  readonly replaced: readonly string[];
}

/**
 * Gives each process a new log that agrees with those of its node, and moves the remains of the old one to a backup.
 *
 * @throws Error when a process is unknown, its log is intact, or the loss was not accepted. The data is then unchanged.
 */
export function replaceLogs(options: ReplaceOptions): Promise<ReplaceResult> {
  const { data, processes, acceptDataLoss } = options;
  return exchangeLogs(options, (exchange) => {
    const layout = exchange.stored;
    const replaced = [...new Set(processes)];
    const lost = listLostLogs(data, layout).map(({ instance }) => logPath(instance));
    const instances = replaced.map((name) => requireLost(data, layout, lost, name));
    const isPart = holdsOneProcess(data);
    const dependent = instances.find((instance) => isPart && dependsOnSiblings(layout, instance));
    if (dependent !== undefined) {
      throw new Error(
        `The log of ${printInstance(dependent)} must agree with other logs of its node, and ${data} holds only one process. ` +
          `Nothing was changed. To discard the log, ${CLUSTER_REPAIR}.`,
      );
    }
    // A log that was restored later would disagree with those that are written here.
    const unnamed = lost.map(addressOfLog).find((one) => {
      const isSibling = instances.some(({ role, id }) => role === one.role && id === one.id);
      return isSibling && dependsOnSiblings(layout, one) && !replaced.includes(printInstance(one));
    });
    if (unnamed !== undefined)
      throw new Error(
        `The log of ${printInstance(unnamed)} is lost too. Nothing was changed. Restore it first, or name it as well.`,
      );
    if (!acceptDataLoss) {
      throw new Error(
        `Replacing ${replaced.join(", ")} discards durable state, including writes that were acknowledged. ` +
          "Nothing was changed. Put the files back if you can; otherwise add --accept-data-loss.",
      );
    }
    if (isPart) for (const instance of instances) exchange.stage(instance, []);
    else {
      // The operator may still restore a lost log that was not named.
      const isSpared = (instance: InstanceAddress): boolean =>
        lost.includes(logPath(instance)) && !replaced.includes(printInstance(instance));
      const repairs = planRepairs({ layout, directoryOf: () => data, lost });
      stageRepairs(
        exchange,
        repairs.filter(({ instance }) => !isSpared(instance)),
      );
    }
    return { layout, result: { replaced } };
  });
}

function requireLost(data: string, stored: Layout, lost: readonly string[], name: string): InstanceAddress {
  const known = stored.logs.map(addressOfLog);
  const instance = known.find((one) => printInstance(one) === name);
  if (instance === undefined) {
    throw new Error(
      `No process ${name} has a log in ${data}. These processes do: ${known.map(printInstance).join(", ")}.`,
    );
  }
  if (lost.includes(logPath(instance))) return instance;
  throw new Error(
    `The log of ${name} is intact, so there is nothing to replace. Nothing was changed. riven cluster reconcile repairs logs that disagree.`,
  );
}

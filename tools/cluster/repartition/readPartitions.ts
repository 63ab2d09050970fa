import {
  addressOfLog,
  componentName,
  type InstanceAddress,
  instanceDirectory,
  type LogExchange,
} from "../../../runtime/index.ts";
import { type PartitionState, readPartitionState } from "./partitionState.ts";
import { MaintenanceRefusal } from "./refusal.ts";
import { gatherLent } from "./lentState.ts";

/**
 * Reads the partitions of a component, and has the exchange remove their logs and that of their coordinator.
 *
 * @returns the partitions that have state. One that was replaced, or has never started, has none.
 * @throws MaintenanceRefusal when the partitions are not quiescent.
 */
export function takePartitions(
  exchange: LogExchange,
  data: string,
  component: Omit<InstanceAddress, "partition">,
): readonly PartitionState[] {
  const take = (instance: InstanceAddress): PartitionState | undefined => {
    exchange.remove(instance);
    return readPartitionState(instanceDirectory(data, instance));
  };
  const name = componentName(component);
  const { coordinator, lending = {} } = exchange.stored.components[name] ?? {};
  const partitions = exchange.stored.logs
    .map(addressOfLog)
    .filter((instance) => componentName(instance) === name)
    .sort((a, b) => a.partition - b.partition)
    .flatMap((instance) => take(instance) ?? []);
  const decided = coordinator === undefined ? undefined : take({ ...component, component: coordinator, partition: 0 });
  return gatherLent(lending, endCoordination(partitions, decided));
}

/** The name under which runtime/parts/coordination logs the round. */
export const ROUND = "#round";
/** The prefix of the runtime's own entries in a log. */
const OWN = "#";

/**
 * Returns the state of the partitions without the runtime's coordination entries. When the coordinator and all
 * partitions agree on the round, the component is quiescent, so rounds can be numbered from the start again.
 *
 * @throws MaintenanceRefusal when a partition has not applied every decision.
 */
export function endCoordination(
  partitions: readonly PartitionState[],
  coordinator: PartitionState | undefined,
): readonly PartitionState[] {
  const decided = roundOf(coordinator);
  const behind = partitions.findIndex((partition) => roundOf(partition) !== decided);
  if (behind >= 0) {
    throw new MaintenanceRefusal(
      `Its coordinator has decided ${String(decided)} rounds, and partition ${String(behind)} has applied ` +
        `${String(roundOf(partitions[behind]))} of them. Start the previous version once and stop it cleanly, so that it applies the rest.`,
    );
  }
  return partitions.map((partition) => ({
    ...partition,
    fields: new Map([...partition.fields].filter(([name]) => !name.startsWith(OWN))),
  }));
}

export function roundOf(state: Pick<PartitionState, "fields"> | undefined): number {
  return Number(state?.fields.get(ROUND) ?? 0);
}

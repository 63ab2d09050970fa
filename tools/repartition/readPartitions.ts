import {
  addressOfLog,
  componentName,
  type InstanceAddress,
  instanceDirectory,
  type LogExchange,
} from "../../runtime/index.ts";
import { endCoordination } from "./endCoordination.ts";
import { readPartitionState, type PartitionState } from "./partitionState.ts";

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
  const { coordinator } = exchange.stored.components[name] ?? {};
  const parts = exchange.stored.logs
    .map(addressOfLog)
    .filter((instance) => componentName(instance) === name)
    .sort((a, b) => a.partition - b.partition)
    .flatMap((instance) => take(instance) ?? []);
  const decided = coordinator === undefined ? undefined : take({ ...component, component: coordinator, partition: 0 });
  return endCoordination(parts, decided);
}

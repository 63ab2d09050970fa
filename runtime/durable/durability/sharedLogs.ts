/** Recognises the logs that must agree with other logs of their node, and words the way to make them agree. */
import { componentName, type Layout } from "../storage/layout.ts";
import { printInstance, type InstanceAddress } from "../../kernel/wire/address.ts";

/** The repair of a cluster. It needs the logs of all processes, so no command does it in the directory of one. */
export const CLUSTER_REPAIR = "run riven cluster reshard --accept-data-loss";

/** Tests whether a new log of an instance must take replicated fields or a round from other logs. */
export function dependsOnSiblings({ components, types }: Layout, instance: InstanceAddress): boolean {
  const { role, id, component } = instance;
  const { coordinator, partitions = 1, replicates = [] } = components[componentName(instance)] ?? {};
  const durable = types[role]?.fields;
  const isStored = (field: string): boolean => durable === undefined || field.split(".", 1).join() in durable;
  return (
    coordinator !== undefined ||
    (partitions > 1 && replicates.some(isStored)) ||
    Object.entries(components).some(([name, one]) => name.startsWith(`${role}/${id}#`) && one.coordinator === component)
  );
}

export function describeDisagreement(instance: InstanceAddress, problem: string): string {
  return (
    `${printInstance(instance)} ${problem}: their logs do not belong together, so it does not serve. Restore all data from one ` +
    `backup. To keep the data that remains instead, ${CLUSTER_REPAIR}. ` +
    "For a single data directory, run riven cluster reconcile --data <dir> --accept-data-loss."
  );
}

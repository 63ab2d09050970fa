/** Words the way to make the logs of a node agree. */
import { printInstance, type InstanceAddress } from "../../../wire/address.ts";

/** The repair, which needs the logs of all processes. */
export const CLUSTER_REPAIR = "run riven migrate --accept-data-loss";

export function describeDisagreement(instance: InstanceAddress, problem: string): string {
  return (
    `${printInstance(instance)} ${problem}: their logs do not belong together, so it does not serve. Restore all data from one ` +
    `backup. To keep the data that remains instead, ${CLUSTER_REPAIR}.`
  );
}

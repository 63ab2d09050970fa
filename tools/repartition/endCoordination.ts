/**
 * A coordinated component logs its round number. When the coordinator and all partitions agree on it, the component is
 * quiescent, and rounds can be numbered from the start again.
 */
import type { PartitionState } from "./partitionState.ts";
import { RepartitionRefusal } from "./refusal.ts";

/** The name under which runtime/coordination logs the round. */
export const ROUND = "#round";
/** The prefix of the runtime's own entries in a log. */
const OWN = "#";

/**
 * Returns the state of the partitions without the runtime's coordination entries.
 *
 * @throws MaintenanceRefusal when a partition has not applied every decision.
 */
export function endCoordination(
  parts: readonly PartitionState[],
  coordinator: PartitionState | undefined,
): readonly PartitionState[] {
  const decided = roundOf(coordinator);
  const behind = parts.findIndex((part) => roundOf(part) !== decided);
  if (behind >= 0) {
    throw new RepartitionRefusal(
      `Its coordinator has decided ${String(decided)} rounds, and partition ${String(behind)} has applied ` +
        `${String(roundOf(parts[behind]))} of them. Start the previous version once and stop it cleanly, so that it applies the rest.`,
    );
  }
  return parts.map((part) => ({
    ...part,
    fields: new Map([...part.fields].filter(([name]) => !name.startsWith(OWN))),
  }));
}

export function roundOf(state: Pick<PartitionState, "fields"> | undefined): number {
  return Number(state?.fields.get(ROUND) ?? 0);
}

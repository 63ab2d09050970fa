import type { CoordinationContext, Participant } from "./participant.ts";
import { CoordinatorParticipant } from "./coordinatorParticipant.ts";
import { PartitionParticipant } from "./partitionParticipant.ts";

/**
 * Creates the coordination logic of a coordinator or of a coordinated partition. Returns undefined for other instances.
 *
 * @param component The index of the instance's component within the role.
 */
export function createCoordination(context: CoordinationContext, component: number): Participant | undefined {
  const deployed = context.role.components[component];
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

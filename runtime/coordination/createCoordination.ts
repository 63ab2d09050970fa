import type { CoordinationContext, Participant } from "./participant.ts";
import { CoordinatorParticipant } from "./coordinatorParticipant.ts";
import { PartitionParticipant } from "./partitionParticipant.ts";

/**
 * The part that an instance has in coordination; undefined when it has none.
 *
 * @param component its component, an index into those of the role
 */
export function createCoordination(context: CoordinationContext, component: number): Participant | undefined {
  const deployed = context.role.components[component];
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

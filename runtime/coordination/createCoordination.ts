import type { CoordinationContext, Participant } from "./participant.ts";
import { CoordinatorParticipant } from "./coordinatorParticipant.ts";
import { PartitionParticipant } from "./partitionParticipant.ts";
import { Inbox } from "./inbox.ts";
import { Outbox } from "./outbox.ts";

/**
 * Creates the coordination logic of a coordinator, a coordinated partition, or an end of a logged channel. Returns undefined for other instances.
 *
 * @param component The index of the instance's component within the role.
 */
export function createCoordination(context: CoordinationContext, component: number): Participant | undefined {
  const { role, instance } = context;
  const deployed = role.components[component];
  if (deployed?.logsForwardsTo !== undefined) return new Outbox(context, deployed.logsForwardsTo);
  const senders = (role.instances.get(instance.id) ?? []).filter(
    (_, i) => role.components[i]?.logsForwardsTo === component,
  );
  if (senders.length > 0) return new Inbox(context, senders.flat());
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

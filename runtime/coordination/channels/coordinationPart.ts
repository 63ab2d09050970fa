import type { ChannelsOptions, CoordinationPart } from "../../kernel/parts/coordinationPart.ts";
import type { CoordinationContext, Participant } from "../../kernel/parts/participant.ts";
import { CoordinatorParticipant } from "../barriers/coordinatorParticipant.ts";
import { PartitionParticipant } from "../barriers/partitionParticipant.ts";
import { createFences } from "../barriers/fences.ts";
import { Inbox } from "../barriers/inbox.ts";
import { Outbox } from "../barriers/outbox.ts";
import { BroadcastReceiver } from "./broadcastReceiver.ts";
import { HostChannels } from "./hostChannels.ts";
import { createFront, createPrecomputed } from "../ahead/computeAhead.ts";

export const coordinationPart: CoordinationPart = {
  createParticipant,
  openChannels,
  createFences,
  createFront,
  createPrecomputed,
};

function openChannels(options: ChannelsOptions, participant: Participant | undefined): HostChannels {
  return new HostChannels({
    ...options,
    gate: participant instanceof PartitionParticipant || participant instanceof Inbox ? participant.gate : undefined,
    outbox: participant instanceof Outbox ? participant : undefined,
    onAcknowledged: (forward) => participant?.acknowledged?.(forward),
  });
}

function createParticipant(context: CoordinationContext, component: number): Participant | undefined {
  const { role, instance } = context;
  const deployed = role.components[component];
  if (deployed?.logsForwardsTo !== undefined) return new Outbox(context, deployed.logsForwardsTo);
  if (deployed && [...role.handlers.values()].some((one) => one.component === component && one.broadcast))
    return new BroadcastReceiver(context, deployed.partitions);
  const senders = (role.instances.get(instance.id) ?? []).filter(
    (_, i) => role.components[i]?.logsForwardsTo === component,
  );
  if (senders.length > 0) return new Inbox(context, senders.flat());
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

import type { ChannelsOptions, CoordinationPart } from "../../../host/interfaces/coordinationPart.ts";
import type { CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import { CoordinatorParticipant } from "../barriers/coordinatorParticipant.ts";
import { PartitionParticipant } from "../barriers/partitionParticipant.ts";
import { BroadcastReceiver } from "./broadcastReceiver.ts";
import { ProcessCoordinator } from "./processCoordinator.ts";
import { HostChannels } from "./hostChannels.ts";
import { createFront, createPrecomputed } from "../ahead/computeAhead.ts";

export const coordinationPart: CoordinationPart = {
  createParticipant,
  openChannels,
  coordinateProcess: (process) => new ProcessCoordinator(process),
  createFront,
  createPrecomputed,
};

function openChannels(options: ChannelsOptions, participant: Participant | undefined): HostChannels {
  return new HostChannels({
    ...options,
    gate: participant instanceof PartitionParticipant ? participant.gate : undefined,
    waiting: participant instanceof CoordinatorParticipant ? () => participant.backlog : undefined,
    onAcknowledged: (forward) => participant?.acknowledged?.(forward),
  });
}

function createParticipant(context: CoordinationContext, component: number): Participant | undefined {
  const { role } = context;
  const deployed = role.components[component];
  const receivesBroadcasts = [...role.handlers.values()].some(
    (handler) => handler.component === component && handler.broadcast !== undefined,
  );
  if (deployed !== undefined && receivesBroadcasts) return new BroadcastReceiver(context, deployed.partitions);
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

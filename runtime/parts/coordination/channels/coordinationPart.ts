import type { ChannelsOptions, CoordinationPart } from "../../../host/interfaces/coordinationPart.ts";
import type { CoordinationContext, Participant } from "../../../host/interfaces/participant.ts";
import { loggedReceivers } from "../../../system/coordinationLayout.ts";
import { CoordinatorParticipant } from "../barriers/coordinatorParticipant.ts";
import { PartitionParticipant } from "../barriers/partitionParticipant.ts";
import { BroadcastReceiver } from "./broadcastReceiver.ts";
import { ForwardCount } from "./forwardCount.ts";
import { ForwardLog } from "./forwardLog.ts";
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
  const hasGate =
    participant instanceof PartitionParticipant ||
    participant instanceof ForwardCount ||
    participant instanceof ForwardLog;
  return new HostChannels({
    ...options,
    gate: hasGate ? participant.gate : undefined,
    waiting: participant instanceof CoordinatorParticipant ? () => participant.backlog : undefined,
    onAcknowledged: (forward) => participant?.acknowledged?.(forward),
  });
}

function createParticipant(context: CoordinationContext, component: number): Participant | undefined {
  const { role } = context;
  const deployed = role.components[component];
  const receivers = loggedReceivers(role, context.instance.component);
  if (receivers.length > 0) return new ForwardLog(context, receivers);
  if (deployed?.route.logged !== undefined) return new ForwardCount(context);
  const receivesBroadcasts = [...role.handlers.values()].some(
    (handler) => handler.component === component && handler.broadcast !== undefined,
  );
  if (deployed !== undefined && receivesBroadcasts) return new BroadcastReceiver(context, deployed.partitions);
  if (deployed?.coordinates !== undefined) return new CoordinatorParticipant(context, deployed.coordinates);
  return deployed?.coordinator === undefined
    ? undefined
    : new PartitionParticipant(context, deployed, deployed.coordinator);
}

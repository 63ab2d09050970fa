/** Finds the logged forwards that a crash has left unapplied, and routes them to the partitions of another deployment. */
import {
  APPLIED,
  BlockWriter,
  componentName,
  decodePayload,
  type Deployment,
  FORWARDS,
  forwardsAfter,
  type InstanceAddress,
  instanceDirectory,
  type Layout,
  listLoggedStreams,
  type LoggedForward,
  type LogicalAddress,
  logPath,
  partitionOfMessage,
  type StoredStream,
  type StoredStreams,
  streamName,
} from "../../../runtime/index.ts";
import { type PartitionState, readPartitionState } from "./partitionState.ts";

export function appliedBy(receiver: PartitionState | undefined): number {
  return Number(receiver?.fields.get(APPLIED) ?? 0);
}

export function streamTo(receiver: InstanceAddress, sender: PartitionState | undefined): StoredStream | undefined {
  return (sender?.fields.get(FORWARDS) as StoredStreams | undefined)?.get(streamName(receiver));
}

/** Lists those of a node, by partition. Two partitions share no state, so only the order within each matters. */
export function listPendingForwards(
  data: string,
  layout: Layout,
  { role, id }: LogicalAddress,
): readonly LoggedForward[] {
  const states = new Map<string, PartitionState | undefined>();
  const read = (instance: InstanceAddress): PartitionState | undefined =>
    states.getOrInsertComputed(logPath(instance), (path) =>
      layout.logs.includes(path) ? readPartitionState(instanceDirectory(data, instance)) : undefined,
    );
  return listLoggedStreams(layout)
    .filter(({ sender }) => sender.role === role && sender.id === id)
    .flatMap(({ sender, receiver }) => {
      const stream = streamTo(receiver, read(sender));
      return stream === undefined || stream.blocks.size === 0 ? [] : forwardsAfter(stream, appliedBy(read(receiver)));
    });
}

/** Adds the forwards that a component sends to its state, numbered for receivers that have applied none. */
export function withPendingForwards(
  state: PartitionState,
  pending: readonly LoggedForward[],
  { roles }: Deployment,
  layout: Layout,
  address: InstanceAddress,
): PartitionState {
  const role = roles.get(address.role);
  const outgoing = listLoggedStreams(layout).filter(({ sender }) => componentName(sender) === componentName(address));
  const writers = new Map(outgoing.map(({ receiver }) => [streamName(receiver), new BlockWriter(0)]));
  if (writers.size === 0) return state;
  for (const { handler, from, payload } of pending) {
    const { key, component = -1 } = role?.handlers.get(handler) ?? {};
    const { name = "", partitions = 1 } = role?.components[component] ?? {};
    const partition = key === undefined ? 0 : partitionOfMessage(key, decodePayload(payload), from, partitions);
    writers.get(streamName({ component: name, partition }))?.add(handler, from, payload);
  }
  const streams: StoredStreams = new Map();
  for (const [name, writer] of writers) writer.moveTo(streams.getOrInsert(name, { sent: 0, blocks: new Map() }));
  return { ...state, fields: new Map(state.fields).set(FORWARDS, streams) };
}

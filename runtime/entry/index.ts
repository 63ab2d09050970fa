/**
 * `riven/runtime`: declares systems, calls them from applications, and hosts their processes.
 *
 * @module riven/runtime
 */
export type { ProtocolSchema } from "../../decorators/schema.ts";
export {
  NotSent,
  type Answer,
  type CallOptions,
  type Client,
  type Remote,
  type SendOptions,
} from "../kernel/client/client.ts";
export type { ClusterFile } from "../network/cluster/clusterFile.ts";
export type { EmbeddedSystem, StartOptions } from "../loading/embed.ts";
export { attachBuild, type BuiltServices } from "../loading/attachBuild.ts";
export type { ClusterOptions, ThreadOptions } from "../threads/service.ts";
export { stop, stopped, type RunningService } from "../kernel/client/serviceHandle.ts";
export type { ConnectOptions } from "../network/process/connect.ts";
export type { RunningNode, StartNodeOptions } from "../network/process/startNode.ts";
export { unexported } from "../kernel/constants/moduleConstant.ts";
export { partitionOf } from "../kernel/routing/partitionOf.ts";
export type { Bound, KeyValue, RoutingTable } from "../kernel/routing/routingTable.ts";
export { InputError } from "../kernel/schema/inputRules.ts";
export { invariantsOf, type NodeSnapshot, type Snapshot } from "../kernel/system/invariants.ts";
export type { Program } from "../kernel/system/membership.ts";
export { OutcomeUnknown } from "../kernel/system/replies.ts";
export {
  system,
  instances,
  type ClientDriver,
  type ExternalClients,
  type ExternalEvent,
  type Invariant,
  type NodeClass,
  type Ports,
  type RewrittenSystem,
  type RoleInstances,
  type SystemDefinition,
  type SnapshotInvariant,
} from "../kernel/system/system.ts";
export type { AccessOptions } from "../network/transport/clusterAccess.ts";
export type { InstanceAddress } from "../kernel/wire/address.ts";
export { readJournal, connect, service, start, startNode } from "./deferred.ts";

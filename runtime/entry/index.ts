/**
 * `riven/runtime`: declares systems, calls them from applications, and hosts their processes.
 *
 * @module riven/runtime
 */
export type { ProtocolSchema } from "../../decorators/schema.ts";
export { NotSent } from "../client/notSent.ts";
export type { Answer, CallOptions, Client, Remote, SendOptions } from "../client/clientTypes.ts";
export type { ClusterFile } from "../tcp/cluster/clusterFile.ts";
export type { EmbeddedSystem, StartOptions } from "../embedded/embeddedSystem.ts";
export { attachBuild, type BuiltServices } from "../embedded/attachBuild.ts";
export type { ClusterOptions, ThreadOptions } from "../threads/serviceOptions.ts";
export { stop, stopped, type RunningService } from "../client/serviceHandle.ts";
export type { ConnectOptions } from "../tcp/process/connect.ts";
export type { RunningNode, StartNodeOptions } from "../tcp/process/startNode.ts";
export { unexported } from "../state/constants/moduleConstant.ts";
export { partitionOf } from "../wire/routing/partitionOf.ts";
export type { Bound, KeyValue, RoutingTable } from "../wire/routing/routingTable.ts";
export { InputError } from "../schema/inputError.ts";
export { invariantsOf, type NodeSnapshot, type Snapshot } from "../system/invariants.ts";
export type { Program } from "../system/membership.ts";
export { OutcomeUnknown } from "../system/replies.ts";
export type {
  ClientDriver,
  ExternalClients,
  ExternalEvent,
  Invariant,
  NodeClass,
  Ports,
  RewrittenSystem,
  RoleInstances,
  SystemDefinition,
  SnapshotInvariant,
} from "../system/system.ts";
export { system, instances } from "../system/declareSystem.ts";
export type { AccessOptions } from "../tcp/transport/clusterAccess.ts";
export type { InstanceAddress } from "../wire/address.ts";
export { readJournal, connect, service, start, startNode } from "./deferred.ts";

/**
 * `riven/runtime`: declares systems, calls them from applications, and hosts their processes.
 *
 * @module riven/runtime
 */
export type { ProtocolSchema } from "../../decorators/schema.ts";
export type { RunOptions } from "../../tools/cluster/runInMemory.ts";
export type { RunResult } from "../../tools/cluster/runResult.ts";
export {
  NotSent,
  type Answer,
  type CallOptions,
  type Client,
  type Remote,
  type SendOptions,
} from "../client/client.ts";
export type { ClusterFile } from "../cluster/clusterFile.ts";
export { start, type EmbeddedSystem, type StartOptions } from "../loading/start.ts";
export type { ConnectOptions } from "../process/connect.ts";
export type { RunningNode, StartNodeOptions } from "../process/startNode.ts";
export { partitionOf } from "../routing/partitionOf.ts";
export type { Bound, KeyFunction, KeyValue, RoutingTable } from "../routing/routingTable.ts";
export { InputError } from "../schema/inputRules.ts";
export { invariantsOf, type NodeSnapshot, type Snapshot } from "../system/invariants.ts";
export type { Program } from "../system/membership.ts";
export { OutcomeUnknown } from "../system/replies.ts";
export {
  system,
  instances,
  type ClientDriver,
  type ExternalClients,
  type ExternalEvent,
  type Invariant,
  type NodeClass,
  type RewrittenSystem,
  type RoleInstances,
  type SystemDefinition,
  type SnapshotInvariant,
} from "../system/system.ts";
export type { AccessOptions } from "../transport/clusterAccess.ts";
export type { InstanceAddress } from "../wire/address.ts";
export { readJournal, connect, startNode, runInMemory } from "./deferred.ts";
export { runWhenExecuted } from "./runWhenExecuted.ts";

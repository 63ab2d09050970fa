/**
 * `riven/runtime`: declares systems, calls them from applications, and hosts their processes.
 *
 * @module riven/runtime
 */
export { system, instances } from "../../runtime/index.ts";
export type {
  ClientDriver,
  ExternalClients,
  ExternalEvent,
  Invariant,
  NodeClass,
  RewrittenSystem,
  RoleInstances,
  SystemDefinition,
} from "../../runtime/index.ts";
export { invariantsOf, type NodeSnapshot, type Snapshot, type SnapshotInvariant } from "../../runtime/index.ts";
export type { Bound, KeyFunction, KeyValue, RoutingTable } from "../../runtime/index.ts";
export type { ProtocolSchema } from "../../decorators/schema.ts";
export { InputError } from "../../runtime/index.ts";
export { partitionOf } from "../../runtime/index.ts";
export { readJournal } from "../../runtime/index.ts";
export type { InstanceAddress } from "../../runtime/index.ts";
export { connect, NotSent, OutcomeUnknown, start, startNode } from "../../runtime/index.ts";
export type {
  AccessOptions,
  Answer,
  CallOptions,
  Client,
  ClusterFile,
  ConnectOptions,
  EmbeddedSystem,
  Program,
  Remote,
  RunningNode,
  SendOptions,
  StartNodeOptions,
  StartOptions,
} from "../../runtime/index.ts";
// These run a system under the load of its drivers.
export { runInMemory, type RunOptions } from "./runInMemory.ts";
export type { RunResult } from "./runResult.ts";
export { runWhenExecuted } from "./runWhenExecuted.ts";

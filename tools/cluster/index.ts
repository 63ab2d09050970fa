/**
 * `riven/runtime`: declares systems and runs them in memory or as processes.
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
export { runInMemory, type RunOptions } from "./runInMemory.ts";
export { runWhenExecuted } from "./runWhenExecuted.ts";
export { printRunResult } from "./printRunResult.ts";
export type { RunResult, ProcessResult, ComponentCount } from "./runResult.ts";
export type { LatencySummary } from "./clients/loadMeter.ts";
export { launch, type LaunchOptions } from "./supervisor/launch.ts";
export { readJournal } from "../../runtime/index.ts";
export type { InstanceAddress } from "../../runtime/index.ts";
export { RunningSystem } from "./supervisor/runningSystem.ts";

/** Tools import the runtime only through this file, which loads all of it. `riven/runtime` is entry/index.ts. */
export { ALL_PARTS } from "./loading/allParts.ts";
export type { TimerClock } from "./parts/asyncPart.ts";
export type { HostCoordination } from "./parts/participant.ts";
export { certifiedId, connect, openClients } from "./process/connect.ts";
export {
  checkClusterFile,
  CLUSTER_FILE,
  type ClusterFile,
  type ClusterProcess,
  nodeOfInstance,
  nodeOfProcess,
  parseAddress,
  readClusterFile,
  requireProcess,
  type Placement,
  placeProcesses,
} from "./cluster/clusterFile.ts";
export { type Contract, contractOf, findIncompatibility } from "./cluster/contract.ts";
export { resetAmbient } from "./scope/hostScope.ts";
export { LOGGED, senderName } from "./state/runtimeState.ts";
export {
  declaredMembership,
  deployMembership,
  type Membership,
  type Program,
  serverInstances,
} from "./system/membership.ts";
export { findAgeProblem, nextGeneration } from "./cluster/history.ts";
export { mergePayloads } from "./coordination/mergePayloads.ts";
export { type DataDirectory, takeDataDirectory } from "./durability/dataDirectory.ts";
export { decodeRecord, encodeRecord } from "./durability/durableRecord.ts";
export { DurableReplay, replayFields } from "./durability/durableReplay.ts";
export { DurableState } from "./durability/durableState.ts";
export {
  describeLostLogs,
  describeProblems,
  inspectData,
  listPendingForwards,
  quote,
  readRecords,
} from "./durability/inspectData.ts";
export { dependsOnSiblings, GATHER_AND_SCATTER } from "./durability/sharedLogs.ts";
export type { JournalEntry } from "./state/journals.ts";
export { ComponentHost, type DeadLetter, type HostCounters } from "./host/componentHost.ts";
export { createCounters, type Guard } from "./host/hostOptions.ts";
export { NodeRuntime } from "./host/nodeRuntime.ts";
export { OutcomeUnknown } from "./system/replies.ts";
export { INITIAL_PROMISES } from "./continuations/continuations.ts";
export type { InputKind, InputSource, InputValues } from "./scope/inputs.ts";
export { OwnershipError } from "./host/ownershipError.ts";
export { createTcpRuntime, type TcpRuntime } from "./process/tcpRuntime.ts";
export { NodeProcess, nodeShapeOf } from "./process/nodeProcess.ts";
export { initCluster, type ProcessStatus, queryCluster, replaceProcesses } from "./process/operator.ts";
export {
  findStampProblem,
  type ProcessRecord,
  readProcessRecord,
  testimonyOf,
  writeProcessRecord,
} from "./process/processDirectory.ts";
export { jsonLog, startNode, type StartNodeOptions } from "./process/startNode.ts";
export { BackPressure } from "./relay/backPressure.ts";
export { Relay } from "./relay/relay.ts";
export { ownerOf } from "./routing/ownerOf.ts";
export { partitionOf } from "./routing/partitionOf.ts";
export { ISSUE_OPERATION, roleOf, triggersOf } from "./routing/roleHandlers.ts";
export type {
  ComponentRoute,
  HandlerRoute,
  KeyFunction,
  ReplicatedRoute,
  RoleRoutes,
  RoutingTable,
  SealedColumn,
  StateShare,
} from "./routing/routingTable.ts";
export { digest } from "./routing/tableVersion.ts";
export { readBuiltSchema } from "./schema/builtSchema.ts";
export { createValidator, findMismatch } from "./schema/findMismatch.ts";
export { roleSchemaOf } from "./schema/inputRules.ts";
export { isWidening } from "./durability/isWidening.ts";
export { printMismatch } from "./schema/printMismatch.ts";
export { withoutUndeclared } from "./schema/withoutUndeclared.ts";
export { FieldSlot } from "./state/changes.ts";
export type { CellAspect, CellPath, CellStep, StateObserver } from "./state/stateObserver.ts";
export { holdLock, lockDirectory } from "./storage/directoryLock.ts";
export { type ExchangeOptions, type ExchangeResult, type LogExchange, exchangeLogs } from "./storage/exchange.ts";
export { diskFiles, replaceFile } from "./storage/fileOperations.ts";
export { readWholeLog } from "./storage/fileLog.ts";
export { addressOfLog, findLogs, instanceDirectory, logPath } from "./storage/instanceDirectory.ts";
export {
  type ComponentLayout,
  type DataProblem,
  type Layout,
  compareComponents,
  compareKeyCode,
  componentName,
  layoutOf,
  readLayout,
  writeLayout,
} from "./storage/layout.ts";
export { HEADER_BYTES, type LogRecord, encodeLogRecords } from "./storage/logRecord.ts";
export { DamagedLogError, SEGMENT_HEAD, type Segment, beginsWithSnapshot, readLog } from "./storage/readLog.ts";
export type { Storage } from "./parts/durablePart.ts";
export { type TemporaryDirectory, temporaryDirectory } from "./storage/temporaryDirectory.ts";
export {
  type DeployedRole,
  type Deployment,
  type DeploymentOptions,
  deploy,
  issuingInstances,
} from "./system/deployment.ts";
export {
  listStrayEntries,
  type OwnedEntry,
  type Owner,
  entriesOf,
  isContainer,
  listEntries,
  ownersWithin,
} from "./system/ownership.ts";
export { allInvariants, historyInvariants, snapshotInvariants, type Snapshot } from "./system/invariants.ts";
export {
  type Choose,
  type ClientStyle,
  type ExternalClients,
  type ExternalEvent,
  type Invariant,
  type NodeClass,
  type RewrittenSystem,
  type RoleInstances,
  type SystemDefinition,
  defaultIds,
  externalClientsOf,
  instances,
  system,
  type SnapshotInvariant,
} from "./system/system.ts";
export type { AccessOptions } from "./transport/clusterAccess.ts";
export { MemoryTransport } from "./wire/memoryTransport.ts";
export { Credentials, identityOf, OPERATOR, TLS_FILES, uriOf } from "./transport/security.ts";
export { listen } from "./transport/connection.ts";
export { readGreeting, RefusedError } from "./transport/handshake.ts";
export type { Peer } from "./transport/linkCodec.ts";
export { type Endpoint, TcpTransport, type TcpTransportOptions } from "./transport/tcpTransport.ts";
export type { Backlog, ChannelEvents, Delivery, Log } from "./wire/transport.ts";
export {
  type DeployedInstance,
  type DeployedNode,
  type InstanceAddress,
  type LogicalAddress,
  printInstance,
  printLogical,
} from "./wire/address.ts";
export { decodePayload } from "./wire/codec/payloadDecoder.ts";
export { resetEncoder } from "./wire/codec/payloadEncoder.ts";
export { findNaN } from "./wire/codec/payloadError.ts";
export { classOf, isInstance, kindOf } from "./wire/codec/plainData.ts";
export { printInOrder, printPayload } from "./wire/codec/printPayload.ts";
export { describeMessage } from "./wire/description.ts";
export type { Incoming, Outgoing, ReplyAddress } from "./wire/message.ts";
export {
  coordinationKind,
  resumptionOf,
  deadlineHandler,
  replyHandler,
  timerHandler,
} from "./wire/reservedHandlers.ts";
export type { Acknowledgement, Stamp } from "./wire/stamp.ts";
export { messageOf } from "./routing/variants.ts";

export { isDate } from "./wire/codec/dates.ts";
export { memberOf, partOf } from "./routing/fieldPaths.ts";
export { sendPayload } from "./system/references.ts";
export { shareContainers, walkReferences } from "./state/walkReferences.ts";
export { GATHERED, holdsOneProcess, requireWholeSystem } from "./storage/processFile.ts";

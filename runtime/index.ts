/** Tools import the runtime only through this file, which loads all of it. `riven/runtime` is entry/index.ts. */
export { ALL_PARTS } from "./loading/allParts.ts";
export type { TimerClock } from "./kernel/parts/asyncPart.ts";
export { certifiedId, Clients, connect } from "./network/process/connect.ts";
export {
  checkClusterFile,
  CLUSTER_FILE,
  deployAwayFromServers,
  SUFFIX_MARK,
  type ClusterFile,
  type ClusterProcess,
  type KubernetesSettings,
  nodeOfProcess,
  parseAddress,
  readClusterFile,
  requireProcess,
  placeProcesses,
  addressOfNode,
} from "./network/cluster/clusterFile.ts";
export { siblingDigest } from "./network/cluster/siblings.ts";
export { type Contract, contractOf } from "./network/cluster/contract.ts";
export { findConflicts, findLayoutDifference } from "./network/cluster/compatibility.ts";
export { resetAmbient, runningScope } from "./kernel/scope/hostScope.ts";
export {
  declaredMembership,
  deployMembership,
  type Membership,
  type Program,
  serverInstances,
} from "./kernel/system/membership.ts";
export { requireCurrent } from "./kernel/system/requireCurrent.ts";
export { findAgeProblem, nextGeneration } from "./network/cluster/history.ts";
export { mergePayloads } from "./coordination/barriers/mergePayloads.ts";
export { type DataDirectory, takeDataDirectory } from "./durable/durability/dataDirectory.ts";
export { decodeRecord, encodeRecord } from "./durable/durability/durableRecord.ts";
export { replayFields } from "./durable/durability/durableReplay.ts";
export { listJournalEntries } from "./durable/durability/readJournal.ts";
export { DurableState } from "./durable/durability/durableState.ts";
export { describeProblems, inspectData, quote, readRecords } from "./durable/durability/inspectData.ts";
export type { JournalEntry } from "./kernel/state/journals.ts";
export { ComponentHost } from "./kernel/host/componentHost.ts";
export { type Watchdog, type HostCounters } from "./kernel/host/hostOptions.ts";
export { type DeadLetter } from "./kernel/parts/step.ts";
export { NodeRuntime } from "./kernel/host/nodeRuntime.ts";
export { OutcomeUnknown } from "./kernel/system/replies.ts";
export { CONTINUATIONS, INITIAL_PROMISES } from "./async/continuations.ts";
export { type InputKind, Inputs, type InputSource, type InputValues, type Named } from "./kernel/scope/inputs.ts";
export { OwnershipError } from "./kernel/host/ownershipError.ts";
export { createTcpRuntime, type TcpRuntime } from "./network/process/tcpRuntime.ts";
export { nodeShapeOf } from "./network/process/nodeProcess.ts";
export {
  initCluster,
  openCommand,
  openOperator,
  type ProcessStatus,
  queryCluster,
  replaceProcesses,
  requireReachable,
} from "./network/process/operator.ts";
export {
  findStampProblem,
  type ProcessRecord,
  readProcessRecord,
  testimonyOf,
  writeProcessRecord,
} from "./network/process/processDirectory.ts";
export { prepareWrite } from "./loading/logStream.ts";
export { PROM_CLIENT } from "./network/process/defaultRegistries.ts";
export { jsonLog, startNode, type StartNodeOptions } from "./network/process/startNode.ts";
export { type ProcessUsage, usageOf } from "./network/process/usage.ts";
export { standBy } from "./network/process/standBy.ts";
export { BackPressure } from "./network/relay/backPressure.ts";
export { Relay } from "./network/relay/relay.ts";
export { clone } from "./kernel/state/plainView.ts";
export { mergeShares, shareOf } from "./kernel/routing/shares.ts";
export { ownerOf } from "./kernel/routing/ownerOf.ts";
export { partitionOf } from "./kernel/routing/partitionOf.ts";
export { ISSUE_OPERATION, roleOf, triggersOf } from "./kernel/routing/roleHandlers.ts";
export type {
  ComponentRoute,
  HandlerRoute,
  KeyFunction,
  ReplicatedRoute,
  RoleRoutes,
  RoutingTable,
  MergedColumn,
  StateShare,
} from "./kernel/routing/routingTable.ts";
export { digest } from "./kernel/routing/tableVersion.ts";
export { createValidator, findMismatch } from "./kernel/schema/findMismatch.ts";
export { roleSchemaOf } from "./kernel/schema/inputRules.ts";
export { isWidening } from "./durable/durability/isWidening.ts";
export { printMismatch } from "./kernel/schema/printMismatch.ts";
export { FieldSlot } from "./kernel/state/changes.ts";
export type { CellAspect, CellPath, CellStep, StateObserver } from "./kernel/state/stateObserver.ts";
export { lockDirectory } from "./durable/storage/directoryLock.ts";
export {
  type ExchangeOptions,
  type ExchangeResult,
  type LogExchange,
  exchangeLogs,
} from "./durable/storage/exchange.ts";
export { diskFiles, replaceFile } from "./durable/storage/fileOperations.ts";
export { findLog } from "./durable/storage/storedLog.ts";
export { addressOfLog, findLogs, instanceDirectory, logPath } from "./durable/storage/instanceDirectory.ts";
export {
  type ComponentLayout,
  type DataProblem,
  type Layout,
  compareComponents,
  compareKeyCode,
  componentName,
  hasHadMigration,
  LAYOUT_FILE,
  layoutOf,
  readLayout,
  writeLayout,
} from "./durable/storage/layout.ts";
export { HEADER_BYTES, type LogRecord, encodeLogRecords } from "./durable/storage/logRecord.ts";
export { DamagedLogError, SEGMENT_HEAD, type Segment, firstKindOf, readLog } from "./durable/storage/readLog.ts";
export type { Storage } from "./kernel/parts/durablePart.ts";
export { type TemporaryDirectory, temporaryDirectory } from "./durable/storage/temporaryDirectory.ts";
export {
  type DeployedRole,
  type Deployment,
  type DeploymentOptions,
  deploy,
  issuingInstances,
} from "./kernel/system/deployment.ts";
export {
  listMisplacedEntries,
  type OwnedEntry,
  type Owner,
  entriesOf,
  isContainer,
  listEntries,
  ownersWithin,
  removeEntry,
} from "./kernel/system/ownership.ts";
export { allInvariants } from "./kernel/system/invariants.ts";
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
  passiveDriver,
  system,
  type SnapshotInvariant,
} from "./kernel/system/system.ts";
export { type ClusterAccess, type AccessOptions, openAccess } from "./network/transport/clusterAccess.ts";
export { directTransport } from "./kernel/wire/transport.ts";
export { type Arrival, MessageList } from "./kernel/wire/arrival.ts";
export { Credentials, identityOf, OPERATOR, TLS_FILES, uriOf } from "./network/transport/security.ts";
export { type Connection, listen } from "./network/transport/connection.ts";
export { readGreeting, RefusedError, type Endpoint } from "./network/transport/handshake.ts";
export { LENGTH_BYTES } from "./kernel/batches/batchFormat.ts";
export { type Numbering, numberingOf } from "./kernel/batches/numbering.ts";
export { OutgoingStream } from "./kernel/batches/outgoingStream.ts";
export { type Peer, PeerAddresses } from "./kernel/batches/peerAddresses.ts";
export { type BatchSource, ReceivedBatch } from "./kernel/batches/receivedBatch.ts";
export { TcpTransport, type TcpTransportOptions } from "./network/transport/tcpTransport.ts";
export type { Backlog, Log, Receive } from "./kernel/wire/transport.ts";
export {
  type DeployedInstance,
  type DeployedNode,
  type InstanceAddress,
  type LogicalAddress,
  printInstance,
  printLogical,
  unlistedInstance,
} from "./kernel/wire/address.ts";
export type { HandlerOf, PayloadOf, ReplyOf } from "./kernel/client/client.ts";
export { nextTurn } from "./kernel/host/inbox.ts";
export { decodePayload } from "./kernel/wire/codec/payloadDecoder.ts";
export { resetEncoder } from "./kernel/wire/codec/output.ts";
export { ByteBlock } from "./kernel/wire/codec/block.ts";
export { findNaN } from "./kernel/wire/codec/findNaN.ts";
export { classOf, kindOf } from "./kernel/wire/codec/plainData.ts";
export { printInOrder, printPayload } from "./kernel/wire/codec/printPayload.ts";
export {
  createMessage,
  type Extensions,
  Message,
  type MessageParts,
  type ReplyAddress,
} from "./kernel/wire/message.ts";
export {
  coordinationKind,
  isChannelControl,
  resumptionOf,
  deadlineHandler,
  replyHandler,
  timerHandler,
} from "./kernel/wire/reservedHandlers.ts";
export { messageOf } from "./kernel/routing/variants.ts";

export { isDate } from "./kernel/wire/codec/dates.ts";
export { locateField, memberOf, partOf } from "./kernel/routing/fieldPaths.ts";
export { NodeReference, sendPayload } from "./kernel/system/references.ts";
export { shareContainers } from "./kernel/state/walkReferences.ts";
export { GATHERED, holdsOneProcess, PREPARED_FILE, requireWholeSystem } from "./durable/storage/processFile.ts";
export { callPort, isPort } from "./async/ports.ts";
export { copyPayload } from "./kernel/wire/codec/messageCodec.ts";
export { describeResult, describeValues } from "./ahead/describeValues.ts";
export { availableCores } from "./kernel/host/availableCores.ts";
export { embedOnThreads } from "./threads/startThreads.ts";

/** Tools import the runtime only through this file, which loads all of it. `riven/runtime` is entry/index.ts. */
export { ALL_PARTS } from "./parts/allParts.ts";
export type { SchedulerOptions, TimerClock } from "./host/interfaces/asyncPart.ts";
export { certifiedId, connect } from "./tcp/process/connect.ts";
export { Clients } from "./tcp/process/clients.ts";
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
} from "./tcp/cluster/clusterFile.ts";
export { siblingDigest } from "./tcp/cluster/siblings.ts";
export { type Contract, contractOf } from "./tcp/cluster/contract.ts";
export { findConflicts, findLayoutDifference } from "./tcp/cluster/compatibility.ts";
export { resetAmbient, runningScope } from "./host/scope/hostScope.ts";
export { declaredMembership, deployMembership, type Membership, type Program } from "./system/membership.ts";
export { issuingInstances, serverInstances, targetOf } from "./system/targets.ts";
export { findAgeProblem, nextGeneration } from "./tcp/cluster/history.ts";
export { mergePayloads } from "./parts/coordination/barriers/mergePayloads.ts";
export { type DataDirectory, takeDataDirectory } from "./parts/durable/durability/dataDirectory.ts";
export { decodeRecord, encodeRecord } from "./parts/durable/durability/durableRecord.ts";
export { replayFields } from "./parts/durable/durability/durableReplay.ts";
export { listJournalEntries } from "./parts/durable/durability/readJournal.ts";
export { DurableState } from "./parts/durable/durability/durableState.ts";
export { describeProblems, inspectData, quote, readRecords } from "./parts/durable/durability/inspectData.ts";
export type { JournalEntry } from "./state/journals.ts";
export {
  APPLIED,
  BlockWriter,
  FORWARDS,
  forwardsAfter,
  type LoggedForward,
  type StoredStream,
  type StoredStreams,
  streamName,
} from "./state/loggedForwards.ts";
export { ComponentHost } from "./host/componentHost.ts";
export type { Watchdog } from "./host/hostOptions.ts";
export type { HostCounters } from "./host/counters.ts";
export type { DeadLetter, HandlerPermissions } from "./host/interfaces/step.ts";
export { NodeRuntime } from "./host/nodeRuntime.ts";
export { OutcomeUnknown } from "./system/replies.ts";
export { type InputKind, Inputs, type InputSource, type InputValues, type Named } from "./host/scope/inputs.ts";
export { OwnershipError, printKey } from "./host/ownershipError.ts";
export { createTcpRuntime, type TcpRuntime } from "./tcp/process/tcpRuntime.ts";
export { nodeShapeOf } from "./tcp/process/nodeProcess.ts";
export {
  initCluster,
  openCommand,
  openOperator,
  type ProcessStatus,
  queryCluster,
  replaceProcesses,
  requireReachable,
} from "./tcp/process/operator.ts";
export {
  findStampProblem,
  type ProcessRecord,
  readProcessRecord,
  testimonyOf,
  writeProcessRecord,
} from "./tcp/process/processDirectory.ts";
export { takeThread } from "./state/owner.ts";
export { type ProcessUsage, usageOf } from "./tcp/process/usage.ts";
export { Relay } from "./tcp/relay/relay.ts";
export { clone, printable } from "./state/plainView.ts";
export { mergeShares, shareOf } from "./wire/routing/shares.ts";
export { ownerOf } from "./wire/routing/ownerOf.ts";
export { dataOfError } from "./system/errors.ts";
export { withRoutesOf } from "./threads/selectService.ts";
export { ownerText } from "./threads/plain/keyOwners.ts";
export { partitionOf, partitionOfMessage } from "./wire/routing/partitionOf.ts";
export { ISSUE_OPERATION, roleOf, triggersOf } from "./wire/routing/roleHandlers.ts";
export type {
  ComponentRoute,
  HandlerRoute,
  KeyFunction,
  KeyValue,
  ReplicatedRoute,
  RoleRoutes,
  RoutingTable,
  MergedColumn,
  StateShare,
} from "./wire/routing/routingTable.ts";
export { digest } from "./wire/routing/tableVersion.ts";
export { createValidator, findMismatch } from "./schema/findMismatch.ts";
export { roleSchemaOf } from "./schema/roleSchema.ts";
export { isWidening } from "./parts/durable/durability/isWidening.ts";
export { printMismatch } from "./schema/printMismatch.ts";
export { FieldSlot } from "./state/changes.ts";
export type { AccessListener, CellAspect, CellStep, StateMembrane, ViewTracker, ViewTraps } from "./state/membrane.ts";
export { rawOf } from "./state/membraneViews.ts";
export { isImmutable } from "./parts/membrane/immutable.ts";
export { isEntry } from "./state/isolatedEntries.ts";
export { define } from "./state/properties.ts";
export { forwardPrivateFields, isHidden, stateKeys } from "./state/hiddenProperties.ts";
export { currentKey, type ParentLink } from "./parts/membrane/parentLinks.ts";
export { frozenMap, frozenSet } from "./wire/codec/frozenCollections.ts";
export { typedArrayTag } from "./wire/codec/typedArrays.ts";
export type { MembraneOptions } from "./host/interfaces/membranePart.ts";
export type { Parts } from "./host/interfaces/parts.ts";
export { OwnershipCheck } from "./host/ownershipCheck.ts";
export { lockDirectory } from "./parts/durable/storage/directoryLock.ts";
export {
  type ExchangeOptions,
  type ExchangeResult,
  type LogExchange,
  exchangeLogs,
} from "./parts/durable/storage/exchange.ts";
export { diskFiles, replaceFile } from "./parts/durable/storage/fileOperations.ts";
export { findLog } from "./parts/durable/storage/storedLog.ts";
export { addressOfLog, findLogs, instanceDirectory, logPath } from "./parts/durable/storage/instanceDirectory.ts";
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
  listLoggedStreams,
  listPartitions,
  readLayout,
  writeLayout,
} from "./parts/durable/storage/layout.ts";
export { HEADER_BYTES, type LogRecord, encodeLogRecords } from "./parts/durable/storage/logRecord.ts";
export { DamagedLogError, SEGMENT_HEAD, type Segment, firstKindOf, readLog } from "./parts/durable/storage/readLog.ts";
export type { Storage } from "./host/interfaces/durablePart.ts";
export { type TemporaryDirectory, temporaryDirectory } from "./parts/durable/storage/temporaryDirectory.ts";
export type { DeployedHandler, DeployedRole, Deployment } from "./system/deployment.ts";
export { type DeploymentOptions, deploy } from "./system/deploy.ts";
export {
  listMisplacedEntries,
  type OwnedEntry,
  type Owner,
  listEntries,
  ownersWithin,
  removeEntry,
} from "./system/ownership.ts";
export { entriesOf, isContainer, shareContainers } from "./state/walkReferences.ts";
export { allInvariants } from "./system/invariants.ts";
export type {
  Choose,
  ClientStyle,
  ExternalClients,
  ExternalEvent,
  Invariant,
  NodeClass,
  RewrittenSystem,
  RoleInstances,
  SystemDefinition,
  SnapshotInvariant,
} from "./system/system.ts";
export { APPLICATION_PORT, parametersOf, requireNoApplication } from "./system/applicationPort.ts";
export { defaultIds, externalClientsOf, PORT_NODE } from "./system/systemNodes.ts";
export { passiveDriver } from "./system/passiveDrivers.ts";
export { instances, system } from "./system/declareSystem.ts";
export { type ClusterAccess, type AccessOptions, openAccess } from "./tcp/transport/clusterAccess.ts";
export { directTransport } from "./wire/transport.ts";
export { type Arrival, MessageList } from "./wire/arrival.ts";
export { Credentials, identityOf, OPERATOR, TLS_FILES, uriOf } from "./tcp/transport/security.ts";
export { type Connection, listen } from "./tcp/transport/connection.ts";
export { readGreeting, RefusedError, type Endpoint } from "./tcp/transport/handshake.ts";
export { LENGTH_BYTES } from "./batches/batchFormat.ts";
export { type Numbering, numberingOf } from "./batches/numbering.ts";
export { OutgoingStream } from "./batches/outgoingStream.ts";
export { type Peer, PeerAddresses } from "./batches/peerAddresses.ts";
export { type BatchSource, ReceivedBatch } from "./batches/receivedBatch.ts";
export { TcpTransport, type TcpTransportOptions } from "./tcp/transport/tcpTransport.ts";
export type { Backlog, Receive } from "./wire/transport.ts";
export type { Log } from "./wire/log.ts";
export {
  type DeployedInstance,
  type DeployedNode,
  type InstanceAddress,
  type LogicalAddress,
  printInstance,
  printLogical,
  unlistedInstance,
} from "./wire/address.ts";
export type { HandlerOf, PayloadOf, ReplyOf } from "./client/clientTypes.ts";
export { nextTurn } from "./wire/asyncContext.ts";
export { decodePayload } from "./wire/codec/payloadDecoder.ts";
export { encodePayload } from "./wire/codec/payloadEncoder.ts";
export { resetEncoder } from "./wire/codec/output.ts";
export { ByteBlock } from "./wire/codec/block.ts";
export { findNaN } from "./wire/codec/findNaN.ts";
export { classOf, isInstance, isMap, isOfClass, kindOf } from "./wire/codec/plainData.ts";
export { printInOrder, printPayload } from "./wire/codec/printPayload.ts";
export { createMessage, type Extensions, Message, type MessageParts, type ReplyAddress } from "./wire/message.ts";
export {
  coordinationKind,
  isChannelControl,
  resumptionOf,
  deadlineHandler,
  replyHandler,
  timerHandler,
} from "./wire/reservedHandlers.ts";
export { messageOf } from "./wire/routing/variants.ts";

export { isDate } from "./wire/codec/dates.ts";
export { locateField, memberOf, partOf } from "./wire/routing/fieldPaths.ts";
export { NodeReference, sendPayload } from "./system/references.ts";
export { GATHERED, holdsOneProcess, PREPARED_FILE, requireWholeSystem } from "./parts/durable/storage/processFile.ts";
export { callPort, isPort } from "./parts/async/ports.ts";
export { copyPayload } from "./wire/codec/copyPayload.ts";
export { describeResult, describeValues } from "./ahead/describeValues.ts";
export { availableCores } from "./host/availableCores.ts";
export { embedOnThreads } from "./threads/startThreads.ts";

/** The entry file of the deterministic simulator. */
export { simulate } from "./simulation.ts";
export type { FaultOptions, SimulationOptions, Watch } from "./options.ts";
export type { BootingProcess, InterceptorContext, InterceptorFactory } from "./interceptor.ts";
export type { Alternative, Scheduler, Choices, Concern } from "./schedulers/scheduler.ts";
export { laggingScheduler } from "./schedulers/laggingScheduler.ts";
export { randomScheduler } from "./schedulers/randomScheduler.ts";
export { recordChoices, replayScheduler } from "./schedulers/replayScheduler.ts";
export { streamsOf } from "./schedulers/streams.ts";
export {
  HostCallError,
  notingPackageDraws,
  refusingPackageDraws,
  withHostTraps,
  withoutHostCalls,
} from "./host/hostCalls.ts";
export { isRunaway, monitorActivations, withWatchdog } from "./host/watchdog.ts";
export { SimulatedCluster, type Command } from "./simulatedCluster.ts";
export { NO_CHANNELS, NO_COORDINATION, NO_FAULTS, type DurableFields, type Step } from "./trace/run.ts";
export { ClusterSnapshot } from "./clusterSnapshot.ts";
export { nameOf as nameOfTimer, type PendingTimer } from "./host/simulatedClock.ts";
export { type RecordedInput, SimulatedInputs } from "./host/simulatedInputs.ts";
export { noteDeferredCall } from "./host/deferredCalls.ts";
export { changesOf, enclosing, isInFields, isContainer, withoutSinks } from "./trace/access.ts";
export type { Access, AccessKind, Cell } from "./trace/access.ts";
export type {
  Activation,
  ChannelCounts,
  Restart,
  CoordinationCounts,
  Durability,
  ExternalStep,
  FaultCounts,
  Fragment,
  LogicalMessage,
  SimulatedRun,
  StoredByInstance,
} from "./trace/run.ts";
export { codeOf, type LoadedCode } from "./loadedCode.ts";
export { permute } from "./keyOrders.ts";
export { eventOf } from "./trace/run.ts";

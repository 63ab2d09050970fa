/** The record of a simulated run. */
import {
  type DeadLetter,
  type DeployedInstance,
  type DeployedNode,
  type Deployment,
  type ExternalEvent,
  type JournalEntry,
  type Message,
  type OwnershipError,
  type ReplyAddress,
  decodePayload,
} from "../../../runtime/index.ts";
import type { Access } from "./access.ts";
import type { PendingTimer } from "../host/simulatedClock.ts";
import type { RecordedInput } from "../host/simulatedInputs.ts";

/** A message between logical nodes. It exists once it is released, and not while it waits for a sync. */
export interface LogicalMessage {
  /** Ids increase in the order of sending. */
  readonly id: number;
  readonly from: DeployedNode;
  readonly to: DeployedNode;
  readonly handler: string;
  /** For a fragmented message, this becomes the receiver's merged payload on arrival. */
  payload: Uint8Array;
  /** Present on a request and on its reply. */
  readonly ask?: ReplyAddress | undefined;
  /** The sending activation, or undefined if an external node sent the message. */
  readonly sender: Activation | undefined;
  /** The sending instance. */
  readonly origin: DeployedInstance;
  /** The front through which the message has passed. */
  via?: DeployedInstance;
  /** The step in which it was parked, if it then ran without its entry. */
  parkedInVainAt?: number;
  /** The step in which the message was released. */
  readonly sentAt: number;
}

/** The event that started an activation. */
export type Cause =
  | { readonly kind: "message"; readonly message: LogicalMessage }
  /**
   * `atQuiescence` is true if no message was in flight and only timers were enabled. `timer` identifies a one-shot
   * timer.
   */
  | { readonly kind: "timer"; readonly atQuiescence: boolean; readonly timer?: PendingTimer }
  | { readonly kind: "start" }
  /** The node restarted with its durable state. */
  | { readonly kind: "recover" };

/**
 * One execution of an original handler on one message, timer, start or recovery. A rewrite may run it as several
 * fragments. A recovery handler has a fragment on every partition.
 */
export interface Activation {
  /** The id of the consumed message. Other activations take their ids from the same sequence. */
  readonly id: number;
  /** At the end of the run, this becomes the partition's entry in {@link SimulatedRun.shards}, if it has one. */
  node: DeployedNode;
  /** The node's incarnation when the activation began. */
  readonly incarnation: number;
  readonly handler: string;
  readonly cause: Cause;
  /** In real-time order. */
  readonly fragments: Fragment[];
  /** Fragments that a crash has undone, so that they have no observable effect. */
  readonly undone: Fragment[];
  /** Fragments that a crash has undone, and that the same instance ran again after its restart. */
  readonly redone: Fragment[];
  /** The number of lost forwards, each of which leaves a fragment missing. */
  lostForwards: number;
  /** True if a crash discarded one of its forwards on a reliable channel, or undid some of its fragments. */
  isInterrupted: boolean;
  /** The destinations of the forwards that a crash discarded. */
  readonly missed: DeployedInstance[];
}

/** An uninterrupted piece of an activation, on one instance. */
export interface Fragment {
  readonly instance: DeployedInstance;
  /** The node's incarnation when the fragment ran. */
  readonly incarnation: number;
  /** The handler that ran, which is the activation's handler or an internal one. */
  readonly handler: string;
  /** The step in which the fragment ran. */
  readonly at: number;
  readonly accesses: readonly Access[];
  /** The messages to other nodes that were released. Forwards appear as further fragments instead. */
  readonly sent: LogicalMessage[];
  /** The clock readings and the draws, in order. */
  readonly inputs: readonly RecordedInput[];
  readonly failure: Failure | undefined;
  readonly durability: Durability;
  /** Present if the fragment has ended an attempt of its handler without effect, or has decided a round. */
  readonly outcome?: "abandoned" | "decided" | undefined;
  /** The number of the round that the fragment has decided. It orders the loans that run in one step. */
  readonly round?: number | undefined;
  /** The order in which the fragment of a round found its partition's keys, if the original may permute them. */
  readonly orders?: KeyOrders | undefined;
  /** Whether the fragment has taken a result from a front. Absent unless it has called a function that one computes. */
  readonly wasPredicted?: boolean | undefined;
}

/** The keys of some Maps and Sets, by field. */
export type KeyOrders = ReadonlyMap<string, readonly unknown[]>;

/** The first error that no code of a step handled. */
export interface Failure {
  readonly error: unknown;
  /**
   * True for a fault, and false for an exception. After a fault, the step has no writes, and no message but a
   * rejection.
   */
  readonly isRolledBack: boolean;
  /** The request that was rejected with the error. Another handler or a timer may have woken it. */
  readonly request?: string;
  /** The stage that the error has ended. Its caller has gone on. */
  readonly stage?: string;
}

/** The fate of the durable state that a fragment accessed, and of its messages. */
export interface Durability {
  /**
   * The log position that must survive for the fragment to be durable, or undefined if it accessed no durable state.
   */
  readonly position: number | undefined;
  readonly wroteRecord: boolean;
  /** True if that record holds forwards, which their receivers run again if a crash loses their effects. */
  readonly logsForwards: boolean;
  /** The entries that the fragment appended to journals. */
  readonly appended: readonly JournalEntry[];
  /** The step in which the log became stable up to `position`, if it did. */
  stableAt: number | undefined;
  /** True if the process crashed before the log was stable up to `position`. */
  lost: boolean;
  /** True if the crash left no effect of the fragment, as if it had never run. */
  undone: boolean;
  /** The number of messages and forwards not yet released. After a crash, they never are. */
  held: number;
  /** True if any of the fragment's messages or forwards was released. */
  hasSent: boolean;
}

/** An external node's sending or receipt of a message. */
export interface ExternalStep {
  readonly event: ExternalEvent;
  readonly message: LogicalMessage;
  /** The step in which the event occurred. */
  readonly at: number;
}

/** A logical node lost its volatile state and recovered from stable storage. */
export interface Restart {
  readonly node: DeployedNode;
  /** Present if only this partition has restarted. `node` is then its entry in {@link SimulatedRun.shards}. */
  readonly partition?: DeployedInstance;
  /** The incarnation that ended. */
  readonly ended: number;
  /** The step in which the node restarted. */
  readonly at: number;
}

/** The numbers of client operations in a run, over all clients. */
export interface OperationCounts {
  readonly issued: number;
  readonly completed: number;
}

/** The numbers of faults that occurred in a run. */
export type FaultCounts = Readonly<typeof NO_FAULTS>;

export const NO_FAULTS = {
  /** Processes that crashed. */
  crashes: 0,
  /** Logical nodes that restarted from their durable state. */
  restarts: 0,
  /** Processes that were replaced while the rest of their node kept running. */
  replacements: 0,
  /** Messages and forwards that did not arrive. */
  losses: 0,
  /** Crashes that left a partial record on disk. */
  tornWrites: 0,
  /** Syncs that a slow disk delayed. */
  slowSyncs: 0,
  /** Network partitions that isolated nodes or instances. */
  networkPartitions: 0,
  /** Periods in which a node or an instance failed to send or receive. */
  omissions: 0,
};

/** Counts of the traffic on the channels inside nodes. */
export type ChannelCounts = Readonly<typeof NO_CHANNELS>;

export const NO_CHANNELS = {
  /** Forwards, by the delivery guarantee of their channel. */
  once: 0,
  ordered: 0,
  acknowledged: 0,
  /** Forwards that waited for the end of a barrier. */
  stalled: 0,
  /** Messages that waited until forwards were acknowledged. */
  held: 0,
  /** Messages that waited for state from another component. */
  parked: 0,
  /** Calls of the functions that a front computes, by whether it had supplied the result. */
  predicted: 0,
  unpredicted: 0,
};

/** The durable state of one instance. */
export interface StoredByInstance {
  readonly instance: DeployedInstance;
  readonly fields: DurableFields;
}

/** Counts of the work of coordinators and their partitions. */
export type CoordinationCounts = Readonly<typeof NO_COORDINATION>;

export const NO_COORDINATION = {
  /** Rounds begun, one for each activation that reached a coordinator. */
  begun: 0,
  /** Rounds decided. */
  decided: 0,
  /** Rounds that began while an earlier round of the same component was undecided. */
  overlapping: 0,
  /** Commits that were repeated after a restart. */
  repeated: 0,
  /** Messages that a stopped partition deferred. */
  stopped: 0,
  /** Messages that were merged from fragments. */
  merged: 0,
};

/** Work that a package has scheduled, and that the simulator does not run. */
export interface DeferredCall {
  readonly role: string;
  readonly handler: string;
  /** For example `setTimeout()`. */
  readonly call: string;
  /** The fields that the activation has accessed. Undefined for a constructor. */
  readonly fields: readonly string[] | undefined;
}

/** The result of `simulate`: everything that happened in the run, and its final state. */
export interface SimulatedRun {
  readonly deployment: Deployment;
  readonly hasOrderedLinks: boolean;
  /** True if no event is enabled. Otherwise the run was truncated, and the absence of an event proves nothing. */
  readonly isQuiescent: boolean;
  readonly steps: number;
  /** In the order in which their first fragments ran. */
  readonly activations: readonly Activation[];
  /** The messages that are still parked or deferred at the end, as activations without fragments. */
  readonly parked: readonly Activation[];
  /** The partitions that are still stopped at the end, waiting for their coordinator. */
  readonly stopped: readonly DeployedInstance[];
  /** In real-time order. */
  readonly external: readonly ExternalStep[];
  /** The timers and start handlers of drivers that have run, as `Role.handler`. */
  readonly firedAtDrivers: ReadonlySet<string>;
  /** In real-time order. */
  readonly restarts: readonly Restart[];
  /**
   * Once a partition has lost its state alone, each partition of its role counts as a node with its own incarnations.
   * That node has the address of the whole one.
   */
  readonly shards: ReadonlyMap<DeployedInstance, DeployedNode>;
  readonly operations: OperationCounts;
  readonly faults: FaultCounts;
  /** The number of messages between components of one node. */
  readonly forwards: number;
  readonly channels: ChannelCounts;
  readonly coordination: CoordinationCounts;
  /** The one-shot timers that are pending at the end, by node. */
  readonly pendingTimers: ReadonlyMap<DeployedNode, readonly PendingTimer[]>;
  /** The final durable state of each instance that has any, by node. */
  readonly durable: ReadonlyMap<DeployedNode, readonly StoredByInstance[]>;
  /** One sentence for each message whose payload or sender failed input validation. */
  readonly rejections: readonly string[];
  /**
   * Present if the run ended early, because a handler touched state that its instance or its routing key does not own.
   */
  readonly violation?: OwnershipError | undefined;
  readonly deferred: readonly DeferredCall[];
  /** Failures outside the handlers of roles, such as unhandled messages and drivers that threw. */
  readonly problems: readonly string[];
  /** A digest of the fragments, the external events and the restarts, with their steps and payloads. */
  readonly hash: string;
}

/** The effects of one step. */
export interface Step extends Pick<
  Fragment,
  "accesses" | "inputs" | "failure" | "outcome" | "orders" | "wasPredicted"
> {
  /** The messages released immediately. `SimulatedCluster.sync` and `offer` release the others. */
  readonly sent: readonly Message[];
  /** The number of messages not yet released. */
  readonly held: number;
  readonly deadLetters: readonly DeadLetter[];
  /** The handler's return value. */
  readonly returned: unknown;
  /**
   * The log position that must survive for the step to be durable: the end of the latest record of any durable field
   * that it read or wrote. It is undefined if the step accessed no durable state.
   */
  readonly position: number | undefined;
  /** True if the step logged changes to durable fields or journal entries. */
  readonly wroteRecord: boolean;
  /** The logged forwards among its messages, whether or not they have been released. */
  readonly logged: readonly Message[];
  readonly appended: readonly JournalEntry[];
}

/** The values of an instance's durable fields as plain data, by field name. */
export type DurableFields = ReadonlyMap<string, unknown>;

/** Describes a message as its external sender or receiver observes it. */
export function eventOf(
  kind: ExternalEvent["kind"],
  { from, to, handler, payload, ask }: LogicalMessage,
): ExternalEvent {
  const ends = kind === "sent" ? { node: from, other: to } : { node: to, other: from };
  return { kind, ...ends, message: handler, payload: decodePayload(payload), ...(ask && { request: ask.id }) };
}

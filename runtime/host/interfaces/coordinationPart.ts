/**
 * The interface to the optional part that implements stateful channels, parking, sealing, barriers and fronts.
 *
 * A protocol needs it when its plan makes components cooperate. Moving `this.log.push(m)` to another process needs an
 * ordered channel, and `@On() p1a(m) { this.ballot = m.ballot; }` beside a partitioned log needs a barrier. The host
 * has only these types.
 */
import type { Bound } from "../../wire/routing/routingTable.ts";
import type { SealedColumns } from "../../system/coordinationLayout.ts";
import type { DeployedRole } from "../../system/deployment.ts";
import type { DeployedInstance } from "../../wire/address.ts";
import type { Message, Emit } from "../../wire/message.ts";
import type { FencesOptions, SenderFences } from "../../system/senderFences.ts";
import type { CoordinationContext, HostCoordination, Participant } from "./participant.ts";
import type { CallPure } from "../../../decorators/ambient.ts";

export interface CoordinationPart {
  /**
   * Returns undefined unless the instance is a coordinator, a coordinated partition, the receiver of a broadcast, or
   * an end of logged forwards.
   *
   * @param component The index of the instance's component within the role.
   */
  createParticipant(context: CoordinationContext, component: number): Participant | undefined;
  openChannels(options: ChannelsOptions, participant: Participant | undefined): Channels;
  coordinateProcess<Host extends CoordinatedHost, Burst>(
    process: CoordinatedProcess<Host, Burst>,
  ): ProcessCoordination<Host, Burst>;
  createFront(role: DeployedRole): Front;
  createPrecomputed(role: DeployedRole, counters: AheadCounters): Precomputed;
}

/** The fences of a process whose instances may also receive some. */
export interface Fences extends SenderFences {
  /** Takes a fence in place of its delivery to a host. */
  answer(receiver: DeployedInstance, coordination: HostCoordination | undefined, fence: Message): void;
}

/** Stands between the inbox of a process and those of its hosts that have channels. */
export interface ProcessCoordination<Host, Burst> {
  /** Undefined if the system has no coordinator. */
  readonly fences: Fences | undefined;
  /** The time that the partitions have spent waiting for their coordinators. */
  readonly frozenMilliseconds: number;
  start(): void;
  /** Delivers or holds a message, within a turn of its host. */
  accept(host: Host, message: Message, burst: Burst | undefined): void;
  /** Tests whether a periodic timer must skip its tick. */
  isBlocked(host: Host): boolean;
  /** Must be called at the end of every turn. */
  retryDeferred(): void;
  /**
   * Completes the decided barrier rounds on all partitions and starts no new ones. Call it before any process of the
   * run stops. Rounds that take too long are completed at the next start.
   */
  settle(): Promise<void>;
  stop(): void;
}

export interface CoordinatedHost {
  readonly instance: DeployedInstance;
  readonly channels: Channels | undefined;
  readonly coordination: Participant | undefined;
  readonly counters: ChannelCounters;
  readonly turns: { within<T>(work: () => T): T };
}

export interface CoordinatedProcess<Host, Burst> extends Omit<FencesOptions, "onDrop"> {
  readonly hosts: readonly Host[];
  readonly hasFences: boolean;
  readonly logProblem: (line: string) => void;
  readonly isSuspended: () => boolean;
  /** Adds messages to the inbox. */
  readonly receive: (messages: readonly Message[]) => void;
  readonly beginTurn: (host: Host) => void;
  readonly deliver: (host: Host, message: Message, burst: Burst | undefined) => void;
  /** Runs the start handlers and timers that a barrier has deferred. */
  readonly resume: (host: Host) => void;
}

/** Records the pure calls of the component that computes ahead. */
export interface Front {
  readonly callPure: CallPure;
  /** Runs `predict` on a copy of a payload, and returns the forward, which holds the payload and the results. */
  pack(payload: Uint8Array, predict: (copy: unknown) => void): Uint8Array;
}

/** Answers the pure calls of a component behind a front. */
export interface Precomputed {
  /** Serves the code that no message of the front has started, and only counts its calls. */
  readonly callPure: CallPure;
  /** Returns the payload of the message in a forward, and the function that answers calls from its results. */
  unpack(forward: Uint8Array): { readonly payload: Uint8Array; readonly callPure: CallPure };
}

/** The calls of the functions that a front computes, by whether it has supplied the result. */
export interface AheadCounters {
  predicted: number;
  unpredicted: number;
}

/** The ends of one instance's stateful channels, and the messages that wait there. */
export interface Channels {
  /** The weight, in bytes, of the unacknowledged forwards, the held output, and the parked or stopped messages. */
  readonly backlog: number;
  /** True if a large backlog waits for a failed sibling. The instance then sheds messages, and fires no timers. */
  readonly isFull: boolean;
  /** The parked messages, in arrival order. */
  readonly parked: readonly Message[];
  /** The messages queued at a barrier, in arrival order. */
  readonly stopped: readonly Message[];
  /** The fragments of incomplete messages. */
  readonly fragments: readonly Message[];
  /**
   * Accepts an arrival and returns the message to deliver now. The result is undefined if the channel
   * itself takes the arrival, or it is an incomplete fragment, parked, queued at a barrier or shed.
   *
   * Messages are delivered as the original objects or as their `keep` copies. Only a merged message is new, and its `fragmentsOf`
   * lists the originals.
   */
  accept(message: Message): Message | undefined;
  /**
   * Returns the messages unblocked by a new entry, a watermark or the end of a barrier. Call it after every delivery,
   * and deliver the results immediately, in order.
   */
  takeWoken(): readonly Message[];
  /** Counts one second. Returns a rejection for each reply whose fragments have waited too long. */
  tick(): readonly Message[];
  /** Tests whether a forward with this bound would have no effect at its receiver. */
  isCovered(destination: DeployedInstance, handler: string, bound: Bound): boolean;
  /**
   * Follows the delivery of a message, unless the instance has stopped. It counts a forward as applied, and unparks the
   * messages whose entries the activation has created, even if it then threw.
   */
  noteHandled(message: Message): void;
  /** Returns the acknowledgements and the other reports that end the batch of a turn. */
  takeReports(): readonly Message[];
  /** Sends or holds the batch of a turn whose records are on stable storage. */
  readonly pass: Emit;
}

/** Message counts since the host was created. */
export interface ChannelCounters {
  /** The number of fragments received. */
  fragments: number;
  /**
   * The number of fragments dropped because their message stayed incomplete or could not be merged: an omission
   * failure.
   */
  fragmentsDropped: number;
  /** Outgoing messages held until forwards were applied. */
  held: number;
  /** Messages parked until an entry existed. */
  parked: number;
  /** Parked messages that ran without their entry. */
  parkedInVain: number;
  /** Messages dropped because too many others waited for a failed process. */
  shed: number;
  /** Messages queued while their partition was stopped at a barrier. */
  stopped: number;
}

export interface ChannelsOptions {
  readonly instance: DeployedInstance;
  readonly role: DeployedRole;
  /** The columns of the replies that arrive in fragments. */
  readonly replies?: SealedColumns | undefined;
  readonly counters: ChannelCounters;
  readonly emit: Emit;
  /** Reads a field without recording the access. */
  readonly peek: (field: string) => unknown;
  /** Receives a log line for each stall and each dropped message, and that message. */
  readonly onDrop: (line: string, lost?: Message) => void;
  /** Copies a message that will be retained. By default the message itself is retained. */
  readonly keep?: ((message: Message) => Message) | undefined;
}

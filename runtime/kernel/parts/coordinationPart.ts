/**
 * The interface to the optional part that implements stateful channels, parking, sealing, barriers and fronts.
 *
 * A protocol needs it when its plan makes components cooperate. Moving `this.log.push(m)` to another process needs an
 * ordered channel, and `@On() p1a(m) { this.ballot = m.ballot; }` beside a partitioned log needs a barrier. The kernel
 * has only these types.
 */
import type { InternalChannel } from "../routing/routingTable.ts";
import type { SealedColumns } from "../system/coordinationLayout.ts";
import type { DeployedRole, Deployment } from "../system/deployment.ts";
import type { DeployedInstance } from "../wire/address.ts";
import type { Incoming, Outgoing, Emit } from "../wire/message.ts";
import type { Acknowledgement } from "../wire/stamp.ts";
import type { Delivery, Log, Transport } from "../wire/transport.ts";
import type { CoordinationContext, HostCoordination, Participant } from "./participant.ts";
import type { ActivationLog } from "./durablePart.ts";
import type { PendingSend, Stage } from "./step.ts";
import type { CallPure } from "../../../decorators/ambient.ts";

export interface CoordinationPart {
  /**
   * Returns undefined unless the instance is a coordinator, a coordinated partition, or the receiver of a broadcast.
   *
   * @param component The index of the instance's component within the role.
   */
  createParticipant(context: CoordinationContext, component: number): Participant | undefined;
  openChannels(options: ChannelsOptions, participant: Participant | undefined): Channels;
  /** Returns undefined if the system has no coordinator. */
  createFences(options: FencesOptions): Fences | undefined;
  createFront(role: DeployedRole): Front;
  createPrecomputed(role: DeployedRole, counters: AheadCounters): Precomputed;
}

/** Keeps the order of the messages that the instances of one process send to a node with a coordinator. */
export interface Fences {
  /** The weight, in bytes, of the messages that wait for a receiver which makes progress. */
  readonly held: number;
  /** Returns true if a message may leave, which it must do before the next call. Otherwise {@link flush} sends it. */
  pass(sender: DeployedInstance, message: Outgoing): boolean;
  /** Removes a message that still waits. Returns false if it does not. */
  withdraw(message: Outgoing): boolean;
  /** Removes and returns all messages that wait. */
  withdrawAll(): readonly Outgoing[];
  /** Must see every arrival. Returns true for a returning fence, which no host handles. */
  receive(delivery: Delivery): boolean;
  /** Takes a fence in place of its delivery to a host. */
  answer(receiver: DeployedInstance, coordination: HostCoordination | undefined, fence: Incoming): void;
  /** Must be called when the link to these instances is reset, before anything is sent on the next one. */
  forget(instances: readonly DeployedInstance[]): void;
  /** Must be called at the end of every turn, before the transport flushes. */
  flush(): void;
  stop(): void;
}

export interface FencesOptions {
  readonly deployment: Deployment;
  readonly transport: Pick<Transport, "send" | "isDisconnected" | "wouldHold">;
  /** Schedules a turn. */
  readonly wake: () => void;
  readonly log: Log;
  readonly onDrop: (sender: DeployedInstance, message: Outgoing, reason: string) => void;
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
  /** The number of messages held until forwards are applied. */
  readonly held: number;
  readonly unacknowledged: number;
  /** The weight, in bytes, of the unacknowledged forwards, the held output, and the parked or stopped messages. */
  readonly backlog: number;
  /** True if a large backlog waits for a failed sibling. The instance then sheds messages, and fires no timers. */
  readonly isFull: boolean;
  /** The number of forwards that wait for an earlier one. */
  readonly stashed: number;
  /** The parked messages, in arrival order. */
  readonly parked: readonly Incoming[];
  /** The messages queued at a barrier, in arrival order. */
  readonly stopped: readonly Incoming[];
  /** The fragments of incomplete messages. */
  readonly fragments: readonly Incoming[];
  /**
   * Accepts an arrival and returns the messages to deliver now, in order. The result is empty if the arrival is out of
   * order, a duplicate, an incomplete fragment, parked, queued at a barrier or shed. It has several elements if the
   * arrival fills a gap.
   *
   * The results are the original objects or their `keep` copies. Only a merged message is new, and its `fragmentsOf`
   * lists the originals.
   */
  accept(message: Incoming): readonly Incoming[];
  /**
   * Returns the messages unblocked by a new entry, a watermark or the end of a barrier. Call it after every delivery
   * and watermark, and deliver the results immediately, in order.
   */
  takeWoken(): readonly Incoming[];
  /** Returns the acknowledgements that are due. Call it once per mailbox turn. */
  takeAcknowledgements(): readonly Acknowledgement[];
  /** @throws Error when the receiver acknowledges a forward that was never sent. */
  acknowledge(acknowledgement: Acknowledgement): void;
  /** Returns the sent but unacknowledged forwards. */
  inFlight(): readonly Outgoing[];
  /** Returns the streams that made no progress since the last call. Call it once per second. */
  takeOverdue(): readonly Overdue[];
  /** Drops the fragments that have waited too long, and returns a rejection for each reply. Call it once per second. */
  takeLostReplies(): readonly Incoming[];
  /**
   * Gives the forwards of a committed activation their sequence numbers, and retains them. Returns all messages but the
   * suppressed forwards, in their order.
   */
  number(sends: readonly PendingSend[], activation: number): readonly Outgoing[];
  /** Sends or holds the messages of an activation whose records are on stable storage. */
  readonly pass: Emit;
  /**
   * Returns the stage that acknowledges each forward once `next` has applied it, and unparks the messages whose entries
   * an activation has created, even if it then threw.
   *
   * @param log Absent if the instance has no durable state.
   */
  standBefore(next: Stage, log: Pick<ActivationLog, "fence" | "whenStable"> | undefined): Stage;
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
  /** Called when acknowledgements are due. The caller should schedule `takeAcknowledgements`. */
  readonly onDue: () => void;
  /** Receives a log line for each dropped message, and the message unless its sender will repeat it. */
  readonly onDrop: (line: string, lost?: Incoming) => void;
  /** Copies a message that will be retained. By default the message itself is retained. */
  readonly keep?: ((message: Incoming) => Incoming) | undefined;
}

/** A stream that made no progress during a retransmission interval. */
export interface Overdue {
  readonly channel: InternalChannel;
  readonly receiver: number;
  /** The number of consecutive intervals without progress. */
  readonly times: number;
  /** The forwards to retransmit, oldest first. */
  readonly messages: readonly Outgoing[];
}

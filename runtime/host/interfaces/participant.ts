/**
 * The interface between a host and the coordination logic of a coordinator or a coordinated partition.
 *
 * An acceptor that is partitioned by slot needs it for `@On() p1a(m) { this.ballot = m.ballot; }`, because every
 * partition reads `ballot`. A coordinator stops all partitions, runs `p1a` on each, and lets them go on. The host has
 * only these types.
 */
import type { DeployedRole } from "../../system/deployment.ts";
import type { Method } from "../../system/componentObject.ts";
import type { Cause } from "../../wire/cause.ts";
import type { Message, ReplyAddress, MessageParts } from "../../wire/message.ts";
import type { LoanViews } from "./membranePart.ts";
import type { RecordState, RuntimeState } from "../../state/runtimeState.ts";
import type { DeployedInstance, DeployedNode, LogicalAddress } from "../../wire/address.ts";
import type { NodeReference } from "../../system/references.ts";
import type { LoanSteps, StepOutcome } from "./step.ts";
import type { InstanceEvent } from "./instanceEvent.ts";
import type { ComponentRoute } from "../../wire/routing/routingTable.ts";

/** The services that a host provides to its {@link Participant}. */
export interface CoordinationContext {
  readonly instance: DeployedInstance;
  readonly role: DeployedRole;
  readonly shares: ComponentRoute["state"];
  /** Returns the value of a field, between two activations. */
  readonly peek: (field: string) => unknown;
  /** Returns the node incarnation, on which siblings agree only after their hosts have recovered. */
  readonly incarnation: () => number;
  /** Returns undefined for an address outside the system. */
  readonly find: (address: LogicalAddress) => DeployedNode | undefined;
  readonly refer: (address: LogicalAddress) => NodeReference | undefined;
  /** The messages of the open turn, of which the latest activation has `sent` the last. */
  readonly outbox: { readonly batch: readonly Message[]; readonly sent: number };
  /** Sends a forward from the running activation, by default on an ordered channel. */
  readonly forward: (message: MessageParts) => void;
  /** Runs `method` as an activation. */
  readonly run: (handler: string, method: Method) => void;
  /** Runs a handler of the protocol as an activation, and discards its messages. */
  readonly runSilently: (handler: string, from: LogicalAddress, payload: Uint8Array) => void;
  /** Says that the record of the running activation holds the changes of a loan, which may exceed the usual limit. */
  readonly logsLoan: () => void;
  /** Lists the recovery handlers that the instance runs in this incarnation. */
  readonly recoveries: () => readonly string[];
  /** Runs the reactions of the running activation, and discards the timers and the deadlines that it has set. */
  readonly dropTimers: () => void;
  readonly onDecided: () => void;
  readonly crash: (error: Error) => void;
  /** Stops the process, because its log does not belong with that of a sibling. */
  readonly onDisagreement: (problem: string) => void;
  /** Returns the running activation's reading of `Date.now()`. */
  readonly readClock: () => number;
  /** Sets that reading. */
  readonly setClock: (reading: number) => void;
}

/** A message, or the firing of a periodic timer, whose handler borrows. */
export interface LoanInput {
  readonly handler: string;
  readonly from: DeployedNode;
  readonly payload: Uint8Array;
  readonly ask?: ReplyAddress | undefined;
  readonly cause?: Cause | undefined;
}

/** The types of the partitions' durable fields. A partition cannot refuse a decision, so the coordinator checks it. */
export interface LenderStorage {
  /** See `RoleSchema.durablePrimitives`. */
  readonly primitives: readonly string[];
  /** @throws TypeError when the log of a partition could not store the value. */
  readonly requireStorable: (value: unknown) => void;
}

/** A coordinator's own object of the coordinated component. */
export interface BorrowingHost {
  readonly object: object;
  /** Undefined if the component has no durable state. */
  readonly storage: LenderStorage | undefined;
  createViews(): LoanViews;
  /** Runs a handler on that object, as an activation. */
  run(input: LoanInput, steps: LoanSteps): void;
}

/**
 * The coordination state that a host exposes to its driver, which is the node runtime or the simulator. The driver
 * must:
 *
 * 1. Call {@link HostCoordination.repeat} for each of a coordinator's `repeats`. Each call is an activation that
 *    retransmits the commit of an earlier incarnation's round, and belongs to the protocol's activation of that round.
 * 2. Run the start handlers once {@link HostCoordination.isStopped} is false. Durable partitions start frozen. Their
 *    coordinator releases them from the runtime's start handler `#release …`, which belongs to no activation of the
 *    protocol. Timers do not fire on a frozen host: a periodic timer may skip a tick, and a one-shot timer fires later.
 * 3. Pass each arrival through `channels.accept`, and the result to `deliver`. After each delivery, deliver the result
 *    of `channels.takeWoken` before any other message. A frozen host queues its other arrivals in `channels.stopped`.
 *
 * Prepare, vote and commit are internal forwards of the activation whose message or timer reached the coordinator. Each
 * carries its `round`.
 */
export interface HostCoordination {
  /** The partitions whose votes a coordinator needs. */
  readonly voters?: readonly DeployedInstance[];
  /** True while the partition is frozen, and handles only its coordinator's messages. */
  readonly isStopped: boolean;
  /** The rounds of earlier incarnations that a coordinator must retransmit, in order. */
  readonly repeats?: readonly number[];
  /** Retransmits one of {@link repeats} in a separate activation. */
  repeat?(round: number): void;
  /** The number of rounds that a coordinator has decided, beginning with the commits of earlier incarnations. */
  readonly decided?: number;
  /**
   * The number of commits of all incarnations of a coordinator. An activation that increments it has sent the commit of
   * that number, and has logged it if the component is durable.
   */
  readonly committed?: number;
  /**
   * The round, counted as in {@link begun}, that had to wait and can now take a step. At the receiver of logged forwards,
   * the number of the repeated one that runs next.
   */
  readonly due?: number | undefined;
  /** Takes that step, which belongs to the protocol's activation of that round or forward. */
  advance?(): void;
  /** The number of rounds that a coordinator has begun, including the decided ones. */
  readonly begun?: number;
  /** Returns what a partition tells a sender with each fence. It must be called between activations. */
  marksFor?(sender: LogicalAddress): readonly ConfirmedLevel[];
}

/** A partition's word that the messages of a handler do not escalate up to a level, until it restarts. */
export interface ConfirmedLevel {
  readonly handler: string;
  /** See `LevelRoute.by`. */
  readonly by: string;
  readonly level: number;
}

export interface Participant extends HostCoordination {
  /** The handlers that the runtime implements. */
  readonly methods?: ReadonlyMap<string, Method>;
  /** Start handlers that run before those of the protocol. */
  readonly startHandlers?: readonly string[];
  /** The runtime's entries in the log. Empty for a component without durable state. */
  readonly own?: readonly RuntimeState[];
  /** The entry that is stored once for each record. */
  readonly ofRecords?: RecordState;
  /** True if a restart would repeat an activation that has caused a fault, so that the instance must be able to undo it. */
  readonly undoesFaults?: boolean;
  /** True if `begin` and `end` may enclose a whole burst of the protocol's messages. */
  readonly allowsBursts?: boolean;
  /** True when protocol messages are relayed without being decoded. */
  readonly passesOn?: boolean;

  /** Is called on a coordinator before it recovers, if a handler borrows. */
  attach?(host: BorrowingHost): void;
  /** Resumes from the recovered values in {@link own}. */
  recover?(): void;
  /** Returns the reason why this instance must not handle a message, if there is one. */
  refusalOf?(message: Message): string | undefined;
  /** Adapts the event of a message to its round or broadcast, before it runs. */
  begin?(message: Message, event: InstanceEvent): void;
  /** Follows the step of a message, unless the instance has stopped. */
  end?(message: Message, outcome: StepOutcome): void;
  /**
   * Drops all further inputs, and calls `done` once every partition has applied and stored every decision. Without
   * durable state, it calls `done` immediately.
   */
  settle(done: () => void): void;
  /** Is called when the receiver of a forward has applied it, and its writes are on stable storage. */
  acknowledged?(forward: Message): void;
}

/**
 * The input and the output of one step of an instance. As in etcd's raft, an event gives one value, which lists what to
 * store, send and schedule. For this handler, the event is the message `put`, and the effects are a log record with the
 * new entry, a change of the timer `flush`, and the message `stored`:
 *
 * ```ts
 * @On() put(m: Put, from: Ref<Client>) {
 *   this.entries.set(m.key, m.value); // durable
 *   this.timers.flush.set(10);
 *   from.stored({ key: m.key });
 * }
 * ```
 *
 * This file decides nothing. Its other types serve a role that is partitioned by `m.key`:
 *
 * - `put` may touch only the entries of its own partition: see {@link HandlerPermissions}.
 * - `@On() clear(m, from) { this.epoch++; from.cleared({}); }` runs on every partition, in a *round*, if all of them read
 *   `epoch`. Only one may send `cleared`: see {@link SendPolicy}.
 * - `@On() move(m) { this.entries.set(m.to, this.entries.get(m.from)); }` needs two partitions. If the plan lets it
 *   *borrow*, a coordinator runs it on copies of both entries, which are a *loan*: see {@link LoanSteps}.
 */
import type { Bound, InternalChannel, KeyFunction } from "../routing/routingTable.ts";
import type { DrawTest } from "../scope/drawnKeys.ts";
import type { Method } from "../system/componentObject.ts";
import type { NodeReference } from "../system/references.ts";
import type { Request } from "../system/replies.ts";
import type { DeployedInstance, LogicalAddress } from "../wire/address.ts";
import type { Cause } from "../wire/cause.ts";
import type { Fragment } from "../wire/fragment.ts";
import type { Incoming, Outgoing } from "../wire/message.ts";
import type { Stamp } from "../wire/stamp.ts";
import type { TimerChange } from "./asyncPart.ts";
import type { LogWrite } from "./durablePart.ts";

/** The entry point of an activation: a handler, a coordination method, or an event that resumes a continuation. */
export interface EntryPoint {
  /** The name in the routing table. A plan that routes `{ op: "get" }` and `{ op: "put" }` apart gives them two. */
  readonly name: string;
  /** The name of the author's method. */
  readonly message: string;
  readonly decode: (payload: Uint8Array) => unknown;
  /** Undefined when ownership is not checked. */
  readonly scope: HandlerPermissions | undefined;
  /** Tests whether a random id that the handler has drawn belongs to this partition. */
  readonly drawTest?: DrawTest | undefined;
  /** True for the handler of a one-shot timer. */
  readonly isOneShot?: boolean;
  /** Present when a coordinator runs a borrowing handler. */
  readonly loan?: LoanSteps;
}

/** What the activations of one handler may do beyond the component's ordinary rules. */
export interface HandlerPermissions {
  readonly handler: string;
  /** Computes the routing key of a message, if that is the only key which the handler uses. */
  readonly key: KeyFunction | undefined;
  /** False for a timer or a start handler. */
  readonly isMessage: boolean;
  /** True if every partition runs the handler, which may then write the fields that all of them hold. */
  readonly isReplicated: boolean;
  /** The partitioned fields over whose local entries it may loop. */
  readonly iterates: readonly string[];
  /** The fields in which it may access any key. */
  readonly unchecked: readonly string[];
  /** The fields in which another partition's key is no violation. The message then runs again, and borrows. */
  readonly escalatesAt: readonly string[];
}

/** The steps around a borrowing handler. An error in one is a fault of its activation. */
export interface LoanSteps {
  prepare(): void;
  /** True if the activation must end without any effect, not even a rejection. */
  isAbandoned(): boolean;
  /** @param isSuspended True if the handler has left a continuation or a timer. */
  conclude(isSuspended: boolean): void;
}

/** Something that starts an activation: a message, a timer, the start of the node, or a step of a round. */
export interface InstanceEvent {
  readonly entry: EntryPoint;
  readonly method: Method;
  readonly from?: NodeReference | undefined;
  /** An encoded payload if there is a sender, otherwise the method's argument. */
  readonly argument?: Uint8Array | number | string | undefined;
  /** Present if the sender waits for a reply. */
  readonly request?: Request | undefined;
  /** Present if every partition runs the event. Otherwise this instance sends each of its messages whole. */
  readonly sendPolicy?: SendPolicy | undefined;
  readonly cause?: Cause | undefined;
}

/** Divides the messages of an activation among the partitions that all run it. */
export interface SendPolicy {
  ofMessage(role: string, message: string): Sending;
  ofReply(): Sending;
}

/** The way one partition treats a message that its handler sends. */
export interface Sending {
  /** False when another partition sends the message instead. */
  readonly leaves: boolean;
  readonly fragment?: Fragment | undefined;
}

/** A message of an activation. The same record then passes the channel, the log and the transport. */
export interface PendingSend extends Outgoing {
  /** The sequence number, which the channel fills in. */
  stamp?: Stamp | undefined;
  /** Present on a forward that uses a stateful channel. */
  readonly channel?: InternalChannel | undefined;
  /** The value that the receiver only compares with a maximum. The channel drops a forward that cannot raise that. */
  readonly bound?: Bound | undefined;
}

export type StepOutcome =
  /** The handler has returned or thrown, and what it did stands. */
  | "committed"
  /** The runtime could not commit it, as when the log cannot store a value. Only its request is answered. */
  | "undone"
  /** The activation was undone, and its message must run again with a loan, or with one of more entries. */
  | "abandoned"
  /** The instance has stopped, in this step or an earlier one. */
  | "stopped";

/** All that an activation asks of the world outside its instance. The step itself does none of it. */
export interface Effects {
  readonly outcome: StepOutcome;
  /** The ordinal of the activation within its host. */
  readonly activation: number;
  /** The handler's result, which for the client of a test is the id of a completed operation. */
  readonly result: unknown;
  /** Undefined if the instance has no log, or must leave it alone. */
  readonly write: LogWrite | undefined;
  /** In the order of the send statements. */
  readonly sends: readonly PendingSend[];
  readonly timers: readonly TimerChange[];
  /** Undefined if there are none, as in nearly all steps. */
  readonly problems: StepProblems | undefined;
}

export interface StepProblems {
  readonly deadLetters: readonly DeadLetter[];
  /** Describes each message that failed validation, or could not be encoded. */
  readonly rejections: readonly string[];
  readonly failures: readonly ActivationFailure[];
  /** The reason why the instance stops in this step. It is an `OwnershipError` for a violation of ownership. */
  readonly stop?: Error | undefined;
}

/** An error that no code of an activation handled. */
export interface ActivationFailure {
  readonly instance: DeployedInstance;
  readonly handler: string;
  readonly error: unknown;
  /**
   * True for a fault, after which the activation's changes and messages were discarded. An exception undoes nothing.
   */
  readonly isRolledBack: boolean;
  /** The error was sent to the asker, as the reply to a request. */
  readonly isAnswered?: true;
}

/** An undeliverable message. */
export interface DeadLetter {
  /** The sender if the destination id is unknown, or the receiver if it refuses the message. */
  readonly instance: DeployedInstance;
  readonly to: LogicalAddress;
  readonly handler: string;
  readonly reason: string;
}

/**
 * Runs the event of a message, and returns its effects after they were carried out. Each kind of coordination is a
 * stage that wraps the next, and the last stage is the instance itself.
 */
export type Stage = (message: Incoming, event: InstanceEvent) => Effects;

/** Tests whether the handler of a step has failed, be it by an exception or by a fault. */
export function hasFailed({ problems }: Effects): boolean {
  return problems !== undefined && problems.failures.length > 0;
}

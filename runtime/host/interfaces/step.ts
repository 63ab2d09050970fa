/**
 * The input and the outcome of one step of an instance. For this handler, the event is the message `put`. If the step
 * commits, the log gets the new entry, the timer `flush` is set, and `stored` joins the batch of the turn:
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
import type { KeyFunction } from "../../wire/routing/routingTable.ts";
import type { DrawTest } from "../scope/drawnKeys.ts";
import type { DeployedInstance, LogicalAddress } from "../../wire/address.ts";
import type { Fragment } from "../../wire/fragment.ts";
import type { Encoded } from "../../wire/codec/block.ts";

/** The entry point of an activation: a handler, a coordination method, or an event that resumes a continuation. */
export interface EntryPoint {
  /** The name in the routing table. A plan that routes `{ op: "get" }` and `{ op: "put" }` apart gives them two. */
  readonly name: string;
  /** The name of the author's method. */
  readonly message: string;
  readonly decode: (payload: Encoded) => unknown;
  /** Undefined when ownership is not checked. */
  readonly scope: HandlerPermissions | undefined;
  /** Tests whether a random id that the handler has drawn belongs to this partition. */
  readonly drawTest: DrawTest | undefined;
  /** Present when a coordinator runs a borrowing handler. */
  readonly loan: LoanSteps | undefined;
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

export type StepOutcome =
  /** The handler has returned, and what it did stands. */
  | "committed"
  /** The handler or one of its promises has thrown, and what it did stands. */
  | "threw"
  /** The runtime could not commit it, as when the log cannot store a value. Only its request is answered. */
  | "undone"
  /** The activation was undone, and its message must run again with a loan, or with one of more entries. */
  | "abandoned"
  /** The instance has stopped, in this step or an earlier one. */
  | "stopped";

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

/**
 * The options, callbacks and counters of a component host.
 *
 * This file decides nothing. It is what a real process, a worker thread and the simulator each give to a host. For
 * `@On() ping(m, from) { from.pong(m); }`, the first passes an `emit` that writes to a socket, and the last one that
 * may lose the message.
 */
import type { OpenHandlers, TimerClock } from "./interfaces/asyncPart.ts";
import type { ChannelsOptions } from "./interfaces/coordinationPart.ts";
import type { Parts } from "./interfaces/parts.ts";
import type { ActivationFailure, DeadLetter } from "./interfaces/step.ts";
import type { Deployment } from "../system/deployment.ts";
import type { DeployedInstance } from "../wire/address.ts";
import type { Storage } from "./interfaces/durablePart.ts";
import type { Emit } from "../wire/message.ts";
import type { OwnershipCheck } from "./ownershipCheck.ts";
import type { OwnershipError } from "./ownershipError.ts";
import type { InputSource } from "./scope/inputs.ts";
import type { CallPure } from "../../decorators/ambient.ts";

export interface ComponentHostOptions {
  readonly deployment: Deployment;
  readonly parts: Parts;
  /** One of `deployment.instances`. */
  readonly instance: DeployedInstance;
  /**
   * Receives the messages of a turn in send order, once all records up to its end are on stable storage. It never gets an
   * empty list.
   */
  readonly emit: Emit;
  readonly onFailure: (failure: ActivationFailure) => void;
  readonly onDeadLetter: (letter: DeadLetter) => void;
  /** Receives a warning for a handler that keeps comparing much held state. */
  readonly onSlow?: ((line: string) => void) | undefined;
  readonly open?: OpenHandlers | undefined;
  /**
   * Is called once, when the instance stops because a handler touched state that it does not own.
   *
   * @defaultValue throws the error
   */
  readonly onViolation?: ((error: OwnershipError) => void) | undefined;
  /**
   * Is called once, when the instance stops because an activation that ran continuations cannot be committed,
   * because its log does not belong with that of a sibling, or because it needs a part that is not loaded.
   *
   * @defaultValue throws the error
   */
  readonly onCrash?: ((error: Error) => void) | undefined;
  /** Supplies the clock and the random draws. @defaultValue those of the machine */
  readonly inputs?: InputSource | undefined;
  /** Replaces the ownership check by a stricter one. */
  readonly Ownership?: typeof OwnershipCheck | undefined;
  /** Receives an explanation for each message that fails input validation. */
  readonly onRejected?: ((rejection: string) => void) | undefined;
  /**
   * Leaves it to the caller to `advance` a coordinator's due rounds, so that it can tell their activations apart.
   *
   * @defaultValue false
   */
  readonly callerAdvances?: boolean | undefined;
  /** Opens the instance's storage. It is called once, during construction, if the instance has durable state. */
  readonly storage?: (() => Storage) | undefined;
  /** Fires one-shot timers. Required if a handler sets one. */
  readonly clock?: TimerClock | undefined;
  readonly channels?: Partial<Pick<ChannelsOptions, "onDrop" | "keep">> | undefined;
  /**
   * The node incarnation, which increases whenever the node loses its volatile state. Only activations read it.
   *
   * @defaultValue 0
   */
  readonly incarnation?: number | undefined;
  /** Wraps the pure calls of a role that has no front. */
  readonly callPure?: CallPure | undefined;
  /** Wraps the constructor and every handler of the component. */
  readonly guard?: Watchdog | undefined;
}

/** Runs protocol code, and throws if that code has to be aborted. */
export type Watchdog = <T>(run: () => T) => T;

export interface HostTimer {
  readonly handler: string;
  readonly milliseconds: number;
}

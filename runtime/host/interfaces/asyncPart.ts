/**
 * The interface to the optional part that runs the promises, timers and requests of handlers.
 *
 * A protocol needs it for `const vote = await peer.prepare(m)` or `setTimeout(() => this.retry(), 100)`. The code after
 * the `await`, and the callback, then run as later activations of the same host. The host has only these types.
 */
import type { HostScope } from "../scope/hostScope.ts";
import type { InitialTimers } from "../scope/initialTimers.ts";
import type { DeployedAsk, Deployment } from "../../system/deployment.ts";
import type { ApplicationPort } from "../../system/applicationPort.ts";
import type { MessageSender } from "../../system/references.ts";
import type { DeployedInstance, LogicalAddress } from "../../wire/address.ts";
import type { Message } from "../../wire/message.ts";

export interface AsyncPart {
  /** The replacements for all globals that loaders bind, including `Promise` and the timers. */
  readonly globals: object;
  readonly Scheduler: new (options: SchedulerOptions) => ContinuationScheduler;
  bindPort(deployment: Deployment, outbox: MessageSender, name: string, deadline: number): object;
  openPorts(options: PortCallsOptions): PortCalls | undefined;
}

export interface PortCallsOptions {
  readonly deployment: Deployment;
  readonly instances: readonly DeployedInstance[];
  readonly send: (reply: Message) => void;
  readonly log: (line: string) => void;
  /** Present for a service on threads, whose ports belong to the application, and so are not disposed of. */
  readonly application?: ApplicationPort | undefined;
}

/** Answers the requests that the instances of one process incarnation make to ports. */
export interface PortCalls {
  /** Starts the calls among some messages, and returns the other messages. */
  take(asker: DeployedInstance, messages: readonly Message[]): readonly Message[];
  /** Starts the call that a message to a port makes. */
  call(asker: DeployedInstance, message: Message): void;
  /** Disposes of the implementations, and drops later results. */
  close(): Promise<void>;
}

/** A promise of protocol code. */
export interface Thenable {
  then(onFulfilled: (value: unknown) => unknown, onRejected?: (error: unknown) => unknown): unknown;
}

/** A reply or a timer. The clock knows it by `handler` and `key`. */
export interface AwaitedEvent {
  readonly handler: string;
  readonly key: string;
  readonly milliseconds: number;
  /** True if the handler of a message has started it, and has not ended. */
  readonly isOfOpenHandler: boolean;
  /** The receiver of a request. */
  readonly destination?: DeployedInstance | undefined;
  /** Gives the reason why the deadline of a request will come early. */
  readonly explain?: ((reason: string) => void) | undefined;
}

/** Learns which handlers of messages are suspended. */
export interface OpenHandlers {
  add(handler: object, name: string): void;
  delete(handler: object): void;
}

/** Tracks the state that the locals of continuations hold. Each holder is an activation that has suspended. */
export interface HeldValues {
  /** The most containers that an activation has compared since this was reset. */
  work: number;
  /** @param resumes False if the holder has run in this activation already. */
  switchTo(holder: object, resumes: boolean, previous?: object): void;
  /** Returns what one holder receives for a value of another's promise. */
  receive(value: object, giver: object, receiver: object): unknown;
  /** Learns which holders have run in an activation that commits. */
  keepFor(ran: readonly object[]): void;
  /** Tests whether a timer with these captured variables holds nothing. */
  mayDetach(creator: object, captures: object): boolean;
}

/** Runs the continuations of one host. */
export interface ContinuationScheduler {
  /** Set by the membrane of a tracked instance, after construction. */
  held: HeldValues | undefined;
  /** Defined only during construction. */
  initial: InitialTimers | undefined;
  /** True if the running activation has used a promise or a timer. Otherwise it needs none of the closing steps. */
  readonly isUsed: boolean;
  /** True once any activation has. */
  readonly wasUsed: boolean;
  /** True once an activation has created a timer, or has left a reaction pending. */
  readonly wasSuspended: boolean;
  /** True if the running activation has run a continuation of an earlier one, which cannot be undone. */
  readonly hasResumed: boolean;
  /** True if the running activation would leave a reaction or a timer pending. */
  readonly isSuspended: boolean;
  /** Runs the callback of an alarm as the start of an activation. */
  ring(key: string): void;
  /** Runs the queued reactions, and those that they queue. */
  drain(): void;
  /** Drains the reactions, and cancels the alarms of the running activation, as a crash after it would. */
  abandon(): void;
  /** Decides what outlives the activation. Call it after {@link drain}, and before the membrane concludes. */
  conclude(): void;
  /**
   * Makes the activation's suspensions permanent. Call it before the membrane commits.
   *
   * @returns the errors that no code has handled.
   */
  commit(): readonly unknown[];
  rollback(): void;
  /** Returns the timers that the running activation has set or cleared. Call it before {@link commit}. */
  takeTimerChanges(): readonly TimerChange[];
  isHosted(value: unknown): value is Thenable;
  /** Tests a promise without handling it. */
  isRejected(promise: Thenable): boolean;
  /** Returns the value of a fulfilled promise, if using it now is the same as using it in a reaction. */
  peek(result: Thenable): { readonly value: unknown } | undefined;
  /** Counts the running handler as open until its result settles. Unlike `then`, this does not handle the promise. */
  follow(result: Thenable): void;
  /** Lists the unanswered requests of this host, and the timers of its open handlers. */
  awaited(): Iterable<AwaitedEvent>;
  /** Tests for an unanswered request, or for a timer that would keep a plain process alive. */
  hasUnfinishedWork(): boolean;
  /** Lists those of these timers that fire only once, and within the time of a drain. */
  timeouts(): Iterable<object>;
  /** Registers a request of the running activation, and returns its id with the promise of its reply. */
  beginRequest(ask: DeployedAsk, asked: LogicalAddress, request?: Message): readonly [id: string, reply: Thenable];
  /**
   * Settles the promise that waits for a reply. A late reply is dropped, as is one from a node that was not asked.
   *
   * @param message The name of the handler that replied.
   */
  receiveReply(message: string, reply: Message): void;
}

/** The hooks through which the simulator follows continuations. A deployment has no listener. */
export interface OriginListener {
  /** An activation uses the promises or the locals that the activation of this name has created. */
  onVisit(name: string, isInitial: boolean): void;
  /** A continuation of `handler` runs next or, without one, the code of the running activation again. */
  onResume(handler: string | undefined): void;
}

export interface SchedulerOptions {
  readonly scope: HostScope;
  readonly listener?: OriginListener;
  readonly open?: OpenHandlers | undefined;
  /** Returns a function that makes the host treat the running code as that of the current activation again. */
  readonly save: () => () => void;
  /** Receives a misuse that happened outside any activation. */
  readonly onStray: (error: Error) => void;
  /** Receives a warning, at most once for each handler. */
  readonly onSlow?: ((line: string) => void) | undefined;
}

/** The setting or clearing of a one-shot timer, which takes effect when its activation commits. */
export interface TimerChange {
  readonly handler: string;
  readonly key: string | undefined;
  /** Undefined when the timer is cleared. */
  readonly milliseconds: number | undefined;
}

/** Fires one-shot timers, in real or simulated time. */
export interface TimerClock {
  /** Schedules one call of the host's `expire(handler, key)`, replacing any earlier setting of that timer. */
  set(handler: string, key: string | undefined, milliseconds: number): void;
  /** Cancels a timer if it is set. */
  clear(handler: string, key: string | undefined): void;
  /** These two enclose the settings of a turn, so that a real clock is read only once for all of them. */
  beginTurn?(): void;
  endTurn?(): void;
}

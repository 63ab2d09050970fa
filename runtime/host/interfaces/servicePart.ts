/**
 * The interface to the optional part that stands between a host and the object of a service on a thread.
 *
 *     @Ask() sit(table: string, socket: Socket) { … } // the message has a number in place of the socket
 *
 * It turns such arguments into objects. For a plain service it also follows the native promises and timers.
 */
import type { Method } from "../../system/componentObject.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { MessageSender, References } from "../../system/references.ts";
import type { Outcome } from "../../system/replies.ts";
import type { DeployedInstance } from "../../wire/address.ts";
import type { Cause } from "../../wire/cause.ts";
import type { ContinuationScheduler, OpenHandlers, Thenable } from "./asyncPart.ts";

export type ServicePart = (host: ServiceHost) => ServiceAdapter;

export interface ServiceHost {
  readonly deployment: Deployment;
  readonly instance: DeployedInstance;
  readonly outbox: MessageSender & { readonly isOpen: boolean };
  readonly references: References;
  readonly open: OpenHandlers | undefined;
  /** Returns the cause of the running activation. */
  cause(): Cause | undefined;
  /** Runs code that sends: as a part of the running activation if there is one, and otherwise as one of its own. */
  activate<T>(work: () => T, cause?: Cause): T | undefined;
  /** Logs an error that no caller gets. */
  report(error: unknown): void;
  /** Stops the service. */
  crash(error: Error): void;
}

export interface ServiceAdapter {
  /** Present if the service runs plain. */
  readonly native?: NativeScheduler;
  /** Present if the schema has no role for each port. */
  port?(name: string, deadline: number): object;
  /** Constructs the object, from the arguments as they have arrived. */
  construct(create: (values: readonly unknown[]) => object, values: readonly unknown[]): object;
  /** Returns the function that handles a message with its separate arguments, unless that is the method itself. */
  methodOf(object: object, name: string): Method | undefined;
  /** Returns the author's arguments among those of a message, for a predictor. */
  argumentsOf(name: string, values: readonly unknown[]): readonly unknown[];
  /** Sends what the constructor has held back. */
  start(): void;
}

/** Follows code that the engine resumes, and not the host. */
export interface NativeScheduler extends Pick<
  ContinuationScheduler,
  "beginRequest" | "receiveReply" | "hasUnfinishedWork" | "timeouts"
> {
  /** Set when a message has left microtasks. The inbox clears it, and lets them run before the next message. */
  hasMicrotasks: boolean;
  /** True while code waits for the application, or for a file. */
  readonly hasOpenRequests: boolean;
  /** Lists the timeouts and intervals that keep the thread alive. Undefined if a socket or a module's timer does so too. */
  listTimers(): readonly NodeJS.Timeout[] | undefined;
  /** Calls `settle` in an activation, once the promise of the method that has just returned has settled. */
  follow(name: string, result: Thenable, settle: (outcome: Outcome) => void): void;
}

/**
 * The interface to the optional part that stands between a host and the object of a service on a thread.
 *
 *     @Ask() sit(table: string, socket: Socket) { … } // the message has a number in place of the socket
 *
 * It turns such arguments into objects.
 */
import type { Method } from "../../system/componentObject.ts";
import type { Deployment } from "../../system/deployment.ts";
import type { MessageSender } from "../../system/references.ts";
import type { DeployedInstance } from "../../wire/address.ts";

export type ServicePart = (host: ServiceHost) => ServiceAdapter;

export interface ServiceHost {
  readonly deployment: Deployment;
  readonly instance: DeployedInstance;
  readonly outbox: MessageSender & { readonly isOpen: boolean };
  /** Runs code that sends: as a part of the running activation if there is one, and otherwise as one of its own. */
  activate<T>(work: () => T): T | undefined;
  /** Logs an error that no caller gets. */
  report(error: unknown): void;
}

export interface ServiceAdapter {
  /** Constructs the object, from the arguments as they have arrived. */
  construct(create: (values: readonly unknown[]) => object, values: readonly unknown[]): object;
  /** Returns the function that handles a message with its separate arguments, unless that is the method itself. */
  methodOf(object: object, name: string): Method | undefined;
  /** Sends what the constructor has held back. */
  start(): void;
}

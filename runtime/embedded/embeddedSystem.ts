/** A system that runs in the application's process, as the application and its servers see it. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { ClientTransport } from "../client/clientRuntime.ts";
import type { Client } from "../client/clientTypes.ts";
import type { PortCalls, PortCallsOptions } from "../host/interfaces/asyncPart.ts";
import type { DataDirectory } from "../parts/durable/durability/dataDirectory.ts";
import type { Deployment } from "../system/deployment.ts";
import type { Membership, Program } from "../system/membership.ts";
import type { Ports } from "../system/system.ts";
import type { Message } from "../wire/message.ts";
import type { Log } from "../wire/log.ts";

/** The options of {@link start}. */
export interface StartOptions extends Program {
  /**
   * Runs the instances in at most this many worker threads or, with `true`, in one for each core. The roles must be
   * exported, and the arguments of their constructors must be plain data. Ports are answered on the calling thread.
   *
   * @defaultValue All instances run on the calling thread.
   */
  readonly threads?: number | true | undefined;
  /** The directory for durable fields and journals. A system that has any needs one. */
  readonly data?: string | undefined;
  /** Overrides the partition count of every partitioned component. */
  readonly partitions?: number | undefined;
  /** The ids of each external role that the protocol counts or iterates over. @defaultValue Any id is admitted. */
  readonly clients?: { readonly [role: string]: readonly string[] } | undefined;
  /** The factories of ports. Each replaces the system's factory of the same name. */
  readonly ports?: Ports | undefined;
  /** Receives one line per problem, such as a handler that throws. @defaultValue Writes to standard error. */
  readonly log?: Log | undefined;
}

/** A system that runs in this process. */
export interface EmbeddedSystem {
  /**
   * Creates a client, which has the same interface as one that `connect` returns.
   *
   * @param options.id The default is the first free id: `client-1`, `client-2` and so on for the role `Client`.
   * @throws Error when the role is not external, or the id is not admitted or is in use.
   */
  connect<C extends object>(role: RoleClass<C>, options?: { readonly id?: string }): Client<C>;
  /**
   * Closes the clients, stops the timers, disposes of the ports, and syncs and seals the logs.
   *
   * @param options.drain First lets the open requests finish, for up to twenty seconds.
   */
  stop(options?: { readonly drain?: boolean }): Promise<void>;
  /**
   * Resolves after {@link stop}, and rejects after a worker thread has failed. Either way the data directory is free
   * by then, so the application may start the system again. A failure is also logged.
   */
  readonly stopped: Promise<void>;
}

/** The instances of all roles that are not external. */
export interface Servers {
  /** Creates the transport of one client. It calls `onAdmitted` when a message can no longer be withdrawn. */
  createTransport(onAdmitted: (message: Message) => void): ClientTransport;
  /** Is told when a client begins to have pending calls, and when it has none left. */
  onBusy?(isBusy: boolean): void;
  /** Waits, for a limited time, until no request is open. */
  finish(): Promise<void>;
  /** No log is written once this has resolved. */
  stop(): Promise<void>;
}

export interface ServersOptions {
  readonly deployment: Deployment;
  readonly membership: Membership;
  /** Present if the system has a port. */
  readonly openPorts: ((options: PortCallsOptions) => PortCalls | undefined) | undefined;
  readonly data: DataDirectory | undefined;
  readonly log: Log;
  readonly toClients: (messages: readonly Message[]) => void;
  /** Ends the system, because its servers have failed. */
  readonly onFailure: (error: Error) => void;
}

/** The way in which the servers run: on the calling thread, or on workers. */
export interface Hosting {
  /** Starts the servers. If it rejects, no log is written any more. */
  readonly open: (options: ServersOptions) => Promise<Servers>;
  /** True if this thread opens the logs itself. Otherwise `open` must claim the data directory. */
  readonly opensLogs: boolean;
  /** Set for `service`, whose calls look like those of the plain class, also in a trace. @defaultValue false */
  readonly omitsSpans?: boolean;
}

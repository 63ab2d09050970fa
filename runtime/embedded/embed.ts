/** The layout, data directory, clients and shutdown of an embedded system, wherever its servers run. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { DataDirectory } from "../parts/durable/durability/dataDirectory.ts";
import { ApplicationClient, type Client } from "../client/client.ts";
import { UNLIMITED_TURN } from "../host/turnLimit.ts";
import { NodeRuntime } from "../host/nodeRuntime.ts";
import type { Parts } from "../host/interfaces/parts.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { Deployment } from "../system/deployment.ts";
import { declaredMembership, deployMembership, type Membership, type Program } from "../system/membership.ts";
import type { Ports } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { printLogical, type DeployedInstance } from "../wire/address.ts";
import type { Message } from "../wire/message.ts";
import { reportAbsentClient, type Log, type Transport, type Receive } from "../wire/transport.ts";
import { loadParts, PART_MODULES } from "./loadParts.ts";
import { standardLog } from "./logStream.ts";
import { MessageList } from "../wire/arrival.ts";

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
  /** True if they are threads. */
  readonly carriesAttachments?: boolean;
  /** Creates the transport of one client. It calls `onAdmitted` when a message can no longer be withdrawn. */
  createTransport(onAdmitted: (message: Message) => void): Transport;
  /** Removes a message that has not been admitted. Returns false if it has. */
  withdraw(message: Message): boolean;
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
  readonly parts: Parts;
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
}

export async function embedSystem(options: Omit<StartOptions, "threads">, hosting: Hosting): Promise<EmbeddedSystem> {
  const { partitions, log = standardLog() } = options;
  const declared = declaredMembership(options);
  const membership = {
    ...declared,
    clients: { ...declared.clients, ...options.clients },
    ...(partitions !== undefined && { partitions }),
  };
  const system = { ...options.system, ports: { ...options.system.ports, ...options.ports } };
  const deployment = deployMembership({ ...options, system }, membership);
  const parts = await loadParts(deployment);
  // A given directory is checked even if the system stores nothing, because it may hold an earlier version's data.
  const durable = options.data === undefined ? undefined : await PART_MODULES.durable.load();
  const data = hosting.opensLogs
    ? await durable?.takeDataDirectory(deployment, options.data, undefined, true)
    : await durable?.holdDataDirectory(deployment, options.data);
  const embedded = new Embedded(options, { deployment, membership, parts, data, log });
  try {
    await embedded.open(hosting);
  } catch (error) {
    data?.release();
    throw error;
  }
  return {
    connect: (role, { id } = {}) => embedded.connect(role, id),
    stop: ({ drain = false } = {}) => embedded.stop(drain),
    stopped: embedded.stopped,
  };
}

interface Connected {
  readonly client: Pick<ApplicationClient<object>, "close" | "abort">;
  /** The client's instance in its own deployment. */
  readonly instance: DeployedInstance;
  readonly receive: Receive;
}

class Embedded {
  readonly stopped: Promise<void>;
  readonly #program: Program;
  readonly #context: Omit<ServersOptions, "toClients" | "onFailure">;
  /** By printed address. */
  readonly #clients = new Map<string, Connected>();
  #servers!: Servers;
  #created = 0;
  #stopping: Promise<void> | undefined;
  #failure: Error | undefined;
  #endWith!: (ending: Promise<void>) => void;

  constructor(program: Program, context: Omit<ServersOptions, "toClients" | "onFailure">) {
    this.#program = program;
    this.#context = context;
    this.stopped = new Promise<void>((resolve) => (this.#endWith = resolve)).then(() => {
      if (this.#failure !== undefined) throw this.#failure;
    });
    // A failure is logged, and an application that catches the errors of its calls need not await this too.
    this.stopped.catch(() => undefined);
  }

  async open(hosting: Hosting): Promise<void> {
    this.#servers = await hosting.open({
      ...this.#context,
      toClients: (messages) => this.#deliver(messages),
      onFailure: (error) => this.#fail(error),
    });
  }

  connect<C extends object>(role: RoleClass<C>, id: string | undefined): Client<C> {
    const { deployment, membership, parts } = this.#context;
    const servers = this.#servers;
    const { name } = roleOf(role);
    const self = { role: name, id: id ?? this.#freeId(name) };
    const key = printLogical(self);
    if (this.#stopping !== undefined)
      throw new Error(`The system ${deployment.system.name} has been stopped.`, { cause: this.#failure });
    if (this.#clients.has(key)) throw new Error(`${key} is already connected.`);
    const own = deployMembership(this.#program, membership, [self]);
    const instances = own.roles.get(name)?.instances.get(self.id)?.flat() ?? [];
    const instance = instances[0] as DeployedInstance;
    let toInbox: Receive;
    const client = new ApplicationClient<C>(own, instance, (hooks) => {
      const runtime = new NodeRuntime({
        parts,
        deployment: hooks.deployment,
        instances,
        log: () => undefined,
        onRefused: hooks.onRefused,
        // A client only hands its messages to the application, which costs less than reading a clock of CPU time.
        turnLimit: () => UNLIMITED_TURN,
        transport: (receive) => {
          toInbox = receive;
          return servers.createTransport(hooks.onAdmitted);
        },
      });
      runtime.start();
      return {
        runtime,
        carriesAttachments: servers.carriesAttachments,
        withdraw: (message) => servers.withdraw(message),
        onBusy: (isBusy) => servers.onBusy?.(isBusy),
        close: () => {
          this.#clients.delete(key);
          return runtime.stop();
        },
      };
    });
    this.#clients.set(key, { client, instance, receive: (arrival) => toInbox(arrival) });
    return client;
  }

  stop(drain: boolean): Promise<void> {
    if (this.#stopping === undefined) {
      this.#stopping = this.#stop(drain);
      this.#endWith(this.#stopping);
    }
    return this.#stopping;
  }

  async #stop(drain: boolean): Promise<void> {
    if (drain) await this.#servers.finish();
    await Promise.all([...this.#clients.values()].map(({ client }) => client.close()));
    await this.#servers.stop();
    this.#context.data?.release();
  }

  /** Rejects the calls only once the directory is free, because their `catch` may start the system again. */
  #fail(error: Error): void {
    this.#failure = error;
    this.#context.log(error.cause instanceof Error ? `${error.message}\n${String(error.cause.stack)}` : error.message);
    this.#context.data?.release();
    for (const { client } of this.#clients.values()) void client.abort(error);
    void this.stop(false);
  }

  #deliver(messages: readonly Message[]): void {
    const batches = new Map<Connected, Message[]>();
    // Most systems have one client, which need not be looked up again for each reply.
    let address: DeployedInstance | undefined;
    let connected: Connected | undefined;
    let batch: Message[] = [];
    for (const message of messages) {
      if (message.destination !== address) {
        address = message.destination;
        connected = this.#clients.get(printLogical(address));
        if (connected !== undefined) batches.set(connected, (batch = batches.get(connected) ?? []));
      }
      if (connected === undefined) reportAbsentClient(message, this.#context.log);
      else {
        message.destination = connected.instance;
        batch.push(message);
      }
    }
    for (const [{ receive }, own] of batches) receive(new MessageList(own));
  }

  #freeId(role: string): string {
    const isFree = (id: string): boolean => !this.#clients.has(printLogical({ role, id }));
    const listed = this.#context.membership.clients[role] ?? "any";
    if (listed !== "any") return listed.find(isFree) ?? listed[0] ?? "";
    return defaultIds(role, ++this.#created).slice(-1).find(isFree) ?? this.#freeId(role);
  }
}

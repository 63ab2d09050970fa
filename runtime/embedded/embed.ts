/** The layout, data directory, clients and shutdown of an embedded system, wherever its servers run. */
import type { RoleClass } from "../../decorators/binding.ts";
import { ApplicationClient } from "../client/client.ts";
import { ClientRuntime, type ClientParts } from "../client/clientRuntime.ts";
import type { Client } from "../client/clientTypes.ts";
import { declaredMembership, deployMembership, type Program } from "../system/membership.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { printLogical, type DeployedInstance } from "../wire/address.ts";
import { MessageList } from "../wire/arrival.ts";
import type { Message } from "../wire/message.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import { reportAbsentClient, type Receive } from "../wire/transport.ts";
import { CALLER_PARTS, loadClientParts } from "./callerParts.ts";
import type { EmbeddedSystem, Hosting, Servers, ServersOptions, StartOptions } from "./embeddedSystem.ts";
import { standardLog } from "./logStream.ts";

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
  const loaded = await loadClientParts(deployment);
  const parts = hosting.omitsSpans === true ? { ...loaded, spans: () => undefined } : loaded;
  const hasPort = Object.values(deployment.schema?.roles ?? {}).some(({ isPort }) => isPort);
  const openPorts = hasPort ? (await CALLER_PARTS.ports.load()).openPorts : undefined;
  // A given directory is checked even if the system stores nothing, because it may hold an earlier version's data.
  const durable = options.data === undefined ? undefined : await CALLER_PARTS.storage.load();
  const data = hosting.opensLogs
    ? await durable?.takeDataDirectory(deployment, options.data, undefined, true)
    : await durable?.holdDataDirectory(deployment, options.data);
  const embedded = new Embedded(options, parts, { deployment, membership, openPorts, data, log });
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
  readonly #parts: ClientParts;
  readonly #context: Omit<ServersOptions, "toClients" | "onFailure">;
  /** By printed address. */
  readonly #clients = new Map<string, Connected>();
  #servers!: Servers;
  #created = 0;
  #stopping: Promise<void> | undefined;
  #failure: Error | undefined;
  #endWith!: (ending: Promise<void>) => void;

  constructor(program: Program, parts: ClientParts, context: Omit<ServersOptions, "toClients" | "onFailure">) {
    this.#program = program;
    this.#parts = parts;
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
    const { deployment, membership } = this.#context;
    const servers = this.#servers;
    const { name } = roleOf(role);
    const self = { role: name, id: id ?? this.#freeId(name) };
    const key = printLogical(self);
    if (this.#stopping !== undefined)
      throw new Error(`The system ${deployment.system.name} has been stopped.`, { cause: this.#failure });
    if (this.#clients.has(key)) throw new Error(`${key} is already connected.`);
    const own = deployMembership(this.#program, membership, [self]);
    const instance = own.roles.get(name)?.instances.get(self.id)?.[0]?.[0] as DeployedInstance;
    const runtime = new ClientRuntime({
      deployment: own,
      parts: this.#parts,
      log: () => undefined,
      transport: ({ onAdmitted }) => servers.createTransport(onAdmitted),
    });
    const client = new ApplicationClient<C>(instance, {
      runtime,
      onBusy: (isBusy) => servers.onBusy?.(isBusy),
      close: () => {
        this.#clients.delete(key);
        return runtime.stop();
      },
    });
    this.#clients.set(key, { client, instance, receive: runtime.receive });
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

  /** Passes on each run of messages to one client as a batch. Most systems have only one. */
  #deliver(messages: readonly Message[]): void {
    for (let start = 0, end = 0; start < messages.length; start = end) {
      const { destination } = messages[start] as Message;
      while (messages[end]?.destination === destination) end++;
      const run = messages.slice(start, end);
      const connected = this.#clients.get(printLogical(destination));
      for (const message of run) {
        if (connected === undefined) reportAbsentClient(message, this.#context.log);
        else message.destination = connected.instance;
      }
      connected?.receive(new MessageList(run));
    }
  }

  #freeId(role: string): string {
    const isFree = (id: string): boolean => !this.#clients.has(printLogical({ role, id }));
    const listed = this.#context.membership.clients[role] ?? "any";
    if (listed !== "any") return listed.find(isFree) ?? listed[0] ?? "";
    return defaultIds(role, ++this.#created).slice(-1).find(isFree) ?? this.#freeId(role);
  }
}

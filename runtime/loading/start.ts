/** Runs a whole system inside the calling process. */
import type { RoleClass } from "../../decorators/binding.ts";
import { declaredMembership, deployMembership, serverInstances, type Program } from "../kernel/system/membership.ts";
import type { OpenLog } from "../kernel/parts/durablePart.ts";
import { NodeRuntime } from "../kernel/host/nodeRuntime.ts";
import { roleOf } from "../kernel/routing/roleHandlers.ts";
import { defaultIds, type Ports } from "../kernel/system/system.ts";
import { requireCurrent } from "../kernel/system/requireCurrent.ts";
import { MemoryTransport } from "../kernel/wire/memoryTransport.ts";
import { deliveryOf, reportAbsentClient, type Delivery, type Log } from "../kernel/wire/transport.ts";
import { printLogical, type DeployedInstance } from "../kernel/wire/address.ts";
import type { Outgoing } from "../kernel/wire/message.ts";
import { ApplicationClient, type Client } from "../kernel/client/client.ts";
import { loadParts, PART_MODULES } from "./loadParts.ts";
import { standardLog } from "./logStream.ts";
import { leaveBuiltInsUnlocked } from "../kernel/host/builtIns.ts";

/** The options of {@link start}. */
export interface StartOptions extends Program {
  /** The directory for durable state. @defaultValue A temporary directory that is removed on `stop`. */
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
}

/**
 * Runs a whole system inside the calling process, for development, tests and small services. Messages are encoded,
 * validated and routed as in a cluster, but there are no sockets and no admission control.
 *
 * @throws Error when the data directory is in use or does not fit the system, the rewrite is out of date, or a role
 *   cannot be constructed.
 * @example
 * import system from "./counter/run.js";
 * import rewritten from "./counter/rewritten/index.js";
 *
 * const counter = await start({ system, rewritten });
 * const client = counter.connect(Client);
 * const answer = await client.call(Server, "server-1", "increment", { id: "r1", name: "visits" }, { answers: ["counted"], by: "id" });
 * await counter.stop();
 */
export async function start(options: StartOptions): Promise<EmbeddedSystem> {
  const { partitions, log = standardLog() } = options;
  leaveBuiltInsUnlocked();
  requireCurrent(options.rewritten ?? options.system.rewritten);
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
  const durable = (parts.durable ?? options.data) === undefined ? undefined : await PART_MODULES.durable.load();
  const data = await durable?.takeDataDirectory(deployment, options.data, undefined, true);
  const clients = new Map<string, { readonly receive: (message: Outgoing) => void; close(): Promise<void> }>();
  let toServers: (delivery: Delivery) => void;
  let servers: NodeRuntime;
  const logs: OpenLog[] = [];
  try {
    servers = new NodeRuntime({
      parts,
      deployment,
      instances: serverInstances(deployment),
      data: data?.path,
      onLogOpened: (opened) => logs.push(opened),
      log,
      transport: (receive, events) => {
        toServers = receive;
        return new MemoryTransport(receive, events, (message) => {
          if (deployment.roles.get(message.destination.role)?.external !== true) return false;
          const client = clients.get(printLogical(message.destination));
          if (client === undefined) reportAbsentClient(message, log);
          else client.receive(message);
          return true;
        });
      },
    });
    data?.recordLogs();
  } catch (error) {
    // An instance may refuse the state that it has restored. No log may write once the directory is unlocked.
    await Promise.allSettled(logs.map((opened) => opened.close()));
    data?.release();
    throw error;
  }
  servers.start();
  let created = 0;
  let stopping: Promise<void> | undefined;
  const freeId = (role: string): string => {
    const listed = membership.clients[role] ?? "any";
    const ids = listed === "any" ? defaultIds(role, ++created).slice(-1) : listed;
    return (
      ids.find((id) => !clients.has(printLogical({ role, id }))) ?? (listed === "any" ? freeId(role) : (ids[0] ?? ""))
    );
  };
  return {
    connect<C extends object>(role: RoleClass<C>, { id }: { readonly id?: string } = {}): Client<C> {
      const { name } = roleOf(role);
      const self = { role: name, id: id ?? freeId(name) };
      const key = printLogical(self);
      if (stopping !== undefined) throw new Error(`The system ${deployment.system.name} has been stopped.`);
      if (clients.has(key)) throw new Error(`${key} is already connected.`);
      const own = deployMembership(options, membership, [self]);
      const instances = own.roles.get(name)?.instances.get(self.id)?.flat() ?? [];
      const instance = instances[0] as DeployedInstance;
      const client: Client<C> = new ApplicationClient<C>(own, instance, (hooks) => {
        const runtime = new NodeRuntime({
          parts,
          deployment: hooks.deployment,
          instances,
          log: () => undefined,
          transport: (receive) => {
            const to = instance.number;
            clients.set(key, {
              receive: (message) => receive({ ...deliveryOf(message), to }),
              close: () => client.close(),
            });
            return new MemoryTransport(toServers, undefined, (message) => (hooks.onAdmitted(message), false));
          },
        });
        runtime.start();
        return { runtime, withdraw: () => false, close: () => (clients.delete(key), runtime.stop()) };
      });
      return client;
    },
    stop: ({ drain = false } = {}) =>
      (stopping ??= (async () => {
        if (drain) await servers.finish();
        await Promise.all([...clients.values()].map((client) => client.close()));
        await servers.settle();
        await servers.stop();
        data?.release();
      })()),
  };
}

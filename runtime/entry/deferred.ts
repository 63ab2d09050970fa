/** The functions of `riven/runtime` whose code is imported by their first call. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { Client } from "../client/clientTypes.ts";
import type { NodeClass } from "../system/system.ts";
import type { EmbeddedSystem, StartOptions } from "../embedded/embeddedSystem.ts";
import type { ClusterOptions, ThreadOptions } from "../threads/serviceOptions.ts";
import type { RunningService } from "../client/serviceHandle.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import { OnDemand } from "../embedded/onDemand.ts";
import type { ConnectOptions } from "../tcp/process/connect.ts";
import type { RunningNode, StartNodeOptions } from "../tcp/process/startNode.ts";
import type { InstanceAddress } from "../wire/address.ts";
import { requireBuild } from "./requireBuild.ts";

export const DEFERRED = {
  client: new OnDemand(() => import("../tcp/process/connect.ts")),
  clusterService: new OnDemand(() => import("../threads/clusterService.ts")),
  server: new OnDemand(() => import("./server.ts")),
  thisThread: new OnDemand(() => import("../embedded/start.ts")),
  threads: new OnDemand(() => import("../threads/startThreads.ts")),
  service: new OnDemand(() => import("../threads/service.ts")),
};

/**
 * Runs a class that has `@Service` on all cores, and returns an object with its `@Ask` methods. Each partition of the
 * state has a worker thread, and each call goes to the partition of its key. Arguments and results are copied.
 *
 * If the program runs from its TypeScript sources, the first start after an edit builds and verifies the class, as
 * `riven build` does. With the option `cluster`, it instead connects to a cluster that runs the class.
 *
 * @throws Error with the compiler's diagnostics if the class cannot be partitioned; also when the build is missing, or
 *   the data directory is in use or does not fit.
 * @example
 * import { service } from "riven/runtime";
 * import { Visits } from "./visits.js";
 *
 * const visits = await service(Visits);
 * console.log(await visits.count("/home"));
 */
export async function service<R extends object, Arguments extends readonly unknown[]>(
  role: new (...args: Arguments) => R,
  ...[options = {}]: OptionsOfService<Arguments>
): Promise<RunningService<R>> {
  if ("data" in options) requireDataPath(options.data);
  const target = role as unknown as NodeClass;
  const isRemote = "cluster" in options && (options.cluster as unknown) !== undefined;
  if (isRemote) return (await DEFERRED.clusterService.load()).connectToService(target, options);
  return (await DEFERRED.service.load()).startService(target, options);
}

/** Makes `args` required if the constructor has a required parameter. */
type OptionsOfService<Arguments extends readonly unknown[]> = [] extends Arguments
  ? [options?: ThreadOptions<Readonly<Arguments>> | ClusterOptions]
  : [options: (ThreadOptions<Readonly<Arguments>> & { readonly args: Readonly<Arguments> }) | ClusterOptions];

/**
 * Runs a whole system inside the calling process: on its own thread, or with `threads` on the machine's cores. Messages
 * are encoded, validated and routed as in a cluster, but there are no sockets.
 *
 * @throws Error when the build is missing or out of date, durable state has no directory, that directory is in use or
 *   does not fit the system, or a role cannot be constructed.
 * @example
 * import system from "./counter/run.js";
 * import rewritten from "./counter/rewritten/index.js";
 *
 * const counter = await start({ system, rewritten, threads: true });
 * const client = counter.connect(Client);
 * const answer = await client.call(Server, "server-1", "increment", { id: "r1", name: "visits" }, { answers: ["counted"], by: "id" });
 * await counter.stop();
 */
export async function start(options: StartOptions): Promise<EmbeddedSystem> {
  requireDataPath(options.data);
  requireBuild(options);
  if (options.threads === undefined) return (await DEFERRED.thisThread.load()).start(options);
  return (await DEFERRED.threads.load()).startThreads(options);
}

/**
 * Connects to a cluster as one node of an external role. The client routes each message to its partition, and
 * reconnects for as long as it is open. Processes that are down do not prevent the connection, unless all are.
 *
 * @throws Error when the files are unusable, no process is reachable, or every process refuses the client.
 * @example
 * import system from "./counter/run.js";
 * import rewritten from "./counter/rewritten/index.js";
 *
 * const client = await connect(Client, { system, rewritten, cluster: "riven.cluster.json", tls: "certs/Client/web" });
 * const answer = await client.call(Server, "server-1", "increment", { id: "r1", name: "visits" }, { answers: ["counted"], by: "id" });
 * await client.close();
 */
export async function connect<C extends object>(role: RoleClass<C>, options: ConnectOptions): Promise<Client<C>> {
  return (await DEFERRED.client.load()).connect(role, options);
}

/**
 * Hosts one process of a cluster, as a bundle's `start` does. It resolves once the process listens and has recovered its
 * state; the other processes may start in any order. With an empty directory, the process waits for
 * `riven admit`.
 *
 * @throws Error when the system has no build, or the cluster file, the certificate, the data or a port is unusable.
 *   Nothing is changed then.
 * @example
 * const node = await startNode({
 *   system,
 *   rewritten,
 *   process: "server-1-main-0",
 *   cluster: "riven.cluster.json",
 *   data: "/var/lib/counter",
 *   tls: "certs/Server/server-1",
 * });
 * process.once("SIGTERM", () => void node.stop());
 * await node.stopped;
 */
export async function startNode(options: StartNodeOptions): Promise<RunningNode> {
  requireDataPath(options.data);
  requireBuild(options);
  return (await DEFERRED.server.load()).startNode(options);
}

/**
 * Reads the records that an instance has appended to a journal, oldest first. Handlers never read journals.
 *
 * @param data The data directory of the run.
 * @param journal The name of the field that holds the journal.
 * @returns the decoded records; none if the instance has no log.
 * @throws DamagedLogError when the log is damaged.
 * @example
 * const address = { role: "Vault", id: "vault-1", component: "main", partition: 0 };
 * const deposits = await readJournal("data", address, "ledger");
 */
export async function readJournal(
  data: string,
  instance: InstanceAddress,
  journal: string,
): Promise<readonly unknown[]> {
  requireDataPath(data);
  return (await CALLER_PARTS.storage.load()).readJournal(data, instance, journal);
}

/** @throws Error for an empty path, which Node would take for the working directory. */
function requireDataPath(data: string | undefined): void {
  if (data !== "") return;
  throw new Error(
    'The path of the data directory is empty, perhaps because an environment variable is. Name a directory, such as "data".',
  );
}

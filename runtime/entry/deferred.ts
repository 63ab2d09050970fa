/** The functions of `riven/runtime` whose code is imported by their first call. */
import type { RoleClass } from "../../decorators/binding.ts";
import type { Client } from "../kernel/client/client.ts";
import { PART_MODULES } from "../loading/loadParts.ts";
import { OnDemand } from "../loading/onDemand.ts";
import type { ConnectOptions } from "../network/process/connect.ts";
import type { RunningNode, StartNodeOptions } from "../network/process/startNode.ts";
import type { InstanceAddress } from "../kernel/wire/address.ts";

export const DEFERRED = {
  client: new OnDemand(() => import("../network/process/connect.ts")),
  server: new OnDemand(() => import("../network/process/startNode.ts")),
};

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
 * @throws Error when the system has no schema, or the cluster file, the certificate, the data or a port is unusable.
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
  requireSchema(options);
  return (await DEFERRED.server.load()).startNode(options);
}

/** Without a schema, a client on the network could send any value to a handler. */
function requireSchema({ system, rewritten }: StartNodeOptions): void {
  const schema = system.schema ?? (rewritten ?? system.rewritten)?.schema;
  if (schema !== undefined) return;
  throw new Error(
    `The system "${system.name}" has no schema, so its processes could not validate their input. ` +
      "Run `riven build`, and pass the default export of rewritten/index.ts as `rewritten`.",
  );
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
  return (await PART_MODULES.durable.load()).readJournal(data, instance, journal);
}

/** Connects an application to a cluster. */
import { randomBytes } from "node:crypto";
import type { RoleClass } from "../../../decorators/binding.ts";
import { placeProcesses, SUFFIX_MARK } from "../cluster/clusterFile.ts";
import { contractOf } from "../cluster/contract.ts";
import { loadParts } from "../../loading/loadParts.ts";
import { deployMembership, type Program } from "../../kernel/system/membership.ts";
import { createTcpRuntime, type TcpRuntime, type TcpRuntimeOptions } from "./tcpRuntime.ts";
import { roleOf } from "../../kernel/routing/roleHandlers.ts";
import type { Deployment } from "../../kernel/system/deployment.ts";
import { openAccess, watchAccess, type Access, type AccessOptions } from "../transport/clusterAccess.ts";
import { RefusedError } from "../transport/handshake.ts";
import { permitsClient } from "../transport/security.ts";
import type { Log } from "../../kernel/wire/transport.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../../kernel/wire/address.ts";
import { ApplicationClient, type Client } from "../../kernel/client/client.ts";

/** The options of {@link connect}. */
export interface ConnectOptions extends Program, AccessOptions {
  /**
   * The client's id: the id in its certificate, optionally followed by `~` and a suffix. Two clients cannot use one id
   * at the same time.
   *
   * @defaultValue The certificate's id if the cluster file lists it, and otherwise that id with a random suffix.
   */
  readonly id?: string | undefined;
  /** Receives one line per problem, such as a lost connection. @defaultValue Discards the lines. */
  readonly log?: Log | undefined;
}

/** Implements `connect` of `riven/runtime`, which documents it. */
export async function connect<C extends object>(role: RoleClass<C>, options: ConnectOptions): Promise<Client<C>> {
  const { name } = roleOf(role);
  const clients = openClients(options, (access) => [{ role: name, id: options.id ?? defaultId(name, access) }]);
  const self = clients.instances[0] as DeployedInstance;
  const parts = await loadParts(clients.deployment, name);
  const client = new ApplicationClient<C>(clients.deployment, self, ({ deployment, onAdmitted }) => {
    const { runtime, transport } = clients.open({ deployment, parts, onAdmitted });
    return { runtime, withdraw: (message) => transport.withdraw(message), close: clients.close };
  });
  await clients.connected();
  return client;
}

/** Returns the id that the certificate has in a role, if any, or a stand-in on plain TCP. */
export function certifiedId(role: string, { security }: Access): string | undefined {
  if (security === "insecure-loopback") return "local";
  const prefix = `${encodeURIComponent(role)}/`;
  const identity = security.identities.find((one) => one.startsWith(prefix));
  return identity && decodeURIComponent(identity.slice(prefix.length));
}

function defaultId(role: string, access: Access): string {
  const id = certifiedId(role, access);
  if (id === undefined)
    throw new Error(
      `The certificate is not for a node of ${role}. Issue one: riven cluster certs --client ${role}/<id>.`,
    );
  return access.file.clients[role] === "any" ? id + SUFFIX_MARK + randomBytes(6).toString("hex") : id;
}

/** The clients of one process, for an application or a relay. */
export interface Clients {
  readonly addresses: readonly LogicalAddress[];
  readonly instances: readonly DeployedInstance[];
  readonly deployment: Deployment;
  /** Creates the hosts, with the drivers of the given deployment, and begins to connect. */
  readonly open: (options: Pick<TcpRuntimeOptions, "deployment" | "parts" | "onAdmitted" | "onChange">) => TcpRuntime;
  /** Resolves when every process has been tried once. If none was reached, it closes the clients and rejects. */
  readonly connected: () => Promise<void>;
  /** Waits briefly for the acknowledgement of messages that were sent, and disconnects. */
  readonly close: () => Promise<void>;
}

/** The longest that closing waits for acknowledgements, and that connecting waits for processes that do not answer. */
const PATIENCE_MILLISECONDS = 1000;

/** @throws Error when the files are unusable, or do not permit the clients. */
export function openClients(
  options: Omit<ConnectOptions, "id">,
  addressesOf: (access: Access) => readonly LogicalAddress[],
): Clients {
  const access = openAccess(options);
  const { file, security } = access;
  const { log = () => undefined } = options;
  const addresses = addressesOf(access);
  if (addresses.length === 0)
    throw new Error("The certificate is not for a client. Issue one with riven cluster certs --client.");
  const deployment = deployMembership(options, file, addresses, () => false);
  const placements = placeProcesses(deployment, file);
  const forbidden = addresses.find(
    (one) => security !== "insecure-loopback" && !permitsClient(security.identities, one),
  );
  if (forbidden !== undefined)
    throw new Error(
      `The certificate does not permit the id ${printLogical(forbidden)}. Use its own id, or add "${SUFFIX_MARK}" and a suffix.`,
    );
  const instances = addresses.flatMap(({ role, id }) => deployment.roles.get(role)?.instances.get(id)?.flat() ?? []);
  const name = addresses.slice(0, 1).map(printLogical).join();
  let opened: TcpRuntime | undefined;
  let unwatch = (): void => undefined;
  let onChange = (): void => undefined;
  const until = async (holds: (opened: TcpRuntime) => boolean): Promise<void> => {
    while (opened !== undefined && !holds(opened)) await new Promise<void>((resolve) => (onChange = resolve));
  };
  const close = async (): Promise<void> => {
    unwatch();
    const end = performance.now() + PATIENCE_MILLISECONDS;
    opened?.transport.flush(opened.runtime);
    await until(
      ({ transport }) =>
        performance.now() > end || [...transport.links].every((link) => !link.isConnected || link.hasDelivered),
    );
    await opened?.runtime.stop();
  };
  return {
    addresses,
    instances,
    deployment,
    close,
    open: (hooks) => {
      const endpoint = { name, instances, security, log, cluster: file.id, contract: contractOf(deployment, "") };
      const created = createTcpRuntime({
        ...endpoint,
        ...hooks,
        incarnation: 0,
        onChange: () => {
          onChange();
          hooks.onChange?.();
        },
      });
      created.runtime.start();
      created.transport.serve();
      created.transport.place(placements);
      unwatch = watchAccess(options, access, log, (changed) =>
        created.transport.place(placeProcesses(deployment, changed)),
      );
      return (opened = created);
    },
    connected: async () => {
      // An answer is lost if its sender is not connected yet, so a short wait for stragglers is worthwhile.
      let end = Infinity;
      await until(({ transport: { neighbours } }) => {
        if (neighbours.some(({ link }) => link.status !== undefined))
          end = Math.min(end, performance.now() + PATIENCE_MILLISECONDS);
        return performance.now() > end || neighbours.every(({ link, problem }) => link.status ?? problem);
      });
      const neighbours = opened?.transport.neighbours ?? [];
      if (neighbours.some(({ link }) => link.isConnected)) return;
      const failed = neighbours.find(({ problem }) => problem instanceof RefusedError) ?? neighbours[0];
      await close();
      const reason =
        failed === undefined
          ? "no role exchanges messages with it"
          : `${failed.placement.name}: ${failed.problem?.message ?? "no answer"}`;
      const isDown = failed !== undefined && !(failed.problem instanceof RefusedError);
      const hint = reason.includes("certificate")
        ? " The client and the processes need valid certificates from one authority."
        : isDown
          ? " riven cluster status shows whether the processes are running and initialised."
          : "";
      throw new Error(`${name} cannot connect to any process of ${file.name}. ${reason}.${hint}`);
    },
  };
}

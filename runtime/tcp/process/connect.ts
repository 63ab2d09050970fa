/** Connects an application to a cluster. */
import { randomBytes } from "node:crypto";
import type { RoleClass } from "../../../decorators/binding.ts";
import { SUFFIX_MARK } from "../cluster/clusterFile.ts";
import { createView, viewOfFile, viewOfServer, type ClientView } from "./clientView.ts";
import { loadParts } from "../../embedded/loadParts.ts";
import { declaredMembership, deployMembership, type Program } from "../../system/membership.ts";
import { createTcpRuntime, type TcpRuntime, type TcpRuntimeOptions } from "./tcpRuntime.ts";
import { roleOf } from "../../wire/routing/roleHandlers.ts";
import type { Deployment } from "../../system/deployment.ts";
import { openAccess, watchAccess, type ClusterAccess, type AccessOptions } from "../transport/clusterAccess.ts";
import { RefusedError, type Hello } from "../transport/handshake.ts";
import { permitsClient } from "../transport/security.ts";
import type { Neighbour } from "../transport/tcpTransport.ts";
import type { Log } from "../../wire/transport.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../../wire/address.ts";
import type { Message } from "../../wire/message.ts";
import { ApplicationClient, type Client, type CreateCarrier } from "../../client/client.ts";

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
  const clients = new Clients(options, (access) => [{ role: name, id: options.id ?? defaultId(name, access) }]);
  // A cluster that runs the original now may run the rewrite later.
  const parts = await loadParts(
    deployMembership(options, declaredMembership(options), [], () => false),
    name,
  );
  const createCarrier: CreateCarrier = (hooks) => {
    const { runtime, transport } = clients.open({ ...hooks, parts }, () =>
      client.move(clients.deployment, self(), createCarrier),
    );
    return {
      runtime,
      withdraw: (message) => transport.withdraw(message),
      explain: (instance) => explainWait(transport.neighbours, instance),
      close: () => clients.close(),
    };
  };
  const self = (): DeployedInstance => clients.instances[0] as DeployedInstance;
  const client: ApplicationClient<C> = new ApplicationClient(clients.deployment, self(), createCarrier);
  await clients.connected();
  return client;
}

function explainWait(neighbours: readonly Neighbour[], instance: DeployedInstance): string | undefined {
  const { placement, problem } = neighbours.find((neighbour) => neighbour.placement.instances.includes(instance)) ?? {};
  const state = problem instanceof RefusedError ? "refused this client" : "was unreachable";
  return placement && problem && `the node ${state} (${placement.name}: ${problem.message})`;
}

/** Returns the id that the certificate has in a role, if any, or a stand-in on plain TCP. */
export function certifiedId(role: string, { security }: ClusterAccess): string | undefined {
  if (security === "insecure-loopback") return "local";
  const prefix = `${encodeURIComponent(role)}/`;
  const identity = security.identities.find((certified) => certified.startsWith(prefix));
  return identity && decodeURIComponent(identity.slice(prefix.length));
}

function defaultId(role: string, access: ClusterAccess): string {
  const id = certifiedId(role, access);
  if (id === undefined)
    throw new Error(`The certificate is not for a node of ${role}. Issue one: riven deploy --client ${role}/<id>.`);
  return access.file.clients[role] === "any" ? id + SUFFIX_MARK + randomBytes(6).toString("hex") : id;
}

/** The longest that closing waits for acknowledgements, and that connecting waits for processes that do not answer. */
const PATIENCE_MILLISECONDS = 1000;

type Hooks = Pick<
  TcpRuntimeOptions,
  "deployment" | "parts" | "onAdmitted" | "onReset" | "onDropped" | "onRefused" | "onChange"
>;

/** @param unsent The messages that had not left. */
type Reopen = (unsent: readonly Message[]) => void;

/** The clients of one process, for an application or a relay. */
export class Clients {
  readonly #options: Omit<ConnectOptions, "id">;
  readonly #access: ClusterAccess;
  readonly #log: Log;
  readonly #name: string;
  #view: ClientView;
  /** The time at which each process last changed the view. Two that disagree must not keep the client spinning. */
  readonly #followed = new Map<string, number>();
  #opened: (TcpRuntime & { readonly reopen: Reopen }) | undefined;
  #unwatch: (() => void) | undefined;
  #onChange = (): void => undefined;

  /** @throws Error when the files are unusable, or do not permit the clients. */
  constructor(options: Omit<ConnectOptions, "id">, addressesOf: (access: ClusterAccess) => readonly LogicalAddress[]) {
    this.#options = options;
    this.#access = openAccess(options);
    this.#log = options.log ?? (() => undefined);
    const { file, security } = this.#access;
    const addresses = addressesOf(this.#access);
    if (addresses.length === 0)
      throw new Error("The certificate is not for a client. Issue one with riven deploy --client.");
    this.#view = createView({ program: options, addresses }, file);
    this.#name = addresses.slice(0, 1).map(printLogical).join();
    const forbidden = addresses.find(
      (address) => security !== "insecure-loopback" && !permitsClient(security.identities, address),
    );
    if (forbidden === undefined) return;
    const fix = `Use its own id, or add "${SUFFIX_MARK}" and a suffix.`;
    throw new Error(`The certificate does not permit the id ${printLogical(forbidden)}. ${fix}`);
  }

  get deployment(): Deployment {
    return this.#view.deployment;
  }

  get instances(): readonly DeployedInstance[] {
    const { addresses, deployment } = this.#view;
    return addresses.flatMap(({ role, id }) => deployment.roles.get(role)?.instances.get(id)?.flat() ?? []);
  }

  /**
   * Creates the hosts, with the drivers of the given deployment, and begins to connect.
   *
   * @param reopen Is called when {@link deployment} has changed, as after resharding. It must call this method again.
   */
  open(hooks: Hooks, reopen: Reopen): TcpRuntime {
    const { file, contract, placements } = this.#view;
    const created = createTcpRuntime({
      ...hooks,
      name: this.#name,
      instances: this.instances,
      security: this.#access.security,
      log: this.#log,
      cluster: file.id,
      contract,
      incarnation: 0,
      onHello: (dialled, hello) => this.#follow(dialled, hello),
      onChange: () => {
        this.#onChange();
        hooks.onChange?.();
      },
    });
    created.runtime.start();
    created.transport.flow.serve();
    created.transport.place(placements);
    this.#unwatch ??= watchAccess(this.#options, this.#access, this.#log, (changed) => {
      if (!this.#adopt(viewOfFile(this.#view, changed)))
        throw new Error("The running servers have other instances than the new cluster file.");
    });
    this.#opened = { ...created, reopen };
    return created;
  }

  /** Resolves when every process has been tried once. If none was reached, it closes the clients and rejects. */
  async connected(): Promise<void> {
    // An answer is lost if its sender is not connected yet, so a short wait for stragglers is worthwhile.
    let end = Infinity;
    await this.#until(({ transport: { neighbours } }) => {
      if (neighbours.some(({ link }) => link.status !== undefined))
        end = Math.min(end, performance.now() + PATIENCE_MILLISECONDS);
      return performance.now() > end || neighbours.every(({ link, problem }) => link.status ?? problem);
    });
    const neighbours = this.#opened?.transport.neighbours ?? [];
    if (neighbours.some(({ link }) => link.isConnected)) return;
    await this.close();
    throw new Error(
      `${this.#name} cannot connect to any process of ${this.#view.file.name}. ${explainFailure(neighbours)}`,
    );
  }

  /** Removes and returns the messages that wait for credit or at a fence. */
  withdrawAll(): readonly Message[] {
    if (this.#opened === undefined) return [];
    const { runtime, transport } = this.#opened;
    const awaitingCredit = [...transport.links].flatMap((link) => link.withdrawAll());
    return [...awaitingCredit, ...(runtime.fences?.withdrawAll() ?? [])];
  }

  /** Waits briefly for the acknowledgement of messages that were sent, and disconnects. */
  async close(): Promise<void> {
    this.#unwatch?.();
    const end = performance.now() + PATIENCE_MILLISECONDS;
    this.#opened?.transport.flush(this.#opened.runtime);
    await this.#until(
      ({ transport }) =>
        performance.now() > end || [...transport.links].every((link) => !link.isConnected || link.hasDelivered),
    );
    await this.#opened?.runtime.stop();
  }

  async #until(holds: (opened: TcpRuntime) => boolean): Promise<void> {
    while (this.#opened !== undefined && !holds(this.#opened))
      await new Promise<void>((resolve) => (this.#onChange = resolve));
  }

  #follow(dialled: string, hello: Hello): void {
    if (performance.now() - (this.#followed.get(dialled) ?? -Infinity) < PATIENCE_MILLISECONDS) return;
    const next = viewOfServer(this.#view, dialled, hello);
    if (next === undefined || !this.#adopt(next)) return;
    this.#followed.set(dialled, performance.now());
    this.#log(`Adopted the partitions and the placement that ${dialled} reports.`, "info");
  }

  /**
   * Returns false for another deployment while any process still serves the present one. Resharding stops them all, so
   * such a view comes from a stray process, or from a file that was distributed early.
   */
  #adopt(next: ClientView): boolean {
    if (this.#opened === undefined) return false;
    const { runtime, transport, reopen } = this.#opened;
    const keepsHosts = next.deployment === this.deployment;
    if (!keepsHosts && transport.neighbours.some(({ link }) => link.isConnected)) return false;
    this.#view = next;
    const unsent = keepsHosts ? [] : this.withdrawAll();
    transport.place(keepsHosts ? next.placements : []);
    if (keepsHosts) return true;
    void runtime.stop();
    reopen(unsent);
    return true;
  }
}

function explainFailure(neighbours: readonly Neighbour[]): string {
  const failed = neighbours.find(({ problem }) => problem instanceof RefusedError) ?? neighbours[0];
  if (failed === undefined) return "No role exchanges messages with it.";
  const reason = `${failed.placement.name}: ${failed.problem?.message ?? "no answer"}.`;
  if (reason.includes("certificate"))
    return `${reason} The client and the processes need valid certificates from one authority.`;
  if (failed.problem instanceof RefusedError) return reason;
  return `${reason} riven status shows whether the processes are running and initialised.`;
}

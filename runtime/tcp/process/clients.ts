/** Keeps the clients of one process connected to a cluster, also while that is resharded or moved. */
import { setTimeout as elapse } from "node:timers/promises";
import { ApplicationClient, type Carrier } from "../../client/client.ts";
import { ClientRuntime, type ClientParts } from "../../client/clientRuntime.ts";
import { loadClientParts } from "../../embedded/callerParts.ts";
import type { Deployment } from "../../system/deployment.ts";
import { DRAIN_MILLISECONDS } from "../../system/lifetime.ts";
import { declaredMembership, deployMembership, type Program } from "../../system/membership.ts";
import { printLogical, type DeployedInstance, type LogicalAddress } from "../../wire/address.ts";
import type { Log } from "../../wire/log.ts";
import { SUFFIX_MARK } from "../cluster/clusterFile.ts";
import { openAccess, watchAccess, type AccessOptions, type ClusterAccess } from "../transport/clusterAccess.ts";
import { RefusedError, type Hello } from "../transport/handshake.ts";
import { permitsClient } from "../transport/security.ts";
import { TcpTransport, type Neighbour, type TcpTransportOptions } from "../transport/tcpTransport.ts";
import { createView, viewOfFile, viewOfServer, type ClientView } from "./clientView.ts";

export interface ClientsOptions extends Program, AccessOptions {
  /** Receives one line per problem, such as a lost connection. @defaultValue Discards the lines. */
  readonly log?: Log | undefined;
}

type Options = ClientsOptions & Pick<TcpTransportOptions, "isApplication">;

/** The longest that closing waits for acknowledgements, and that connecting waits for processes that do not answer. */
const PATIENCE_MILLISECONDS = 1000;

/** The client of an application, or those of a relay. They share their links, so closing one disconnects all. */
export class Clients {
  readonly members: readonly ApplicationClient<object>[];
  /** Is called when a link's connection, credit or progress may have changed. */
  onChange: (() => void) | undefined;
  readonly #access: ClusterAccess;
  readonly #parts: ClientParts;
  readonly #log: Log;
  readonly #name: string;
  readonly #isApplication: boolean | undefined;
  readonly #unwatch: () => void;
  /** The time at which each process last changed the view. Two that disagree must not keep the client spinning. */
  readonly #followed = new Map<string, number>();
  #view: ClientView;
  #runtime: ClientRuntime<TcpTransport>;
  #disconnecting: Promise<void> | undefined;
  #recheck = (): void => undefined;

  /**
   * Resolves when every process has been tried once.
   *
   * @throws Error when the files are unusable or do not permit the clients, or no process is reached.
   */
  static async connect(
    options: Options,
    addressesOf: (access: ClusterAccess) => readonly LogicalAddress[],
  ): Promise<Clients> {
    const access = openAccess(options);
    const view = createView({ program: options, addresses: addressesOf(access) }, access.file);
    requirePermitted(view.addresses, access);
    // A cluster that runs the original now may run the rewrite later.
    const parts = await loadClientParts(deployMembership(options, declaredMembership(options), [], () => false));
    const clients = new Clients(options, access, view, parts);
    await clients.#connected();
    return clients;
  }

  private constructor(options: Options, access: ClusterAccess, view: ClientView, parts: ClientParts) {
    this.#access = access;
    this.#view = view;
    this.#parts = parts;
    this.#isApplication = options.isApplication;
    this.#log = options.log ?? (() => undefined);
    this.#name = view.addresses.slice(0, 1).map(printLogical).join();
    this.#runtime = this.#open();
    this.members = view.addresses.map((address) => new ApplicationClient(this.#instanceOf(address), this.#carrier));
    this.#unwatch = watchAccess(options, access, this.#log, (changed) => {
      if (!this.#adopt(viewOfFile(this.#view, changed)))
        throw new Error("The running servers have other instances than the new cluster file.");
    });
  }

  get deployment(): Deployment {
    return this.#view.deployment;
  }

  /** See {@link FlowControl.awaitsCredit}. */
  get awaitsCredit(): boolean {
    return this.#runtime.transport.flow.awaitsCredit;
  }

  /** Waits, for a limited time, until no reply is expected and no message waits at a fence. */
  async finish(): Promise<void> {
    const end = performance.now() + DRAIN_MILLISECONDS;
    const isBusy = (): boolean => this.#runtime.held > 0 || this.members.some((member) => member.awaitsReply());
    do await elapse(10);
    while (isBusy() && performance.now() < end);
  }

  /** Rejects the pending calls, and disconnects. */
  async close(): Promise<void> {
    await Promise.all(this.members.map((member) => member.close()));
  }

  get #carrier(): Carrier {
    const runtime = this.#runtime;
    return {
      runtime,
      explain: (instance) => explainWait(runtime.transport.neighbours, instance),
      close: () => (this.#disconnecting ??= this.#disconnect()),
    };
  }

  #instanceOf({ role, id }: LogicalAddress): DeployedInstance {
    return this.deployment.roles.get(role)?.instances.get(id)?.[0]?.[0] as DeployedInstance;
  }

  /** Begins to connect to the processes of the present view. */
  #open(): ClientRuntime<TcpTransport> {
    const { addresses, deployment, file, contract, placements } = this.#view;
    const runtime = new ClientRuntime({
      deployment,
      parts: this.#parts,
      log: this.#log,
      transport: (events) =>
        new TcpTransport({
          ...events,
          deployment,
          name: this.#name,
          instances: addresses.map((address) => this.#instanceOf(address)),
          security: this.#access.security,
          log: this.#log,
          cluster: file.id,
          contract,
          incarnation: 0,
          isApplication: this.#isApplication,
          onHello: (dialled, hello) => this.#follow(dialled, hello),
          onChange: () => {
            this.#recheck();
            this.onChange?.();
          },
        }),
    });
    runtime.transport.flow.serve();
    runtime.transport.place(placements);
    return runtime;
  }

  async #connected(): Promise<void> {
    // An answer is lost if its sender is not connected yet, so a short wait for stragglers is worthwhile.
    let end = Infinity;
    await this.#until(({ neighbours }) => {
      if (neighbours.some(({ link }) => link.status !== undefined))
        end = Math.min(end, performance.now() + PATIENCE_MILLISECONDS);
      return performance.now() > end || neighbours.every(({ link, problem }) => link.status ?? problem);
    });
    const { neighbours } = this.#runtime.transport;
    if (neighbours.some(({ link }) => link.isConnected)) return;
    await this.close();
    throw new Error(
      `${this.#name} cannot connect to any process of ${this.#view.file.name}. ${explainFailure(neighbours)}`,
    );
  }

  /** Waits briefly for the acknowledgement of messages that were sent. */
  async #disconnect(): Promise<void> {
    this.#unwatch();
    const end = performance.now() + PATIENCE_MILLISECONDS;
    this.#runtime.transport.flush(this.#runtime);
    await this.#until(
      ({ links }) => performance.now() > end || [...links].every((link) => !link.isConnected || link.hasDelivered),
    );
    await this.#runtime.stop();
  }

  async #until(holds: (transport: TcpTransport) => boolean): Promise<void> {
    while (!holds(this.#runtime.transport)) await new Promise<void>((resolve) => (this.#recheck = resolve));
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
    const { transport } = this.#runtime;
    const keepsRoutes = next.deployment === this.deployment;
    if (!keepsRoutes && transport.neighbours.some(({ link }) => link.isConnected)) return false;
    this.#view = next;
    transport.place(keepsRoutes ? next.placements : []);
    if (keepsRoutes) return true;
    void this.#runtime.stop();
    this.#runtime = this.#open();
    for (const member of this.members) member.move(this.#instanceOf(member), this.#carrier);
    return true;
  }
}

function requirePermitted(addresses: readonly LogicalAddress[], { security }: ClusterAccess): void {
  if (addresses.length === 0)
    throw new Error("The certificate is not for a client. Issue one with riven deploy --client.");
  const forbidden = addresses.find(
    (address) => security !== "insecure-loopback" && !permitsClient(security.identities, address),
  );
  if (forbidden === undefined) return;
  const fix = `Use its own id, or add "${SUFFIX_MARK}" and a suffix.`;
  throw new Error(`The certificate does not permit the id ${printLogical(forbidden)}. ${fix}`);
}

function explainWait(neighbours: readonly Neighbour[], instance: DeployedInstance): string | undefined {
  const { placement, problem } = neighbours.find((neighbour) => neighbour.placement.instances.includes(instance)) ?? {};
  const state = problem instanceof RefusedError ? "refused this client" : "was unreachable";
  return placement && problem && `the node ${state} (${placement.name}: ${problem.message})`;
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

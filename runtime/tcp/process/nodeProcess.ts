/** One server process, through all of its incarnations. */
import {
  advance,
  awaitedSiblings,
  beginAgreement,
  nodeIncarnation,
  reportOf,
  runsWith,
  type Agreement,
  type AgreementEvent,
  type NodeShape,
} from "../cluster/agreement.ts";
import { Drain } from "./drain.ts";
import type { DeployedRole } from "../../system/deployment.ts";
import type { Placement } from "../cluster/clusterFile.ts";
import { NodeClock } from "../cluster/nodeClock.ts";
import { startingValuesOf } from "../cluster/startingValues.ts";
import { ComponentHost } from "../../host/componentHost.ts";
import type { Parts } from "../../host/interfaces/parts.ts";
import type { ProcessDirectory } from "./processDirectory.ts";
import { SilenceWatch, type SiblingState } from "./silence.ts";
import { createTcpRuntime, type TcpRuntime } from "./tcpRuntime.ts";
import { listen, type Address, type Connection, type Listener } from "../transport/connection.ts";
import { readGreeting, type Endpoint } from "../transport/handshake.ts";
import { MAX_QUEUE_BYTES, TICK_MILLISECONDS } from "../transport/link.ts";
import type { TcpTransportOptions } from "../transport/tcpTransport.ts";
import type { DeployedInstance, DeployedNode } from "../../wire/address.ts";

export interface NodeProcessOptions
  extends Endpoint, Pick<TcpTransportOptions, "witness" | "maxQueueBytes" | "startingValues" | "topology"> {
  readonly parts: Parts;
  readonly directory: ProcessDirectory;
  readonly address: Address;
  /** All server processes, including this one. */
  readonly placements: readonly Placement[];
  /** See {@link NodeShape.stopsTogether}. @defaultValue true for a role with several nodes that restart as a whole */
  readonly stopsTogether?: boolean | undefined;
  /** Called when the process cannot continue, because its storage has failed or its hosts cannot be recovered. */
  readonly onFailure: (error: Error) => void;
  /** Answers an operator's command. */
  readonly onCommand: (connection: Connection, command: unknown) => Promise<void>;
  readonly onSync: (milliseconds: number) => void;
  /** Delays the first handler until it resolves. */
  readonly gate: Promise<void>;
}

/** One incarnation of a process. */
export interface Incarnation extends TcpRuntime {
  readonly number: number;
  /** Undefined if the node has no other process. */
  readonly nodeClock: NodeClock | undefined;
  agreement: Agreement;
  readonly drain: Drain;
  /** True once the hosts handle messages. */
  isStarted: boolean;
  readonly silence: SilenceWatch;
}

/** Half of the backlog at which an instance sheds messages. */
const MAX_HELD_BYTES = 128 * 1024 * 1024;

/**
 * Constructs a host without storage, to learn what state an instance has.
 *
 * @throws Error from the constructor of the component.
 */
export function probeHost(
  { deployment, parts }: Pick<NodeProcessOptions, "deployment" | "parts">,
  instance: DeployedInstance,
): { isVolatile: boolean; isDurable: boolean } {
  const ignore = (): void => undefined;
  let isDurable = false;
  const storage = () => ((isDurable = true), { recover: () => [], append: ignore, snapshot: ignore, sync: ignore });
  const host = new ComponentHost({
    parts,
    deployment,
    instance,
    storage,
    emit: ignore,
    onFailure: ignore,
    onDeadLetter: ignore,
  });
  return { isVolatile: host.hasVolatileState, isDurable };
}

/** Finds the processes of a node, and those among them that lose state in a crash. */
export function nodeShapeOf(
  { deployment, parts, placements }: Pick<NodeProcessOptions, "deployment" | "parts" | "placements">,
  node: DeployedNode,
  stopsTogether?: boolean,
): NodeShape {
  const role = deployment.roles.get(node.role);
  const isDeclared = role?.components.some(({ route }) => route.restart === "alone") === true;
  const isVolatile = (instance: DeployedInstance): boolean => probeHost({ deployment, parts }, instance).isVolatile;
  const firsts = deployment.instances.filter((instance) => instance.node === node && instance.partition === 0);
  const components = new Set(firsts.filter(isVolatile).map(({ component }) => component));
  const siblings = placements.filter(({ instances }) => instances.some((instance) => instance.node === node));
  const namesOf = (some: readonly Placement[]): readonly string[] => some.map(({ name }) => name).sort();
  const volatile = siblings.filter(({ instances }) => instances.some(({ component }) => components.has(component)));
  return {
    processes: namesOf(siblings),
    volatile: isDeclared ? [] : namesOf(volatile),
    stopsTogether: stopsTogether ?? (!isDeclared && (role?.nodes.length ?? 0) > 1),
    ...(isDeclared && volatile.length > 0 && { restartsAlone: true }),
  };
}

export class NodeProcess {
  readonly shape: NodeShape;
  readonly #options: NodeProcessOptions;
  #placements: readonly Placement[];
  #listener: Listener | undefined;
  /** Undefined before the first incarnation, and between two. */
  #current: Incarnation | undefined;
  /** The latest change of incarnation. */
  #changing = Promise.resolve();
  #ticker: NodeJS.Timeout | undefined;
  #stopping: Promise<void> | undefined;

  /** @throws Error from the constructor of a component. */
  constructor(options: NodeProcessOptions) {
    const { placements, instances, stopsTogether } = options;
    this.#options = options;
    this.#placements = placements;
    this.shape = nodeShapeOf(options, (instances[0] as DeployedInstance).node, stopsTogether);
  }

  get current(): Readonly<Incarnation> | undefined {
    return this.#current;
  }

  /** True while the process runs in a node incarnation, and is not suspended. It does not depend on other nodes. */
  get isRunning(): boolean {
    return this.#current?.isStarted === true && this.suspension === undefined && this.#stopping === undefined;
  }

  /** See {@link SilenceWatch.suspension}. */
  get suspension(): string | undefined {
    return this.#current?.silence.suspension;
  }

  /** @throws Error when the port is unavailable. */
  async listen(): Promise<void> {
    const { cluster, onCommand } = this.#options;
    this.#listener = await listen({
      ...this.#options,
      onConnection: async (connection) => {
        const { command } = await readGreeting(connection, cluster);
        if (command !== undefined) await onCommand(connection, command);
        else if (this.#current === undefined) connection.close("this process is not serving");
        else await this.#current.transport.accept(connection);
      },
    });
  }

  /**
   * Begins the first incarnation: recovers the hosts, and then waits for the siblings in the background.
   *
   * @throws Error when the hosts cannot be recovered.
   */
  run(): Promise<void> {
    this.#ticker = setInterval(() => this.#watch(1), TICK_MILLISECONDS);
    const begun = this.#begin();
    this.#changing = begun.catch(() => undefined);
    return begun;
  }

  /** Updates the addresses and instances of other processes. The instances of this node must not move. */
  place(placements: readonly Placement[]): void {
    this.#placements = placements;
    this.#current?.transport.place(placements);
  }

  /**
   * Disconnects, and syncs and seals the logs.
   *
   * @param drain First finishes the accepted work, for a limited time.
   */
  stop(drain: boolean): Promise<void> {
    return (this.#stopping ??= (async () => {
      clearInterval(this.#ticker);
      await this.#changing;
      if (drain && this.#current !== undefined) await this.#finish(this.#current);
      // Until now, a worker may have had to reconnect to deliver its reply.
      this.#listener?.close();
      const current = this.#current;
      this.#current = undefined;
      await Promise.all([current?.runtime.stop(), this.#changing]);
    })());
  }

  async #finish({ drain, runtime, isStarted }: Incarnation): Promise<void> {
    if (!isStarted) return;
    const { log } = this.#options;
    const open = runtime.open.count();
    if (open > 0) log(`Waiting for ${String(open)} open requests.`, "info");
    await drain.finish();
    const { suspended } = runtime.open;
    if (suspended > 0) log(`${String(suspended)} handlers have not finished in time, and end as in a crash.`);
    if (this.#stopping !== undefined && this.#current?.runtime === runtime) await runtime.settle();
  }

  async #begin(): Promise<void> {
    if (this.#stopping !== undefined) return;
    const { name, deployment, directory, instances, onFailure, log } = this.#options;
    const number = directory.beginIncarnation();
    const { node } = instances[0] as DeployedInstance;
    const role = deployment.roles.get(node.role) as DeployedRole;
    const exchangeMessages = [...role.handlers.values()].some(({ internal }) => internal);
    const nodeClock = this.shape.processes.length > 1 ? new NodeClock({ ...this.shape, exchangeMessages }) : undefined;
    const created = createTcpRuntime({
      ...this.#options,
      nodeClock,
      incarnation: number,
      data: directory.path,
      startingValues: [...(this.#options.startingValues ?? []), ...startingValuesOf(deployment, node)],
      onStorageFailure: onFailure,
      siblings: {
        onLink: (link) => drain.onSibling(link),
        report: () => ({ ...reportOf(incarnation.agreement), ...incarnation.silence.trouble }),
        runsWith: (sibling) => runsWith(incarnation.agreement, sibling),
        onReport: (from, report) => this.#advance(incarnation, { from, report }),
        onGap: (from) => {
          if (incarnation === this.#current) this.#restart(incarnation, `messages from ${from} were malformed`);
        },
      },
    });
    const canWork = (): boolean =>
      incarnation === this.#current && incarnation.isStarted && this.suspension === undefined;
    const drain: Drain = new Drain(created, role, this.shape.stopsTogether, canWork);
    const hasPast = !directory.isNew && created.runtime.hosts.some(({ recovered }) => recovered);
    const agreement = beginAgreement(this.shape, name, number, hasPast);
    const silence = new SilenceWatch(this.shape.stopsTogether);
    const incarnation: Incarnation = { ...created, nodeClock, number, agreement, drain, isStarted: false, silence };
    try {
      directory.recordLogs();
      // Otherwise a sibling could serve, and recover after a power failure, while this process would start afresh.
      await created.runtime.opened();
      this.#recordJoin(agreement);
    } catch (error) {
      await created.runtime.stop();
      throw error;
    }
    this.#current = incarnation;
    incarnation.transport.place(this.#placements);
    if (agreement.isRunning) this.#startHosts(incarnation);
    else log(`Incarnation ${String(number)} waits for ${awaitedSiblings(agreement).join(", ")}.`, "info");
  }

  #advance(incarnation: Incarnation, event: AgreementEvent): void {
    if (incarnation !== this.#current) return;
    const before = incarnation.agreement;
    const after = advance(before, event);
    if (after === "restart") {
      this.#restartWhenDrained(incarnation);
      return;
    }
    try {
      this.#recordJoin(after);
    } catch (error) {
      this.#options.onFailure(error as Error);
      return;
    }
    incarnation.agreement = after;
    if (JSON.stringify(reportOf(before)) !== JSON.stringify(reportOf(after))) incarnation.transport.flow.announce();
    if (after.isRunning && !before.isRunning) this.#startHosts(incarnation);
    if (incarnation.silence.suspension !== undefined) this.#watch(0);
  }

  /**
   * Ends the time in which a restart counts as a first start, before a sibling can run on the report of this agreement.
   */
  #recordJoin(agreement: Agreement): void {
    const { directory } = this.#options;
    if (directory.isNew && reportOf(agreement).phase !== "waiting") directory.update({ isNew: undefined });
  }

  #startHosts(incarnation: Incarnation): void {
    const { gate, log } = this.#options;
    void gate.then(() => {
      if (incarnation !== this.#current || this.#stopping !== undefined) return;
      const node = nodeIncarnation(incarnation.agreement);
      incarnation.isStarted = true;
      incarnation.nodeClock?.start(node);
      incarnation.runtime.start(node, incarnation.agreement.recovers);
      incarnation.transport.flow.serve();
      log(`Incarnation ${String(incarnation.number)} is running, in node incarnation ${String(node)}.`, "info");
    });
  }

  /** The sibling waits for this process, so after its clean stop the open requests here can finish too. */
  #restartWhenDrained(incarnation: Incarnation): void {
    const { drain } = incarnation;
    if (!this.shape.volatile.some((name) => drain.departed.has(name))) return this.#restart(incarnation);
    if (drain.isFinishing) return;
    void this.#finish(incarnation).then(() => {
      if (incarnation === this.#current && this.#stopping === undefined) this.#restart(incarnation);
    });
  }

  /** Discards the hosts without exiting, because orchestrators penalize exits with back-off. */
  #restart({ runtime, transport }: Incarnation, reason = "a sibling has lost its volatile state"): void {
    this.#options.log(`Discarding the volatile state, because ${reason}.`);
    this.#current = undefined;
    transport.abort();
    this.#changing = runtime
      .stop()
      .then(() => this.#begin())
      .catch((error: unknown) => this.#options.onFailure(error as Error));
  }

  /** Suspends or resumes the hosts, and tells the siblings what this process observes. */
  #watch(ticks: number): void {
    const current = this.#current;
    if (current?.isStarted !== true) return;
    const { silence, runtime, transport } = current;
    const { suspension: before, trouble } = silence;
    silence.observe(ticks, siblingsOf(current), runtime.logs);
    const { suspension } = silence;
    if (suspension === before && trouble.misses === silence.trouble.misses) return;
    const { log } = this.#options;
    if (suspension === undefined) log("Resumed with its state.", "info");
    else if (suspension !== before) log(`Suspended, because ${suspension}. No state is lost.`);
    transport.flow.suspend(suspension !== undefined);
    runtime.suspend(suspension !== undefined);
  }
}

function siblingsOf({ agreement, runtime, transport }: Incarnation): readonly SiblingState[] {
  const links = transport.neighbours.map(({ link }) => link).filter(({ peer }) => peer.kind === "sibling");
  return links.map(({ peer: { name }, status, silentTicks, queuedBytes }) => ({
    name,
    report: runsWith(agreement, name) ? status?.report : undefined,
    silentTicks,
    isBacklogged: queuedBytes >= MAX_QUEUE_BYTES || runtime.held >= MAX_HELD_BYTES,
  }));
}

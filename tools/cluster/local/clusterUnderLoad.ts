/** Measures a local cluster under the load of a system's drivers, which run in this process. */
import { symlinkSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as elapse } from "node:timers/promises";
import {
  ALL_PARTS,
  type ClusterFile,
  contractOf,
  createTcpRuntime,
  deploy,
  type Deployment,
  deployMembership,
  externalClientsOf,
  identityOf,
  isPort,
  type DeployedInstance,
  type Log,
  openAccess,
  placeProcesses,
  printLogical,
  type ProcessStatus,
  type Program,
  queryCluster,
  RefusedError,
  roleOf,
  type SystemDefinition,
  type TcpRuntime,
  temporaryDirectory,
  type TemporaryDirectory,
  type ProcessUsage,
  usageOf,
} from "../../../runtime/index.ts";
import { planCluster } from "../deploy/planCluster.ts";
import { HeldSignals } from "../heldSignals.ts";
import { type ClientLoad, ClientPool } from "../load/clientPool.ts";
import { logToStandardError, RUN_DEFAULTS, type RunOptions } from "../load/runInMemory.ts";
import { measureProcess, type ProcessMeasurement, type RunResult, summariseRun } from "../load/runResult.ts";
import { LocalCluster, type LocalOptions } from "./localCluster.ts";

export interface ClusterRunOptions
  extends Omit<RunOptions, "data">, Pick<LocalOptions, "insecureLoopback" | "sourceMap"> {
  /** The text of the bundle that holds the system and its rewrite. */
  readonly bundle: string;
  /** The folder whose `node_modules` has the packages that the bundle omits. */
  readonly project?: string | undefined;
  /** The directory in which the data is stored during the run. @defaultValue The temporary directory. */
  readonly parent?: string | undefined;
}

/** The name of this process in the results. */
const CLIENTS = "clients";

/**
 * Runs a system as a cluster with one process per instance, and measures it under closed-loop load.
 *
 * @throws Error when a process cannot start, or ends.
 */
export async function runAsCluster(system: SystemDefinition, options: ClusterRunOptions): Promise<RunResult> {
  const running = await ClusterUnderLoad.start(system, options);
  try {
    await running.elapse(options.warmUpSeconds ?? RUN_DEFAULTS.warmUpSeconds);
    return await running.measure(options.seconds ?? RUN_DEFAULTS.seconds);
  } finally {
    await running.stop();
  }
}

export class ClusterUnderLoad {
  readonly cluster: LocalCluster;
  readonly #deployment: Deployment;
  readonly #directory: TemporaryDirectory;
  readonly #inflight: number;
  /** A signal must wait until the directory is deleted. */
  readonly #signals = new HeldSignals(() => void this.stop());
  #clients: (TcpRuntime & { readonly pool: ClientPool }) | undefined;
  #stopping: Promise<void> | undefined;

  private constructor(cluster: LocalCluster, deployment: Deployment, directory: TemporaryDirectory, inflight: number) {
    this.cluster = cluster;
    this.#deployment = deployment;
    this.#directory = directory;
    this.#inflight = inflight;
  }

  /**
   * Starts the processes and their load. The caller must call {@link stop}.
   *
   * @throws Error when a process cannot start. All others are stopped first.
   */
  static async start(system: SystemDefinition, options: ClusterRunOptions): Promise<ClusterUnderLoad> {
    const { rewritten, partitions, project, log = logToStandardError } = options;
    const { clients = RUN_DEFAULTS.clients, inflight = RUN_DEFAULTS.inflight } = options;
    const program = { system, rewritten };
    const listed = clientInstances(deploy(system, { rewritten, clients })).map(printLogical);
    const file = planCluster(program, { partitions, clients: listed });
    const deployment = deployWithDrivers(program, file);
    const directory = temporaryDirectory("riven-cluster-", options.parent);
    if (project !== undefined)
      symlinkSync(join(project, "node_modules"), join(directory.path, "node_modules"), "junction");
    const cluster = await LocalCluster.prepare({ ...options, directory: directory.path, file, log });
    const running = new ClusterUnderLoad(cluster, deployment, directory, inflight);
    try {
      await cluster.start();
      await running.#connect(log, options.giveUpSeconds);
      return running;
    } catch (error) {
      await running.stop();
      throw error;
    }
  }

  /** Replaces the load, which is the total over all clients. */
  load(load: ClientLoad): void {
    this.#clients?.pool.load(load);
  }

  /** @throws Error when a process ends first. */
  async elapse(seconds: number): Promise<void> {
    const end = new AbortController();
    await this.cluster.unlessFailed(elapse(seconds * 1000, undefined, end)).finally(() => end.abort());
  }

  /**
   * Measures one window. The result omits the processes that do not run in one incarnation throughout.
   *
   * @param during Runs inside the window, which stays open until it resolves.
   */
  async measure(seconds: number, during?: () => Promise<void>): Promise<RunResult> {
    if (this.#clients === undefined) throw new Error("The clients are not connected.");
    const { runtime, pool } = this.#clients;
    const before = await this.#query();
    const ownBefore = usageOf(runtime);
    pool.meter.begin();
    await Promise.all([this.elapse(seconds), during?.()]);
    const commands = pool.meter.end();
    const own = measureProcess(CLIENTS, "clients", ownBefore, usageOf(runtime));
    const servers = (await this.#query()).flatMap((status, index): readonly ProcessMeasurement[] => {
      const usages = usagesOfIncarnation(before[index], status);
      return usages === undefined ? [] : [measureProcess(status.name, "protocol", ...usages)];
    });
    const load = { clients: pool.size, inflight: this.#inflight };
    return summariseRun(this.#deployment, "tcp", load, [...servers, own], commands);
  }

  /** Ends the clients and the processes, and deletes their data. */
  stop(): Promise<void> {
    this.#stopping ??= this.#stop();
    return this.#stopping;
  }

  async #stop(): Promise<void> {
    try {
      this.#clients?.pool.stop();
      this.#clients?.transport.abort();
      await Promise.all([this.cluster.stop(), this.#clients?.runtime.stop()]);
    } finally {
      this.#directory.release();
      this.#signals.release();
    }
  }

  #query(): Promise<readonly ProcessStatus[]> {
    return this.cluster.unlessFailed(queryCluster(this.cluster.operator));
  }

  /** Starts the load once every link is open, because a message to a client without a link is lost. */
  async #connect(log: Log, giveUpSeconds: number | undefined): Promise<void> {
    const deployment = this.#deployment;
    const instances = clientInstances(deployment);
    const { file, security } = openAccess(await this.cluster.certify(CLIENTS, instances.map(identityOf)));
    const created = createTcpRuntime({
      parts: ALL_PARTS,
      name: CLIENTS,
      deployment,
      instances,
      security,
      cluster: file.id,
      contract: contractOf(deployment, ""),
      incarnation: 0,
      log: (line, level) => {
        if (level !== "info" && this.#stopping === undefined) log(line);
      },
      onResult: (host, result) => pool.complete(host, result),
    });
    const { runtime, transport } = created;
    const pool: ClientPool = new ClientPool(runtime.hosts, giveUpSeconds);
    this.#clients = { ...created, pool };
    transport.place(placeProcesses(deployment, file));
    while (transport.neighbours.some(({ link }) => link.status === undefined)) {
      const refusal = transport.neighbours.find(({ problem }) => problem instanceof RefusedError)?.problem;
      if (refusal !== undefined) throw refusal;
      await this.elapse(0.02);
    }
    runtime.start();
    transport.flow.serve();
    pool.load({ kind: "closed", inflight: this.#inflight * pool.size });
  }
}

function clientInstances(deployment: Deployment): readonly DeployedInstance[] {
  return deployment.instances.filter(
    ({ role }) => deployment.roles.get(role)?.external === true && !isPort(deployment, role),
  );
}

/** Lays out the cluster as its servers do, so that instances have the same numbers, but with the system's drivers. */
function deployWithDrivers(program: Program, file: ClusterFile): Deployment {
  const drivers = new Map(externalClientsOf(program.system).map(({ driver }) => [roleOf(driver).name, driver]));
  const { system, schema } = deployMembership(program, file);
  const clients = externalClientsOf(system).map((passive) => ({
    ...passive,
    driver: drivers.get(roleOf(passive.driver).name) ?? passive.driver,
  }));
  const open = Object.keys(file.clients).filter((role) => file.clients[role] === "any");
  return deploy({ ...system, clients }, { rewritten: program.rewritten, schema, partitions: file.partitions, open });
}

function usagesOfIncarnation(
  before: ProcessStatus | undefined,
  after: ProcessStatus,
): [ProcessUsage, ProcessUsage] | undefined {
  if (before === undefined || before.state === "unreachable" || after.state === "unreachable") return undefined;
  return before.incarnation === after.incarnation ? [before.usage, after.usage] : undefined;
}

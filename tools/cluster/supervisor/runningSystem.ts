import { dirname, join } from "node:path";
import { createAuthority, writeCertificate } from "../deploy/certificates.ts";
import type { ClientLoad } from "../load/clientPool.ts";
import {
  type DataDirectory,
  deploy,
  type Deployment,
  identityOf,
  issuingInstances,
  printInstance,
  readBuiltSchema,
  type SystemDefinition,
  takeDataDirectory,
} from "../../../runtime/index.ts";
import { logToStandardError, RUN_DEFAULTS, type RunOptions } from "../load/runInMemory.ts";
import { summariseRun, type Load, type RunResult } from "../load/runResult.ts";
import { ChildHandle } from "./childHandle.ts";
import { ProcessGroup } from "./processGroup.ts";
import { RUN_CLUSTER, type ProcessAddress, type ProcessPlan, type RunPlan, type StoreStep } from "./ipc.ts";
import { planProcesses } from "./planProcesses.ts";
import { manifestIn } from "../bundleModules.ts";
import { writeProgram, type Program } from "./program.ts";

/** The options of {@link launch} and {@link RunningSystem.start}. */
export interface LaunchOptions extends RunOptions {
  /** The absolute path of the module whose default export is the system. Each process imports it. */
  readonly modulePath: string;
  /** The absolute path of the module whose default export is `rewritten`. The two options must be given together. */
  readonly rewrittenPath?: string | undefined;
  /**
   * The configuration with which the modules are compiled.
   *
   * @defaultValue The nearest `tsconfig.json` of `modulePath`.
   */
  readonly tsconfig?: string | undefined;
  /**
   * The port of the first process. The others use consecutive ports.
   *
   * @defaultValue Any free ports.
   */
  readonly basePort?: number | undefined;
  /** Omits TLS, to measure its cost. Any local process can then take part in the run. */
  readonly plainTcp?: boolean | undefined;
  /** Replaces the built-in clients with a relay on this port, or on any free port if 0. See docs/reference/relay.md. */
  readonly relayPort?: number | undefined;
  /** Runs during the measured window, to kill and restart processes. The window stays open until it resolves. */
  readonly injectFaults?: ((running: RunningSystem) => Promise<void>) | undefined;
}

/** A process that crashes this often within the period is broken, and fails the run. */
const CRASH_LOOP = { crashes: 4, milliseconds: 30_000 } as const;
/** The longest that a restart waits for connections, because another process may be stopped. */
const JOIN_SECONDS = 3;

/**
 * A system that runs with one operating-system process per instance, over mutual TLS on loopback. It restarts a process
 * that crashes. It can also kill the processes, and measure the system under load. Call
 * {@link RunningSystem.stop} to end the processes.
 *
 * @example
 * import voting from "./run.ts";
 *
 * const running = await RunningSystem.start(voting, { modulePath: resolve("run.ts") });
 * try {
 *   running.beginWindow();
 *   await running.elapse(5);
 *   const result = await running.endWindow();
 *   console.log(result.busiest.name);
 * } finally {
 *   await running.stop();
 * }
 */
export class RunningSystem {
  /** The directory that holds durable state. */
  readonly data: string;
  readonly #group: ProcessGroup;
  readonly #options: LaunchOptions;
  readonly #deployment: Deployment;
  readonly #load: Load;
  readonly #run: RunPlan;
  readonly #directory: DataDirectory;
  /** Every process, live or dead, by name. */
  readonly #plans: Map<string, ProcessPlan>;
  /** The ports of the live processes. */
  readonly #ports = new Map<string, number | undefined>();
  readonly #volatile = new Set<string>();
  readonly #incarnations = new Map<string, number>();
  /** The processes that may have opened their logs since the layout last recorded them. */
  readonly #opening = new Set<string>();
  /** The times of each process's recent crashes. */
  readonly #crashes = new Map<string, readonly number[]>();
  #restarts = 0;
  #phase: "starting" | "running" | "stopping" = "starting";
  #program: Program | undefined;
  #measuring = false;
  #relayPort: number | undefined;
  /** The last kill or restart. These operations run one at a time. */
  #last: Promise<unknown> = Promise.resolve();

  private constructor(
    deployment: Deployment,
    plans: readonly ProcessPlan[],
    directory: DataDirectory,
    options: LaunchOptions,
  ) {
    const { modulePath, rewrittenPath, partitions, giveUpSeconds } = options;
    this.#options = options;
    const { clients = RUN_DEFAULTS.clients, inflight = RUN_DEFAULTS.inflight } = options;
    this.#deployment = deployment;
    this.#load = { clients: issuingInstances(deployment).length, inflight };
    this.#plans = new Map(plans.map((plan) => [plan.name, plan]));
    this.#directory = directory;
    this.data = this.#directory.path;
    const {
      schema,
      system: { generated },
    } = this.#deployment;
    this.#run = {
      modulePath,
      rewrittenPath,
      schema,
      generated,
      partitions,
      giveUpSeconds,
      data: this.data,
      clients,
      inflight,
    };
    this.#group = new ProcessGroup(); // created last, because it handles signals until it is stopped
  }

  /**
   * Starts the processes and their load.
   *
   * @throws Error when the data directory is unusable, or a process cannot start or reach another. All processes are
   *   stopped first.
   */
  static async start(system: SystemDefinition, options: LaunchOptions): Promise<RunningSystem> {
    if ((options.rewritten === undefined) !== (options.rewrittenPath === undefined)) {
      throw new Error("The options rewritten and rewrittenPath must be given together.");
    }
    const schema =
      system.schema ?? options.rewritten?.schema ?? system.rewritten?.schema ?? readBuiltSchema(options.modulePath);
    const deployment = deploy({ ...system, schema }, { ...options, clients: options.clients ?? RUN_DEFAULTS.clients });
    const plans = planProcesses(deployment, options.basePort, options.relayPort);
    const running = new RunningSystem(deployment, plans, await takeDataDirectory(deployment, options.data), options);
    try {
      const { modulePath, rewrittenPath } = options;
      const modules = [
        ...(system.generated?.modules ?? [modulePath]),
        ...(rewrittenPath === undefined ? [] : [rewrittenPath]),
      ];
      const { tsconfig = manifestIn(dirname(modulePath), "tsconfig.json") } = options;
      running.#program = await writeProgram(modules, tsconfig);
      if (options.plainTcp !== true) await running.#certify();
      await running.#begin([...running.#plans.values()]);
      await running.#group.call(running.#group.members, "until", "running");
      running.#phase = "running";
      return running;
    } catch (error) {
      await running.stop();
      throw error;
    }
  }

  /** The names of all protocol processes, live or dead, in the form `Role/id#component.partition`. */
  get processes(): readonly string[] {
    return [...this.#plans.values()].filter(({ kind }) => kind === "protocol").map(({ name }) => name);
  }

  /** The port on which the relay accepts clients, or undefined if there is no relay. */
  get relayPort(): number | undefined {
    return this.#relayPort;
  }

  /** The names of the live protocol processes. */
  get alive(): readonly string[] {
    return this.processes.filter((name) => this.#ports.has(name));
  }

  /**
   * Kills a process with SIGKILL, if it is alive. Messages to it are lost until it is restarted.
   *
   * @throws Error when there is no such process, or the run has failed.
   */
  kill(name: string): Promise<void> {
    this.#require(name);
    return this.#serialize(() => this.#kill([name]));
  }

  /**
   * Kills a process, if it is alive, and restarts it from its durable state. If the process had volatile state, its
   * node begins a new incarnation: live siblings discard their volatile state, and dead ones are restarted too.
   *
   * @returns the names of the processes that began a new incarnation.
   * @throws Error when there is no such process, a process cannot start, or the run has failed.
   */
  restart(name: string): Promise<readonly string[]> {
    this.#require(name);
    return this.#serialize(async () => {
      const siblings = this.#processesOfNode(name);
      const affected = this.#volatile.has(name) ? siblings : [name];
      await this.#kill([name]);
      await this.#begin(affected.filter((process) => !this.#ports.has(process)).map((dead) => this.#require(dead)));
      const members = this.#group.members.filter(({ plan }) => siblings.includes(plan.name));
      if (members.length === siblings.length) await this.#group.call(members, "until", "running");
      return affected;
    });
  }

  /**
   * Waits for `seconds`.
   *
   * @throws Error when the run fails first.
   */
  elapse(seconds: number): Promise<void> {
    return this.#group.elapse(seconds);
  }

  /**
   * Waits for `work` and returns its result.
   *
   * @throws Error when the run fails first.
   */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return this.#group.unlessFailed(work);
  }

  /** The ids of the live processes, including clients, by name. */
  get pids(): ReadonlyMap<string, number> {
    return new Map(this.#group.members.flatMap(({ plan, pid }) => (pid === undefined ? [] : [[plan.name, pid]])));
  }

  /** Replaces the current load. `load` is the total over all clients. */
  load(load: ClientLoad): void {
    for (const member of this.#group.members) if (member.plan.kind === "clients") void member.call("load", load);
  }

  /** Begins the measured window. */
  beginWindow(): void {
    this.#measuring = true;
    for (const member of this.#group.members) void member.call("beginWindow");
  }

  /**
   * Ends the measured window. A restarted process reports only its latest incarnation, and dead processes are omitted.
   */
  async endWindow(): Promise<RunResult> {
    await this.#last;
    this.#measuring = false;
    const measured = await this.#group.call(this.#group.members, "endWindow");
    const result = summariseRun(this.#deployment, "tcp", this.#load, {
      processes: measured.map(({ process }) => process),
      loads: measured.flatMap((message) => (message.load === undefined ? [] : [message.load])),
    });
    return this.#restarts === 0 ? result : { ...result, restarts: this.#restarts };
  }

  /** Stops every process, killing any that does not exit in time. */
  stop(): Promise<void> {
    this.#phase = "stopping";
    return this.#group.stop(() => {
      this.#directory.release();
      this.#program?.release();
    });
  }

  /** Issues a certificate for each process, so that no other local process can take part. */
  async #certify(): Promise<void> {
    const authority = await createAuthority(RUN_CLUSTER);
    for (const plan of this.#plans.values()) {
      const instances = this.#deployment.instances.filter(({ number }) => plan.instances.includes(number));
      await writeCertificate(authority, instances.map(identityOf), this.#tlsOf(plan));
    }
  }

  #tlsOf({ name }: ProcessPlan): string {
    return join(this.#program?.path ?? "", "tls", encodeURIComponent(name));
  }

  /** Starts processes and connects them to the rest of the run. */
  async #begin(plans: readonly ProcessPlan[]): Promise<void> {
    if (this.#phase === "stopping") return;
    const started = plans.map((plan) => this.#fork(plan));
    for (const child of started) this.#group.add(child);
    for (const child of started) {
      for (const { port, hasVolatileState } of await this.#group.call([child], "describe")) {
        this.#ports.set(child.plan.name, port);
        if (hasVolatileState) this.#volatile.add(child.plan.name);
      }
    }
    for (const member of this.#group.members) void member.call("place", this.#addresses());
    // Start handlers may send to clients, and a message to a client that is not connected is lost.
    const joined = this.#group.call(this.#group.members, "until", "joined");
    await (this.#phase === "starting" ? joined : this.#group.elapse(JOIN_SECONDS, joined));
    const [relayPort] = await this.#group.call(started, "start");
    this.#relayPort ??= relayPort;
    if (this.#measuring) for (const child of started) void child.call("beginWindow");
  }

  async #kill(names: readonly string[]): Promise<void> {
    for (const name of names) if (this.#ports.delete(name)) this.#restarts++;
    await this.#group.remove(names);
    for (const member of this.#group.members) void member.call("place", this.#addresses());
  }

  /** Restarts a process that has crashed, or fails the run if that cannot help. */
  #recover(plan: ProcessPlan, error: Error): void {
    const now = performance.now();
    const crashes = [...(this.#crashes.get(plan.name) ?? []), now].filter(
      (time) => now - time < CRASH_LOOP.milliseconds,
    );
    this.#crashes.set(plan.name, crashes);
    // The load and its measurements are lost with a client process.
    if (this.#phase !== "running" || plan.kind === "clients" || crashes.length >= CRASH_LOOP.crashes) {
      this.#group.fail(error);
      return;
    }
    (this.#options.log ?? logToStandardError)(`${error.message}\nRestarting ${plan.name}.`);
    this.#serialize(async () => {
      await this.#kill([plan.name]);
      await this.#begin([{ ...plan, relayPort: this.#relayPort }]);
    }).catch(() => undefined); // the group has failed, and reports the cause
  }

  #store({ name, instances }: ProcessPlan, step: StoreStep): number {
    if (step === "beginIncarnation") {
      this.#directory.requireLogs(this.#deployment.instances.filter(({ number }) => instances.includes(number)));
      this.#opening.add(name);
      this.#incarnations.set(name, (this.#incarnations.get(name) ?? 0) + 1);
    } else {
      this.#opening.delete(name);
      this.#directory.recordLogs(this.#opening.size > 0);
    }
    return this.#incarnations.get(name) ?? 0;
  }

  #addresses(): readonly ProcessAddress[] {
    return this.processes.map((name) => ({
      name,
      instances: this.#require(name).instances,
      port: this.#ports.get(name),
    }));
  }

  #processesOfNode(name: string): readonly string[] {
    const [number] = this.#require(name).instances;
    const node = this.#deployment.instances[number ?? 0]?.node;
    return this.#deployment.instances.filter((instance) => instance.node === node).map(printInstance);
  }

  #require(name: string): ProcessPlan {
    const plan = this.#plans.get(name);
    if (plan?.kind === "protocol") return plan;
    throw new Error(`There is no process ${name} in this run. There are: ${this.processes.join(", ")}.`);
  }

  #serialize<T>(operation: () => Promise<T>): Promise<T> {
    const result = this.#last.then(() => this.#group.unlessFailed(operation()));
    this.#last = result.catch(() => undefined); // the caller receives the error
    return result;
  }

  #fork(plan: ProcessPlan): ChildHandle {
    if (this.#program === undefined) throw new Error("Cannot start a process before its program is written.");
    const tls = this.#options.plainTcp === true ? undefined : this.#tlsOf(plan);
    const assignment = { run: this.#run, process: plan, processes: this.#addresses(), tls };
    return new ChildHandle(assignment, {
      file: this.#program.file,
      log: this.#options.log ?? logToStandardError,
      lock: this.#directory.lock,
      onSignal: (signal) => this.#group.interrupt(signal),
      onFailure: (error, hasCrashed) => (hasCrashed ? this.#recover(plan, error) : this.#group.fail(error)),
      onStore: (step) => this.#store(plan, step),
    });
  }
}

/**
 * A system that runs as one process per instance. Its processes can be killed, restarted and measured.
 *
 * @example
 * const running = await RunningSystem.start(voting, { modulePath: resolve("run.ts"), giveUpSeconds: 1 });
 * try {
 *   running.beginWindow();
 *   await running.restart("Leader/leader#main.0");
 *   await running.elapse(2);
 *   console.log((await running.endWindow()).longestPauseSeconds);
 * } finally {
 *   await running.stop();
 * }
 */
import { shareOf, type ClientLoad } from "../clients/clientPool.ts";
import {
  type DataDirectory,
  deploy,
  type Deployment,
  issuingInstances,
  printInstance,
  type ProcessAddress,
  readBuiltSchema,
  type SystemDefinition,
  takeDataDirectory,
} from "../../../runtime/index.ts";
import { logToStandardError, RUN_DEFAULTS } from "../runInMemory.ts";
import { summariseRun, type Load, type RunResult } from "../runResult.ts";
import { ChildHandle, type ChildOptions } from "./childHandle.ts";
import { ProcessGroup } from "./processGroup.ts";
import type { ProcessPlan, RunPlan } from "./ipc.ts";
import type { LaunchOptions } from "./launch.ts";
import { planProcesses } from "./planProcesses.ts";
import type { ProfileEntry } from "./profile.ts";
import { writeProgram, type Program } from "./program.ts";

/**
 * A system that runs with one operating-system process per instance. It can kill, restart and profile the processes,
 * and measure the system under load. Call {@link RunningSystem.stop} to end the processes.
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
  /** The latest generation of every process, live or dead, by name. */
  readonly #plans: Map<string, ProcessPlan>;
  /** The ports of the live processes. */
  readonly #ports = new Map<string, number | undefined>();
  readonly #volatile = new Set<string>();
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
    const plans = planProcesses(deployment, options.clientProcesses ?? 1, options.basePort, options.relayPort);
    const running = new RunningSystem(deployment, plans, await takeDataDirectory(deployment, options.data), options);
    try {
      const { modulePath, rewrittenPath } = options;
      const modules = [
        ...(system.generated?.modules ?? [modulePath]),
        ...(rewrittenPath === undefined ? [] : [rewrittenPath]),
      ];
      running.#program = await writeProgram(modules, options.tsconfig);
      await running.#begin([...running.#plans.values()]);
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
   * node begins a new incarnation, and all of the node's processes restart.
   *
   * @returns the names of the restarted processes.
   * @throws Error when there is no such process, a process cannot start, or the run has failed.
   */
  restart(name: string): Promise<readonly string[]> {
    this.#require(name);
    return this.#serialize(async () => {
      const restartsNode = this.#volatile.has(name);
      const affected = restartsNode ? this.#processesOfNode(name) : [name];
      await this.#kill(affected);
      const plans = affected.map((process) => this.#nextGeneration(process, restartsNode));
      await this.#begin(plans);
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
    const clients = this.#group.members.filter(({ plan }) => plan.kind === "clients");
    for (const [index, client] of clients.entries()) {
      client.send({ kind: "load", load: splitLoad(load, clients.length, index) });
    }
  }

  /** Begins the measured window. */
  beginWindow(): void {
    this.#measuring = true;
    this.#group.broadcast({ kind: "begin" });
  }

  /**
   * Ends the measured window. A restarted process reports only its latest generation, and dead processes are omitted.
   */
  async endWindow(): Promise<RunResult> {
    await this.#last;
    this.#measuring = false;
    const measured = await this.#group.exchange("measured", () => ({ kind: "end" }));
    return summariseRun(this.#deployment, "tcp", this.#load, {
      processes: measured.map(({ process }) => process),
      loads: measured.flatMap((message) => (message.load === undefined ? [] : [message.load])),
    });
  }

  /**
   * Profiles a process for `seconds`. The result is empty if the process is dead.
   *
   * @throws Error when there is no such process, or the run fails first.
   */
  async profile(name: string, seconds: number): Promise<readonly ProfileEntry[]> {
    this.#require(name);
    const targets = this.#group.members.filter(({ plan }) => plan.name === name);
    const answers = await this.#group.exchange("profiled", () => ({ kind: "profile", seconds }), targets);
    return answers.flatMap(({ entries }) => entries);
  }

  /** Stops every process, killing any that does not exit in time. */
  stop(): Promise<void> {
    return this.#group.stop(() => {
      this.#directory.release();
      this.#program?.release();
    });
  }

  /** Starts processes and connects them to the rest of the run. */
  async #begin(plans: readonly ProcessPlan[]): Promise<void> {
    const numbers = new Set(plans.flatMap(({ instances }) => instances));
    this.#directory.requireLogs(this.#deployment.instances.filter(({ number }) => numbers.has(number)));
    const options = this.#childOptions();
    const started = plans.map((plan) => new ChildHandle(plan, options));
    for (const [index, child] of started.entries()) {
      this.#group.add(child);
      const plan = plans[index];
      if (plan !== undefined) this.#plans.set(plan.name, plan);
    }
    const listening = await this.#group.exchange(
      "listening",
      (process) => ({ kind: "initialize", run: this.#run, process }),
      started,
    );
    for (const [index, { port, hasVolatileState }] of listening.entries()) {
      const name = plans[index]?.name ?? "";
      this.#ports.set(name, port);
      if (hasVolatileState) this.#volatile.add(name);
    }
    this.#directory.recordLogs();
    const processes = this.#addresses();
    await this.#group.exchange("joined", () => ({ kind: "join", processes }));
    const begun = await this.#group.exchange("started", () => ({ kind: "start" }), started);
    this.#relayPort ??= begun.find(({ relayPort }) => relayPort !== undefined)?.relayPort;
    if (this.#measuring) this.#group.broadcast({ kind: "begin" }, started);
  }

  async #kill(names: readonly string[]): Promise<void> {
    for (const name of names) this.#ports.delete(name);
    await this.#group.remove(names);
  }

  #addresses(): readonly ProcessAddress[] {
    return [...this.#plans.values()].flatMap(({ name, instances, generation }) =>
      this.#ports.has(name) ? [{ instances, generation, port: this.#ports.get(name) }] : [],
    );
  }

  #nextGeneration(name: string, newIncarnation: boolean): ProcessPlan {
    const plan = this.#require(name);
    return { ...plan, generation: plan.generation + 1, incarnation: plan.incarnation + (newIncarnation ? 1 : 0) };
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

  #childOptions(): ChildOptions {
    if (this.#program === undefined) throw new Error("Cannot start a process before its program is written.");
    return {
      file: this.#program.file,
      log: this.#options.log ?? logToStandardError,
      lock: this.#directory.lock,
      onSignal: (signal) => {
        this.#group.interrupt(signal);
      },
      onFailure: (error) => {
        this.#group.fail(error);
      },
      onPeerUnreachable: (error) => {
        this.#group.failAfterGracePeriod(error);
      },
    };
  }
}

function splitLoad(load: ClientLoad, processes: number, index: number): ClientLoad {
  switch (load.kind) {
    case "closed":
      return { kind: "closed", inflight: shareOf(load.inflight, processes, index) };
    case "open":
      return { kind: "open", perSecond: load.perSecond / processes };
  }
}

/** A system that runs as processes, and can be disturbed while it does. */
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

export class RunningSystem {
  /** Where durable state is. */
  readonly data: string;
  readonly #group: ProcessGroup;
  readonly #options: LaunchOptions;
  readonly #deployment: Deployment;
  readonly #load: Load;
  readonly #run: RunPlan;
  readonly #directory: DataDirectory;
  /** The current life of every process, by name: also of those that are dead. */
  readonly #plans: Map<string, ProcessPlan>;
  /** The ports of those that are alive. */
  readonly #ports = new Map<string, number | undefined>();
  readonly #volatile = new Set<string>();
  #program: Program | undefined;
  #measuring = false;
  #relayPort: number | undefined;
  /** Disturbances happen one after another. */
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
    this.#group = new ProcessGroup(); // last: it listens for signals until it is stopped
  }

  /**
   * Starts the processes and their load.
   *
   * @throws Error, one message, when the data directory cannot be used, when a process cannot start, or when it cannot
   *   reach another. No process is left then.
   */
  static async start(system: SystemDefinition, options: LaunchOptions): Promise<RunningSystem> {
    if ((options.rewritten === undefined) !== (options.rewrittenPath === undefined)) {
      throw new Error("A rewritten system is launched with both its value and the path of its module.");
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

  /** The processes of the protocol, as `Role/id#component.partition`, also those that are dead. */
  get processes(): readonly string[] {
    return [...this.#plans.values()].filter(({ kind }) => kind === "protocol").map(({ name }) => name);
  }

  /** Where the relay takes clients; undefined when there is none. */
  get relayPort(): number | undefined {
    return this.#relayPort;
  }

  /** Those that are alive. */
  get alive(): readonly string[] {
    return this.processes.filter((name) => this.#ports.has(name));
  }

  /**
   * Ends a process at once (SIGKILL) and leaves it dead; does nothing when it is. Messages to it are lost.
   *
   * @throws Error when there is no such process, or the run has failed.
   */
  kill(name: string): Promise<void> {
    this.#require(name);
    return this.#inTurn(() => this.#kill([name]));
  }

  /**
   * Kills a process, if it is alive, and starts it again over its durable state; the others connect with it anew. If it
   * had volatile state, its whole node begins a new incarnation: all of its processes are killed and started again.
   *
   * @returns the processes that were started.
   * @throws Error when there is no such process, when one cannot be started, or the run has failed.
   */
  restart(name: string): Promise<readonly string[]> {
    this.#require(name);
    return this.#inTurn(async () => {
      const restartsNode = this.#volatile.has(name);
      const affected = restartsNode ? this.#processesOfNode(name) : [name];
      await this.#kill(affected);
      const plans = affected.map((process) => this.#nextLife(process, restartsNode));
      await this.#begin(plans);
      return affected;
    });
  }

  /** Lets the run go on for so long. @throws Error when it fails meanwhile. */
  elapse(seconds: number): Promise<void> {
    return this.#group.elapse(seconds);
  }

  /** What `work` gives. @throws Error when the run fails meanwhile. */
  unlessFailed<T>(work: Promise<T>): Promise<T> {
    return this.#group.unlessFailed(work);
  }

  /** The process ids of those that are alive, by name: also of the clients. */
  get pids(): ReadonlyMap<string, number> {
    return new Map(this.#group.members.flatMap(({ plan, pid }) => (pid === undefined ? [] : [[plan.name, pid]])));
  }

  /** Has all clients together do this from now on, instead of what they were started with. */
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

  /** Ends it. Of processes that were started meanwhile their last life counts; those that are dead are left out. */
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
   * Where a process spends its time, sampled for so many seconds; nothing when it is dead.
   *
   * @throws Error when there is no such process, or the run fails meanwhile.
   */
  async profile(name: string, seconds: number): Promise<readonly ProfileEntry[]> {
    this.#require(name);
    const targets = this.#group.members.filter(({ plan }) => plan.name === name);
    const answers = await this.#group.exchange("profiled", () => ({ kind: "profile", seconds }), targets);
    return answers.flatMap(({ entries }) => entries);
  }

  /** Stops every process, for certain. */
  stop(): Promise<void> {
    return this.#group.stop(() => {
      this.#directory.release();
      this.#program?.release();
    });
  }

  /** Starts processes, and connects everybody with them. */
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

  #nextLife(name: string, newIncarnation: boolean): ProcessPlan {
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

  #inTurn<T>(operation: () => Promise<T>): Promise<T> {
    const turn = this.#last.then(() => this.#group.unlessFailed(operation()));
    this.#last = turn.catch(() => undefined); // whoever disturbed is told
    return turn;
  }

  #childOptions(): ChildOptions {
    if (this.#program === undefined) throw new Error("A run has no process before its program is written.");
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

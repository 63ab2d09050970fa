/** Runs the instances that the supervisor assigns to one child process. */
import { ClientPool } from "../clients/clientPool.ts";
import {
  BackPressure,
  contractOf,
  createTcpRuntime,
  Credentials,
  deploy,
  type Deployment,
  type Endpoint,
  type Log,
  NodeProcess,
  type Placement,
  RefusedError,
  Relay,
  type RewrittenSystem,
  type SystemDefinition,
  type TcpRuntime,
  ALL_PARTS,
} from "../../../runtime/index.ts";
import { ProcessMeter } from "../processMeter.ts";
import { generateSystem } from "../../workload/generateSystem.ts";
import { RUN_CLUSTER, type FromChild, type ProcessAddress, type RunPlan, type ToChild } from "./ipc.ts";
import { profileProcess } from "./profile.ts";

/** Imports the module at an absolute path. */
export type ImportModule = (path: string) => Promise<{ readonly default?: unknown }>;

/** The messages that are executed in order. */
export type Command = Exclude<ToChild, { kind: "lock" | "stored" }>;

/** What the commands need from a protocol process, a process of load clients, or a relay. */
interface Member {
  readonly port?: number;
  readonly hasVolatileState: boolean;
  /** Undefined between two incarnations. */
  readonly current: () => TcpRuntime | undefined;
  readonly isRunning: () => boolean;
  readonly pool?: ClientPool;
  readonly place: (placements: readonly Placement[]) => void;
  /** Returns the port of a relay. */
  readonly start: () => Promise<number> | undefined;
  readonly settle: () => Promise<void>;
  readonly stop: () => Promise<void>;
}

const HOST = "127.0.0.1";

export class ChildProgram {
  readonly #send: (message: FromChild) => void;
  readonly #import: ImportModule;
  #state: { readonly member: Member; readonly deployment: Deployment; readonly meter: ProcessMeter } | undefined;
  readonly #awaited = new Set<"joined" | "running">();
  onStored: (incarnation: number) => void = () => undefined;

  constructor(send: (message: FromChild) => void, importModule: ImportModule) {
    this.#send = send;
    this.#import = importModule;
  }

  /** Executes a supervisor command. Returns false if the process should exit. */
  async execute(message: Command): Promise<boolean> {
    if (message.kind === "initialize") {
      await this.#initialize(message);
      return true;
    }
    if (this.#state === undefined) return message.kind !== "stop";
    const { member, deployment, meter } = this.#state;
    switch (message.kind) {
      case "place":
        member.place(placementsOf(deployment, message.processes));
        break;
      case "await":
        this.#awaited.add(message.until);
        break;
      case "start": {
        const relayPort = await member.start();
        this.#send({ kind: "started", ...(relayPort !== undefined && { relayPort }) });
        break;
      }
      case "load":
        member.pool?.load(message.load);
        break;
      case "begin":
        meter.begin();
        member.pool?.meter.begin();
        break;
      case "end":
        this.#send({ kind: "measured", process: meter.end(), ...(member.pool && { load: member.pool.meter.end() }) });
        break;
      case "profile":
        this.#send({ kind: "profiled", entries: await profileProcess(message.seconds) });
        break;
      case "settle":
        await member.settle();
        this.#send({ kind: "settled" });
        break;
      case "stop":
        await member.stop();
        return false;
    }
    this.#answer();
    return true;
  }

  /** Tells the supervisor which of the conditions that it awaits now hold. */
  #answer(): void {
    const member = this.#state?.member;
    if (this.#awaited.size === 0 || member === undefined) return;
    const neighbours = member.current()?.transport.neighbours;
    // A cluster waits for an operator to correct such a sibling, but a run has none.
    const refusal = neighbours?.find(
      ({ link, problem }) => link.peer.kind === "sibling" && problem instanceof RefusedError,
    )?.problem;
    if (refusal !== undefined && this.#awaited.delete("joined"))
      this.#send({ kind: "failed", message: `${refusal.message}.` });
    const isJoined = neighbours?.every(
      ({ placement, link }) => placement.address === undefined || link.status !== undefined,
    );
    if (isJoined === true && this.#awaited.delete("joined")) this.#send({ kind: "joined" });
    if (member.isRunning() && this.#awaited.delete("running")) this.#send({ kind: "running" });
  }

  async #initialize({ run, process: plan, processes, tls }: Extract<Command, { kind: "initialize" }>): Promise<void> {
    const system = await loadSystem(run, this.#import);
    const rewritten =
      run.rewrittenPath === undefined
        ? undefined
        : (defaultOf(await this.#import(run.rewrittenPath)) as RewrittenSystem);
    const deployment = deploy(system, { rewritten, clients: run.clients, partitions: run.partitions });
    const log: Log = (line, level) => {
      if (level === undefined) this.#send({ kind: "log", line });
    };
    const endpoint = {
      deployment,
      log,
      name: plan.name,
      cluster: RUN_CLUSTER,
      slowdown: run.slowdown,
      contract: contractOf(deployment, RUN_CLUSTER),
      security: tls === undefined ? ("insecure-loopback" as const) : new Credentials(tls, RUN_CLUSTER),
      instances: deployment.instances.filter(({ number }) => plan.instances.includes(number)),
      onChange: () => this.#answer(),
    };
    const member =
      plan.kind === "protocol"
        ? await this.#server(endpoint, run, plan.port ?? 0, placementsOf(deployment, processes))
        : plan.kind === "relay"
          ? relayMember(endpoint, plan.relayPort ?? 0)
          : loadMember(endpoint, run);
    const meter = new ProcessMeter(
      () => member.current()?.runtime,
      plan.name,
      plan.kind === "protocol" ? "protocol" : "clients",
    );
    this.#state = { member, deployment, meter };
    const { port, hasVolatileState } = member;
    this.#send({ kind: "listening", ...(port !== undefined && { port }), hasVolatileState });
  }

  async #server(
    endpoint: ChildEndpoint,
    run: RunPlan,
    requested: number,
    placements: readonly Placement[],
  ): Promise<Member> {
    let open = (): void => undefined;
    const process = new NodeProcess({
      parts: ALL_PARTS,
      ...endpoint,
      placements,
      address: { host: HOST, port: requested },
      gate: new Promise((resolve) => (open = resolve)),
      onFailure: ({ message }) => this.#send({ kind: "failed", message }),
    });
    const port = await process.listen();
    const store = (step: "beginIncarnation" | "recordLogs"): Promise<number> =>
      new Promise((resolve) => {
        this.onStored = resolve;
        this.#send({ kind: "store", step });
      });
    await process.run({
      path: run.data,
      beginIncarnation: () => store("beginIncarnation"),
      recordLogs: () => store("recordLogs").then(() => undefined),
    });
    return {
      port,
      hasVolatileState: process.shape.volatile.includes(endpoint.name),
      current: () => process.current,
      isRunning: () => process.isRunning,
      place: (changed) => process.place(changed),
      start: (): undefined => {
        open();
      },
      settle: () => process.settle(),
      stop: () => process.stop(false),
    };
  }
}

type ChildEndpoint = Endpoint & { readonly onChange: () => void };

function placementsOf({ instances: all }: Deployment, processes: readonly ProcessAddress[]): readonly Placement[] {
  return processes.map(({ name, instances, port }) => ({
    name,
    instances: instances.flatMap((number) => all[number] ?? []),
    address: port === undefined ? undefined : { host: HOST, port },
  }));
}

function clientMember(created: TcpRuntime, start: Member["start"], stopClients: () => void): Member {
  const { runtime, transport } = created;
  return {
    hasVolatileState: false,
    current: () => created,
    isRunning: () => true,
    place: (placements) => transport.place(placements),
    start: () => {
      runtime.start();
      transport.flow.serve();
      return start();
    },
    settle: () => Promise.resolve().then(stopClients),
    stop: () => {
      stopClients();
      return runtime.stop();
    },
  };
}

function loadMember(endpoint: ChildEndpoint, { giveUpSeconds, inflight }: RunPlan): Member {
  const created = createTcpRuntime({
    parts: ALL_PARTS,
    ...endpoint,
    incarnation: 0,
    onResult: (host, result) => pool.complete(host, result),
  });
  const pool: ClientPool = new ClientPool(created.runtime.hosts, giveUpSeconds);
  const start = (): undefined => {
    pool.load({ kind: "closed", inflight: inflight * pool.size });
  };
  return { ...clientMember(created, start, () => pool.stop()), pool };
}

function relayMember(endpoint: ChildEndpoint, port: number): Member {
  const relay = new Relay(endpoint.deployment);
  const backPressure = new BackPressure(() => created.transport.flow.awaitsCredit);
  const onChange = (): void => {
    backPressure.relieve();
    endpoint.onChange();
  };
  const created: TcpRuntime = createTcpRuntime({
    parts: ALL_PARTS,
    ...endpoint,
    deployment: relay.deployment,
    onReset: relay.onReset,
    incarnation: 0,
    onChange,
  });
  return clientMember(
    created,
    () => relay.listen(created.runtime.hosts, backPressure, port),
    () => relay.close(),
  );
}

async function loadSystem(
  { modulePath, schema, generated }: RunPlan,
  importModule: ImportModule,
): Promise<SystemDefinition> {
  if (generated?.modules === undefined)
    return { ...(defaultOf(await importModule(modulePath)) as SystemDefinition), schema };
  const modules: object[] = [];
  for (const path of generated.modules) modules.push(await importModule(path));
  return generateSystem(generated.spec, modules, generated.style);
}

/** Returns a module's default export, unwrapping the extra layer of an imported CommonJS module. */
export function defaultOf({ default: exported }: { readonly default?: unknown }): unknown {
  return typeof exported === "object" && exported !== null && "default" in exported ? exported.default : exported;
}

/** Runs the instances that the supervisor assigns to one child process. */
import { ClientPool } from "../clients/clientPool.ts";
import {
  BackPressure,
  deploy,
  NodeRuntime,
  Relay,
  type RewrittenSystem,
  type SystemDefinition,
  TcpTransport,
} from "../../../runtime/index.ts";
import { ProcessMeter } from "../processMeter.ts";
import { generateSystem } from "../../workload/generateSystem.ts";
import type { FromChild, ProcessPlan, RunPlan, ToChild } from "./ipc.ts";
import { profileProcess } from "./profile.ts";

/** Imports the module at an absolute path. */
export type ImportModule = (path: string) => Promise<{ readonly default?: unknown }>;

export class ChildProgram {
  readonly #send: (message: FromChild) => void;
  readonly #import: ImportModule;
  #state: ProcessState | undefined;

  constructor(send: (message: FromChild) => void, importModule: ImportModule) {
    this.#send = send;
    this.#import = importModule;
  }

  /** Executes a supervisor command. Returns false if the process should exit. */
  async execute(message: Exclude<ToChild, { kind: "lock" }>): Promise<boolean> {
    switch (message.kind) {
      case "initialize": {
        const state = await createProcessState(message.run, message.process, this.#send, this.#import);
        this.#state = state;
        const { port } = message.process;
        this.#send({
          kind: "listening",
          ...(port !== undefined && { port: await state.transport.listen(port) }),
          hasVolatileState: state.runtime.hosts.some((host) => host.hasVolatileState),
        });
        return true;
      }
      case "join":
        await this.#require().transport.join(message.processes);
        this.#send({ kind: "joined" });
        return true;
      case "start":
        this.#require().runtime.start();
        this.#require().pool.load({ kind: "closed", inflight: this.#require().inflight });
        this.#send({ kind: "started", ...(await this.#startRelay()) });
        return true;
      case "load":
        this.#require().pool.load(message.load);
        return true;
      case "begin":
        this.#require().meter.begin();
        this.#require().pool.meter.begin();
        return true;
      case "end":
        this.#send(this.#measure());
        return true;
      case "profile":
        this.#send({ kind: "profiled", entries: await profileProcess(message.seconds) });
        return true;
      case "settle":
        this.#stopClients();
        await this.#state?.runtime.settle();
        this.#send({ kind: "settled" });
        return true;
      case "stop":
        this.#stopClients();
        await this.#state?.runtime.stop();
        return false;
    }
  }

  /** Starts the relay, if this process has one, and returns its port. */
  async #startRelay(): Promise<{ readonly relayPort?: number }> {
    const { relay, runtime, backPressure, relayPort = 0 } = this.#require();
    return relay === undefined ? {} : { relayPort: await relay.listen(runtime.hosts, backPressure, relayPort) };
  }

  #stopClients(): void {
    this.#state?.pool.stop();
    this.#state?.relay?.close();
  }

  #measure(): FromChild {
    const { meter, pool, kind } = this.#require();
    return { kind: "measured", process: meter.end(), ...(kind === "clients" && { load: pool.meter.end() }) };
  }

  #require(): ProcessState {
    if (this.#state === undefined) throw new Error("The process received a command before it was initialized.");
    return this.#state;
  }
}

interface ProcessState {
  readonly kind: ProcessPlan["kind"];
  readonly runtime: NodeRuntime;
  readonly transport: TcpTransport;
  readonly pool: ClientPool;
  /** The initial number of operations in flight, over all clients of the process. */
  readonly inflight: number;
  readonly meter: ProcessMeter;
  readonly backPressure: BackPressure;
  readonly relay: Relay | undefined;
  readonly relayPort: number | undefined;
}

async function createProcessState(
  run: RunPlan,
  plan: ProcessPlan,
  send: (message: FromChild) => void,
  importModule: ImportModule,
): Promise<ProcessState> {
  const log = (line: string): void => {
    send({ kind: "log", line });
  };
  const system = await loadSystem(run, importModule);
  const rewritten =
    run.rewrittenPath === undefined ? undefined : (defaultOf(await importModule(run.rewrittenPath)) as RewrittenSystem);
  const deployment = deploy(system, { rewritten, clients: run.clients, partitions: run.partitions });
  const relay = plan.kind === "relay" ? new Relay(deployment) : undefined;
  const backPressure = new BackPressure();
  const instances = deployment.instances.filter(({ number }) => plan.instances.includes(number));
  const transports: TcpTransport[] = [];
  const runtime: NodeRuntime = new NodeRuntime({
    deployment: relay?.deployment ?? deployment,
    instances,
    transport: (receive, events) => {
      const transport = new TcpTransport({ deployment, instances, receive, events, log, epoch: plan, backPressure });
      transports.push(transport);
      return transport;
    },
    log,
    data: run.data,
    incarnation: plan.incarnation,
    onStorageFailure: ({ message }) => {
      send({ kind: "failed", message });
    },
    onResult: (host, result) => {
      pool.complete(host, result);
    },
  });
  const pool = new ClientPool(relay === undefined ? runtime.hosts : [], run.giveUpSeconds);
  const [transport] = transports;
  if (transport === undefined) throw new Error("The runtime did not create a transport.");
  const { kind, name, relayPort } = plan;
  const meter = new ProcessMeter(runtime, name, kind === "relay" ? "clients" : kind);
  const inflight = run.inflight * pool.size;
  return { kind, runtime, transport, pool, inflight, meter, backPressure, relay, relayPort };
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

/** Runs the instances that the supervisor assigns to one child process. */
import { ClientPool } from "../load/clientPool.ts";
import {
  BackPressure,
  contractOf,
  createTcpRuntime,
  Credentials,
  deploy,
  type Deployment,
  type Endpoint,
  NodeProcess,
  type Placement,
  RefusedError,
  Relay,
  type RewrittenSystem,
  type SystemDefinition,
  type TcpRuntime,
  ALL_PARTS,
} from "../../../runtime/index.ts";
import { ProcessMeter } from "../load/processMeter.ts";
import { generateSystem } from "../../simulator/workload/generateSystem.ts";
import {
  RUN_CLUSTER,
  type FromChild,
  type ProcessAddress,
  type RunPlan,
  type ChildCommands,
  type Assignment,
  type StoreStep,
} from "./ipc.ts";
import { defaultOf, type ImportModule } from "../importedModule.ts";

interface Supervisor {
  readonly send: (message: FromChild) => void;
  /** Returns the incarnation of this process. */
  readonly store: (step: StoreStep) => Promise<number>;
  readonly importModule: ImportModule;
}

/** A protocol process, a process of load clients, or a relay. */
interface Member extends Pick<ChildCommands, "describe" | "start" | "settle" | "stop"> {
  /** Undefined between two incarnations. */
  readonly current: () => TcpRuntime | undefined;
  readonly isRunning: () => boolean;
  readonly pool?: ClientPool;
  readonly place: (placements: readonly Placement[]) => void;
}

const HOST = "127.0.0.1";

export async function initializeChild(assignment: Assignment, supervisor: Supervisor): Promise<ChildCommands> {
  const { run, process: plan, tls } = assignment;
  const { send, importModule } = supervisor;
  const system = await loadSystem(run, importModule);
  const rewritten =
    run.rewrittenPath === undefined ? undefined : (defaultOf(await importModule(run.rewrittenPath)) as RewrittenSystem);
  const deployment = deploy(system, { rewritten, clients: run.clients, partitions: run.partitions });
  const waiting: (() => void)[] = [];
  const endpoint: ChildEndpoint = {
    parts: ALL_PARTS,
    deployment,
    log: (line, level) => {
      if (level === undefined) send({ kind: "log", line });
    },
    name: plan.name,
    cluster: RUN_CLUSTER,
    contract: contractOf(deployment, RUN_CLUSTER),
    security: tls === undefined ? "insecure-loopback" : new Credentials(tls, RUN_CLUSTER),
    instances: deployment.instances.filter(({ number }) => plan.instances.includes(number)),
    onChange: () => {
      while (waiting.length > 0) waiting.pop()?.();
    },
  };
  const member =
    plan.kind === "protocol"
      ? await serverMember(endpoint, assignment, supervisor)
      : plan.kind === "relay"
        ? relayMember(endpoint, plan.relayPort ?? 0)
        : loadMember(endpoint, run);
  const kind = plan.kind === "protocol" ? "protocol" : "clients";
  const meter = new ProcessMeter(() => member.current()?.runtime, plan.name, kind);
  return {
    ...member,
    place: (processes) => member.place(placementsOf(deployment, processes)),
    until: async (condition) => {
      const holds = (): boolean => (condition === "running" ? member.isRunning() : hasJoined(member, supervisor));
      while (!holds()) await new Promise<void>((resolve) => waiting.push(resolve));
    },
    load: (load) => member.pool?.load(load),
    beginWindow: () => {
      meter.begin();
      member.pool?.meter.begin();
    },
    endWindow: () => ({ process: meter.end(), load: member.pool?.meter.end() }),
  };
}

function hasJoined({ current }: Member, { send }: Supervisor): boolean {
  const neighbours = current()?.transport.neighbours;
  if (neighbours === undefined) return false;
  // A cluster waits for an operator to correct such a sibling, but a run has none.
  for (const { link, problem } of neighbours)
    if (link.peer.kind === "sibling" && problem instanceof RefusedError)
      send({ kind: "failed", message: `${problem.message}.` });
  return neighbours.every(({ placement, link }) => placement.address === undefined || link.status !== undefined);
}

async function serverMember(endpoint: ChildEndpoint, assignment: Assignment, supervisor: Supervisor): Promise<Member> {
  let open = (): void => undefined;
  const process = new NodeProcess({
    ...endpoint,
    placements: placementsOf(endpoint.deployment, assignment.processes),
    address: { host: HOST, port: assignment.process.port ?? 0 },
    gate: new Promise((resolve) => (open = resolve)),
    onFailure: ({ message }) => supervisor.send({ kind: "failed", message }),
  });
  const port = await process.listen();
  await process.run({
    path: assignment.run.data,
    beginIncarnation: () => supervisor.store("beginIncarnation"),
    recordLogs: () => supervisor.store("recordLogs").then(() => undefined),
  });
  return {
    describe: () => ({ port, hasVolatileState: process.shape.volatile.includes(endpoint.name) }),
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

type ChildEndpoint = Endpoint & { readonly parts: typeof ALL_PARTS; readonly onChange: () => void };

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
    describe: () => ({ hasVolatileState: false }),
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
  // A `run.ts` without a driver is among the modules, and supplies the nodes.
  const run = modules[generated.modules.indexOf(modulePath)];
  return generateSystem(generated.spec, modules, generated.style, run && (defaultOf(run) as SystemDefinition));
}

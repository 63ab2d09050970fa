/** The code of a worker thread. The program that plugin/link/entries.ts writes calls it. */
import { once } from "node:events";
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { describeRole } from "../../decorators/markers.ts";
import { takeThread } from "../state/owner.ts";
import { NodeRuntime } from "../host/nodeRuntime.ts";
import { lookaheadSourceOf } from "../host/interfaces/lookahead.ts";
import { watchMethods } from "../host/scope/hostScope.ts";
import type { Deployment } from "../system/deployment.ts";
import { initialStateOf } from "../system/initialState.ts";
import type { Parts } from "../host/interfaces/parts.ts";
import { layOut } from "../system/layOut.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import { findEmptyContext } from "../wire/asyncContext.ts";
import type { Validation } from "../schema/inputRules.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import type { DeployedInstance } from "../wire/address.ts";
import { digestsOfConstants } from "../state/constants/digests.ts";
import { noteActivity } from "./activity.ts";
import { Backlogs } from "./backlogs.ts";
import { RemoteCauses } from "./remoteCauses.ts";
import { withRoutesOf } from "./selectService.ts";
import { instancesOfWorker } from "./threadLinks.ts";
import { ThreadTransport } from "./threadTransport.ts";
import type {
  Answers,
  WorkerCommand,
  SystemData,
  WorkerDescription,
  WorkerReport,
  WorkerSetup,
} from "./workerProtocol.ts";

type LaterCommand = Exclude<WorkerCommand, "inspect" | "open">;

/** What the linker passes; see plugin/link/entries.ts. */
export interface LinkedWorker {
  /** The modules that export the roles. */
  readonly modules: readonly object[];
  readonly rewritten: RewrittenSystem | undefined;
  readonly parts: Parts & { readonly validation?: Validation };
}

/** Hosts this thread's instances. Any error ends the thread, and with it the system. */
export async function runWorker(program: LinkedWorker): Promise<void> {
  const { parts } = program;
  const setup = (workerData as { readonly riven: WorkerSetup }).riven;
  const { system, data, thread, threads, ports, backlogs, causes, activity } = setup;
  const main = parentPort as MessagePort;
  const report = (content: WorkerReport): void => main.postMessage(content);
  watchMethods(noteActivity(activity, (method) => report({ kind: "method", method })));
  takeThread("worker");
  const deployment = deployCopy(system, program);
  await findEmptyContext();
  const instances = instancesOfWorker(deployment, thread, ports.length - 1);
  await once(main, "message"); // inspect
  const reports = data === undefined ? undefined : parts.durable?.inspectOwnLogs(deployment, data, instances);
  report({ kind: "done", answer: (reports ?? new Map()) as Answers["inspect"] });
  await once(main, "message"); // open
  let transport: ThreadTransport;
  const runtime: NodeRuntime = new NodeRuntime({
    parts,
    deployment,
    instances,
    data,
    log: (line, level) => report({ kind: "log", line, level }),
    turnLimit: (batchSize, left) => transport.turnLimit(batchSize, left),
    sendsPortCalls: true,
    threads,
    transport: (receive) =>
      (transport = new ThreadTransport({
        deployment,
        thread,
        ports,
        backlogs: new Backlogs(ports.length, backlogs),
        causes: causes && new RemoteCauses(causes),
        receive,
        suspend: (isSuspended) => runtime.suspend(isSuspended),
      })),
  });
  await runtime.opened();
  for (const line of warnOfIdlePredictors(deployment)) report({ kind: "log", line, level: undefined });
  report({ kind: "done", answer: describe(deployment, instances) });

  const hasUnfinishedWork = (): boolean => runtime.depth > 0 || runtime.hosts.some((host) => host.hasUnfinishedWork);
  const actions: { readonly [C in LaterCommand]: () => Answers[C] | Promise<Answers[C]> } = {
    start() {
      runtime.start();
      return undefined;
    },
    finish: () => runtime.finish().then(() => undefined),
    settle: () => runtime.settle().then(() => undefined),
    async stop() {
      const dropsWork = runtime.hosts.some((host) => host.hasUnfinishedWork);
      await runtime.stop();
      await flushOutput();
      return dropsWork;
    },
    async prepareExit() {
      // A timeout that fires during the waits below needs another round, for its own writes.
      const isUnfinished = hasUnfinishedWork();
      for (const host of runtime.hosts) host.undoStrayWrites();
      await runtime.opened();
      await flushOutput();
      return isUnfinished || hasUnfinishedWork();
    },
  };
  let previous = Promise.resolve();
  main.on("message", (command: LaterCommand) => {
    previous = previous.then(async () => report({ kind: "done", answer: await actions[command]() }));
  });
}

function deployCopy(data: SystemData, { modules, rewritten: built, parts }: LinkedWorker): Deployment {
  const { name, checkOwnership, buffers, isRewritten, partitions } = data;
  for (const bytes of buffers) Object.setPrototypeOf(bytes, Buffer.prototype as object);
  const schema = { ...data.schema, importedClasses: built?.schema?.importedClasses };
  const members = data.members.map((nodes) => {
    const { external = false, handlers = {} } = roleSchemaOf(schema, nodes.role) ?? {};
    const roleClass = external ? passiveDriver(nodes.role, Object.keys(handlers)) : findRole(nodes.className, modules);
    return { ...nodes, roleClass };
  });
  const roles = members.map(({ role }) => role);
  const rewritten = isRewritten ? built && withRoutesOf(built, roles) : undefined;
  const system = { name, checkOwnership, roles: [] };
  const { validation } = parts;
  return { ...layOut({ system, members, clients: 1, rewritten, schema, partitions, validation }), isOnThread: true };
}

function findRole(className: string, modules: readonly object[]): NodeClass {
  const exported = new Set(modules.flatMap((module): unknown[] => Object.values(module)));
  const classes = [...exported].filter((value): value is NodeClass => typeof value === "function");
  const [found, another] = classes.filter((value) => value.name === className && describeRole(value) !== undefined);
  if (found !== undefined && another === undefined) return found;
  throw new Error(`A thread cannot load the class ${className}. Export it from the module that has its decorator.`);
}

function warnOfIdlePredictors({ roles, table }: Deployment): readonly string[] {
  return [...roles.values()].flatMap(({ name, roleClass }) => {
    const isWhole = table.roles[name]?.components["main"]?.partitioned === false;
    const isIdle = describeRole(roleClass)?.ahead !== undefined && lookaheadSourceOf(roleClass) === undefined;
    if (!isWhole || !isIdle) return [];
    return (
      `${name} computes nothing ahead, so it uses only one core. Riven prepares the predictors from the TypeScript ` +
      "sources, and has found none that match. Deploy them beside the compiled files, or bundle with riven/unplugin."
    );
  });
}

function describe({ version, constants }: Deployment, instances: readonly DeployedInstance[]): WorkerDescription {
  const nodes = new Set(instances.map(({ node }) => node));
  return { version, values: [...digestsOfConstants(constants), ...[...nodes].flatMap(initialStateOf)] };
}

/** The console of a worker writes through the main thread, which might otherwise end before the last lines arrive. */
async function flushOutput(): Promise<void> {
  const streams = [process.stdout, process.stderr].filter(({ writableLength }) => writableLength > 0);
  await Promise.all(streams.map((stream) => new Promise((resolve) => stream.write("", resolve))));
}

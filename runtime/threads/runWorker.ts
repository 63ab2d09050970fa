/** The code of a worker thread. The program that plugin/link/entries.ts writes calls it. */
import { once } from "node:events";
import { setTimeout as elapse } from "node:timers/promises";
import { parentPort, workerData, type MessagePort } from "node:worker_threads";
import { describeRole } from "../../decorators/markers.ts";
import { takeThread } from "../state/owner.ts";
import { NodeRuntime } from "../host/nodeRuntime.ts";
import { lookaheadSourceOf } from "../host/interfaces/lookahead.ts";
import { watchMethods } from "../host/scope/hostScope.ts";
import type { Deployment } from "../system/deployment.ts";
import { initialStateOf } from "../system/initialState.ts";
import type { Parts } from "../host/interfaces/parts.ts";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import { layOut } from "../system/layOut.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import { findEmptyContext } from "../wire/asyncContext.ts";
import type { Validation } from "../schema/inputRules.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import type { DeployedInstance } from "../wire/address.ts";
import { digestsOfConstants } from "../state/constants/digests.ts";
import { noteActivity } from "./activity.ts";
import { describeBuiltIns } from "./describeBuiltIns.ts";
import { hasWorkBeside } from "./eventLoop.ts";
import { Backlogs } from "./backlogs.ts";
import { RemoteCauses } from "./remoteCauses.ts";
import { selectHosted, withRoutesOf } from "./selectService.ts";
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
  const { system, data, thread, threads, ports, reports, backlogs, causes, activity } = setup;
  const main = parentPort as MessagePort;
  const report = (content: WorkerReport): void => reports.postMessage(content);
  forwardOutput(report);
  watchMethods(noteActivity(activity, (method) => report({ kind: "method", method })));
  takeThread("worker");
  const deployment = deployCopy(system, program);
  await findEmptyContext();
  const instances = instancesOfWorker(deployment, thread, ports.length - 1);
  await once(main, "message"); // inspect
  const logs = data === undefined ? undefined : parts.durable?.inspectOwnLogs(deployment, data, instances);
  report({ kind: "done", answer: (logs ?? new Map()) as Answers["inspect"] });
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
  const ownPorts = [main, ...ports.filter((port) => port !== undefined)];
  const native = runtime.hosts.flatMap((host) => host.service?.native ?? []).at(0);
  const hasUnlistedWork = async (): Promise<boolean> => {
    const timers = native?.listTimers();
    return timers !== undefined && (await hasWorkBeside([...ownPorts, ...timers]));
  };
  let hasFinished = false;
  const actions: { readonly [C in LaterCommand]: () => Answers[C] | Promise<Answers[C]> } = {
    start() {
      runtime.start();
      return undefined;
    },
    async finish() {
      await (hasFinished ? runtime.finish() : finish(runtime, hasUnlistedWork));
      hasFinished = true;
      return undefined;
    },
    settle: () => runtime.settle().then(() => undefined),
    async stop() {
      const dropsWork = runtime.hosts.some((host) => host.hasUnfinishedWork);
      await runtime.stop();
      return dropsWork;
    },
    async prepareExit() {
      // A timeout that fires during the waits below needs another round, for its own writes.
      const isUnfinished = hasUnfinishedWork() || (await hasUnlistedWork());
      for (const host of runtime.hosts) host.undoStrayWrites();
      await runtime.opened();
      return isUnfinished || hasUnfinishedWork();
    },
  };
  let previous = Promise.resolve();
  main.on("message", (command: LaterCommand) => {
    previous = previous.then(async () => report({ kind: "done", answer: await actions[command]() }));
  });
}

function deployCopy(data: SystemData, { modules, rewritten: built, parts }: LinkedWorker): Deployment {
  const { name, checkOwnership, buffers, isRewritten, isHostedService, partitions } = data;
  for (const bytes of buffers) Object.setPrototypeOf(bytes, Buffer.prototype as object);
  const schema = { ...data.schema, importedClasses: built?.schema?.importedClasses };
  const members = data.members.map((nodes) => {
    const { external = false, handlers = {} } = roleSchemaOf(schema, nodes.role) ?? {};
    const roleClass = external ? passiveDriver(nodes.role, Object.keys(handlers)) : findRole(nodes.className, modules);
    return { ...nodes, roleClass };
  });
  const roles = members.map(({ role }) => role);
  const selected = built && (isHostedService ? selectHosted(built, name) : withRoutesOf(built, roles));
  const rewritten = isRewritten ? selected : undefined;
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
  return {
    version,
    values: [...digestsOfConstants(constants), ...[...nodes].flatMap(initialStateOf)],
    builtIns: describeBuiltIns(),
  };
}

/** Node's own way is asynchronous, so `process.exit` after an awaited call would lose that call's lines. */
function forwardOutput(report: (content: WorkerReport) => void): void {
  for (const stream of ["stdout", "stderr"] as const) {
    process[stream]._writev = (chunks, done) => {
      for (const { chunk } of chunks) report({ kind: "output", stream, chunk: chunk as string | Uint8Array });
      done();
    };
  }
}

/** Waits for the open requests, and for the timeouts that are set by then. One that sets itself again would never end. */
async function finish(runtime: NodeRuntime, hasUnlistedWork: () => Promise<boolean>): Promise<void> {
  const end = performance.now() + DRAIN_MILLISECONDS;
  const timeouts = (): readonly object[] => runtime.hosts.flatMap((host) => [...host.timeouts]);
  await runtime.finish();
  const due = new Set(timeouts());
  while (timeouts().some((timeout) => due.has(timeout)) && performance.now() < end) await elapse(10);
  if (due.size > 0) await runtime.finish();
  while (performance.now() < end && (await hasUnlistedWork())) await runtime.finish();
}

/** The code of a worker thread that hosts instances of a system. The program that plugin/link/entries.ts writes calls it. */
import { describeRole } from "../../decorators/markers.ts";
import { NodeRuntime } from "../host/nodeRuntime.ts";
import { watchMethods } from "../host/scope/hostScope.ts";
import type { Deployment } from "../system/deployment.ts";
import { initialStateOf } from "../system/initialState.ts";
import type { Parts } from "../host/interfaces/parts.ts";
import { MAIN } from "../system/defaultRouting.ts";
import { layOut } from "../system/layOut.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import type { Validation } from "../schema/inputRules.ts";
import { roleSchemaOf } from "../schema/roleSchema.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import type { DeployedInstance } from "../wire/address.ts";
import { digestsOfConstants } from "../state/constants/digests.ts";
import { describeBuiltIns } from "./describeBuiltIns.ts";
import { Backlogs } from "./backlogs.ts";
import { RemoteCauses } from "./remoteCauses.ts";
import { selectHosted, withRoutesOf } from "./selectService.ts";
import { instancesOfWorker } from "./threadLinks.ts";
import { ThreadTransport } from "./threadTransport.ts";
import { finishing, WorkerControl } from "./workerControl.ts";
import type { SystemData, WorkerDescription } from "./workerProtocol.ts";

/** What the linker passes; see plugin/link/entries.ts. */
export interface LinkedWorker {
  /** The modules that export the roles. */
  readonly modules: readonly object[];
  readonly rewritten: RewrittenSystem | undefined;
  readonly parts: Parts & { readonly validation?: Validation };
}

/** Hosts this thread's instances. */
export async function runWorker(program: LinkedWorker): Promise<void> {
  const { parts } = program;
  const control = new WorkerControl<SystemData>();
  const { system, data, thread, threads, ports, backlogs, causes } = control.setup;
  watchMethods(control.noteMethod);
  const deployment = deployCopy(system, program);
  const instances = instancesOfWorker(deployment, thread, ports.length - 1);
  await control.inspect(() =>
    data === undefined ? undefined : parts.durable?.inspectOwnLogs(deployment, data, instances),
  );
  let transport: ThreadTransport;
  const runtime: NodeRuntime = new NodeRuntime({
    parts,
    deployment,
    instances,
    data,
    log: control.log,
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
  for (const { name, roleClass } of deployment.roles.values())
    if (deployment.table.roles[name]?.components[MAIN]?.partitioned === false)
      control.warnOfIdlePredictors(name, roleClass);

  const hasUnfinishedWork = (): boolean => runtime.depth > 0 || runtime.hosts.some((host) => host.hasUnfinishedWork);
  control.serve(describe(deployment, instances), {
    start: () => (runtime.start(), undefined),
    finish: finishing(
      () => runtime.finish(),
      () => runtime.hosts.flatMap((host) => [...host.timeouts]),
    ),
    settle: () => runtime.settle().then(() => undefined),
    async stop() {
      const dropsWork = runtime.hosts.some((host) => host.hasUnfinishedWork);
      await runtime.stop();
      return dropsWork;
    },
    async prepareExit() {
      // A timeout that fires during the wait below needs another round, for its own writes.
      const isUnfinished = hasUnfinishedWork();
      for (const host of runtime.hosts) host.undoStrayWrites();
      await runtime.opened();
      return isUnfinished || hasUnfinishedWork();
    },
  });
}

function deployCopy(data: SystemData, { modules, rewritten: built, parts }: LinkedWorker): Deployment {
  const { name, checkOwnership, isRewritten, isService, partitions } = data;
  const schema = { ...data.schema, importedClasses: built?.schema?.importedClasses };
  const members = data.members.map((nodes) => {
    const { external = false, handlers = {} } = roleSchemaOf(schema, nodes.role) ?? {};
    const roleClass = external ? passiveDriver(nodes.role, Object.keys(handlers)) : findRole(nodes.className, modules);
    return { ...nodes, roleClass };
  });
  const roles = members.map(({ role }) => role);
  const selected = built && (isService ? selectHosted(built, name) : withRoutesOf(built, roles));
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

function describe({ version, constants }: Deployment, instances: readonly DeployedInstance[]): WorkerDescription {
  const nodes = new Set(instances.map(({ node }) => node));
  return {
    version,
    values: [...digestsOfConstants(constants), ...[...nodes].flatMap(initialStateOf)],
    builtIns: describeBuiltIns(),
  };
}

/** Starts a service that runs plain. It has no host, and the application needs no client. */
import { printTerm } from "../../../decorators/keyTerm.ts";
import type { PlainService } from "../../../decorators/plainService.ts";
import type { Lifetime } from "../../client/serviceHandle.ts";
import { OnDemand } from "../../embedded/onDemand.ts";
import type { DataDirectory } from "../../parts/durable/durability/dataDirectory.ts";
import { partsOfArguments } from "../../state/constants/argumentParts.ts";
import { requireFactories, SharedPorts } from "../../system/sharedPorts.ts";
import { findEmptyContext, inEmptyContext } from "../../wire/asyncContext.ts";
import type { Log } from "../../wire/log.ts";
import { reshapedIn, requirePlainArguments } from "../constructorArguments.ts";
import { sendingHandles } from "../sendArguments.ts";
import { methodsOf } from "../serviceMethods.ts";
import { keepObjects, type ServiceStart, type StartedService } from "../serviceStart.ts";
import { startWorkers } from "../startWorkers.ts";
import type { PlainData, WorkerDescription } from "../workerProtocol.ts";
import type { ApplicationEnd, ApplicationEndOptions } from "./applicationEnd.ts";
import { describePlain } from "./describePlain.ts";
import { WorkerLink } from "./workerLink.ts";

/** Only a test needs this. */
export const DIRECT_LINK = new OnDemand(() => import("./directLink.ts"));
/** Few plain services are given a directory. */
export const DIRECTORY = new OnDemand(() => import("./holdDirectory.ts"));

export async function startPlain(start: ServiceStart, built: PlainService): Promise<StartedService> {
  // On one thread, the sinks that the service calls are the application's own.
  const service = start.isOnThisThread ? { ...built, sinks: [] } : built;
  const description = describePlain(service);
  const { role, name, id, ports, log, threads, isOnThisThread } = start;
  const { packing } = description;
  requireFactories(service.ports, ports);
  const [address, shared] = [{ role: name, id }, new SharedPorts(ports, log)];
  const objects = keepObjects(start, { ...service, state: service.state, packing }, (port) =>
    shared.get(address, port),
  );
  const { application, copies, emitter, configuration, contextOf } = objects;
  requirePlainArguments(name, configuration, service.parameters);
  const options = { description, address, application, log };
  const count = service.isWhole === true || isOnThisThread ? 1 : threads;
  await findEmptyContext();
  const data =
    start.data === undefined ? undefined : await (await DIRECTORY.load()).holdDirectory(start.data, start, description);
  let end: ApplicationEnd, lifetime: Lifetime;
  try {
    ({ end, lifetime } = isOnThisThread
      ? (await DIRECT_LINK.load()).runOnThisThread(options, configuration, data)
      : await runOnThreads(start, count, options, configuration, data));
  } catch (error) {
    data?.release();
    throw error;
  }
  const methods = methodsOf(role, (method) => {
    const described = description.methods.find((candidate) => candidate.name === method);
    if (described === undefined) return undefined;
    const { parameters, spansKeys } = described;
    const send = sendingHandles(method, parameters, contextOf(method), end.callOf(described), spansKeys ? count : 1);
    return copies.guard(method, send);
  });
  const keys = description.methods.flatMap(({ route }) => (route.kind === "key" ? printTerm(route.key) : []));
  return { methods, lifetime, emitter, partitions: count, keys: service.isWhole === true ? undefined : keys };
}

async function runOnThreads(
  { args = [], log, threads, program }: ServiceStart,
  count: number,
  options: ApplicationEndOptions,
  configuration: readonly unknown[],
  data: DataDirectory | undefined,
): Promise<{ readonly end: ApplicationEnd; readonly lifetime: Lifetime }> {
  const { service, role, name, version, constants, keyInputs } = options.description;
  const system: PlainData = { name, configuration, reshaped: reshapedIn(configuration) };
  const given = partsOfArguments(args, service.parameters, service.unusedArguments);
  const code = {
    program,
    version,
    constants,
    frozenRoles: [{ role }],
    isUnbound: true,
    readsClock: service.readsClock,
    readsRandom: service.readsRandom,
  };
  const settings = { ...code, count, threads, log, system, data, given };
  const onOpen = ({ keySettings }: WorkerDescription): void => keyInputs.receive(keySettings, log);
  // The listeners of the threads would keep the context of the request that has started them.
  const link = await inEmptyContext(() =>
    startWorkers({ ...settings, onOpen }, (workers, backlogs) => new WorkerLink(options, workers, backlogs)),
  );
  return { end: link.end, lifetime: lifetimeOf(link, data, log) };
}

function lifetimeOf(link: WorkerLink, data: DataDirectory | undefined, log: Log): Lifetime {
  const { workers, shutdown } = link;
  const { promise: stopped, resolve, reject } = Promise.withResolvers<undefined>();
  // A failure is logged, and an application that catches the errors of its calls need not await this too.
  stopped.catch(() => undefined);
  void workers.failed.then((error) => {
    log(error.cause instanceof Error ? `${error.message}\n${String(error.cause.stack)}` : error.message);
    shutdown.ignoreExit();
    // The `catch` of a call may start the service again.
    data?.release();
    link.close(error.message, error);
    reject(error);
  });
  const stop = async (): Promise<void> => {
    await shutdown.finish();
    link.close(`${workers.name} has been stopped.`);
    await shutdown.stop();
    data?.release();
    resolve(undefined);
  };
  let stopping: Promise<void> | undefined;
  return { stop: () => (stopping ??= stop()), stopped };
}

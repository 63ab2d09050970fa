/** Runs the instances of an embedded system in worker threads. */
import { workerData } from "node:worker_threads";
import { MAX_PARTITIONS } from "../../decorators/conventions.ts";
import { ChangeWatch } from "../state/constants/changeWatch.ts";
import { findCallersCopy } from "../state/constants/constantParts.ts";
import { digestsOfConstant, findDifference, type StartingValue } from "../state/constants/digests.ts";
import { hasIdentity } from "../state/constants/moduleConstant.ts";
import { partsOfRole } from "../state/constants/roleParts.ts";
import type { ApplicationPort } from "../system/applicationPort.ts";
import { callsApplication } from "../system/callsApplication.ts";
import type { Deployment } from "../system/deployment.ts";
import { serverInstances } from "../system/targets.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import { embedSystem } from "../embedded/embed.ts";
import type { EmbeddedSystem, Servers, ServersOptions, StartOptions } from "../embedded/embeddedSystem.ts";
import { standardLog } from "../embedded/logStream.ts";
import { OnDemand } from "../embedded/onDemand.ts";
import { availableCores } from "../host/availableCores.ts";
import { Backlogs } from "./backlogs.ts";
import { describeBuiltIns } from "./describeBuiltIns.ts";
import type { ProgramInMemory } from "./programInMemory.ts";
import { systemDataOf } from "./systemData.ts";
import { ThreadServers } from "./threadServers.ts";
import { prepareProgram } from "./workerProgram.ts";
import type { WorkerDescription } from "./workerProtocol.ts";
import { Workers } from "./workers.ts";

/** Only a system that calls the application back needs this. */
export const CAUSES = new OnDemand(() => import("./causeTable.ts"));

export interface ThreadSettings {
  /** The module that each worker runs, or its path. */
  readonly program: string | ProgramInMemory;
  /** The most workers. */
  readonly threads: number;
  /** Lets the process end while no call is pending. That loses nothing only if every message has a reply. */
  readonly mayExitWhenIdle: boolean;
  /** Present for a service. */
  readonly application?: ApplicationPort;
}

/** Implements `start` of `riven/runtime` with the option `threads`. */
export async function startThreads(options: StartOptions): Promise<EmbeddedSystem> {
  const { system, rewritten = system.rewritten, log = standardLog() } = options;
  const threads = countThreads(options.threads);
  const roles = system.roles.map(({ role }) => role);
  const program = await prepareProgram(roles, rewritten === undefined ? "roles" : "rewrite", log, rewritten?.sources);
  try {
    return await embedOnThreads({ ...options, log }, { program: program.module, threads, mayExitWhenIdle: false });
  } finally {
    program.release();
  }
}

/** @throws Error when the number is invalid, or this is one of Riven's own workers. */
export function countThreads(threads: number | true = true): number {
  if (hasIdentity(workerData) && "riven" in workerData) {
    throw new Error(
      "The module that declares a role also starts it, so each of its threads would start it again. " +
        "Move the class to a module of its own.",
    );
  }
  const count = threads === true ? Math.min(availableCores(), MAX_PARTITIONS) : threads;
  if (Number.isInteger(count) && count >= 1 && count <= MAX_PARTITIONS) return count;
  throw new RangeError(`threads must be a whole number from 1 to ${String(MAX_PARTITIONS)}, not ${String(count)}.`);
}

export function embedOnThreads(options: StartOptions, settings: ThreadSettings): Promise<EmbeddedSystem> {
  // The listeners of the threads would keep the context of the request that has started them.
  const open = (given: ServersOptions): Promise<Servers> => inEmptyContext(() => openThreads(given, settings));
  return embedSystem(options, { open, opensLogs: false, omitsSpans: settings.application !== undefined });
}

async function openThreads(options: ServersOptions, settings: ThreadSettings): Promise<Servers> {
  const { deployment, membership, data, log } = options;
  const system = systemDataOf(deployment, membership);
  // The workers load the modules anew, so they would miss `LIMITS.perUser = 5` here, or a replaced method.
  const copies = deployment.constants.map((constant) => ({ constant, ...findCallersCopy(constant) }));
  const ownValues = copies.flatMap(({ constant, value }) => digestsOfConstant(constant, value));
  const parts = [...deployment.frozenRoles.flatMap(partsOfRole), ...copies.flatMap((copy) => copy.parts)];
  const watch = new ChangeWatch(parts);
  const count = Math.min(settings.threads, serverInstances(deployment).length);
  const backlogs = new Backlogs(count + 1);
  const causes = callsApplication(deployment) ? new (await CAUSES.load()).CauseTable() : undefined;
  const workers = new Workers({
    program: settings.program,
    count,
    threads: settings.threads,
    log,
    system,
    data: data?.path,
    backlogs: backlogs.memory,
    causes: causes?.memory,
  });
  let servers: ThreadServers | undefined;
  try {
    servers = new ThreadServers(options, workers, backlogs, causes, watch, settings.application);
    const reports = await workers.command("inspect");
    data?.claim(new Map(reports.flatMap((ofWorker) => [...ofWorker])));
    const descriptions = await workers.command("open");
    requireAgreement(deployment, ownValues, descriptions);
    watch.keep();
    data?.recordLogs();
    await workers.command("start");
  } catch (error) {
    servers?.ignoreExit();
    await workers.terminate();
    // The error of a module or a constructor says more than the news that its thread has failed.
    throw error instanceof Error && hasIdentity(error.cause) ? error.cause : error;
  }
  void workers.failed.then(options.onFailure);
  if (!settings.mayExitWhenIdle) workers.hold();
  return servers;
}

function requireAgreement(
  { version, system }: Deployment,
  ownValues: readonly StartingValue[],
  descriptions: readonly WorkerDescription[],
): void {
  if (descriptions.some((description) => description.version !== version)) {
    throw new Error(
      `The threads of ${system.name} have loaded another rewrite than the one that was given. ` +
        "Pass the default export of the rewritten/index.ts beside its roles, and run riven build.",
    );
  }
  const changed = findDifference(describeBuiltIns(), descriptions[0]?.builtIns ?? []);
  if (changed !== undefined) {
    throw new Error(
      `The application has changed ${changed}, but each thread of ${system.name} has built-ins of its own. Make that ` +
        "change in a module that the class imports.",
    );
  }
  const known = [...ownValues];
  for (const { values } of descriptions) {
    const different = findDifference(values, known);
    known.push(...values);
    if (different === undefined) continue;
    throw new Error(
      `The threads of ${system.name} differ in ${different}. Each loads the modules and runs the constructor by ` +
        "itself, so the value must not depend on chance or the clock. The application must not change it, and must set " +
        "the environment before it imports the class. Or pass the value to the constructor.",
    );
  }
}

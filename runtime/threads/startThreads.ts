/** Runs the instances of an embedded system in worker threads. */
import { embedSystem } from "../embedded/embed.ts";
import type { EmbeddedSystem, Servers, ServersOptions, StartOptions } from "../embedded/embeddedSystem.ts";
import { standardLog } from "../embedded/logStream.ts";
import { OnDemand } from "../embedded/onDemand.ts";
import type { Part } from "../state/constants/part.ts";
import type { ApplicationPort } from "../system/applicationPort.ts";
import { callsApplication } from "../system/callsApplication.ts";
import { serverInstances } from "../system/targets.ts";
import { inEmptyContext } from "../wire/asyncContext.ts";
import type { ThreadProgram } from "./threadProgram.ts";
import { countThreads, startWorkers, type WorkersStart } from "./startWorkers.ts";
import { systemDataOf } from "./systemData.ts";
import { staysOnThisThread } from "./testRunner.ts";
import { ThreadServers } from "./threadServers.ts";
import { prepareProgram } from "./workerProgram.ts";

/** Only a system that calls the application back needs this. */
export const CAUSES = new OnDemand(() => import("./causeTable.ts"));

/** Only a test needs this. */
export const THIS_THREAD = new OnDemand(() => import("./embedOnThisThread.ts"));

export interface ThreadSettings extends Pick<WorkersStart, "readsClock" | "readsRandom"> {
  readonly program: ThreadProgram;
  /** The most workers. */
  readonly threads: number;
  /** Lets the process end while no call is pending. That loses nothing only if every message has a reply. */
  readonly mayExitWhenIdle: boolean;
  /** Present for a service. */
  readonly application?: ApplicationPort;
  /** The objects in the arguments of a service. */
  readonly given?: readonly Part[];
}

/** Implements `start` of `riven/runtime` with the option `threads`. */
export async function startThreads(options: StartOptions): Promise<EmbeddedSystem> {
  const { system, rewritten = system.rewritten, log = standardLog() } = options;
  const threads = countThreads(options.threads);
  const roles = system.roles.map(({ role }) => role);
  if (roles.some(staysOnThisThread)) return (await THIS_THREAD.load()).embedOnThisThread({ ...options, log });
  const program = await prepareProgram(roles, rewritten === undefined ? "roles" : "rewrite", log, rewritten?.sources);
  try {
    return await embedOnThreads({ ...options, log }, { program: program.module, threads, mayExitWhenIdle: false });
  } finally {
    program.release();
  }
}

export function embedOnThreads(options: StartOptions, settings: ThreadSettings): Promise<EmbeddedSystem> {
  // The listeners of the threads would keep the context of the request that has started them.
  const open = (given: ServersOptions): Promise<Servers> => inEmptyContext(() => openThreads(given, settings));
  return embedSystem(options, { open, opensLogs: false, omitsSpans: settings.application !== undefined });
}

async function openThreads(options: ServersOptions, settings: ThreadSettings): Promise<Servers> {
  const { deployment, membership, data, log } = options;
  const { version, constants, frozenRoles } = deployment;
  const { program, threads, mayExitWhenIdle, application, given = [], readsClock, readsRandom } = settings;
  const system = systemDataOf(deployment, membership);
  const count = Math.min(threads, serverInstances(deployment).length);
  const causes = callsApplication(deployment) ? new (await CAUSES.load()).CauseTable() : undefined;
  const start = { program, count, threads, log, system, data, version, constants, frozenRoles, causes: causes?.memory };
  const servers = await startWorkers(
    { ...start, given, readsClock, readsRandom },
    (workers, backlogs) => new ThreadServers(options, workers, backlogs, causes, application),
  );
  void servers.workers.failed.then(options.onFailure);
  if (!mayExitWhenIdle) servers.workers.hold();
  return servers;
}

/** Starts a class that has `@Service` on worker threads. */
import { describeDurable } from "../../decorators/markers.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import { standardLog } from "../embedded/logStream.ts";
import { OnDemand } from "../embedded/onDemand.ts";
import { requireCurrent } from "../system/requireCurrent.ts";
import type { NodeClass } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { loadBuiltServices } from "./builtServices.ts";
import { nameOfService } from "./serviceMethods.ts";
import type { ThreadOptions } from "./serviceOptions.ts";
import type { ServiceStart, StartedService } from "./serviceStart.ts";
import { countThreads } from "./startWorkers.ts";
import { staysOnThisThread } from "./testRunner.ts";
import { prepareProgram } from "./workerProgram.ts";

/** An application imports only the code for its kind of service. */
export const SERVICE_KINDS = {
  hosted: new OnDemand(() => import("./hostedService.ts")),
  plain: new OnDemand(() => import("./plain/startPlain.ts")),
};

const WITHOUT_SOURCES = "run riven build --check before tsc, and give service the option checkSources: false";

export async function startService<R extends object>(
  role: NodeClass,
  options: ThreadOptions,
): Promise<RunningService<R>> {
  const { data, log = standardLog() } = options;
  const name = nameOfService(role);
  const threads = countThreads(options.threads);
  const isOnThisThread = staysOnThisThread(role);
  if (data === undefined && describeDurable(role).length > 0) throw needsDirectory(name);
  const program = await prepareProgram([role], "service", log, undefined, threads);
  try {
    const built = await loadBuiltServices(role, program.services);
    const plain = built.plain?.[name];
    if (data === undefined && plain === undefined && built.hasJournals === true) throw needsDirectory(name);
    if (options.checkSources !== false) requireCurrent(built.sources, role, WITHOUT_SOURCES);
    const partitions = (await storedPartitions(name, data)) ?? threads;
    const [id = ""] = defaultIds(name, 1);
    const start: ServiceStart = {
      ...options,
      role,
      name,
      id,
      log,
      threads,
      partitions,
      program: program.module,
      isOnThisThread,
    };
    const started =
      plain === undefined
        ? await (await SERVICE_KINDS.hosted.load()).startHosted(start, built)
        : await (await SERVICE_KINDS.plain.load()).startPlain(start, plain);
    log(describeLayout(start, started), "info");
    return createHandle<R>(started.methods, started.lifetime, started.emitter);
  } finally {
    program.release();
  }
}

function needsDirectory(name: string): Error {
  return new Error(`${name} has durable state, and needs a directory for it: service(${name}, { data: "data" }).`);
}

async function storedPartitions(name: string, data: string | undefined): Promise<number | undefined> {
  if (data === undefined) return undefined;
  const { readNextLayout } = await CALLER_PARTS.storage.load();
  const stored = Object.entries(readNextLayout(data)?.components ?? {});
  return stored.find(([component]) => component.startsWith(`${name}/`) && component.endsWith("#main"))?.[1].partitions;
}

/** For example `Visits runs as 4 partitions on 4 threads, by page.` */
function describeLayout({ name, threads, isOnThisThread }: ServiceStart, { partitions, keys }: StartedService): string {
  if (isOnThisThread) return `${name} runs on the thread that has loaded it. RIVEN_THREADS=real gives it workers.`;
  if (keys === undefined) return `${name} runs whole on one thread.`;
  const count = (number: number, noun: string): string => `${String(number)} ${noun}${number === 1 ? "" : "s"}`;
  const layout = `${count(partitions, "partition")} on ${count(Math.min(threads, partitions), "thread")}`;
  return `${name} runs as ${layout}${keys.length === 0 ? "" : `, by ${[...new Set(keys)].join(" and ")}`}.`;
}

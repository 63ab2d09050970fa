/** Starts a class that has `@Service` on worker threads. */
import { callRecorder } from "../../decorators/callRecorder.ts";
import { describeDurable } from "../../decorators/markers.ts";
import { MAIN } from "../system/defaultRouting.ts";
import { requireCurrent } from "../system/requireCurrent.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import { standardLog } from "../embedded/logStream.ts";
import { loadBuiltServices } from "./builtServices.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import { countThreads, embedOnThreads } from "./startThreads.ts";
import { prepareProgram } from "./workerProgram.ts";
import type { ThreadOptions } from "./serviceOptions.ts";
import { APPLICATION, nameOfService, methodsOf } from "./serviceMethods.ts";
import { describeService, rewriteOf } from "./serviceSystem.ts";

const WITHOUT_SOURCES = "run riven build --check before tsc, and give service the option checkSources: false";

export async function startService<R extends object>(
  role: NodeClass,
  options: ThreadOptions,
): Promise<RunningService<R>> {
  const { data, ports, log = standardLog() } = options;
  const name = nameOfService(role);
  const threads = countThreads(options.threads);
  if (data === undefined && describeDurable(role).length > 0) throw needsDirectory(name);
  const program = await prepareProgram([role], "service", log);
  try {
    const built = await loadBuiltServices(role, program.services);
    const isHosted = built.plain?.[name] === undefined;
    if (data === undefined && isHosted && built.hasJournals === true) throw needsDirectory(name);
    if (options.checkSources !== false) requireCurrent(built.sources, role, WITHOUT_SOURCES);
    const rewritten = rewriteOf(role, built);
    const isPartitioned = rewritten.routing.roles[name]?.components[MAIN]?.partitioned === true;
    const partitions = isPartitioned ? ((await storedPartitions(name, data)) ?? threads) : 1;
    const given = { ...options, log, partitions };
    const { system, application, emitter, adapt } = describeService(role, built, rewritten, given);
    const settings = { program: program.module, threads, mayExitWhenIdle: true, application };
    const embedded = await embedOnThreads({ system, rewritten, partitions, data, ports, log }, settings);
    log(describeLayout(name, rewritten, partitions, threads), "info");
    const methods = methodsOf(role, embedded.connect(APPLICATION), Infinity, adapt);
    if (isHosted) callRecorder()?.recordService(methods, name, options.args ?? []);
    const lifetime = { stop: () => embedded.stop({ drain: true }), stopped: embedded.stopped };
    return createHandle<R>(methods, lifetime, emitter);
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
function describeLayout(name: string, { routing }: RewrittenSystem, partitions: number, threads: number): string {
  const routes = Object.values(routing.roles[name]?.handlers ?? {});
  const keys = new Set(routes.flatMap(({ by }) => by?.replaceAll(/\bm\./g, "") ?? []));
  const count = (number: number, noun: string): string => `${String(number)} ${noun}${number === 1 ? "" : "s"}`;
  const layout = `${count(partitions, "partition")} on ${count(Math.min(threads, partitions), "thread")}`;
  if (routing.roles[name]?.components[MAIN]?.partitioned !== true) return `${name} runs whole on one thread.`;
  return `${name} runs as ${layout}${keys.size === 0 ? "" : `, by ${[...keys].join(" and ")}`}.`;
}

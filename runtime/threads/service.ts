/** Starts a class that has `@Service` on worker threads. */
import { EventEmitter } from "node:events";
import { describeDurable } from "../../decorators/markers.ts";
import { handlesOf } from "../../decorators/schemaTests.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";
import { parametersOf, withApplicationPort } from "../system/applicationPort.ts";
import { MAIN } from "../system/defaultRouting.ts";
import { Packing } from "../system/packing.ts";
import { describePlain } from "../system/plainSystem.ts";
import { requireFactories } from "../system/sharedPorts.ts";
import { ApplicationObjects } from "./applicationObjects.ts";
import { findSink } from "./findSinks.ts";
import { converterOf, plainCall, sendingHandles, type Sending } from "./sendArguments.ts";
import { requireCurrent } from "../system/requireCurrent.ts";
import type { NodeClass, RewrittenSystem } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import { standardLog } from "../embedded/logStream.ts";
import { loadBuiltServices } from "./builtServices.ts";
import { withRoutesOf } from "./selectService.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import { countThreads, embedOnThreads } from "./startThreads.ts";
import { prepareProgram } from "./workerProgram.ts";
import type { ThreadOptions } from "./serviceOptions.ts";
import { APPLICATION, nameOfService, asRewrite, methodsOf } from "./serviceMethods.ts";

const WITHOUT_SOURCES = "run riven build --check before tsc, and give service the option checkSources: false";

export async function startService<R extends object>(
  role: NodeClass,
  options: ThreadOptions,
): Promise<RunningService<R>> {
  const { args = [], data, ports, log = standardLog() } = options;
  const name = nameOfService(role);
  const threads = countThreads(options.threads);
  if (data === undefined && describeDurable(role).length > 0) throw needsDirectory(name);
  const program = await prepareProgram([role], "service", log);
  try {
    const built = await loadBuiltServices(role, program.services);
    const plain = built.plain?.[name];
    if (data === undefined && plain === undefined && built.hasJournals === true) throw needsDirectory(name);
    if (options.checkSources !== false) requireCurrent(built.sources, role, WITHOUT_SOURCES);
    const rewritten = describeSystem(name, built);
    const isPartitioned = rewritten.routing.roles[name]?.components[MAIN]?.partitioned === true;
    const partitions = isPartitioned ? ((await storedPartitions(name, data)) ?? threads) : 1;
    const { packing = new Packing([]), schema } = rewritten;
    const emitter = role.prototype instanceof EventEmitter ? new EventEmitter() : undefined;
    const ids = defaultIds(name, 1);
    const sinks = plain?.sinks.map((sink) => findSink(sink, role)) ?? [];
    const self = { role: name, id: ids[0] ?? "" };
    const objects = new ApplicationObjects({ service: self, emitter, sinks, ports, packing, log });
    const sending: Sending = { objects, packing, definitions: schema?.definitions ?? {}, partitions };
    requireFactories(plain?.ports ?? [], ports);
    const parameters = plain?.parameters ?? schema?.roles[name]?.parameters ?? [];
    const configuration = converterOf(parameters, sending, Infinity)?.(args) ?? args;
    const system = { name, roles: [{ role, ids, configuration }] };
    const settings = { program: program.module, threads, mayExitWhenIdle: true, application: objects };
    const embedded = await embedOnThreads({ system, rewritten, partitions, data, ports, log }, settings);
    log(describeLayout(name, rewritten, partitions, threads), "info");
    const methods = methodsOf(role, embedded.connect(APPLICATION), Infinity, (method, call, patient) =>
      plain === undefined
        ? sendingHandles(method, parametersOf(schema?.roles[name], method), sending, (values) => call(...values))
        : plainCall(plain, method, sending, call, patient),
    );
    const lifetime = { stop: () => embedded.stop({ drain: true }), stopped: embedded.stopped };
    return createHandle<R>(methods, lifetime, emitter);
  } finally {
    program.release();
  }
}

/** Only a service that uses an object of the application pays for the contexts of its calls. */
function describeSystem(name: string, built: BuiltServices): RewrittenSystem {
  const plain = built.plain?.[name];
  const described = plain === undefined ? withRoutesOf(asRewrite(built), [name]) : describePlain(plain);
  const { schema } = described;
  const own = schema?.roles[name];
  const usesObjects = plain !== undefined && plain.sinks.length + plain.ports.length > 0;
  const emits = own?.emits === true || (plain?.role as NodeClass | undefined)?.prototype instanceof EventEmitter;
  const callsBack = usesObjects || emits || (own !== undefined && handlesOf(own).length > 0);
  const rewritten = { ...described, schema: schema && callsBack ? withApplicationPort(schema, name) : schema };
  // This thread has no loader, so it compares only the constants that are exported.
  const constants = described.constants?.filter(({ beside }) => beside === undefined);
  return { ...rewritten, roles: described.roles ?? [plain?.role as NodeClass], constants } as RewrittenSystem;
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
  if (routing.roles[name]?.components["main"]?.partitioned !== true) return `${name} runs whole on one thread.`;
  return `${name} runs as ${layout}${keys.size === 0 ? "" : `, by ${[...keys].join(" and ")}`}.`;
}

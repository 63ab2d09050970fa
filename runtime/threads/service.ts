/** Starts a class that has `@Service`, or connects to it, as a system with one node and one client. */
import { setTimeout as elapse } from "node:timers/promises";
import type { RoleClass } from "../../decorators/binding.ts";
import { describeDurable, describeHandlers, describeRole } from "../../decorators/markers.ts";
import { ancestorsOf } from "../../decorators/metadata.ts";
import { SERVICE_CLIENT } from "../../decorators/conventions.ts";
import { NotSent } from "../client/client.ts";
import type { Client } from "../client/clientTypes.ts";
import { DRAIN_MILLISECONDS } from "../system/lifetime.ts";
import type { Program } from "../system/membership.ts";
import { requireCurrent } from "../system/requireCurrent.ts";
import type { NodeClass, Ports, RewrittenSystem } from "../system/system.ts";
import { defaultIds } from "../system/systemNodes.ts";
import { passiveDriver } from "../system/passiveDrivers.ts";
import type { Log } from "../wire/log.ts";
import { CALLER_PARTS } from "../embedded/callerParts.ts";
import { standardLog } from "../embedded/logStream.ts";
import type { ConnectOptions } from "../tcp/process/connect.ts";
import type { AccessOptions } from "../tcp/transport/clusterAccess.ts";
import type { BuiltServices } from "../embedded/attachBuild.ts";
import { loadBuiltServices } from "./builtServices.ts";
import { withRoutesOf } from "./selectService.ts";
import { createHandle, type RunningService } from "../client/serviceHandle.ts";
import { countThreads, embedOnThreads } from "./startThreads.ts";
import { prepareProgram } from "./workerProgram.ts";

/** The options of {@link service}, for a service on this machine's cores. */
export interface ThreadOptions<Arguments extends readonly unknown[] = readonly unknown[]> {
  /**
   * After plain `tsc`, the service compares its build with the TypeScript sources, because a stale build would run
   * earlier code. To deploy without them, run `riven build --check` before `tsc`, and set this to `false`.
   *
   * @defaultValue true
   */
  readonly checkSources?: boolean | undefined;
  /** The arguments of the class's constructor. They must be plain data, and each partition gets a copy. */
  readonly args?: Arguments | undefined;
  /** The directory for `@Durable` fields. A class that has any needs one. */
  readonly data?: string | undefined;
  /**
   * The number of worker threads, which is also that of the partitions. Durable data keeps the number of partitions
   * with which it was first written, until `riven migrate` changes that. With `ahead`, it is the most threads that
   * compute ahead.
   *
   * @defaultValue One for each core.
   */
  readonly threads?: number | undefined;
  /** The factory of each port. Their calls run on this thread, so they may use the application's pools and clients. */
  readonly ports?: Ports | undefined;
  /** Receives the chosen key, the progress of a build, and each problem. @defaultValue Writes to standard error. */
  readonly log?: Log | undefined;
}

/** The options of {@link service}, for a service that runs as a cluster. */
export interface ClusterOptions extends AccessOptions, Pick<ConnectOptions, "id" | "log"> {}

type Connect = (role: RoleClass, options: ConnectOptions) => Promise<Client<object>>;

const WITHOUT_SOURCES = "run riven build --check before tsc, and give service the option checkSources: false";

const APPLICATION = passiveDriver(SERVICE_CLIENT, []);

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
    const built = await loadBuiltServices(role);
    if (data === undefined && built.hasJournals === true) throw needsDirectory(name);
    const isPartitioned = built.routing.roles[name]?.components["main"]?.partitioned === true;
    const partitions = (isPartitioned ? await storedPartitions(name, data) : undefined) ?? threads;
    if (options.checkSources !== false) requireCurrent(built.sources, role, WITHOUT_SOURCES);
    const rewritten = withRoutesOf(asRewrite(built), [name]);
    const system = { name, roles: [{ role, ids: defaultIds(name, 1), configuration: args }] };
    const settings = { program: program.module, threads, mayExitWhenIdle: true };
    const embedded = await embedOnThreads({ system, rewritten, partitions, data, ports, log }, settings);
    log(describeLayout(name, rewritten, partitions, threads), "info");
    const methods = methodsOf(role, embedded.connect(APPLICATION), Infinity);
    return createHandle<R>(methods, { stop: () => embedded.stop({ drain: true }), stopped: embedded.stopped });
  } finally {
    program.release();
  }
}

export async function connectToService<R extends object>(
  role: NodeClass,
  options: ClusterOptions,
  connect: Connect,
): Promise<RunningService<R>> {
  const name = nameOfService(role);
  const rewritten = asRewrite(await loadBuiltServices(role));
  const roles = (rewritten.roles as readonly NodeClass[]).map((own) => ({ role: own, ids: defaultIds(own.name, 1) }));
  const program: Program = { system: { name, roles }, rewritten };
  const client = await connect(APPLICATION, { ...options, ...program });
  const pending = new Set<Promise<unknown>>();
  const tracked = Object.entries(methodsOf(role, client, undefined)).map(([method, call]) => {
    const track = (...values: readonly unknown[]): Promise<unknown> => {
      const result = call(...values).finally(() => pending.delete(result));
      pending.add(result);
      return result;
    };
    return [method, track] as const;
  });
  let onStopped: (closing: Promise<void>) => void;
  const stopped = new Promise<void>((resolve) => (onStopped = resolve));
  const stop = (): Promise<void> => {
    const patience = elapse(DRAIN_MILLISECONDS, undefined, { ref: false });
    onStopped(Promise.race([Promise.allSettled(pending), patience]).then(() => client.close()));
    return stopped;
  };
  return createHandle<R>(Object.fromEntries(tracked), { stop, stopped });
}

function nameOfService(role: NodeClass): string {
  const description = describeRole(role);
  if (description?.isService === true) return description.name;
  const help = description === undefined ? "Put @Service() on the class." : "Run a @Role() with start().";
  throw new TypeError(`${role.name} is not a service. ${help}`);
}

function needsDirectory(name: string): Error {
  return new Error(`${name} has durable state, and needs a directory for it: service(${name}, { data: "data" }).`);
}

/** This thread constructs no partition, so each class can stand for its own components. A cluster compares the types itself. */
function asRewrite(built: BuiltServices): RewrittenSystem {
  const components = (built.roles as readonly NodeClass[]).map(
    (role) => [nameOfService(role), { main: role }] as const,
  );
  return { ...built, components: Object.fromEntries(components), sources: undefined };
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

type Methods = { readonly [method: string]: (...values: readonly unknown[]) => Promise<unknown> };

/** @param deadline That of the methods whose `@Ask` sets none. */
function methodsOf(role: NodeClass, client: Client<object>, deadline: number | undefined): Methods {
  const [node = ""] = client.nodes(role);
  const withOwnDeadline = client.at(role, node) as Methods;
  const withDefault = client.at(role, node, { deadline }) as Methods;
  const triggers = describeHandlers(role);
  const names = ancestorsOf(role).flatMap(({ prototype }) => Object.getOwnPropertyNames(prototype));
  const methods = names
    .filter((name) => name !== "then" && !(name in Object.prototype))
    .map((name) => {
      const trigger = triggers.get(name);
      // Types cannot see decorators, so they offer every public method.
      const refuse = (): Promise<never> =>
        Promise.reject(new NotSent(`${name} was not sent: put @Ask() on that method of ${role.name}.`));
      if (trigger?.kind !== "message") return [name, refuse] as const;
      return [name, (trigger.isDeadlineSet === true ? withOwnDeadline : withDefault)[name] ?? refuse] as const;
    });
  return Object.fromEntries(methods);
}

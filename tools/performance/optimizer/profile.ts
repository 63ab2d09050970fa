/**
 * The first pass: measures what each handler of the original protocol costs and does under the workload. A profile is
 * cached under a digest of the source and the machine, so planning again gives the same result.
 */
import { cpus } from "node:os";
import { join } from "node:path";
import {
  deriveSchema,
  deriveWorkload,
  findModule,
  hashFiles,
  type Heat,
  nearestConfig,
  type OpenProject,
  readCached,
  readImportedFiles,
  roleModules,
  writeCached,
} from "../../../plugin/internal.ts";
import type { Protocol, Role } from "../../../plugin/model/index.ts";
import { deadlineHandler, replyHandler, timerHandler } from "../../../runtime/index.ts";
import type { HandlerProfile, MethodTimes, Profile, RoleProfile } from "../measure/measurements.ts";
import { requireSuccess } from "../measure/failedWorkload.ts";
import { withMeasuringProgram, type MeasuringProgram, type ProgramOptions } from "../measure/measuringProgram.ts";
import { UsageError } from "../../usageError.ts";

/** Code or state is hot above this number of uses per command. Only then can it be worth moving. */
export const HOT = 0.05;

export interface ProfileOptions extends ProgramOptions {
  readonly open: OpenProject;
  readonly protocol: Protocol;
  /** Riven's version. */
  readonly version: string;
  readonly usesCache: boolean;
}

/** Selects the workload: `bench.ts`, otherwise `run.ts`, otherwise generated clients. */
export function programOf(open: OpenProject, protocol: Protocol, clients: number): ProgramOptions {
  const { root, folder } = open;
  const spec = deriveWorkload(folder, protocol, deriveSchema(open, protocol));
  const workload = {
    schema: spec.schema,
    generated: { spec, modules: roleModules(root, protocol) },
    systemModule: findModule(folder, "bench.ts") ?? findModule(folder, "run.ts"),
    clients,
    parts: protocol.roles.flatMap(({ fields }) => fields.map(({ name }) => name).filter((name) => name.includes("."))),
    variants: protocol.roles.flatMap(({ name: role, handlers }) =>
      handlers.flatMap((handler) =>
        [...(handler.variant ? [handler.variant] : []), ...resumptionsOf(handler).map((message) => ({ message }))].map(
          (one) => ({ role, name: handler.name, ...one }),
        ),
      ),
    ),
  };
  return { workload, tsconfig: nearestConfig(folder) };
}

/** Lists the runtime's names for the events that resume a handler's continuations. */
function resumptionsOf({ name, variant, body }: Role["handlers"][number]): readonly string[] {
  if (body?.continues === undefined) return [];
  const asked = body.effects.flatMap((effect) => (effect.kind === "send" ? [effect.message] : []));
  return [
    timerHandler(variant?.message ?? name),
    ...asked.flatMap((message) => [replyHandler(message), deadlineHandler(message)]),
  ];
}

/** @throws UsageError when the workload cannot be run, or most of its commands fail. */
export async function profile(options: ProfileOptions): Promise<Profile> {
  const { open, workload, version, usesCache } = options;
  const { folder } = open;
  const modules = [...(workload.generated?.modules ?? []), workload.systemModule].filter((path) => path !== undefined);
  const key = [
    version,
    process.version,
    cpus()[0]?.model,
    workload,
    modules.map((one) => hashFiles(readImportedFiles(one))),
  ];
  const known = usesCache ? (readCached(folder, "profile", key) as Profile | undefined) : undefined;
  if (known !== undefined) return known;
  const hasServices = options.protocol.roles.some(({ isService }) => isService);
  const measured = await withMeasuringProgram(options, async (program): Promise<Profile> => {
    const profiled = await program.run({ kind: "profile", workload });
    requireSuccess(profiled);
    return hasServices ? { ...profiled, plain: await timePlainClasses(program, options) } : profiled;
  });
  writeCached(folder, "profile", key, measured);
  return measured;
}

/** Returns undefined if the classes cannot run without a host, as when they use a port. */
async function timePlainClasses(bound: MeasuringProgram, options: ProgramOptions): Promise<MethodTimes | undefined> {
  const { workload } = options;
  const file = join(bound.directory, "calls");
  if ("blocker" in (await bound.run({ kind: "calls", workload, file, seconds: 0.5 }))) return undefined;
  try {
    return await withMeasuringProgram({ ...options, isPlain: true }, ({ run }) =>
      run({ kind: "methods", workload, file }),
    );
  } catch (error) {
    if (error instanceof UsageError) return undefined;
    throw error;
  }
}

export function handlerProfile({ handlers }: RoleProfile, name: string): HandlerProfile | undefined {
  return Object.hasOwn(handlers, name) ? handlers[name] : undefined;
}

/** Returns the activations per command that have any of the given effects. */
export function activationsWith({ paths }: HandlerProfile, effects: readonly string[]): number {
  const matching = paths.filter((path) => path.effects.some((effect) => effects.includes(effect)));
  return matching.reduce((total, { activations }) => total + activations, 0);
}

export function heatOf(role: RoleProfile): Heat {
  const isHot = (name: string, uses: (handler: HandlerProfile) => number): boolean => {
    const handler = handlerProfile(role, name);
    return handler !== undefined && uses(handler) > HOT;
  };
  return {
    handler: (name) => isHot(name, ({ activations }) => activations),
    send: (name, { roles, message }) =>
      roles.some((to) => isHot(name, ({ sends }) => sends[`${to}.${message}`]?.messages ?? 0)),
  };
}

/** Returns the share of a handler's messages with the most frequent value of a column, or 1 if they lack the column. */
export function skewOf(role: RoleProfile, handler: string, column: string): number {
  const values = hotValues(handlerProfile(role, handler), column);
  return values === undefined ? 1 : (values[0]?.[1] ?? 0);
}

export function hotValues(handler: HandlerProfile | undefined, column: string) {
  return handler !== undefined && Object.hasOwn(handler.columns, column) ? handler.columns[column] : undefined;
}

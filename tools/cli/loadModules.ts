/** Loads the user's modules that commands run: `run.ts` or the roles themselves, and `rewritten/index.ts`. */
import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { WorkloadSpec } from "../../decorators/schema.ts";
import {
  roleOf,
  roleSchemaOf,
  temporaryDirectory,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../runtime/index.ts";
import { compileCached } from "../build/compilation.ts";
import { jobFor, specFor } from "../build/verificationJob.ts";
import { defaultOf } from "../cluster/importedModule.ts";
import type { BranchCounter } from "../verify/branches.ts";
import { openProgram } from "../verify/worker/openProgram.ts";
import { generateSystem } from "../simulator/workload/generateSystem.ts";
import { type Diagnostic, isError } from "../../plugin/diagnostics/index.ts";
import {
  compareEmitted,
  type CompileResult,
  findModule,
  isOfLanguage,
  mentionsMarker,
  OUTPUT_FOLDER,
  outputIndex,
  PLAN_FILE,
  relativePath,
  roleModules,
} from "../../plugin/internal.ts";
import { workloadsOf, type Workload, type WorkloadName } from "../verify/index.ts";
import { displayPath } from "./folder.ts";
import type { Io } from "./io.ts";
import { buildOnDemand, requireComponents, requireVerifiedComponents } from "./plainServices.ts";
import { UsageError, withUsageErrors } from "../usageError.ts";

/** Returns the absolute path of `run.ts`. */
export function systemFile(folder: string): string {
  return findModule(folder, "run.ts") ?? join(folder, "run.ts");
}

/** Returns the absolute path of `bench.ts` if it exists, and otherwise that of `run.ts`. */
export function benchFile(folder: string): string {
  return findModule(folder, "bench.ts") ?? systemFile(folder);
}

/** A system and its rewrite. `rewritten` is undefined when the system is to run as written. */
export interface LoadedSystem {
  readonly system: SystemDefinition;
  readonly rewritten: RewrittenSystem | undefined;
  /** The absolute paths of the folder's modules that declare roles. */
  readonly roleModules: readonly string[];
  readonly hasServices: boolean;
}

/**
 * Loads the system of `run.ts`, or generates one without that file. A protocol without a plan runs as written.
 *
 * @param asWritten Skips the rewrite.
 * @param workload The module of a system that is to be measured. It gets generated clients unless it has a driver.
 * @param needsCluster False if plain services run only on threads, so that their components need no verification.
 * @throws UsageError when the types of a role cannot be read, or the rewrite is missing or out of date.
 */
export async function loadSystem(
  folder: string,
  io: Io,
  asWritten = false,
  workload?: string,
  needsCluster = true,
): Promise<LoadedSystem> {
  const file = workload ?? systemFile(folder);
  const { declared, source, compiled, modules } = await loadOriginal(file, io);
  if (declared !== undefined) requireSameClasses(declared, modules, displayPath(file, io.cwd));
  let system = { ...declared, ...(source && { schema: source.spec.schema }) } as SystemDefinition;
  const lacksClients = declared === undefined || (workload !== undefined && declared.clients === undefined);
  if (lacksClients && source !== undefined) {
    const generated = await withUsageErrors(() => generateSystem(source.spec, modules, "load", declared));
    system = withModules(generated, declared === undefined ? source.modules : [...source.modules, file]);
  }
  // A `bench.ts` may run the roles of another folder, and keeps no data.
  if (file === systemFile(folder)) requireTypes(system, compiled, folder, io);

  const hasServices = compiled?.protocol.roles.some(({ isService }) => isService) === true;
  const isUnplanned = findModule(folder, PLAN_FILE) === undefined && !hasServices && !isHandWritten(folder);
  const original = { system, roleModules: source?.modules ?? [], hasServices };
  if (asWritten || isUnplanned) return { ...original, rewritten: undefined };
  buildOnDemand(compiled, io);
  const staleness = findStaleness(folder, compiled, io);
  if (staleness !== undefined) throw new UsageError(staleness.message, staleness.help);
  if (compiled !== undefined && needsCluster) requireVerifiedComponents(compiled, io);
  return { ...original, rewritten: await loadRewritten(folder, io) };
}

/** Loads the system of a module, and the roles of its folder. At least one of the two exists. */
async function loadOriginal(file: string, io: Io) {
  const folder = dirname(file);
  const declared = existsSync(file) ? await loadDeclared(file, io) : undefined;
  const { source, compiled } = readSource(folder, io) ?? {};
  if (declared === undefined && source === undefined) {
    throw new UsageError(
      `There is no ${displayPath(file, io.cwd)}, and no protocol from which to generate a system.`,
      `Run riven check ${displayPath(folder, io.cwd)} to see why.`,
    );
  }
  return { declared, source, compiled, modules: await importAll(source?.modules ?? [], io) };
}

/** Without a role's types, its input would go unvalidated and its stored data could be misread. */
function requireTypes(system: SystemDefinition, compiled: CompileResult | undefined, folder: string, io: Io): void {
  const path = displayPath(folder, io.cwd);
  // In code that does not resolve, or with two roles of one name, the schema may describe other types than those that
  // run.
  const ambiguity = compiled?.diagnostics.find(({ code }) => compiled.isUnreadable || code === "RVN133");
  if (ambiguity !== undefined) throw unreadableProtocol(path, ambiguity);
  // Such an error also harms the original: `@Durable()` in a helper class, for example, stores nothing.
  const violation = compiled?.diagnostics.find((diagnostic) => isError(diagnostic) && isOfLanguage(diagnostic));
  if (violation !== undefined) {
    throw new UsageError(
      `The protocol in ${path} has an error: ${violation.message} (${violation.code}).`,
      `Run riven check ${path} for details.`,
    );
  }
  const schema = compiled === undefined ? undefined : system.schema;
  const unread = system.roles.map(({ role }) => roleOf(role).name).find((name) => !roleSchemaOf(schema, name));
  if (unread === undefined) return;
  if (compiled?.services?.some(({ name }) => name === unread) === true)
    throw new UsageError(`${unread} runs on threads only.`, "Remove it from run.ts.");
  throw new UsageError(
    `The role ${unread} is not declared in ${path}, so Riven cannot check its input or its stored data.`,
    `Move the class to a module in ${path} other than run.ts, or move run.ts to the folder that declares it.`,
  );
}

/** The information needed to generate a system from a protocol's source. */
export interface ProtocolSource {
  readonly spec: WorkloadSpec;
  /** The absolute paths of the modules that declare roles. */
  readonly modules: readonly string[];
}

/** The workloads of a protocol: that of `run.ts`, if there is one, and the generated ones. */
export interface LoadedWorkloads {
  readonly workloads: readonly [Workload, ...Workload[]];
  readonly rewritten: RewrittenSystem;
  /** Undefined when `run.ts` describes roles that are declared outside its folder. */
  readonly source: ProtocolSource | undefined;
  readonly compiled: CompileResult | undefined;
  readonly counter?: BranchCounter;
  /** The absolute paths of the files that the probed workloads run. */
  readonly inputs?: readonly string[];
}

/** @param selected Restricts the result to one workload. */
export async function loadWorkloads(folder: string, io: Io, selected?: WorkloadName): Promise<LoadedWorkloads> {
  const { declared, source, compiled, modules } = await loadOriginal(systemFile(folder), io);
  const all: readonly Workload[] =
    source === undefined
      ? [{ name: "declared", system: declared as SystemDefinition }]
      : (await withUsageErrors(() => workloadsOf(source.spec, modules, declared))).map(({ name, system }) => ({
          name,
          system: withModules(system, source.modules),
        }));
  const [first, ...others] = all.filter(({ name }) => selected === undefined || name === selected);
  if (first !== undefined) {
    if (!existsSync(outputIndex(folder))) buildOnDemand(compiled, io);
    // Only warn: simulating edited or outdated output is harmless, and is a way to test it.
    const staleness = findStaleness(folder, compiled, io);
    if (staleness !== undefined) io.err(`warning: ${staleness.message} ${staleness.help}\n`);
    return { workloads: [first, ...others], source, compiled, rewritten: await loadRewritten(folder, io) };
  }
  throw new UsageError(
    `There is no ${String(selected)} workload in ${displayPath(folder, io.cwd)}.`,
    `Available workloads: ${all.map(({ name }) => name).join(", ")}. The declared workload needs a run.ts, and a recorded one riven verify -- COMMAND.`,
  );
}

/** Loads the workloads as a build does: with probes in their branches, and with modules for each simulated process. */
export async function loadProbedWorkloads(folder: string, io: Io, selected?: WorkloadName): Promise<LoadedWorkloads> {
  const loaded = await loadWorkloads(folder, io, selected);
  const { source } = loaded;
  if (source === undefined) return loaded;
  const directory = temporaryDirectory("riven-modules-");
  try {
    const job = { ...jobFor(folder, source.spec, source.modules), overlay: {} };
    const program = await openProgram(job, join(directory.path, "modules.mjs"), (file) =>
      /\.m?js$/.test(file) ? import(pathToFileURL(file).href) : io.importModule(file),
    );
    const [first, ...others] = program.workloads
      .filter(({ name }) => selected === undefined || name === selected)
      .map(({ name, system }) => ({ name, system: withModules(system, source.modules) }));
    if (first === undefined) return loaded;
    return {
      ...loaded,
      workloads: [first, ...others],
      rewritten: await program.loadRewritten(),
      counter: program.counter,
      inputs: program.inputs,
    };
  } catch (error) {
    io.err(`warning: Branches are not counted, because the modules could not be loaded again: ${describe(error)}\n`);
    return loaded;
  } finally {
    directory.release();
  }
}

/**
 * The schema names roles, so it would also match a subclass, or a class of the same name that is declared elsewhere.
 */
function requireSameClasses(system: SystemDefinition, modules: readonly object[], file: string): void {
  const exported = modules.flatMap((module): unknown[] => Object.values(module));
  for (const { role } of system.roles) {
    const { name } = roleOf(role);
    const namesakes = exported.filter((value) => typeof value === "function" && value.name === name);
    if (namesakes.length === 0 || namesakes.includes(role)) continue;
    throw new UsageError(
      `${file} runs a different class ${name} than the one that its folder declares.`,
      `Run the folder's ${name} itself. To run a subclass, declare it in the folder with @Role() and a name of its own.`,
    );
  }
}

/**
 * Compares `rewritten/` with the output that a build would write now. Returns undefined if they match or cannot be
 * compared.
 */
function findStaleness(
  folder: string,
  compiled: CompileResult | undefined,
  io: Io,
): { readonly message: string; readonly help: string } | undefined {
  if (compiled === undefined || !existsSync(outputIndex(folder)) || isHandWritten(folder)) return undefined;
  const output = join(folder, OUTPUT_FOLDER);
  const outdated = `${displayPath(output, io.cwd)} is out of date`;
  const { root, files } = compiled;
  const help = `Run riven build ${displayPath(folder, io.cwd)}.`;
  if (files.length === 0) return { message: `${outdated}: the protocol or its plan now has errors.`, help };
  const changed = compareEmitted(root, relativePath(root, output), files).find(({ path }) => !path.endsWith(".map"));
  if (changed === undefined) return undefined;
  return { message: `${outdated}: ${basename(changed.path)} does not match the protocol and its plan.`, help };
}

function isHandWritten(folder: string): boolean {
  const index = outputIndex(folder);
  return existsSync(index) && !mentionsMarker(readFileSync(index, "utf8"));
}

/** Records where a generated system's roles are, for child processes and saved tests. */
function withModules(system: SystemDefinition, modules: readonly string[]): SystemDefinition {
  return system.generated === undefined ? system : { ...system, generated: { ...system.generated, modules } };
}

async function loadDeclared(file: string, io: Io): Promise<SystemDefinition> {
  const exported = await loadDefault(file, io, "It must describe the nodes and clients: export default system({ … }).");
  if (isSystemDefinition(exported)) return exported;
  throw new UsageError(
    `The default export of ${displayPath(file, io.cwd)} is not a system.`,
    'Expected export default system({ name, roles, clients }), with system from "riven/runtime".',
  );
}

/**
 * Reads the source, not the last build, so that the schema describes the classes that are about to run.
 *
 * @returns undefined if the folder declares no role.
 * @throws UsageError when the project cannot be opened for another reason, such as an invalid tsconfig.json.
 */
function readSource(folder: string, io: Io): { source: ProtocolSource; compiled: CompileResult } | undefined {
  const { built, isOpen, schema } = compileCached(folder);
  const compiled = built();
  if (!isOpen) {
    const problem = compiled.diagnostics.find(({ code }) => code !== "RVN403");
    if (problem === undefined) return undefined;
    throw unreadableProtocol(displayPath(folder, io.cwd), problem);
  }
  requireComponents(compiled, io);
  const { root, protocol } = compiled;
  return {
    source: { spec: specFor(folder, protocol, schema()), modules: roleModules(root, protocol) },
    compiled,
  };
}

function unreadableProtocol(path: string, { code, message }: Diagnostic): UsageError {
  return new UsageError(
    `The protocol in ${path} cannot be read: ${message} (${code}).`,
    `Run riven check ${path} for details.`,
  );
}

async function importAll(files: readonly string[], io: Io): Promise<readonly object[]> {
  const modules: object[] = [];
  for (const file of files) {
    const module = (await importFile(file, io)) as object;
    // A CommonJS module has its exports under `default`.
    const exported = property(module, "default");
    modules.push(module, ...(isObject(exported) ? [exported] : []));
  }
  return modules;
}

/** Loads the default export of `rewritten/index.ts`: the component classes and the routing table. */
async function loadRewritten(folder: string, io: Io): Promise<RewrittenSystem> {
  const build = `Run riven build ${displayPath(folder, io.cwd)} first.`;
  const exported = await loadDefault(outputIndex(folder), io, build);
  if (isRewrittenSystem(exported)) return exported;
  const index = displayPath(outputIndex(folder), io.cwd);
  throw new UsageError(`The default export of ${index} is not a rewritten system.`, build);
}

/** Loads the default export of one of the user's modules. */
export async function loadDefault(file: string, io: Io, help: string): Promise<unknown> {
  if (!existsSync(file)) throw new UsageError(`There is no ${displayPath(file, io.cwd)}.`, help);
  return defaultOf((await importFile(file, io)) as object);
}

function importFile(file: string, io: Io): Promise<unknown> {
  return io.importModule(file).catch((error: unknown) => {
    throw new UsageError(`${displayPath(file, io.cwd)} could not be loaded: ${describe(error)}`);
  });
}

/** Formats an error from the user's code as its message and top stack frame. */
function describe(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const place = /^\s+at .*$/m.exec(error.stack ?? "")?.[0].trim();
  return place === undefined ? error.message : `${error.message}\n  ${place}`;
}

function isSystemDefinition(value: unknown): value is SystemDefinition {
  return (
    typeof property(value, "name") === "string" &&
    Array.isArray(property(value, "roles")) &&
    [property(value, "clients") ?? []].flat().every((entry) => typeof property(entry, "driver") === "function")
  );
}

function isRewrittenSystem(value: unknown): value is RewrittenSystem {
  return isObject(property(value, "components")) && isObject(property(property(value, "routing"), "roles"));
}

function property(value: unknown, name: string): unknown {
  return isObject(value) ? value[name] : undefined;
}

function isObject(value: unknown): value is { readonly [name: string]: unknown } {
  return typeof value === "object" && value !== null;
}

/**
 * Finds the code that workers run. They import the application's own modules if Node has loaded those. A bundler's
 * plugin embeds a program instead, and for real threads under a test runner, a child process links one.
 *
 * That process also checks the sources, if there are any. A cache keeps its results for as long as those are unchanged.
 */
import { accessSync, constants, existsSync, mkdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Worker } from "node:worker_threads";
import type { RoleClass } from "../../decorators/binding.ts";
import { nodesOfKind } from "../../decorators/keyCode.ts";
import { ABSENT, digestOfText, folderWith, isCurrent, readManifest } from "../../decorators/manifest.ts";
import { describeHandlers, describeRole, moduleOfRole } from "../../decorators/markers.ts";
import { hasPreload } from "../../decorators/nodeOptions.ts";
import type { PlainService } from "../../decorators/plainService.ts";
import type { BuiltSources } from "../../decorators/schema.ts";
import { attachedBuilds } from "../embedded/attachBuild.ts";
import { exportConditions } from "../host/exportConditions.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../parts/durable/storage/temporaryDirectory.ts";
import { findCurrentSources, pathOfModule } from "../system/requireCurrent.ts";
import type { Log } from "../wire/log.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import {
  describeMissingBuild,
  findGenerated,
  findRewrite,
  isCommonJs,
  isTypeScript,
  loadBuiltServices,
  pathOfRole,
  PROVED_MODULES,
  requireLoadable,
} from "./builtServices.ts";
import { environmentOfLoading } from "./environment.ts";
import { ownFile, ownTool, runJob, type ProgramJob } from "./programJob.ts";
import { earlyWorkers, startEarly } from "./startWorker.ts";
import { isLoadedByRunner, staysOnThisThread } from "./testRunner.ts";
import type { ApplicationModules, ThreadProgram } from "./threadProgram.ts";

const PROGRAM_FILE = "worker.mjs";
const PREDICTORS_FILE = "predictors.json";

export interface WorkerProgram {
  readonly module: ThreadProgram;
  /** The folder that has {@link PROVED_MODULES}, if they replace the build. */
  readonly services?: string | undefined;
  /** Must be called once the workers have loaded the program. */
  release(): void;
}

interface Request extends Pick<ProgramJob, "modules" | "content"> {
  readonly first: RoleClass;
  readonly isLinked: boolean;
  readonly given: BuiltSources | undefined;
  /** Is called before a job, with the folder of the previous one. */
  readonly beforeJob: (folder: string) => void;
}

/**
 * @param given Identifies the rewrite that the caller has loaded.
 * @param threads The number of workers that may begin to load during a job.
 * @throws Error with the compiler's diagnostics, or when the program is a bundle without Riven's plugin.
 */
export async function prepareProgram(
  roles: readonly RoleClass[],
  content: ProgramJob["content"],
  log: Log,
  given?: BuiltSources,
  threads = 0,
): Promise<WorkerProgram> {
  const [first] = roles as readonly [RoleClass];
  const embedded = attachedBuilds.get(first)?.program;
  if (embedded !== undefined) return unpack(embedded, first);
  const modules = [...new Set(roles.map(pathOfRole))];
  const isLinked = needsLink(first);
  let early: Set<Worker> | undefined;
  let directory: TemporaryDirectory | undefined;
  const beforeJob = (folder: string): void => {
    if (!isLinked && existsSync(join(folder, PROVED_MODULES.module))) early = loadEarly(first, threads);
  };
  const request = { first, modules, content, given, isLinked, beforeJob };
  const fileOf = (name: string): string | undefined =>
    directory !== undefined && existsSync(join(directory.path, name)) ? join(directory.path, name) : undefined;
  const release = (): void => {
    directory?.release();
    for (const unused of early ?? []) void unused.terminate();
  };
  try {
    directory = await prepareDirectory(request, log);
    const services = fileOf(PROVED_MODULES.module) && directory?.path;
    const module = fileOf(PROGRAM_FILE) ?? {
      ...(await listModules(request, services, fileOf(PREDICTORS_FILE))),
      analysed: content === "service" ? await listAnalysed(first, directory?.path) : undefined,
    };
    if (early !== undefined && typeof module !== "string" && module.plain !== undefined)
      earlyWorkers.set(module, early);
    return { module, services, release };
  } catch (error) {
    release();
    throw error;
  }
}

/** Starts the threads of a service that has run plain before. Predictors must be known before their module loads. */
function loadEarly(role: RoleClass, threads: number): Set<Worker> | undefined {
  if (staysOnThisThread(role) || describeRole(role)?.ahead !== undefined) return undefined;
  const program: ApplicationModules = {
    ...{ entry: ownTool("threads/plainWorker", role), modules: [pathOfRole(role)], isCommonJs: isCommonJs(role) },
    ...{ generated: undefined, plain: undefined, binding: "records", predictors: undefined },
  };
  return startEarly(program, environmentOfLoading("", { constants: [], frozenRoles: [{ role }] }), threads);
}

/** A worker has only the loaders that flags name. Mocha, for one, registers tsx in its own code. */
function needsLink(role: RoleClass): boolean {
  if (isLoadedByRunner(role)) return !staysOnThisThread(role);
  return isTypeScript(pathOfRole(role)) && !hasPreload(process.env, process.execArgv);
}

/** Returns the folder with the results of a current job, or undefined if the start needs none. */
async function prepareDirectory(request: Request, log: Log): Promise<TemporaryDirectory | undefined> {
  const { first, modules, content, given, isLinked } = request;
  const { name } = roleOf(first);
  const isSource = isTypeScript(pathOfRole(first));
  const compiled = content === "service" && !isSource ? await loadBuiltServices(first) : undefined;
  const build = compiled?.sources ?? given;
  const sources = isSource ? undefined : findCurrentSources(build, first);
  // Compiled modules need a job only to search their sources again, and for predictors.
  const isOptional = !isSource && !isLinked;
  const maySpawn = !("permission" in process) || process.permission.has("child");
  if (isOptional && (sources === undefined || !maySpawn)) return undefined;
  const cached = cacheFor(modules, [content, given?.parts, content === "service" && name, isLinked]);
  if (cached !== undefined && isCurrent(readManifest(cached))) return { path: cached, release() {} };
  if (isOptional && cached === undefined && describeRole(first)?.ahead === undefined) return undefined;
  // A build takes seconds, so first make sure that its result can be used.
  if (content === "service") await requireLoadable(first);
  const directory = cached === undefined ? directoryForJob(first) : { path: cached, release() {} };
  const job: ProgramJob = {
    ...{ modules, content, name, build, sources },
    handlers: [...describeHandlers(first).keys()],
    isPlain: compiled?.plain?.[name] !== undefined,
    conditions: exportConditions(),
    outfile: join(directory.path, PROGRAM_FILE),
    predictorsFile: isLinked ? undefined : PREDICTORS_FILE,
  };
  try {
    request.beforeJob(directory.path);
    await runJob(job, first, log);
  } catch (error) {
    directory.release();
    throw error;
  }
  return directory;
}

/** @param services See {@link WorkerProgram.services}. */
async function listModules(
  { first, modules, content }: Request,
  services: string | undefined,
  predictors: string | undefined,
): Promise<ApplicationModules> {
  const [module, { name }] = [pathOfRole(first), roleOf(first)];
  const plain = content === "service" ? (await loadBuiltServices(first, services)).plain?.[name] : undefined;
  const proved = services && join(services, PROVED_MODULES[isCommonJs(first) ? "commonjs" : "module"]);
  const built =
    plain === undefined ? findRewrite(module) : (proved ?? findGenerated(dirname(module), "service", module));
  if (content !== "roles" && built === undefined) throw new Error(describeMissingBuild(module));
  return {
    entry: ownTool(plain === undefined ? "threads/hostedWorker" : "threads/plainWorker", first),
    modules,
    generated: content === "roles" ? undefined : built,
    isCommonJs: isCommonJs(first),
    plain: plain && name,
    binding: plain === undefined ? "host" : bindingOf(plain, first),
    predictors,
  };
}

/** See {@link ApplicationModules.analysed}. A compiled module counts as if its source lay beside it. */
async function listAnalysed(role: RoleClass, cache: string | undefined): Promise<readonly string[] | undefined> {
  if (exportConditions().length === 0 && !hasPreload(process.env, process.execArgv)) return undefined;
  const module = pathOfRole(role);
  if (isTypeScript(module)) {
    const inputs = Object.entries(readManifest(cache ?? "")?.inputs ?? {});
    return inputs.flatMap(([path, fingerprint]) => (fingerprint === ABSENT ? [] : path));
  }
  const { compiled } = (await loadBuiltServices(role)).sources ?? {};
  return compiled && Object.keys(compiled).map((path) => join(dirname(module), path).replace(/js$/, "ts"));
}

/** Lists the variables that a thread must reach although they are not exported, unless that needs a parser. */
function bindingOf(service: PlainService, role: RoleClass): ApplicationModules["binding"] {
  const { keyed, methods, drawnKeys, sinks } = service;
  const routes = Object.values(methods).map(({ route }) => route);
  const fields = [...keyed, ...nodesOfKind([routes, drawnKeys], "field").flat().map(String)];
  const hidden = [...service.constants, ...sinks].filter(({ beside }) => beside !== undefined);
  const names = [...new Set(hidden.map(({ name }) => name.replace(/\..*/, "")))];
  // tsx wraps a CommonJS module in a function, and renames a variable that has the name of a global.
  const isWrapped = isCommonJs(role) && isTypeScript(pathOfRole(role));
  const isOutOfReach = (name: string): boolean => isWrapped || name in globalThis;
  return names.some(isOutOfReach) || fields.some((field) => field.includes("#")) ? "records" : names;
}

/** Returns undefined without a `node_modules` that may be written to. */
function cacheFor(modules: readonly string[], content: unknown): string | undefined {
  const project = folderWith("node_modules", dirname(modules[0] ?? ""));
  if (project === undefined) return undefined;
  const packages = join(project, "node_modules");
  // A new script changes none of the files that the check of the application has read.
  const [, script] = process.argv;
  const key = digestOfText(JSON.stringify([modules, content, script, exportConditions(), ownFile(), process.version]));
  const directory = join(packages, ".cache", "riven", "threads", key);
  try {
    mkdirSync(directory, { recursive: true });
    accessSync(directory, constants.W_OK);
    return directory;
  } catch {
    return undefined;
  }
}

function directoryForJob(role: RoleClass): TemporaryDirectory {
  try {
    return temporaryDirectory("riven-threads-");
  } catch (cause) {
    throw new Error(
      `Riven must prepare the threads of ${role.name}, but can write neither to node_modules/.cache nor to ${tmpdir()}. ` +
        "Let TMPDIR name a writable directory, or bundle the application with riven/unplugin.",
      { cause },
    );
  }
}

/** @param embedded The program's text, compressed with gzip, in Base64. */
function unpack(embedded: string, role: RoleClass): WorkerProgram {
  const source = process.getBuiltinModule("node:zlib").gunzipSync(Buffer.from(embedded, "base64")).toString();
  // The packages that the plugin's option `external` names are installed beside the application's bundle.
  const bundle = pathOfModule(moduleOfRole(role));
  const url = pathToFileURL(join(dirname(bundle), `riven-${PROGRAM_FILE}`)).href;
  return { module: { url, source }, release: () => undefined };
}

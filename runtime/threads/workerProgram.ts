/**
 * Finds the module that workers run: the roles and their rewrite, compiled to one file of JavaScript. A worker can then
 * load it whatever compiles the application. A bundler's plugin embeds that file. Otherwise a child process writes it,
 * and a cache keeps it for as long as its inputs are unchanged.
 */
import { once } from "node:events";
import { accessSync, constants, existsSync, mkdirSync } from "node:fs";
// The usual banner of an esbuild bundle declares the name `createRequire` itself.
import { Module } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { RoleClass } from "../../decorators/binding.ts";
import { callerFile } from "../../decorators/callerFile.ts";
import { digestOfText, findUp, isCurrent, readManifest } from "../../decorators/manifest.ts";
import { describeHandlers, moduleOfRole } from "../../decorators/markers.ts";
import type { BuiltSources } from "../../decorators/schema.ts";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../parts/durable/storage/temporaryDirectory.ts";
import { findCurrentSources, pathOfModule } from "../system/requireCurrent.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { Log } from "../wire/log.ts";
import { exportConditions } from "../host/exportConditions.ts";
import { attachedBuilds } from "../embedded/attachBuild.ts";
import {
  BUNDLER_HELP,
  isTypeScript,
  loadBuiltServices,
  pathOfRole,
  PROVED_MODULES,
  requireLoadable,
} from "./builtServices.ts";
import type { ProgramInMemory } from "./programInMemory.ts";

/** The request to the child process that compiles the workers' program. */
export interface ProgramJob {
  /** The paths of the modules that declare the roles. */
  readonly modules: readonly string[];
  /** With `service`, it first proves or builds the class if the sources are TypeScript and have changed. */
  readonly content: "roles" | "rewrite" | "service";
  /** The name of the first role. */
  readonly name: string;
  /** The names of its handlers. */
  readonly handlers: readonly string[];
  /** For a compiled service: true if its build says that it runs plain. */
  readonly isPlain: boolean;
  /** See {@link exportConditions}. */
  readonly conditions: readonly string[];
  /** Stands for the manifest, which compiled modules lack. */
  readonly build: BuiltSources | undefined;
  /** For compiled modules: the folder of their sources, if they are present and unchanged. */
  readonly sources: string | undefined;
  /** The path of the program. Its folder also receives its manifest. */
  readonly outfile: string;
}

const PROGRAM_FILE = "worker.mjs";

/**
 * The compiler keeps nearly all that it parses, so a small heap would only be copied and marked many times. It also
 * ends before V8's top tier has repaid the CPU time that it takes.
 */
const V8_FLAGS = ["--min-semi-space-size=32", "--initial-old-space-size=256", "--no-turbofan"];

export interface WorkerProgram {
  readonly module: string | ProgramInMemory;
  /** The folder that has {@link PROVED_MODULES}, if they replace the build. */
  readonly services?: string | undefined;
  /** Must be called once the workers have loaded the program. */
  release(): void;
}

/** With `Promise.all([service(A), service(B)])`, two jobs would otherwise build one folder at the same time. */
let previousJob: Promise<void> = Promise.resolve();

/**
 * @param given Identifies the rewrite that the caller has loaded.
 * @throws Error with the compiler's diagnostics, or when the program is a bundle without Riven's plugin.
 */
export async function prepareProgram(
  roles: readonly RoleClass[],
  content: ProgramJob["content"],
  log: Log,
  given?: BuiltSources,
): Promise<WorkerProgram> {
  const [first] = roles as readonly [RoleClass];
  const embedded = attachedBuilds.get(first)?.program;
  if (embedded !== undefined) return unpack(embedded, first);
  const modules = [...new Set(roles.map(pathOfRole))];
  const cached = cacheFor(modules, [content, given?.parts, content === "service" && roleOf(first).name]);
  if (cached !== undefined && isCurrent(readManifest(cached))) return programIn({ path: cached, release() {} });
  // A build takes seconds, so first make sure that its result can be used.
  if (content === "service") await requireLoadable(first);
  const isCompiledService = content === "service" && !isTypeScript(pathOfRole(first));
  const compiled = isCompiledService ? await loadBuiltServices(first) : undefined;
  const build = compiled?.sources ?? given;
  const { name } = roleOf(first);
  const isPlain = compiled?.plain?.[name] !== undefined;
  const sources = isTypeScript(pathOfRole(first)) ? undefined : findCurrentSources(build, first);
  const directory = cached === undefined ? directoryForJob(first) : { path: cached, release() {} };
  const outfile = join(directory.path, PROGRAM_FILE);
  try {
    const request = { modules, content, name, isPlain, conditions: exportConditions(), build, sources, outfile };
    const handlers = [...describeHandlers(first).keys()];
    const job = previousJob.then(() => runJob({ ...request, handlers }, first, log));
    previousJob = job.catch(() => undefined);
    await job;
  } catch (error) {
    directory.release();
    throw error;
  }
  return programIn(directory);
}

function programIn(directory: TemporaryDirectory): WorkerProgram {
  const { path } = directory;
  const services = existsSync(join(path, PROVED_MODULES.module)) ? path : undefined;
  return { module: join(path, PROGRAM_FILE), services, release: () => directory.release() };
}

/** Returns undefined without a `node_modules` that may be written to. */
function cacheFor(modules: readonly string[], content: unknown): string | undefined {
  const packages = findUp("node_modules", dirname(modules[0] ?? ""));
  if (packages === undefined) return undefined;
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
      `Riven must compile the threads of ${role.name}, but can write neither to node_modules/.cache nor to ${tmpdir()}. ` +
        "Let TMPDIR name a writable directory, or bundle the application with riven/unplugin.",
      { cause },
    );
  }
}

/** A bundler would rewrite `import.meta`, or warn of it. */
function ownFile(): string {
  const locate = (): string | undefined => callerFile(locate);
  return pathOfModule(locate());
}

/** The compiler runs in a process of its own, so the application neither loads it nor keeps its memory. */
async function runJob(job: ProgramJob, role: RoleClass, log: Log): Promise<void> {
  const own = ownFile();
  // In Riven's own repository, the tools are TypeScript.
  const isSource = own.endsWith(".ts");
  const main = join(dirname(own), "..", "..", "tools", "cli", isSource ? "prepareWorker.ts" : "prepareWorker.js");
  if (!existsSync(main)) throw new Error(`The threads of ${role.name} have no program to run. ${BUNDLER_HELP}`);
  const loader = isSource ? ["--import", pathToFileURL(Module.createRequire(own).resolve("tsx")).href] : [];
  // A start with a current program does not pay for these modules.
  const { spawn } = process.getBuiltinModule("node:child_process");
  const { createInterface } = process.getBuiltinModule("node:readline");
  const { text: readText } = process.getBuiltinModule("node:stream/consumers");
  const child = spawn(process.execPath, [...V8_FLAGS, ...loader, main, JSON.stringify(job)], {
    stdio: ["ignore", "pipe", "pipe"],
    env: withoutPreloads(process.env),
  });
  createInterface({ input: child.stderr }).on("line", (line) => log(line, "info"));
  const closed = once(child, "close") as Promise<[code: number | null, signal: string | null]>;
  const [problem, [code, signal]] = await Promise.all([readText(child.stdout), closed]);
  if (code === 0) return;
  const ending = `The compiler's process ended with ${signal ?? `exit code ${String(code)}`}.`;
  const error = new Error(problem.trimEnd() || `${role.name} could not be compiled for its threads. ${ending}`);
  // The diagnostics show the author's lines, and the frames here would only distract from them.
  error.stack = `Error: ${error.message}`;
  throw error;
}

/** @param embedded The program's text, compressed with gzip, in Base64. */
function unpack(embedded: string, role: RoleClass): WorkerProgram {
  const source = process.getBuiltinModule("node:zlib").gunzipSync(Buffer.from(embedded, "base64")).toString();
  // The packages that the plugin's option `external` names are installed beside the application's bundle.
  const bundle = pathOfModule(moduleOfRole(role));
  const url = pathToFileURL(join(dirname(bundle), `riven-${PROGRAM_FILE}`)).href;
  return { module: { url, source }, release: () => undefined };
}

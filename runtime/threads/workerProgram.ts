/**
 * Finds the module that workers run: the roles and their rewrite, compiled to one file of JavaScript. A worker can then
 * load it whatever compiles the application. A bundler's plugin embeds that file. Otherwise a child process writes it,
 * and a cache keeps it for as long as its inputs are unchanged.
 */
import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  statSync,
  type Stats,
  symlinkSync,
  writeFileSync,
} from "node:fs";
// The usual banner of an esbuild bundle declares the name `createRequire` itself.
import { Module } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { text as readText } from "node:stream/consumers";
import { fileURLToPath, pathToFileURL } from "node:url";
import { gunzipSync } from "node:zlib";
import type { RoleClass } from "../../decorators/binding.ts";
import { callerFile } from "../../decorators/callerFile.ts";
import { moduleOfRole } from "../../decorators/markers.ts";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import { temporaryDirectory, type TemporaryDirectory } from "../parts/durable/storage/temporaryDirectory.ts";
import { withAncestors } from "../system/requireCurrent.ts";
import type { Log } from "../wire/transport.ts";
import { exportConditions } from "../host/exportConditions.ts";
import { attachedBuilds } from "../embedded/attachBuild.ts";
import type { ProgramInMemory } from "./programInMemory.ts";

/** The request to the child process that compiles the workers' program. */
export interface ProgramJob {
  /** The paths of the modules that declare the roles. */
  readonly modules: readonly string[];
  /** With `service`, it first runs `riven build` if the sources are TypeScript and have changed. */
  readonly content: "roles" | "rewrite" | "service";
  /** See {@link exportConditions}. */
  readonly conditions: readonly string[];
  /** Receives {@link PROGRAM_FILE} and {@link INPUTS_FILE}. */
  readonly directory: string;
}

export const PROGRAM_FILE = "worker.mjs";
/** Holds the result of {@link stampOf} for each input of the program, by path. */
export const INPUTS_FILE = "inputs.json";

export interface WorkerProgram {
  readonly module: string | ProgramInMemory;
  /** Must be called once the workers have loaded the program. */
  release(): void;
}

const BUNDLER_HELP =
  "In a bundle, add the plugin riven/unplugin, and import the class in the module that starts it. " +
  "See node_modules/riven/docs/guides/bundlers.md.";

/** With `Promise.all([service(A), service(B)])`, two jobs would otherwise build one folder at the same time. */
let previousJob: Promise<void> = Promise.resolve();

/** @throws Error with the compiler's diagnostics, or when the program is a bundle without Riven's plugin. */
export async function prepareProgram(
  roles: readonly RoleClass[],
  content: ProgramJob["content"],
  log: Log,
): Promise<WorkerProgram> {
  const [first] = roles as readonly [RoleClass];
  const embedded = attachedBuilds.get(first)?.program;
  if (embedded !== undefined) return unpack(embedded, first);
  const modules = [...new Set(roles.map(pathOfRole))];
  const cached = cacheFor(modules, content);
  if (cached !== undefined && isCurrent(join(cached, INPUTS_FILE)))
    return { module: join(cached, PROGRAM_FILE), release: () => undefined };
  const directory = cached === undefined ? directoryForJob(first) : { path: cached, release() {} };
  try {
    const request = { modules, content, conditions: exportConditions() };
    const job = previousJob.then(() => runJob({ ...request, directory: directory.path }, first, log));
    previousJob = job.catch(() => undefined);
    await job;
  } catch (error) {
    directory.release();
    throw error;
  }
  return { module: join(directory.path, PROGRAM_FILE), release: () => directory.release() };
}

/** @throws Error when the module is unknown or is no file. */
export function pathOfRole(role: RoleClass): string {
  const path = pathOf(moduleOfRole(role) ?? "");
  if (existsSync(path)) return path;
  throw new Error(`Riven cannot find the file that declares ${role.name}. ${BUNDLER_HELP}`);
}

/** Loaders such as tsx may append a query. */
function pathOf(file: string): string {
  return file.startsWith("file:") ? fileURLToPath(file) : file.replace(/\?[\w-]+=.*$/, "");
}

/** Identifies the content of a file without reading it. Installers set the time of modification, but not this one. */
export function stampOf(path: string): string {
  const stats = statOf(path);
  return stats === undefined ? "absent" : [stats.ino, stats.ctimeMs, stats.size].join(" ");
}

/** Returns undefined for any path that leads to no file, such as `data.json/index.ts`. */
export function statOf(path: string): Stats | undefined {
  try {
    return statSync(path, { throwIfNoEntry: false });
  } catch {
    return undefined;
  }
}

function isCurrent(stamps: string): boolean {
  try {
    const inputs = JSON.parse(readFileSync(stamps, "utf8")) as {
      readonly [path: string]: string;
    };
    return Object.entries(inputs).every(([path, stamp]) => stampOf(path) === stamp);
  } catch {
    return false; // the first start
  }
}

/** Returns undefined without a `node_modules` that may be written to. */
function cacheFor(modules: readonly string[], content: ProgramJob["content"]): string | undefined {
  const packages = packagesAbove(modules[0] ?? "");
  if (packages === undefined) return undefined;
  const key = createHash("sha256").update(
    JSON.stringify([modules, content, exportConditions(), ownFile(), process.version]),
  );
  const directory = join(packages, ".cache", "riven", "threads", key.digest("hex").slice(0, 16));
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

function packagesAbove(file: string): string | undefined {
  return withAncestors(dirname(file))
    .map((folder) => join(folder, "node_modules"))
    .find((folder) => existsSync(folder));
}

/** A bundler would rewrite `import.meta`, or warn of it. */
function ownFile(): string {
  const locate = (): string | undefined => callerFile(locate);
  return pathOf(locate() ?? "");
}

/** The compiler runs in a process of its own, so the application neither loads it nor keeps its memory. */
async function runJob(job: ProgramJob, role: RoleClass, log: Log): Promise<void> {
  const own = ownFile();
  // In Riven's own repository, the tools are TypeScript.
  const isSource = own.endsWith(".ts");
  const main = join(dirname(own), "..", "..", "tools", "cli", isSource ? "prepareWorker.ts" : "prepareWorker.js");
  if (!existsSync(main)) throw new Error(`The threads of ${role.name} have no program to run. ${BUNDLER_HELP}`);
  const loader = isSource ? ["--import", pathToFileURL(Module.createRequire(own).resolve("tsx")).href] : [];
  const child = spawn(process.execPath, [...loader, main, JSON.stringify(job)], {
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
  const source = gunzipSync(Buffer.from(embedded, "base64")).toString();
  // The packages that the plugin's option `external` names are installed beside the application's bundle.
  const bundle = pathOf(moduleOfRole(role) ?? "");
  const packages = packagesAbove(bundle);
  let directory: TemporaryDirectory | undefined;
  try {
    directory = temporaryDirectory("riven-threads-");
    const path = join(directory.path, PROGRAM_FILE);
    writeFileSync(path, source);
    if (packages !== undefined) symlinkSync(packages, join(directory.path, "node_modules"), "junction");
    return { module: path, release: () => directory?.release() };
  } catch {
    directory?.release();
    const url = pathToFileURL(join(dirname(bundle), `riven-${PROGRAM_FILE}`)).href;
    return { module: { url, source }, release: () => undefined };
  }
}

/** Runs tools/cli/prepareWorker.ts, which checks the sources and prepares the workers. */
import { once } from "node:events";
import { existsSync } from "node:fs";
// The usual banner of an esbuild bundle declares the name `createRequire` itself.
import { Module } from "node:module";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { RoleClass } from "../../decorators/binding.ts";
import { callerFile } from "../../decorators/callerFile.ts";
import { withoutPreloads } from "../../decorators/nodeOptions.ts";
import type { BuiltSources } from "../../decorators/schema.ts";
import { pathOfModule } from "../system/requireCurrent.ts";
import type { Log } from "../wire/log.ts";
import { BUNDLER_HELP } from "./builtServices.ts";

/** The request to the child process that prepares the workers. */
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
  /** The path of the linked program. Its folder also receives the manifest. */
  readonly outfile: string;
  /** Present if no program is linked. It names the file in that folder that gets the active predictors. */
  readonly predictorsFile: string | undefined;
}

/**
 * The compiler keeps nearly all that it parses, so a small heap would only be copied and marked many times. It also
 * ends before V8's top tier has repaid the CPU time that it takes.
 */
const V8_FLAGS = ["--min-semi-space-size=32", "--initial-old-space-size=256", "--no-turbofan"];

/** With `Promise.all([service(A), service(B)])`, two jobs would otherwise build one folder at the same time. */
let previousJob: Promise<void> = Promise.resolve();

/** @throws Error with the compiler's diagnostics. */
export function runJob(job: ProgramJob, role: RoleClass, log: Log): Promise<void> {
  const done = previousJob.then(() => spawnJob(job, role, log));
  previousJob = done.catch(() => undefined);
  return done;
}

/**
 * Returns the path of a module below `tools`, which is TypeScript in Riven's own repository.
 *
 * @throws Error in a bundle.
 */
export function ownTool(stem: string, role: RoleClass): string {
  const own = ownFile();
  const path = join(dirname(own), "..", "..", "tools", `${stem}.${own.endsWith(".ts") ? "ts" : "js"}`);
  if (existsSync(path)) return path;
  throw new Error(`The threads of ${role.name} have no program to run. ${BUNDLER_HELP}`);
}

/** A bundler would rewrite `import.meta`, or warn of it. */
export function ownFile(): string {
  const locate = (): string | undefined => callerFile(locate);
  return pathOfModule(locate());
}

/** The compiler runs in a process of its own, so the application neither loads it nor keeps its memory. */
async function spawnJob(job: ProgramJob, role: RoleClass, log: Log): Promise<void> {
  const main = ownTool("cli/prepareWorker", role);
  const loader = main.endsWith(".ts")
    ? ["--import", pathToFileURL(Module.createRequire(main).resolve("tsx")).href]
    : [];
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

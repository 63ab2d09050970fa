/** A copy of a protocol on which the benchmark predicts, plans and measures. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  compileProject,
  compileWithPlan,
  openProject,
  type CompileResult,
  type Prediction,
} from "../../plugin/internal.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/index.ts";
import { compileForRuns } from "../../tools/build/compileForRuns.ts";
import { main } from "../../tools/cli/main.ts";
import { RunningSystem } from "../../tools/cluster/supervisor/runningSystem.ts";
import type { Conditions } from "../../tools/optimizer/allocate.ts";
import { confirming, unconfirmed, type Measured } from "../../tools/optimizer/confirm.ts";
import { priceExisting, profiledRoles } from "../../tools/optimizer/optimize.ts";
import { profile, programOf } from "../../tools/optimizer/profile.ts";

export const repository = fileURLToPath(new URL("../../", import.meta.url));
/** Lies inside the repository, so that the copies can import the package by name. */
const generated = join(repository, "bench", "generated", `optimizer-${String(process.pid)}`);

export const IN_FLIGHT = 2048;
const CLIENTS = 64;
const WINDOW_SECONDS = 4;
/** Each process compiles its code separately, and they all share this machine. */
const WARM_UP_SECONDS = { least: 3, perProcess: 0.6 };

let copies = 0;

/** Copies a protocol without its plan and its output. Each copy has a new path, because Node caches modules by path. */
export function copyOf(folder: string, files: { readonly [name: string]: string } = {}): string {
  const parent = join(generated, String(copies++));
  // Samples share modules.
  const isSample = folder.startsWith("samples/");
  const filter = (path: string): boolean => !["rewritten", "refused", "riven.plan.ts"].includes(basename(path));
  const copied = isSample ? "samples" : folder;
  cpSync(join(repository, copied), join(parent, copied), { recursive: true, filter });
  // A sample's tsconfig.json may extend the repository's.
  writeFileSync(join(parent, "tsconfig.json"), JSON.stringify({ extends: join(repository, "tsconfig.json") }));
  const copy = join(parent, folder);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(copy, name), text);
  return copy;
}

export function removeCopies(): void {
  rmSync(generated, { recursive: true, force: true });
}

export function planOf(folder: string, partitions?: number): string {
  return withPartitions(readFileSync(join(repository, folder, "riven.plan.ts"), "utf8"), partitions);
}

export function withPartitions(plan: string, partitions: number | undefined): string {
  return partitions === undefined ? plan : plan.replace(/into: \d+/g, `into: ${String(partitions)}`);
}

export type Planned = Prediction & { readonly plan: string | null };

interface Report<Result> {
  readonly ok: boolean;
  readonly result: Result;
}

function readReport<Result>(argv: readonly string[], json: string): Report<Result> {
  const { error, ...report } = JSON.parse(json) as Report<Result> & { readonly error: string | null };
  if (error !== null) throw new Error(`riven ${argv.join(" ")}: ${error}`);
  return report;
}

/** Runs a command in this process. */
export async function riven<Result = unknown>(...argv: readonly string[]): Promise<Report<Result>> {
  let json = "";
  await main([...argv, "--json"], {
    out: (text) => (json += text),
    err: () => undefined,
    cwd: repository,
    colour: false,
    interactive: false,
    version: (JSON.parse(readFileSync(join(repository, "package.json"), "utf8")) as { version: string }).version,
    importModule: (file) => import(pathToFileURL(file).href),
    interrupted: () => new Promise(() => undefined),
  });
  return readReport(argv, json);
}

export async function plan(folder: string, ...argv: readonly string[]): Promise<Planned> {
  return (await riven<Planned>("plan", folder, ...argv)).result;
}

let startup: number | undefined;

/** Runs a command in a new process, and returns its CPU time with its children's, less that of loading it from source. */
export function timed<Result = unknown>(...argv: readonly string[]): Report<Result> & { readonly seconds: number } {
  const run = (args: readonly string[]) => {
    const before = childSeconds();
    // tsx reads one tsconfig.json, and a sample's own may enable legacy decorators.
    const own = resolve(repository, args[1] ?? ".", "tsconfig.json");
    const env = { ...process.env, ...(existsSync(own) && { TSX_TSCONFIG_PATH: own }) };
    const options = { cwd: repository, env, encoding: "utf8", maxBuffer: Infinity } as const;
    const loaders = ["--import", "tsx", "--import", "./tools/loader/register.ts"];
    const { stdout } = spawnSync(process.execPath, [...loaders, "tools/cli/riven.ts", ...args], options);
    return { stdout, seconds: childSeconds() - before };
  };
  startup ??= Math.min(run(["--version"]).seconds, run(["--version"]).seconds);
  const { stdout, seconds } = run([...argv, "--json"]);
  return { ...readReport<Result>(argv, stdout), seconds: seconds - startup };
}

/** Reads the CPU time of all children that have ended, which Linux counts in hundredths of a second. */
function childSeconds(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

/** Profiles a protocol, and returns the means to predict the cost of any plan. */
export async function predictor(folder: string, quick: boolean, inFlight = IN_FLIGHT) {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  const open = opened.project;
  const unplanned = compileProject(open, { precise: true });
  const program = programOf(open, unplanned.protocol, CLIENTS);
  const taken = await profile({ ...program, open, protocol: unplanned.protocol, version: "", usesCache: false });
  const conditions: Conditions = { calibration: taken.calibration, inFlight, hops: taken.hops };
  const roles = profiledRoles(unplanned.protocol, taken, false);
  const replay = confirming({ ...program, open, profile: taken, inFlight, progress: () => undefined });
  const compile = (text: string | undefined): CompileResult =>
    text === undefined
      ? unplanned
      : compileWithPlan(
          open,
          unplanned.protocol,
          { path: join(folder, "riven.plan.ts"), text },
          { typeCheckOutput: false },
        );
  /** Predicts a plan, or without one the protocol as written. */
  const of = async (text?: string, load = inFlight): Promise<{ priced: Measured; replayed: Measured }> => {
    const compiled = compile(text);
    const priced = priceExisting(roles, compiled, { ...conditions, inFlight: load });
    return {
      priced: unconfirmed(priced, taken),
      replayed: quick ? unconfirmed(priced, taken) : await replay(priced, () => compiled),
    };
  };
  return { open, roles, conditions, compile, of };
}

type Files = { readonly [name: string]: string };

/**
 * Runs two versions of a protocol as real processes, at the same time, so that the machine's changing speed affects both.
 *
 * @returns The ratio of their busiest processes' CPU times per command.
 */
export async function measureSpeedup(
  folder: string,
  before: Files,
  after: Files,
  inFlight = IN_FLIGHT,
): Promise<number> {
  const load = async <T>(path: string): Promise<T> =>
    ((await import(pathToFileURL(path).href)) as { default: T }).default;
  const data = mkdtempSync("/dev/shm/riven-optimizer-");
  const systems: RunningSystem[] = [];
  try {
    for (const files of [before, after]) {
      const copy = copyOf(folder, files);
      const rewrittenPath = "riven.plan.ts" in files ? join(copy, "rewritten", "index.ts") : undefined;
      if (rewrittenPath !== undefined && !(await riven("build", copy, "--no-verify")).ok)
        throw new Error(`${copy} cannot be built.`);
      if (rewrittenPath === undefined) compileForRuns(copy);
      const modulePath = join(copy, existsSync(join(copy, "bench.ts")) ? "bench.ts" : "run.ts");
      const running = await RunningSystem.start(await load<SystemDefinition>(modulePath), {
        ...{ modulePath, rewrittenPath, clients: CLIENTS, inflight: 1, data: join(data, String(systems.length)) },
        rewritten: rewrittenPath === undefined ? undefined : await load<RewrittenSystem>(rewrittenPath),
      });
      running.load({ kind: "closed", inflight: 0 });
      systems.push(running);
    }
    const rewritten = systems[1] as RunningSystem;
    // A cold system cannot complete the full load before its commands are retransmitted.
    rewritten.load({ kind: "closed", inflight: Math.ceil(inFlight / 8) });
    await rewritten.elapse(WARM_UP_SECONDS.perProcess * rewritten.processes.length);
    for (const running of systems) running.load({ kind: "closed", inflight: inFlight });
    const [slow = NaN, fast = NaN] = await Promise.all(
      systems.map(async (running) => {
        await running.elapse(WARM_UP_SECONDS.least);
        running.beginWindow();
        await running.elapse(WINDOW_SECONDS);
        return (await running.endWindow()).busiest.cpuMicrosecondsPerCommand;
      }),
    );
    return slow / fast;
  } finally {
    await Promise.all(systems.map((running) => running.stop()));
    rmSync(data, { recursive: true });
  }
}

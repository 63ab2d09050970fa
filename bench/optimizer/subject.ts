/** A copy of a protocol on which the benchmark predicts, plans and measures. */
import { spawnSync } from "node:child_process";
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  compileProject,
  compileWithPlan,
  openProject,
  type CompileResult,
  type Prediction,
} from "../../plugin/internal.ts";
import type { RewrittenSystem, SystemDefinition } from "../../runtime/index.ts";
import { launch } from "../../tools/cluster/supervisor/launch.ts";
import { evaluate, type Allocation, type Conditions } from "../../tools/optimizer/allocate.ts";
import { confirming, unconfirmed, type Measured } from "../../tools/optimizer/confirm.ts";
import { priceExisting, profiledRoles } from "../../tools/optimizer/optimize.ts";
import { profile, programOf } from "../../tools/optimizer/profile.ts";
import { optionOf } from "../../tools/optimizer/search.ts";

export const repository = fileURLToPath(new URL("../../", import.meta.url));
/** Lies inside the repository, so that the copies can import the package by name. */
export const generated = join(repository, "bench", "generated");

export const IN_FLIGHT = 2048;
const CLIENTS = 64;
const WINDOW = { warmUpSeconds: 4, seconds: 4 };

let copies = 0;

/** Copies a protocol without its plan and its output. Each copy has a new path, because Node caches modules by path. */
export function copyOf(folder: string, files: { readonly [name: string]: string } = {}): string {
  const parent = join(generated, `optimizer-${String(copies++)}`);
  const source = join(repository, folder);
  // The variants of a sample share modules in the folder above them.
  const isVariant = /^samples\/[^/]+\/./.test(folder);
  const filter = (path: string): boolean => !["rewritten", "refused", "riven.plan.ts"].includes(basename(path));
  cpSync(isVariant ? join(source, "..") : source, parent, { recursive: true, filter });
  const copy = isVariant ? join(parent, basename(source)) : parent;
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

export interface Command<Result> {
  readonly ok: boolean;
  readonly result: Result;
  /** The CPU time of the command and of its children, without that of loading the command line from source. */
  readonly seconds: number;
}

let startup: number | undefined;

export function riven<Result = unknown>(...argv: readonly string[]): Command<Result> {
  const run = (args: readonly string[]) => {
    const before = childSeconds();
    const options = { cwd: repository, encoding: "utf8", maxBuffer: Infinity } as const;
    const { stdout } = spawnSync(process.execPath, ["--import", "tsx", "tools/cli/riven.ts", ...args], options);
    return { stdout, seconds: childSeconds() - before };
  };
  startup ??= Math.min(run(["--version"]).seconds, run(["--version"]).seconds);
  const { stdout, seconds } = run([...argv, "--json"]);
  const { ok, result, error } = JSON.parse(stdout) as { ok: boolean; result: Result; error: string | null };
  if (error !== null) throw new Error(`riven ${argv.join(" ")}: ${error}`);
  return { ok, result, seconds: seconds - startup };
}

/** Reads the CPU time of all children that have ended, which Linux counts in hundredths of a second. */
function childSeconds(): number {
  const fields = readFileSync("/proc/self/stat", "utf8").split(") ").at(-1)?.split(" ") ?? [];
  return (Number(fields[13]) + Number(fields[14])) / 100;
}

export function plan(
  folder: string,
  ...argv: readonly string[]
): Command<Prediction & { readonly plan: string | null }> {
  return riven("plan", folder, ...argv);
}

/** Profiles a protocol, and returns the means to predict the cost of any plan. */
export async function predictor(folder: string, quick: boolean, inFlight = IN_FLIGHT) {
  const opened = openProject(folder);
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  const open = opened.project;
  const unplanned = compileProject(open, { emit: false });
  const program = programOf(open, unplanned.protocol, CLIENTS);
  const taken = await profile({ ...program, folder, version: "", usesCache: false });
  const conditions: Conditions = { calibration: taken.calibration, inFlight, hops: taken.hops };
  const roles = profiledRoles(unplanned.protocol, taken, false);
  const replay = confirming({ ...program, profile: taken, inFlight, progress: () => undefined });
  const predict = async (
    priced: Allocation,
    compiled?: CompileResult,
  ): Promise<{ priced: Measured; replayed: Measured }> => ({
    priced: unconfirmed(priced, taken),
    replayed: quick ? unconfirmed(priced, taken) : await replay(priced, () => compiled),
  });
  const whole = roles.map((one) => {
    const components = unplanned.rewrite.roles.find(({ role }) => role === one.role.name)?.components ?? [];
    return { option: optionOf(one, { requests: [], components, refusals: [] }), partitions: [1] };
  });
  return {
    open,
    roles,
    conditions,
    original: await predict(evaluate(whole, conditions)),
    of: (text: string) => {
      const compiled = compileWithPlan(
        open,
        unplanned.protocol,
        { path: join(folder, "riven.plan.ts"), text },
        { typeCheckOutput: false },
      );
      return predict(priceExisting(roles, compiled, conditions), compiled);
    },
  };
}

/** Runs a protocol as real processes, and returns the busiest one's CPU time per command in microseconds. */
export async function measure(
  folder: string,
  files: { readonly [name: string]: string },
  inFlight = IN_FLIGHT,
): Promise<number> {
  const copy = copyOf(folder, files);
  const isPlanned = "riven.plan.ts" in files;
  if (isPlanned && !riven("build", copy, "--no-verify").ok) throw new Error(`${copy} cannot be built.`);
  const load = async <T>(path: string): Promise<T> =>
    ((await import(pathToFileURL(path).href)) as { default: T }).default;
  const modulePath = join(copy, existsSync(join(copy, "bench.ts")) ? "bench.ts" : "run.ts");
  const rewrittenPath = isPlanned ? join(copy, "rewritten", "index.ts") : undefined;
  const data = join("/dev/shm", `riven-optimizer-${String(process.pid)}`);
  try {
    const { busiest } = await launch(await load<SystemDefinition>(modulePath), {
      ...WINDOW,
      modulePath,
      rewrittenPath,
      rewritten: rewrittenPath === undefined ? undefined : await load<RewrittenSystem>(rewrittenPath),
      clients: CLIENTS,
      inflight: inFlight / CLIENTS,
      data,
    });
    return busiest.cpuMicrosecondsPerCommand;
  } finally {
    rmSync(data, { recursive: true, force: true });
  }
}

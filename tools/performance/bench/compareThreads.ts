/** Compares the wall clock of a rewrite on this machine's threads with that of its plain classes, for the same calls. */
import { mkdtempSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { gzipSync } from "node:zlib";
import { readManifest } from "../../../decorators/manifest.ts";
import { findModule } from "../../../plugin/internal.ts";
import { availableCores, roleOf } from "../../../runtime/index.ts";
import { writeProgram } from "../../../plugin/link/link.ts";
import { linkWorker } from "../../../plugin/link/linkWorker.ts";
import { UsageError, withUsageErrors } from "../../usageError.ts";
import type { TimedCalls } from "../measure/measurements.ts";
import { withMeasuringProgram, type MeasuringProgram } from "../measure/measuringProgram.ts";
import { Turns } from "../measure/turns.ts";
import { MOST_FAILURES } from "../measure/failedWorkload.ts";
import { workloadOf } from "./capacity.ts";
import type { Contender } from "./contenders.ts";
import type { Settings, ThreadComparison } from "./result.ts";

export interface ThreadComparisonOptions {
  readonly settings: Settings;
  /** The absolute paths of the modules that export the roles. */
  readonly roleModules: readonly string[];
  /** The parent of the directory for logs. @defaultValue the system's temporary directory */
  readonly data?: string | undefined;
  readonly signal: AbortSignal;
  readonly progress: (text: string) => void;
}

/** The first window lets V8 compile the code. */
const WARM_UP_WINDOWS = 1;

export async function compareThreads(rewrite: Contender, options: ThreadComparisonOptions): Promise<ThreadComparison> {
  const { system, launch } = rewrite;
  const { settings, signal } = options;
  const sources = { workload: workloadOf(system, launch, settings.clients), tsconfig: launch.tsconfig, signal };
  try {
    return await withMeasuringProgram(
      { ...sources, rewritten: { module: plainModuleOf(rewrite) ?? launch.rewrittenPath } },
      (bound) =>
        withMeasuringProgram({ ...sources, isPlain: true }, (plain) => measure(rewrite, { bound, plain }, options)),
    );
  } catch (error) {
    if (!(error instanceof UsageError) || signal.aborted) throw error;
    return { kind: "failed", reason: error.message };
  }
}

/** Returns the path of `rewritten/service.ts` if all roles of a system run plain. */
function plainModuleOf({ system, launch }: Contender): string | undefined {
  if (launch.rewrittenPath === undefined) return undefined;
  const output = dirname(launch.rewrittenPath);
  const { plain = [] } = readManifest(output) ?? {};
  return system.roles.every(({ role }) => plain.includes(roleOf(role).name))
    ? findModule(output, "service.ts")
    : undefined;
}

/** Returns the program of each service's threads, in the form that `attachBuild` takes. */
function linkPlain(
  { system }: Contender,
  module: string,
  roles: readonly string[],
  outfile: string,
): Promise<readonly string[]> {
  return Array.fromAsync(system.roles, async ({ role }) => {
    const plain = { module, name: roleOf(role).name };
    const { code } = await withUsageErrors(() => linkWorker({ roles, rewritten: undefined, plain }, { outfile }));
    return gzipSync(code).toString("base64");
  });
}

async function measure(
  rewrite: Contender,
  { bound, plain }: Record<"bound" | "plain", MeasuringProgram>,
  { settings, roleModules, data: parent = bound.directory, progress }: ThreadComparisonOptions,
): Promise<ThreadComparison> {
  const { system, launch } = rewrite;
  const workload = workloadOf(system, launch, settings.clients);
  const windows = WARM_UP_WINDOWS + settings.pairs;
  const file = join(bound.directory, "calls");
  progress("threads: recording the calls");
  const recording = await bound.run({ kind: "calls", workload, file, seconds: windows * settings.seconds });
  if ("blocker" in recording) return { kind: "noDirectCall", reason: recording.blocker };

  const worker = join(bound.directory, "worker.mjs");
  const plainModule = plainModuleOf(rewrite);
  const rewrittenModule = plainModule ?? launch.rewrittenPath;
  const plainPrograms =
    plainModule === undefined ? undefined : await linkPlain(rewrite, plainModule, roleModules, worker);
  const options = { outfile: worker };
  if (plainPrograms === undefined)
    writeProgram(
      await withUsageErrors(() => linkWorker({ roles: roleModules, rewritten: rewrittenModule }, options)),
      options,
    );
  progress("threads: making the calls directly and on threads");
  const threads = availableCores();
  const data = mkdtempSync(join(parent, "riven-data-"));
  const calls = { workload, file, windows, inFlight: settings.inFlight };
  const turns = new Turns(2);
  const runs = [
    plain.run({ kind: "direct", ...calls }, { turns }),
    bound.run({ kind: "threads", ...calls, rewrittenModule, worker, plainPrograms, threads, data }, { turns }),
  ].map((run) => run.finally(() => turns.leave()));
  await Promise.allSettled(runs);
  rmSync(data, { recursive: true, force: true });
  const [direct, threaded] = (await Promise.all(runs)) as [TimedCalls, TimedCalls];

  const failing = [direct, threaded].find(({ failedShare }) => failedShare > MOST_FAILURES);
  if (failing !== undefined) {
    const where = failing === direct ? "direct calls" : "calls on threads";
    const help = "Write clients that send valid commands, in bench.ts or run.ts.";
    return { kind: "failed", reason: `Most ${where} fail. The first error: ${failing.firstFailure ?? ""}\n${help}` };
  }
  const measured = (timed: TimedCalls): TimedCalls => ({
    ...timed,
    microseconds: timed.microseconds.slice(WARM_UP_WINDOWS),
  });
  return {
    kind: "measured",
    threads,
    callsPerRound: Math.floor(recording.calls / windows),
    isDurable: Object.values(workload.schema?.roles ?? {}).some(({ durable }) => Object.keys(durable).length > 0),
    direct: measured(direct),
    threaded: measured(threaded),
  };
}

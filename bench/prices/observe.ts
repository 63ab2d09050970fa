/** Profiles a sample, and measures the capacity of every component of several of its plans. */
import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { compileProject, compileWithoutPlan, compileWithPlan, openProject } from "../../plugin/internal.ts";
import { outputIndex, type CompileResult } from "../../plugin/internal.ts";
import { chooseCores } from "../../tools/performance/measure/cores.ts";
import { withMeasuringProgram, type ProgramOptions } from "../../tools/performance/measure/measuringProgram.ts";
import { recordSystem, replayInTurns, type ReplayableProcess } from "../../tools/performance/measure/recordedSystem.ts";
import type { Conditions } from "../../tools/performance/optimizer/allocate.ts";
import { profiledRoles } from "../../tools/performance/optimizer/optimize.ts";
import { profile, programOf } from "../../tools/performance/optimizer/profile.ts";

const CLIENTS = 64;
const SETTINGS = { inFlight: 2048, recordingSeconds: 4, warmUpSeconds: 0.8, replaySeconds: 0.2, data: "/dev/shm" };

export interface ObservedSystem {
  readonly compiled: CompileResult;
  readonly inFlight: number;
  /** The CPU time per command of each component, by `Role.component`, relative to the slowest process of the original. */
  readonly costs: ReadonlyMap<string, number>;
}

export interface Observation {
  readonly roles: ReturnType<typeof profiledRoles>;
  readonly conditions: Omit<Conditions, "inFlight">;
  /** The protocol as written comes first. */
  readonly systems: readonly ObservedSystem[];
  /** The CPU time per command of the original's slowest process. */
  readonly microseconds: number;
}

/** @param partitions The counts with which the sample's plan is measured. */
export async function observe(folder: string, partitions: readonly number[]): Promise<Observation> {
  const opened = openProject(resolve(folder));
  if (opened.diagnostics !== undefined) throw new Error(`${folder} cannot be opened.`);
  const open = opened.project;
  const { protocol } = compileProject(open, { precise: true });
  const program = programOf(open, protocol, CLIENTS);
  const taken = await profile({ ...program, open, protocol, version: "", usesCache: false });
  const path = resolve(join(folder, "riven.plan.ts"));
  const builds = partitions.map((count) => {
    const text = readFileSync(path, "utf8").replace(/into: \d+/g, `into: ${String(count)}`);
    return compileWithPlan(open, protocol, { path, text }, { typeCheckOutput: false });
  });
  const original = compileWithoutPlan(open, protocol);
  const record = <T>(compiled: CompileResult, use: (recorded: Recorded) => Promise<T>): Promise<T> =>
    withRecording({ ...program, rewritten: builtFiles(compiled) }, use);
  const measured = await record(original, async (baseline) => {
    const own = await costsOf(baseline.processes);
    const unit = baseline.processes[own.indexOf(Math.max(...own))] as ReplayableProcess;
    const observed = [describe(original, baseline, own, Math.max(...own))];
    for (const compiled of builds) {
      // The original's slowest process takes turns with each system, so that the machine's changing speed cancels.
      const measure = async (recorded: Recorded): Promise<ObservedSystem> => {
        const [cost = NaN, ...costs] = await costsOf([unit, ...recorded.processes]);
        return describe(compiled, recorded, costs, cost);
      };
      observed.push(await record(compiled, measure));
    }
    return { systems: observed, microseconds: Math.max(...own) };
  });
  const conditions = { calibration: taken.calibration, hops: taken.hops };
  return { roles: profiledRoles(protocol, taken, { oneAddress: false, isUnordered: true }), conditions, ...measured };
}

type Recorded = Awaited<ReturnType<typeof recordSystem>>;

export function withRecording<T>(
  options: ProgramOptions,
  use: (recorded: Recorded) => Promise<T>,
  overrides: Partial<typeof SETTINGS> = {},
): Promise<T> {
  const system = { workload: options.workload, rewrittenModule: options.rewritten?.module };
  const settings = { ...SETTINGS, ...overrides, ...system, cores: chooseCores(), progress: () => undefined };
  return withMeasuringProgram(options, async (program) => use(await recordSystem(program, settings)));
}

export async function costsOf(processes: readonly ReplayableProcess[]): Promise<readonly number[]> {
  return (await replayInTurns(processes)).map((replay) => {
    if ("divergence" in replay) throw new Error(`A replay diverged: ${replay.divergence}.`);
    return replay.microseconds;
  });
}

function describe(compiled: CompileResult, recorded: Recorded, costs: readonly number[], unit: number): ObservedSystem {
  const entries = recorded.processes.map(
    ({ role, component }, i) => [`${role}.${component}`, (costs[i] ?? NaN) / unit] as const,
  );
  return { compiled, inFlight: recorded.inFlight, costs: new Map(entries) };
}

/** Returns the generated files of a build, which are not on the disk. */
export function builtFiles({ files, root, folder, plans }: CompileResult): ProgramOptions["rewritten"] {
  const overlay = Object.fromEntries(files.map(({ path, text }) => [resolve(root, path), text]));
  const module = plans.length === 0 ? undefined : outputIndex(folder, (path) => Object.hasOwn(overlay, path));
  return { overlay, module };
}

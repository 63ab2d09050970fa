/**
 * The sixth pass: builds a plan, records its traffic under the workload, and measures each busy component as `riven bench` measures
 * a capacity, but more briefly. The result replaces the priced work.
 */
import type { CompileResult, OpenProject } from "../../plugin/internal.ts";
import { chooseCores } from "../measure/cores.ts";
import type { Profile } from "../measure/measurements.ts";
import { withMeasuringProgram, type ProgramOptions } from "../measure/measuringProgram.ts";
import { recordSystem, replayInTurns } from "../measure/recordedSystem.ts";
import { median } from "../measure/statistics.ts";
import type { Allocation, Conditions, Process } from "./allocate.ts";
import { busiestPartition, total, type ComponentLoad } from "./price.ts";
import { builtFiles } from "./profile.ts";

/** The CPU time of a recording and of a replay. A shorter replay would mostly measure the JIT compiler. */
const LENGTH = { recordingSeconds: 8, warmUpSeconds: 1.5, replaySeconds: 0.5 };
/** A component with less than this share of the highest priced load cannot be the bottleneck, and is not replayed. */
const REPLAYED_LOAD = 0.4;

/** An allocation with the uncertainty of its busiest process. */
export interface Measured extends Allocation {
  /** The peak in the fastest and in the slowest window. */
  readonly range: readonly [number, number];
}

export interface Confirmation extends Omit<ProgramOptions, "rewritten"> {
  readonly open: OpenProject;
  readonly inFlight: number;
  readonly progress: (component: string) => void;
}

/** The CPU time per command in each window, without flushes. */
type Windows = readonly number[];

/**
 * Returns a function that replays an allocation. Components that two plans have in common are replayed once, so that
 * noise does not decide between the plans.
 */
export function confirming(
  options: Confirmation,
): (allocation: Allocation, build: () => CompileResult) => Promise<Measured> {
  const known = new Map<ComponentLoad, Map<string, Windows>>();
  const idOf = ({ name, partitions }: Process): string => `${name} ${String(partitions)}`;
  const windowsOf = (process: Process): Windows | undefined => known.get(process.load)?.get(idOf(process));
  return async (allocation, build) => {
    const missing = allocation.processes.filter(
      (one) => one.microseconds >= allocation.peak * REPLAYED_LOAD && windowsOf(one) === undefined,
    );
    const replayed = missing.length === 0 ? [] : await replayAll(missing, build(), options);
    for (const [i, process] of missing.entries()) {
      const ofLoad = known.get(process.load) ?? new Map<string, Windows>();
      known.set(process.load, ofLoad.set(idOf(process), replayed[i] ?? []));
    }
    return withWindows(allocation, windowsOf);
  };
}

function replayAll(
  processes: readonly Process[],
  compiled: CompileResult,
  options: Confirmation,
): Promise<readonly Windows[]> {
  const rewritten = builtFiles(compiled);
  return withMeasuringProgram({ ...options, rewritten }, async (program) => {
    const settings = { ...options, ...LENGTH, rewrittenModule: rewritten.module, cores: chooseCores() };
    const recorded = await recordSystem(program, settings);
    const subjects = processes.map(({ load, name }) =>
      recorded.processes.find(({ role, component }) => role === load.role && component === name),
    );
    const found = subjects.filter((one) => one !== undefined);
    options.progress(`replaying ${found.map(({ role, component }) => `${role}.${component}`).join(", ")}`);
    const replays = await replayInTurns(found);
    return processes.map(({ microseconds, flush }, i) => {
      const replay = replays[found.findIndex((one) => one === subjects[i])];
      // Code that the runtime does not control, such as a library with its own state, can make a replay diverge.
      const work = microseconds - flush;
      if (replay === undefined || "divergence" in replay) return [work];
      // A short recording has fewer commands in flight, and so more writes for each.
      const recordedFlush = (flush * options.inFlight) / recorded.inFlight;
      return replay.windows.map((measured) => (measured * work) / (work + recordedFlush));
    });
  });
}

/**
 * Replaces priced work by the median of its windows. The other components are scaled by the same factor as the measured
 * ones together.
 */
export function withWindows(allocation: Allocation, windowsOf: (process: Process) => Windows | undefined): Measured {
  const workOf = ({ microseconds, flush }: Process): number => microseconds - flush;
  const measured = allocation.processes.filter((one) => windowsOf(one) !== undefined);
  const scale = total(measured, (one) => median(windowsOf(one) ?? [])) / total(measured, workOf);
  const timed = allocation.processes.map((process) => ({
    process,
    windows: (windowsOf(process) ?? [workOf(process) * scale]).map((work) => work + process.flush),
  }));
  const peakBy = (select: (windows: Windows) => number): number =>
    Math.max(...timed.map(({ windows }) => select(windows)));
  return {
    ...allocation,
    processes: timed.map(({ process, windows }) => ({ ...process, microseconds: median(windows) })),
    peak: peakBy(median),
    range: [peakBy((windows) => Math.min(...windows)), peakBy((windows) => Math.max(...windows))],
  };
}

/**
 * Learns from measured plans how far the prices are off, so that the next allocation gives machines to the components that
 * really need them. Each handler takes the error of the latest component in which it ran.
 */
export function corrected(conditions: Conditions, plans: readonly Measured[]): Conditions {
  const errors = new Map<string, number>();
  for (const { load, name, partitions, microseconds, flush } of plans.flatMap(({ processes }) => processes)) {
    const priced = busiestPartition(load, partitions, conditions.calibration).microseconds;
    if (name !== load.name || priced === 0) continue;
    for (const { handler } of load.tasks) errors.set(`${load.role}.${handler}`, (microseconds - flush) / priced);
  }
  const known = new Map<ComponentLoad, number>();
  const correction = (load: ComponentLoad): number => {
    const { role, tasks } = load;
    const factor =
      known.get(load) ??
      total(tasks, (task) => task.microseconds * (errors.get(`${role}.${task.handler}`) ?? 1)) /
        total(tasks, (task) => task.microseconds);
    known.set(load, factor);
    return Number.isFinite(factor) ? factor : 1;
  };
  return { ...conditions, correction };
}

/** Gives a priced allocation the uncertainty of the profile's own windows. */
export function unconfirmed(allocation: Allocation, { roles }: Profile): Measured {
  return withWindows(allocation, ({ load, microseconds, flush }) => {
    const [low, high] = roles[load.role]?.range ?? [1, 1];
    return [low, 1, high].map((factor) => factor * (microseconds - flush));
  });
}

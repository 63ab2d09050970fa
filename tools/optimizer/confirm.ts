/**
 * The sixth pass: builds a plan, records its components under the workload, and replays each alone in a fresh process. The
 * replay runs compiled code, as a deployment does, and replaces the priced work of the hosts. The transport and its flushes remain priced.
 */
import { join } from "node:path";
import type { CompileResult, OpenProject } from "../../plugin/internal.ts";
import { median } from "../bench/statistics.ts";
import type { Allocation, Conditions, Process } from "./allocate.ts";
import type { Profile } from "./measure/measurements.ts";
import { withMeasuringProgram, type ProgramOptions } from "./measure/measuringProgram.ts";
import { busiestPartition, inLog, inTransport, total, type ComponentLoad } from "./price.ts";
import { builtFiles } from "./profile.ts";

/** The CPU time for which a whole system is recorded. A shorter replay would mostly measure the JIT compiler. */
const RECORDING_MICROSECONDS = 5e6;
const COMMANDS = { least: 1200, most: 120_000 };
/** A component with less than this share of the highest priced load cannot be the bottleneck, and is not replayed. */
const REPLAYED_LOAD = 0.4;

/** An allocation with the uncertainty of its busiest process. */
export interface Measured extends Allocation {
  /** The peak in the fastest and in the slowest window. */
  readonly range: readonly [number, number];
}

export interface Confirmation extends Omit<ProgramOptions, "rewritten"> {
  readonly open: OpenProject;
  readonly profile: Profile;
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
      known.set(
        process.load,
        (known.get(process.load) ?? new Map<string, Windows>()).set(idOf(process), replayed[i] ?? []),
      );
    }
    return withWindows(allocation, windowsOf);
  };
}

function replayAll(
  processes: readonly Process[],
  compiled: CompileResult,
  options: Confirmation,
): Promise<readonly Windows[]> {
  const { workload, profile, inFlight, progress } = options;
  const rewritten = builtFiles(options.open, compiled);
  const rewrittenModule = rewritten.module;
  const affordable = Math.round(RECORDING_MICROSECONDS / profile.totalMicroseconds);
  const load = { commands: Math.max(COMMANDS.least, Math.min(COMMANDS.most, affordable)), inFlight };
  return withMeasuringProgram({ ...options, rewritten }, async ({ directory, run }) => {
    const components = processes.map(({ load: { role }, name }, i) => ({
      role,
      node: profile.roles[role]?.node ?? "",
      component: name,
      file: join(directory, String(i)),
    }));
    progress("recording");
    await run({ kind: "record", workload, load, rewrittenModule, components });
    const all: Windows[] = [];
    for (const { role, component, file } of components) {
      progress(`replaying ${role}.${component}`);
      const { windows, messages, bytes, records } = await run({ kind: "replay", workload, rewrittenModule, file });
      const outside = inTransport(messages, bytes, profile.calibration) + inLog(records, profile.calibration);
      all.push(windows.map((microseconds) => microseconds + outside));
    }
    return all;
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

/** Summarises a comparison. Speedups are computed against the baseline of the same round, then aggregated. */
import type { LatencySummary } from "../../cluster/load/loadMeter.ts";
import type { Comparison, ProcessReplay, ProcessWindow, Purpose, Trial, Window } from "./result.ts";
import { median } from "../measure/statistics.ts";

/** The median and range of a value over several rounds. */
export interface Estimate {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly rounds: number;
}

export type Latency = Pick<LatencySummary, "p50Microseconds" | "p99Microseconds">;

export interface Row {
  readonly contender: string;
  readonly partitions: number;
  readonly processes: number;
  readonly capacity: CapacityRow | undefined;
  /** Commands per second under equal CPU limits; undefined if limits were unavailable. */
  readonly peak: Estimate | undefined;
  /** The peak divided by the baseline's peak. */
  readonly peakSpeedup: Estimate | undefined;
  /** The busiest process of the whole system in the median round, without and with limits. */
  readonly busiest: ProcessWindow | undefined;
  readonly busiestAtPeak: ProcessWindow | undefined;
  readonly unloaded: Latency | undefined;
  readonly half: Latency | undefined;
  /** The number of discarded windows. */
  readonly discarded: number;
  readonly windows: number;
}

export interface CapacityRow {
  /** Commands per second, if the slowest process has a core to itself. */
  readonly perSecond: Estimate;
  /** The replay of the slowest process in the median round. */
  readonly slowest: ProcessReplay;
  readonly speedup: Estimate | undefined;
}

export function summarise({ contenders, trials, capacity }: Comparison): readonly Row[] {
  const [first] = contenders;
  const baseline = trials.filter(({ contender }) => contender === first?.name);
  const replays = capacity?.failedBecause === null ? capacity.replays : [];
  return contenders.map(({ name, partitions, processes }): Row => {
    const own = trials.filter(({ contender }) => contender === name);
    const windows = own.flatMap((trial) => trial.windows);
    return {
      contender: name,
      partitions,
      processes,
      capacity: summariseCapacity(replays, name, first?.name),
      peak: estimate(own.map(peakOf)),
      peakSpeedup: compareRounds(own, baseline, peakOf),
      busiest: medianWindow(own, "cost")?.busiest,
      busiestAtPeak: medianWindow(own, "peak")?.busiest,
      unloaded: medianWindow(own, "unloaded")?.latency,
      half: medianWindow(own, "half")?.latency,
      discarded: windows.filter(({ discarded }) => discarded !== null).length,
      windows: windows.length,
    };
  });
}

function summariseCapacity(
  replays: readonly ProcessReplay[],
  contender: string,
  baseline: string | undefined,
): CapacityRow | undefined {
  // The survey chose the slowest processes, so it overestimates their cost.
  const rounds = [...new Set(replays.map(({ round }) => round))].filter((round) => round > 0);
  const slowestOf = (name: string | undefined, round: number): ProcessReplay | undefined =>
    replays
      .filter((one) => one.contender === name && one.round === round)
      .sort(byCost)
      .at(-1);
  const speedups = rounds.map((round) => {
    const [before, after] = [slowestOf(baseline, round), slowestOf(contender, round)];
    return before && after && before.microseconds / after.microseconds;
  });
  const own = rounds.flatMap((round) => slowestOf(contender, round) ?? []).sort(byCost);
  const slowest = own[Math.floor((own.length - 1) / 2)];
  const perSecond = estimate(own.map(({ microseconds }) => 1e6 / microseconds));
  return slowest && perSecond && { perSecond, slowest, speedup: estimate(speedups) };
}

function byCost(a: ProcessReplay, b: ProcessReplay): number {
  return a.microseconds - b.microseconds;
}

/** Returns the last valid window with the given purpose. */
function windowOf({ windows }: Trial, purpose: Purpose): Window | undefined {
  return windows.findLast((window) => window.purpose === purpose && window.discarded === null);
}

function peakOf(trial: Trial): number | undefined {
  return windowOf(trial, "peak")?.commandsPerSecond;
}

const METRICS: Readonly<Record<Exclude<Purpose, "ramp">, (window: Window) => number>> = {
  cost: ({ busiest }) => busiest.microsecondsPerCommand,
  peak: ({ commandsPerSecond }) => commandsPerSecond,
  half: ({ latency }) => latency.p50Microseconds,
  unloaded: ({ latency }) => latency.p50Microseconds,
};

/** Returns the valid window with the median value of the purpose's metric. */
export function medianWindow(trials: readonly Trial[], purpose: keyof typeof METRICS): Window | undefined {
  const score = METRICS[purpose];
  const windows = trials.flatMap((trial) => windowOf(trial, purpose) ?? []).sort((a, b) => score(a) - score(b));
  return windows[Math.floor((windows.length - 1) / 2)];
}

function compareRounds(
  own: readonly Trial[],
  baseline: readonly Trial[],
  value: (trial: Trial) => number | undefined,
): Estimate | undefined {
  return estimate(
    own.map((trial) => {
      const other = baseline.find(({ pair }) => pair === trial.pair);
      const [mine, theirs] = [value(trial), other && value(other)];
      return mine === undefined || theirs === undefined ? undefined : mine / theirs;
    }),
  );
}

function estimate(values: readonly (number | undefined)[]): Estimate | undefined {
  const known = values.filter((value) => value !== undefined);
  if (known.length === 0) return undefined;
  return { median: median(known), min: Math.min(...known), max: Math.max(...known), rounds: known.length };
}

/** Tests whether a comparison has ended early, or a method that it used has produced no figure for some contender. */
export function isIncomplete({ stoppedBecause, capacity, trials }: Comparison): boolean {
  const valid = trials.filter(({ windows }) => windows.some(({ discarded }) => discarded === null));
  const measured = new Set(valid.map(({ contender }) => contender));
  const lacksWindows = trials.some(({ contender }) => !measured.has(contender));
  const lacksCapacity = capacity !== null && capacity.failedBecause !== null;
  return stoppedBecause !== null || lacksCapacity || lacksWindows;
}

/** Summarises a comparison. Speedups are computed against the baseline of the same round, then aggregated. */
import type { Comparison, ProcessWindow, Purpose, Trial, Window } from "./result.ts";
import { median } from "./statistics.ts";

/** The median and range of a value over several rounds. */
export interface Estimate {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly rounds: number;
}

export interface Latency {
  readonly p50Microseconds: number;
  readonly p99Microseconds: number;
}

export interface Row {
  readonly contender: string;
  readonly partitions: number;
  readonly processes: number;
  /** Commands per second under equal CPU limits; undefined if limits were unavailable. */
  readonly peak: Estimate | undefined;
  /** The peak divided by the baseline's peak. */
  readonly peakSpeedup: Estimate | undefined;
  /** CPU microseconds per command in the busiest process, without limits. */
  readonly cost: Estimate | undefined;
  /** The baseline's cost divided by this cost: the predicted speedup with one machine per process. */
  readonly costSpeedup: Estimate | undefined;
  /** The busiest process in the round with the median cost. */
  readonly busiest: ProcessWindow | undefined;
  /** The busiest process in the round with the median peak. */
  readonly busiestAtPeak: ProcessWindow | undefined;
  readonly unloaded: Latency | undefined;
  readonly half: Latency | undefined;
  /** True if the two speedups differ by more than the tolerance. */
  readonly disagrees: boolean;
  /** The number of discarded windows. */
  readonly discarded: number;
  readonly windows: number;
}

/** The tolerated relative difference between the two speedups. */
const TOLERANCE = 0.2;

export function summarise({ contenders, trials }: Comparison): readonly Row[] {
  const [first] = contenders;
  const baseline = trials.filter(({ contender }) => contender === first?.name);
  return contenders.map(({ name, partitions, processes }): Row => {
    const own = trials.filter(({ contender }) => contender === name);
    const peakSpeedup = compareRounds(own, baseline, (trial) => peakOf(trial));
    const costSpeedup = compareRounds(own, baseline, (trial) => inverse(costOf(trial)));
    const windows = own.flatMap((trial) => trial.windows);
    return {
      contender: name,
      partitions,
      processes,
      peak: estimate(own.map(peakOf)),
      peakSpeedup,
      cost: estimate(own.map(costOf)),
      costSpeedup,
      busiest: medianWindow(own, "cost")?.busiest,
      busiestAtPeak: medianWindow(own, "peak")?.busiest,
      unloaded: medianWindow(own, "unloaded")?.latency,
      half: medianWindow(own, "half")?.latency,
      disagrees:
        peakSpeedup !== undefined &&
        costSpeedup !== undefined &&
        Math.abs(Math.log(peakSpeedup.median / costSpeedup.median)) > Math.log(1 + TOLERANCE),
      discarded: windows.filter(({ discarded }) => discarded !== null).length,
      windows: windows.length,
    };
  });
}

/** Returns the last valid window with the given purpose. */
function windowOf({ windows }: Trial, purpose: Purpose): Window | undefined {
  return windows.findLast((window) => window.purpose === purpose && window.discarded === null);
}

function peakOf(trial: Trial): number | undefined {
  return windowOf(trial, "peak")?.commandsPerSecond;
}

function costOf(trial: Trial): number | undefined {
  return windowOf(trial, "cost")?.busiest.microsecondsPerCommand;
}

function inverse(value: number | undefined): number | undefined {
  return value === undefined ? undefined : 1 / value;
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

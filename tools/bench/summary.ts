/** What a comparison says: medians over all rounds, and what each contender achieves beside the first one of the same round. */
import type { Comparison, ProcessWindow, Purpose, Trial, Window } from "./result.ts";
import { median } from "./statistics.ts";

/** The median of several rounds, and how far they are apart. */
export interface Spread {
  readonly median: number;
  readonly least: number;
  readonly most: number;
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
  /** Commands per second when each process has the same small machine; absent when none could be had. */
  readonly peak: Spread | undefined;
  /** Over that of the first contender. */
  readonly peakFactor: Spread | undefined;
  /** CPU microseconds that the busiest process needs for a command, without limits. */
  readonly cost: Spread | undefined;
  /** That of the first contender over it: the factor on machines of which each process has one. */
  readonly costFactor: Spread | undefined;
  /** The process that needed most in the round in the middle, and how many messages it wrote at a time. */
  readonly busiest: ProcessWindow | undefined;
  /** The same at the peak, with limits. */
  readonly busiestAtPeak: ProcessWindow | undefined;
  readonly unloaded: Latency | undefined;
  readonly half: Latency | undefined;
  /** Whether the two factors are too far apart to be believed. */
  readonly disagrees: boolean;
  /** Windows that were thrown out, of how many. */
  readonly discarded: number;
  readonly windows: number;
}

/** Two ways to measure the same thing may differ by so much. */
const AGREEMENT = 0.2;

export function summarise({ contenders, trials }: Comparison): readonly Row[] {
  const [first] = contenders;
  const baseline = trials.filter(({ contender }) => contender === first?.name);
  return contenders.map(({ name, partitions, processes }): Row => {
    const own = trials.filter(({ contender }) => contender === name);
    const peakFactor = compareRounds(own, baseline, (trial) => peakOf(trial));
    const costFactor = compareRounds(own, baseline, (trial) => inverse(costOf(trial)));
    const windows = own.flatMap((trial) => trial.windows);
    return {
      contender: name,
      partitions,
      processes,
      peak: spread(own.map(peakOf)),
      peakFactor,
      cost: spread(own.map(costOf)),
      costFactor,
      busiest: middle(own, "cost")?.busiest,
      busiestAtPeak: middle(own, "peak")?.busiest,
      unloaded: middle(own, "unloaded")?.latency,
      half: middle(own, "half")?.latency,
      disagrees:
        peakFactor !== undefined &&
        costFactor !== undefined &&
        Math.abs(Math.log(peakFactor.median / costFactor.median)) > Math.log(1 + AGREEMENT),
      discarded: windows.filter(({ discarded }) => discarded !== null).length,
      windows: windows.length,
    };
  });
}

/** The last window of a kind that counts. */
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

/** What the windows of each kind are measured for. */
const WORTH: Readonly<Record<Exclude<Purpose, "ramp">, (window: Window) => number>> = {
  cost: ({ busiest }) => busiest.microsecondsPerCommand,
  peak: ({ commandsPerSecond }) => commandsPerSecond,
  half: ({ latency }) => latency.p50Microseconds,
  unloaded: ({ latency }) => latency.p50Microseconds,
};

/** Of the windows of a kind that count, the one in the middle. */
export function middle(trials: readonly Trial[], purpose: keyof typeof WORTH): Window | undefined {
  const worth = WORTH[purpose];
  const windows = trials.flatMap((trial) => windowOf(trial, purpose) ?? []).sort((a, b) => worth(a) - worth(b));
  return windows[Math.floor((windows.length - 1) / 2)];
}

function compareRounds(
  own: readonly Trial[],
  baseline: readonly Trial[],
  value: (trial: Trial) => number | undefined,
): Spread | undefined {
  return spread(
    own.map((trial) => {
      const other = baseline.find(({ pair }) => pair === trial.pair);
      const [mine, theirs] = [value(trial), other && value(other)];
      return mine === undefined || theirs === undefined ? undefined : mine / theirs;
    }),
  );
}

function spread(values: readonly (number | undefined)[]): Spread | undefined {
  const known = values.filter((value) => value !== undefined);
  if (known.length === 0) return undefined;
  return { median: median(known), least: Math.min(...known), most: Math.max(...known), rounds: known.length };
}

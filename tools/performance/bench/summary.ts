/** Summarises a comparison. Speedups are computed against the baseline of the same round, then aggregated. */
import type { Comparison, IdleLatency, MeasuredThreads, ProcessReplay } from "./result.ts";
import { median } from "../measure/statistics.ts";

/** The median and range of a value over several rounds. */
export interface Estimate {
  readonly median: number;
  readonly min: number;
  readonly max: number;
  readonly rounds: number;
}

export interface Row {
  readonly contender: string;
  readonly processes: number;
  readonly capacity: CapacityRow | undefined;
  readonly latency: IdleLatency | undefined;
}

export interface CapacityRow {
  /** Commands per second, if the slowest process has a core to itself. */
  readonly perSecond: Estimate;
  /** The replay of the slowest process in the median round. */
  readonly slowest: ProcessReplay;
  readonly speedup: Estimate | undefined;
}

export function summarise({ contenders, capacity, latencies }: Comparison): readonly Row[] {
  const [baseline] = contenders;
  const replays = capacity?.failedBecause === null ? capacity.replays : [];
  return contenders.map(({ name, processes }) => ({
    contender: name,
    processes,
    capacity: summariseCapacity(replays, name, baseline?.name),
    latency: latencies.find(({ contender }) => contender === name),
  }));
}

/** Returns the capacity of a contender, and its speedup over `baseline`. */
export function summariseCapacity(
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

function estimate(values: readonly (number | undefined)[]): Estimate | undefined {
  const known = values.filter((value) => value !== undefined);
  if (known.length === 0) return undefined;
  return { median: median(known), min: Math.min(...known), max: Math.max(...known), rounds: known.length };
}

/** Returns the calls per second of both sides, and the gain of the threads. */
export function summariseThreads({ direct, threaded }: MeasuredThreads) {
  const perSecond = ({ microseconds }: typeof direct) => estimate(microseconds.map((time) => 1e6 / time));
  const gains = threaded.microseconds.map((time, round) => (direct.microseconds[round] ?? NaN) / time);
  return { direct: perSecond(direct), threaded: perSecond(threaded), gain: estimate(gains) };
}

/** Tests whether a comparison has ended early, or lacks its main figure: the capacity, or else the gain on threads. */
export function isIncomplete({ stoppedBecause, contenders, capacity, threads }: Comparison): boolean {
  if (stoppedBecause !== null) return true;
  return contenders.length === 0 ? threads?.kind !== "measured" : capacity?.failedBecause !== null;
}

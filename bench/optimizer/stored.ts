/** The stored results of `npm run bench -- all`, in the form in which predictions are compared with them. */
import { join } from "node:path";
import type { Trial } from "../../tools/bench/result.ts";
import { readResult } from "../../tools/bench/resultFiles.ts";
import { median } from "../../tools/bench/statistics.ts";
import { medianWindow, summarise } from "../../tools/bench/summary.ts";
import { SUITE, type Entry } from "../scaleOut/suite.ts";
import { IN_FLIGHT, planOf, repository, withPartitions } from "./subject.ts";

export const RESULTS = join(repository, "bench", "results");

/** Results on a disk, and with other nodes than the sample's, are outside the model. */
export const MODELLED = SUITE.filter(({ data, nodes }) => data === "/dev/shm" && nodes === undefined);

export interface StoredSystem {
  /** Undefined for the counts of the plan. */
  readonly partitions: number | undefined;
  /** Undefined for the protocol as written. */
  readonly plan: string | undefined;
  readonly inFlight: number;
  readonly speedup: number;
  /** Returns the CPU time per command of a component's busiest process, relative to the original's bottleneck. */
  readonly costOf: (role: string, component: string) => number;
}

/** Lists the systems of an entry that have a valid round, beginning with the protocol as written. */
export function storedSystems(entry: Entry): readonly StoredSystem[] {
  const comparison = readResult(join(RESULTS, entry.name));
  const trialsOf = (name: string | undefined): readonly Trial[] =>
    comparison.trials.filter(({ contender }) => contender === name);
  const baseline = trialsOf(comparison.contenders[0]?.name);
  return summarise(comparison).flatMap(({ contender, partitions: count, costSpeedup }, i) => {
    if (costSpeedup === undefined) return [];
    const partitions = entry.partitions.length === 0 ? undefined : count;
    const rounds = trialsOf(contender).flatMap((trial) => {
      const original = baseline.filter(({ pair }) => pair === trial.pair);
      const [own, first] = [medianWindow([trial], "cost"), medianWindow(original, "cost")];
      return own && first ? [{ processes: own.processes ?? [], unit: first.busiest.microsecondsPerCommand }] : [];
    });
    const load = medianWindow(trialsOf(contender), "cost")?.load;
    return {
      partitions,
      plan: i === 0 ? undefined : withPartitions(entry.plan ?? planOf(entry.folder), partitions),
      inFlight: load?.kind === "closed" ? load.inflight : IN_FLIGHT,
      speedup: costSpeedup.median,
      costOf: (role, component) =>
        median(
          rounds.map(({ processes, unit }) => {
            const own = processes.filter(({ name }) => name.startsWith(`${role}/`) && name.includes(`#${component}.`));
            return Math.max(0, ...own.map((one) => one.microsecondsPerCommand)) / unit;
          }),
        ),
    };
  });
}

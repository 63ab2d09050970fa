/** Who decides in the run of a seed. No strategy finds everything, so each gets a share of the seeds. */
import {
  bytesScheduler,
  drawBytes,
  laggingScheduler,
  pctScheduler,
  posScheduler,
  randomScheduler,
  streamsOf,
  swarmScheduler,
  type Scheduler,
} from "../simulator/index.ts";

export const SCHEDULERS = ["random", "swarm", "pct", "pos", "lagging", "bytes"] as const;
export type SchedulerName = (typeof SCHEDULERS)[number];

/**
 * One seed after another. The length has no factor in common with the number of ways in which keys are spread (see
 * plannedRun.ts), so that each strategy meets all of them.
 */
const PORTFOLIO: readonly SchedulerName[] = ["random", "swarm", "random", "pos", "pct"];
/** Generated clients seldom send the right pair of messages, so the schedule has to make the most of each pair. */
const FOR_GENERATED_CLIENTS: readonly SchedulerName[] = [
  "pct",
  "lagging",
  "random",
  "lagging",
  "swarm",
  "lagging",
  "pos",
];

/** How many events have to come in a certain order for what is looked for to show, and about how many a run has. */
const DEPTHS = [1, 2, 3, 4, 6] as const;
const EVENTS = [25, 50, 100, 200, 500] as const;
/** Of a string that nobody has made on purpose. */
const BYTES = 2048;

export function schedulerOf(seed: number, isGenerated: boolean): SchedulerName {
  const portfolio = isGenerated ? FOR_GENERATED_CLIENTS : PORTFOLIO;
  return portfolio[seed % portfolio.length] ?? "random";
}

/** A scheduler that decides one run, and the same for the same seed. */
export function createScheduler(name: SchedulerName, seed: number): Scheduler {
  switch (name) {
    case "random":
      return randomScheduler(seed);
    case "swarm":
      return swarmScheduler(seed);
    case "pct":
      return pctScheduler(seed, { depth: drawn(seed, DEPTHS), events: drawn(seed + 1, EVENTS) });
    case "pos":
      return posScheduler(seed);
    case "lagging":
      return laggingScheduler(seed);
    case "bytes":
      return bytesScheduler(drawBytes(streamsOf(seed).strategy, BYTES));
  }
}

function drawn(seed: number, alternatives: readonly number[]): number {
  return alternatives[streamsOf(seed).workload(alternatives.length)] ?? 1;
}

/** Assigns a scheduler to each seed. No single strategy finds every bug, so each gets a share of the seeds. */
import {
  laggingScheduler,
  pctScheduler,
  posScheduler,
  randomScheduler,
  streamsOf,
  swarmScheduler,
  type Scheduler,
} from "../simulator/index.ts";

/** The names of the scheduling strategies that a verification campaign can use. */
export const SCHEDULERS = ["random", "swarm", "pct", "pos", "lagging"] as const;
export type SchedulerName = (typeof SCHEDULERS)[number];

/**
 * Indexed by seed. The length is coprime to the number of routing salts (plannedRun.ts), so each scheduler meets every
 * salt.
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

/** The parameters of PCT: the bug depth, and the expected number of events in a run. */
const DEPTHS = [1, 2, 3, 4, 6] as const;
const EVENTS = [25, 50, 100, 200, 500] as const;

export function schedulerOf(seed: number, isGenerated: boolean): SchedulerName {
  const portfolio = isGenerated ? FOR_GENERATED_CLIENTS : PORTFOLIO;
  return portfolio[seed % portfolio.length] ?? "random";
}

/** Creates a deterministic scheduler for one run. */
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
  }
}

function drawn(seed: number, alternatives: readonly number[]): number {
  return alternatives[streamsOf(seed).workload(alternatives.length)] ?? 1;
}

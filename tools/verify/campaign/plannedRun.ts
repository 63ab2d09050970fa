/** Maps a seed to a simulated run: its deployment and its scheduler. */
import { deploy, type Deployment, type SystemDefinition } from "../../../runtime/index.ts";
import { laggingScheduler, randomScheduler, type Scheduler, type SimulationOptions } from "../../simulator/index.ts";
import { saltRouting } from "./saltRouting.ts";
import type { VerifyOptions } from "./verifyOptions.ts";

export interface PlannedRuns {
  /** The original system, deployed with the same clients. */
  readonly original: Deployment;
  /** The rewritten system, deployed with salt 0. */
  readonly deployment: Deployment;
  /** The scheduler in the result is stateful, so it serves for one run only. */
  planRun(seed: number): SimulationOptions;
}

/** Each seed selects one of these salts, which determines how keys map to partitions. */
const SALTS = [0, 1, 2, 3, 4, 5, 6, 7];
/** The seeds that delay forwards. The period is coprime to the number of salts, so that they meet every salt. */
const LAGGING = { period: 7, remainders: [1, 3, 5] };
/** One seed in this many has links that keep their order, if the plan relies on that. This period is coprime to both. */
const ORDERED_PERIOD = 5;

/** @throws Error if the rewritten system does not match the original's roles. */
export function planRuns(options: VerifyOptions): PlannedRuns {
  const { system, rewritten, partitions, interceptor, maxSteps } = options;
  const clients = options.clients ?? system.simulation?.clients ?? 2;
  const operations = options.operations ?? system.simulation?.operations ?? 4;
  const faults = options.faults ?? system.simulation?.faults ?? false;
  const deployments = SALTS.map((salt) =>
    deploy(system, { rewritten: rewritten && saltRouting(rewritten, salt), clients, partitions }),
  );
  const original = deploy(system, { clients, schema: deployments[0]?.schema });
  // A run with a loss or a crash says nothing about the order.
  const testsOrder = rewritten?.routing.unordered !== undefined && faults === false;
  const common = { operations, faults, interceptor, maxSteps };
  return {
    original,
    deployment: deployments[0] ?? original,
    planRun(seed) {
      const deployment = deployments[seed % deployments.length] ?? original;
      const hasOrderedLinks = testsOrder && seed % ORDERED_PERIOD === 0;
      return { ...common, deployment, hasOrderedLinks, scheduler: schedulerFor(system, seed) };
    },
  };
}

/** Generated clients seldom send the pair of messages that shows a stale read, so some runs delay forwards to help. */
function schedulerFor(system: SystemDefinition, seed: number): Scheduler {
  const delaysForwards = system.generated !== undefined && LAGGING.remainders.includes(seed % LAGGING.period);
  return delaysForwards ? laggingScheduler(seed) : randomScheduler(seed);
}

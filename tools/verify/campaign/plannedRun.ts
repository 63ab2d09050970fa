/** The simulated run that a seed stands for: what is deployed, and who decides. */
import { deploy, type Deployment } from "../../../runtime/index.ts";
import type { SimulationOptions } from "../../simulator/index.ts";
import { schedulerOf, createScheduler, type SchedulerName } from "../portfolio.ts";
import { saltRouting } from "./saltRouting.ts";
import type { VerifyOptions } from "./verifySystem.ts";

export interface PlannedRun {
  /** The run of the rewritten system. Its scheduler is fresh, and chooses once. */
  readonly simulation: SimulationOptions;
  readonly scheduler: SchedulerName;
}

export interface PlannedRuns {
  /** The system as written, deployed for the same clients. */
  readonly original: Deployment;
  /** The rewritten system, deployed as in some run. */
  readonly deployment: Deployment;
  schedulerOf(seed: number): SchedulerName;
  planRun(seed: number): PlannedRun;
}

/** Each seed spreads the keys over the partitions in one of these ways. */
const SALTS = [0, 1, 2, 3, 4, 5, 6, 7];

/** @throws Error when the rewritten system does not fit the original. */
export function planRuns(options: VerifyOptions): PlannedRuns {
  const { system, rewritten, partitions, flaws, maxSteps } = options;
  const clients = options.clients ?? system.simulation?.clients ?? 2;
  const operations = options.operations ?? system.simulation?.operations ?? 4;
  const faults = options.faults ?? system.simulation?.faults ?? false;
  const deployments = SALTS.map((salt) =>
    deploy(system, { rewritten: rewritten && saltRouting(rewritten, salt), clients, partitions }),
  );
  const original = deploy(system, { clients, schema: deployments[0]?.schema });
  const common = { operations, faults, flaws, maxSteps };
  const asked = options.scheduler ?? "portfolio";
  const schedulerFor = (seed: number): SchedulerName =>
    asked === "portfolio" ? schedulerOf(seed, system.generated !== undefined) : asked;
  return {
    original,
    schedulerOf: schedulerFor,
    deployment: deployments[0] ?? original,
    planRun(seed) {
      const deployment = deployments[seed % deployments.length] ?? original;
      const scheduler = schedulerFor(seed);
      return { simulation: { ...common, deployment, scheduler: createScheduler(scheduler, seed) }, scheduler };
    },
  };
}

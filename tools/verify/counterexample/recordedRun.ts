/** Records simulated runs and replays them. */
import type { Deployment } from "../../../runtime/index.ts";
import { entry } from "../../collections.ts";
import {
  recordChoices,
  replayScheduler,
  type Choices,
  type FaultOptions,
  type Scheduler,
  type SimulationOptions,
  type Watch,
} from "../../simulator/index.ts";
import { simulateAndVerify, type RunOutcome } from "../campaign/simulateAndVerify.ts";
import { planRuns, type PlannedRuns } from "../campaign/plannedRun.ts";
import type { VerifyOptions } from "../campaign/verifyOptions.ts";

/** The parameters of a run, other than the scheduler's choices. */
export interface RunSetup {
  /** Selects the routing salt, and seeds the scheduler if no choices are given. */
  readonly seed: number;
  readonly clients: number;
  /** Operations per client. */
  readonly operations: number;
  /** Partitions per partitioned component. Undefined selects the count in the routing table. */
  readonly partitions: number | undefined;
  readonly faults: FaultOptions;
}

export interface RecordedRun {
  readonly setup: RunSetup;
  readonly choices: Choices;
}

export type VerifiedRun = RecordedRun & RunOutcome;

/** The options that are the same for every run. */
export type SystemUnderTest = Pick<VerifyOptions, "system" | "rewritten" | "interceptor">;

export interface VerifyRunOptions {
  /** A run that is not quiescent after this many steps is not checked. */
  readonly maxSteps?: number | undefined;
  readonly watch?: Watch | undefined;
  /** Wraps or replaces the scheduler. It is called again if the run is repeated. */
  readonly adapt?: (scheduler: Scheduler) => Scheduler;
}

/** Simulates and verifies runs of one system in any setup, and caches the deployment of each setup. */
export class RunReplayer {
  readonly #verified: SystemUnderTest;
  readonly #plans = new Map<string, PlannedRuns>();

  constructor(verified: SystemUnderTest) {
    this.#verified = verified;
  }

  setupOf(options: VerifyOptions, seed: number): RunSetup {
    const { faults, operations, deployment } = planRuns(options).planRun(seed);
    return {
      seed,
      clients: deployment.clients,
      operations,
      partitions: options.partitions,
      faults: faults ?? false,
    };
  }

  /** Returns the largest partition count of any component. */
  maxPartitions(setup: RunSetup): number {
    const roles = [...this.#planFor(setup).deployment.roles.values()];
    return Math.max(...roles.flatMap(({ components }) => components.map(({ partitions }) => partitions)));
  }

  original(setup: RunSetup): Deployment {
    return this.#planFor(setup).original;
  }

  /**
   * Simulates one run and checks it against the original.
   *
   * @param choices The choices to replay. If absent, the seed's scheduler makes them.
   * @throws Error if the setup does not match the system.
   */
  verify(setup: RunSetup, choices?: Partial<Choices>, { maxSteps, watch, adapt }: VerifyRunOptions = {}): VerifiedRun {
    const plan = this.#planFor(setup);
    let made: Choices = { schedule: [], network: [], workload: [], faults: [], batches: [], drivers: [] };
    const planned = (): SimulationOptions => {
      const simulation = plan.planRun(setup.seed);
      const scheduler = choices === undefined ? simulation.scheduler : replayScheduler(choices);
      const recorded = recordChoices(adapt?.(scheduler) ?? scheduler);
      made = recorded.choices;
      return { ...simulation, scheduler: recorded.scheduler, maxSteps, watch };
    };
    const outcome = simulateAndVerify(planned, plan.original);
    return { ...outcome, setup, choices: made };
  }

  #planFor({ clients, operations, partitions, faults }: RunSetup): PlannedRuns {
    const key = JSON.stringify([clients, operations, partitions, faults]);
    return entry(this.#plans, key, () => planRuns({ ...this.#verified, clients, operations, partitions, faults }));
  }
}

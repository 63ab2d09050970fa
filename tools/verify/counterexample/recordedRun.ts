/** A simulated run as what it takes to have it again. */
import type { Deployment } from "../../../runtime/index.ts";
import {
  recordChoices,
  replayScheduler,
  type Choices,
  type FaultOptions,
  type SimulatedRun,
  type SimulationOptions,
  type Watch,
} from "../../simulator/index.ts";
import { isIdle } from "../campaign/coverage.ts";
import type { VerifierObserver } from "../refinement/verifierObserver.ts";
import { simulateAndVerify } from "../campaign/simulateAndVerify.ts";
import { planRuns, type PlannedRuns } from "../campaign/plannedRun.ts";
import type { Problem } from "../verdict.ts";
import type { VerifyOptions } from "../campaign/verifySystem.ts";

/** What is laid out and asked of it, before anything is chosen. */
export interface RunSetup {
  /** Decides how keys are spread over partitions, and where nothing else is said what is chosen. */
  readonly seed: number;
  readonly clients: number;
  /** Of each client. */
  readonly operations: number;
  /** Of every partitioned component; undefined: what the routing table says. */
  readonly partitions: number | undefined;
  readonly faults: FaultOptions;
}

export interface RecordedRun {
  readonly setup: RunSetup;
  readonly choices: Choices;
}

export interface VerifiedRun extends RecordedRun {
  /** Undefined: the run could have been one of the original. */
  readonly problem: Problem | undefined;
  /** Whether it showed nothing: no operation completed, no rewritten path was taken, or it did not come to rest. */
  readonly idle: boolean;
  /** Undefined when it was cut short, by code that asked the host for time or chance. */
  readonly run: SimulatedRun | undefined;
  /** Whether the watchdog ended an activation. */
  readonly ranAway: boolean;
}

/** The system under verification: what of the options does not change from run to run. */
export type SystemUnderTest = Pick<VerifyOptions, "system" | "rewritten" | "flaws" | "scheduler">;

export interface VerifyRunOptions {
  readonly observer?: VerifierObserver | undefined;
  /** A run that has not come to rest by then is not judged. */
  readonly maxSteps?: number | undefined;
  readonly watch?: Watch | undefined;
}

/** Runs and judges a system in any setup. Remembers what it has laid out. */
export class RunReplayer {
  readonly #verified: SystemUnderTest;
  readonly #plans = new Map<string, PlannedRuns>();

  constructor(verified: SystemUnderTest) {
    this.#verified = verified;
  }

  /** The setup that a seed stands for. */
  setupOf(options: VerifyOptions, seed: number): RunSetup {
    const { faults, operations, deployment } = planRuns(options).planRun(seed).simulation;
    return {
      seed,
      clients: deployment.clients,
      operations,
      partitions: options.partitions,
      faults: faults ?? false,
    };
  }

  /** How many partitions the largest component has, unless said otherwise. */
  maxPartitions(setup: RunSetup): number {
    const roles = [...this.#planFor(setup).deployment.roles.values()];
    return Math.max(...roles.flatMap(({ components }) => components.map(({ partitions }) => partitions)));
  }

  /** The original, laid out for a setup. */
  original(setup: RunSetup): Deployment {
    return this.#planFor(setup).original;
  }

  /**
   * @param choices Those that the seed stands for unless said.
   * @throws Error when the setup does not fit the system.
   */
  verify(setup: RunSetup, choices?: Choices, { observer, maxSteps, watch }: VerifyRunOptions = {}): VerifiedRun {
    const plan = this.#planFor(setup);
    const { operations, faults } = setup;
    let made: Choices = { schedule: [], network: [], workload: [], faults: [] };
    const planned = (): SimulationOptions => {
      const { simulation } = plan.planRun(setup.seed);
      const recorded = recordChoices(choices === undefined ? simulation.scheduler : replayScheduler(choices));
      made = recorded.choices;
      return { ...simulation, operations, faults, scheduler: recorded.scheduler, maxSteps, watch };
    };
    const { run, problem, verdict, ranAway } = simulateAndVerify(planned, { original: plan.original, observer });
    const idle = run !== undefined && (verdict === undefined || isIdle(run));
    return { setup, choices: made, problem, idle, run, ranAway };
  }

  #planFor({ clients, operations, partitions, faults }: RunSetup): PlannedRuns {
    const key = JSON.stringify([clients, operations, partitions, faults]);
    const known = this.#plans.get(key);
    if (known !== undefined) return known;
    const plan = planRuns({ ...this.#verified, clients, operations, partitions, faults });
    this.#plans.set(key, plan);
    return plan;
  }
}

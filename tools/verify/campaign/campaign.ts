/** The verification of several workloads. A build and `riven verify` differ only in the stages that they ask for. */
import { total } from "../../collections.ts";
import { type Reach, mergeReach } from "../reach.ts";
import { type Verification, type Caveat, comparedRuns, distinctCaveats } from "../verdict.ts";
import type { VerifyOptions } from "./verifyOptions.ts";
import { verifySystem } from "./verifySystem.ts";
import type { WorkloadName } from "./workloadNames.ts";
import { type Workload, skipsInvariants } from "./workloads.ts";

/** A series of runs of one workload. */
export interface Stage {
  readonly name: WorkloadName;
  readonly options: VerifyOptions;
}

export type VerifiedStage = Stage & Verification;

/** The totals of all stages, as JSON. */
export interface Totals {
  readonly workloads: readonly WorkloadName[];
  /** The runs that were compared with the original and exercised the rewrite. */
  readonly runs: number;
  readonly steps: number;
  /** The runs that did not become quiescent, and so could not be compared. */
  readonly unfinishedRuns: number;
  /** Present when slow or runaway activations ended a stage before its last run. */
  readonly endedEarly?: true;
  /** Present when the system has invariants, but no driver with which to check them. */
  readonly skipsInvariants?: true;
  /** Absent when no run was made. */
  readonly reach?: Reach;
  readonly caveats: readonly Caveat[];
}

/** Generated clients may provoke endless exchanges, so a run is cut off after this many steps. */
export const MAX_STEPS = 6000;

/** One client makes the calls of a recorded test undisturbed, so that every handler which completed there does here. */
export function exactReplay({ name, system }: Workload, rewritten: VerifyOptions["rewritten"]): Stage {
  return { name, options: { system, rewritten, clients: 1, faults: false, seeds: 1, maxSteps: MAX_STEPS } };
}

/** Verifies the stages in order, up to the first one that has a violation. */
export function verifyStages(stages: readonly Stage[]): readonly VerifiedStage[] {
  const verified: VerifiedStage[] = [];
  for (const stage of stages) {
    const verification = verifySystem(stage.options);
    verified.push({ ...stage, ...verification });
    if (verification.violations.length > 0) break;
  }
  return verified;
}

/** @param workloads All workloads of the protocol. */
export function totalsOf(stages: readonly VerifiedStage[], workloads: readonly Workload[]): Totals {
  const coverages = stages.map(({ coverage }) => coverage);
  return {
    workloads: [...new Set(stages.map(({ name }) => name))],
    runs: total(coverages, comparedRuns),
    steps: total(coverages, ({ steps }) => steps),
    unfinishedRuns: total(coverages, ({ unfinishedRuns }) => unfinishedRuns),
    caveats: distinctCaveats(stages.flatMap(({ caveats }) => caveats)),
    ...(stages.length > 0 && { reach: stages.map(({ reach }) => reach).reduce(mergeReach) }),
    ...(stages.some(({ endedEarly }) => endedEarly) && { endedEarly: true }),
    ...(skipsInvariants(workloads) && { skipsInvariants: true }),
  };
}

/** The verification of several workloads. A build and `riven verify` differ only in the passes that they ask for. */
import { type Reach, mergeReach } from "../reach.ts";
import { type Verification, type Caveat, type Coverage, comparedRuns, distinctCaveats } from "../verdict.ts";
import type { VerifyOptions } from "./verifyOptions.ts";
import { verifySystem } from "./verifySystem.ts";
import { type WorkloadName, type Workload, skipsInvariants } from "./workloads.ts";

/** A series of runs of one workload. */
export interface Pass {
  readonly name: WorkloadName;
  readonly options: VerifyOptions;
}

export type VerifiedPass = Pass & Verification;

/** The totals of all passes, as JSON. */
export interface Findings {
  readonly workloads: readonly WorkloadName[];
  /** The runs that were compared with the original and exercised the rewrite. */
  readonly runs: number;
  readonly steps: number;
  /** The runs that did not become quiescent, and so could not be compared. */
  readonly unfinishedRuns: number;
  /** Present when slow or runaway activations ended a pass before its last run. */
  readonly endedEarly?: true;
  /** Present when the system has invariants, but no driver with which to check them. */
  readonly skipsInvariants?: true;
  /** Absent when no run was made. */
  readonly reach?: Reach;
  readonly caveats: readonly Caveat[];
}

/** Generated clients may provoke endless exchanges, so a run is cut off after this many steps. */
export const MAX_STEPS = 6000;

/** Verifies the passes in order, up to the first one that has a violation. */
export function verifyPasses(passes: readonly Pass[]): readonly VerifiedPass[] {
  const verified: VerifiedPass[] = [];
  for (const pass of passes) {
    const verification = verifySystem(pass.options);
    verified.push({ ...pass, ...verification });
    if (verification.violations.length > 0) break;
  }
  return verified;
}

/** @param workloads All workloads of the protocol. */
export function findingsOf(passes: readonly VerifiedPass[], workloads: readonly Workload[]): Findings {
  const total = (count: (coverage: Coverage) => number): number =>
    passes.reduce((sum, { coverage }) => sum + count(coverage), 0);
  return {
    workloads: [...new Set(passes.map(({ name }) => name))],
    runs: total(comparedRuns),
    steps: total(({ steps }) => steps),
    unfinishedRuns: total(({ unfinishedRuns }) => unfinishedRuns),
    caveats: distinctCaveats(passes.flatMap(({ caveats }) => caveats)),
    ...(passes.length > 0 && { reach: passes.map(({ reach }) => reach).reduce(mergeReach) }),
    ...(passes.some(({ endedEarly }) => endedEarly) && { endedEarly: true }),
    ...(skipsInvariants(workloads) && { skipsInvariants: true }),
  };
}

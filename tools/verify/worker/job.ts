/** The request that a build sends to the verifier's process, and the report that it receives. Both are JSON. */
import type { WorkloadSpec } from "../../../decorators/schema.ts";
import type { Totals } from "../campaign/campaign.ts";
import type { Diagram } from "../counterexample/diagram/diagram.ts";
import type { Headline, Problem } from "../verdict.ts";
import type { WorkloadName } from "../campaign/workloadNames.ts";
import type { UnstableRoute } from "./routingStability.ts";

/** All paths are absolute. */
export interface VerificationJob {
  readonly spec: WorkloadSpec;
  readonly tsconfig: string | undefined;
  readonly roleModules: readonly string[];
  /** The path of `run.ts`, if there is one. */
  readonly runModule: string | undefined;
  /** The rewrite has further roles than the specification. */
  readonly isPartial?: true;
  /** Nothing is rewritten, so only the runs that check invariants are made. */
  readonly onlyInvariants?: true;
  readonly rewrittenModule: string;
  /** File contents that override the disk: the compiler's output, which is written only if it passes. */
  readonly overlay: { readonly [path: string]: string };
  /** The number of simulated steps, over all workloads. */
  readonly budget: number;
  /** The number of runs that may be spent on shrinking a counterexample. */
  readonly shrink: number;
  /** The activations that have ended earlier processes for this job; see fatalActivations.ts. */
  readonly fatal?: readonly string[];
}

export interface VerificationReport extends Totals {
  /** The reasons why the original, or one of its workloads, could not be run. */
  readonly skipped: readonly string[];
  /** Present if the clients of `run.ts` have invariants to check. It counts the runs that did. */
  readonly invariants?: { readonly runs: number; readonly runsWithFaults: number };
  readonly counterexample?: FoundCounterexample;
  readonly unstableRoute?: UnstableRoute;
  /** The error that prevented the rewritten system from loading or starting, although the original did. */
  readonly brokenOutput?: string;
  /** The files that the verdict depends on, besides the job. */
  readonly inputs: readonly string[];
}

export interface FoundCounterexample {
  readonly workload: WorkloadName;
  readonly seed: number;
  readonly faults: boolean;
  /** Absent if the system's own number was used. */
  readonly clients?: number | undefined;
  readonly headline: Headline;
  readonly problem: Problem;
  /** The `Role.handler` of each activation that the explanation names. */
  readonly handlers: readonly string[];
  /** What clients sent to and received from the relevant activations, in order. A last line counts the other events. */
  readonly history: readonly string[];
  readonly diagram?: Diagram;
}

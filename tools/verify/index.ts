/** The entry file of the verifier, which checks that a rewritten system refines the original. */
export { verifySystem } from "./campaign/verifySystem.ts";
export type { VerifyOptions } from "./campaign/verifyOptions.ts";
export type { Reach, Rejected } from "./reach.ts";
export type { WorkloadName } from "./campaign/workloadNames.ts";
export { generateWorkload, workloadsOf, type Workload } from "./campaign/workloads.ts";
export type { Caveat, Coverage, Verification, Violation, ViolationKind } from "./verdict.ts";
export {
  replay,
  explainCounterexample,
  shrinkViolation,
  type Counterexample,
  type ReplayOptions,
  type ShrinkEffort,
} from "./counterexample/counterexample.ts";
export type { RunSetup } from "./counterexample/recordedRun.ts";
export type { Diagram } from "./counterexample/diagram/diagram.ts";
export type { Headline, Problem } from "./verdict.ts";

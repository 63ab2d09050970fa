/**
 * Tests the compiler's output against the original before it is written. The command line, bundlers and Jest share this
 * step.
 */
import type { WorkloadSpec } from "../../decorators/schema.ts";
import type { Diagnostic } from "../../plugin/diagnostics/index.ts";
import type { CompileResult } from "../../plugin/internal.ts";
import type { VerificationReport } from "../verify/worker/job.ts";
import type { UnstableRoute } from "../verify/worker/routingStability.ts";
import { adviseRebuild } from "./adviseRebuild.ts";
import { diagnoseFailure, diagnoseReport } from "./diagnoseReport.ts";
import { diagnoseRecording } from "./recordedTests.ts";
import { spawnVerifier } from "./spawnVerifier.ts";
import { openCacheEntry } from "./verificationCache.ts";
import { jobFor, jobForBuild, type Destination } from "./verificationJob.ts";

const ROUTING_BUDGET = 1500;

export interface VerifiedOutput {
  /** The output must not be written if any of these is an error. */
  readonly diagnostics: readonly Diagnostic[];
  /** Absent when there is neither a rewrite nor an invariant, or the verifier's process failed. */
  readonly report?: VerificationReport;
  readonly cached: boolean;
}

/**
 * Verifies the files of a successful compilation, without writing them.
 *
 * @param onStart Called before the verifier starts, on a cache miss.
 */
export function verifyOutput(compiled: CompileResult, onStart?: () => void, destination?: Destination): VerifiedOutput {
  const verified = verifyFiles(compiled, onStart, destination);
  return { ...verified, diagnostics: [...verified.diagnostics, ...diagnoseRecording(compiled)] };
}

function verifyFiles(compiled: CompileResult, onStart?: () => void, destination?: Destination): VerifiedOutput {
  const job = jobForBuild(compiled, destination);
  if (job === undefined) return { diagnostics: [], cached: false };
  const entry = openCacheEntry(compiled.folder, job);
  const known = entry.pass;
  if (known === undefined) onStart?.();
  const report = known ?? spawnVerifier(job);
  if (typeof report === "string") return { diagnostics: [diagnoseFailure(report, compiled)], cached: false };
  const diagnostics = adviseRebuild(diagnoseReport(report, compiled), compiled, report.inputs);
  // A module that failed to load is missing from the inputs, so a cached result would outlive its repair.
  const isPass = report.skipped.length === 0 && diagnostics.every(({ severity }) => severity !== "error");
  if (known === undefined && isPass) entry.store(report);
  return { diagnostics, report, cached: known !== undefined };
}

/**
 * Checks only that the routing table on disk gives the same keys when it is loaded again.
 *
 * @returns The first unstable route; undefined when there is none, or the check could not be made.
 */
export function findUnstableRoute(
  folder: string,
  spec: WorkloadSpec,
  modules: readonly string[],
): UnstableRoute | undefined {
  const report = spawnVerifier({ ...jobFor(folder, spec, modules), overlay: {}, budget: ROUTING_BUDGET, shrink: 0 });
  return typeof report === "string" ? undefined : report.unstableRoute;
}

/**
 * Tests the compiler's output against the original before it is written. The command line, bundlers and Jest share this
 * step.
 */
import { join } from "node:path";
import type { WorkloadSpec } from "../../decorators/schema.ts";
import type { Diagnostic } from "../../plugin/diagnostics/index.ts";
import {
  type CompileResult,
  deriveWorkload,
  findModule,
  nearestConfig,
  outputIndex,
  roleModules,
} from "../../plugin/internal.ts";
import type { Protocol } from "../../plugin/model/index.ts";
import type { VerificationJob, VerificationReport } from "../verify/worker/job.ts";
import type { UnstableRoute } from "../verify/worker/routingStability.ts";
import { diagnoseFailure, diagnoseReport } from "./diagnoseReport.ts";
import { spawnVerifier } from "./spawnVerifier.ts";
import { openCacheEntry } from "./verificationCache.ts";

/** The budget scales with the number of handlers, because a larger protocol has longer runs and more paths. */
const BUDGET = { perHandler: 1500, min: 7500, max: 36_000 };
const ROUTING_BUDGET = 1500;
const SHRINK_RUNS = 300;

export interface VerifiedOutput {
  /** The output must not be written if any of these is an error. */
  readonly diagnostics: readonly Diagnostic[];
  /** Absent when nothing is rewritten, or the verifier's process failed. */
  readonly report?: VerificationReport;
  readonly cached: boolean;
}

/**
 * Verifies the files of a successful compilation, without writing them.
 *
 * @param onStart Called before the verifier starts, on a cache miss.
 */
export function verifyOutput(compiled: CompileResult, onStart?: () => void): VerifiedOutput {
  const { root, folder, protocol, files, schema, plans } = compiled;
  if (schema === undefined || plans.length === 0 || files.length === 0) return { diagnostics: [], cached: false };
  const overlay = Object.fromEntries(files.map(({ path, text }) => [join(root, path), text]));
  const job = {
    ...jobFor(folder, deriveWorkload(folder, protocol, schema), roleModules(root, protocol)),
    rewrittenModule: outputIndex(folder, (path) => Object.hasOwn(overlay, path)),
    overlay,
    budget: buildBudget(protocol),
    shrink: SHRINK_RUNS,
  };
  const entry = openCacheEntry(folder, job);
  const known = entry.pass;
  if (known === undefined) onStart?.();
  const report = known ?? spawnVerifier(job);
  if (typeof report === "string") return { diagnostics: [diagnoseFailure(report, compiled)], cached: false };
  const diagnostics = diagnoseReport(report, compiled);
  // A module that failed to load is missing from the inputs, so a cached result would outlive its repair.
  const isPass = report.skipped.length === 0 && diagnostics.every(({ severity }) => severity !== "error");
  if (known === undefined && isPass) entry.store(report);
  return { diagnostics, report, cached: known !== undefined };
}

/** Returns the number of steps that a build simulates. `npm run bench -- latency` measures what they cost. */
export function buildBudget({ roles }: Protocol): number {
  const handlers = roles.flatMap((role) => (role.external ? [] : role.handlers)).length;
  return Math.min(BUDGET.max, Math.max(BUDGET.min, BUDGET.perHandler * handlers));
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

export function jobFor(
  folder: string,
  spec: WorkloadSpec,
  modules: readonly string[],
): Omit<VerificationJob, "overlay" | "budget" | "shrink"> {
  return {
    spec,
    tsconfig: nearestConfig(folder),
    roleModules: modules,
    runModule: findModule(folder, "run.ts"),
    rewrittenModule: outputIndex(folder),
  };
}

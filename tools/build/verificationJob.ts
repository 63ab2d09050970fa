/** Describes a compiled protocol to the verifier. */
import { join } from "node:path";
import type { WorkloadSpec } from "../../decorators/schema.ts";
import {
  type CompileResult,
  deriveWorkload,
  findModule,
  nearestConfig,
  outputIndex,
  roleModules,
} from "../../plugin/internal.ts";
import type { Protocol } from "../../plugin/model/index.ts";
import type { VerificationJob } from "../verify/worker/job.ts";

/** The budget scales with the number of handlers, because a larger protocol has longer runs and more paths. */
const BUDGET = { perHandler: 1500, min: 7500, max: 36_000 };
const SHRINK_RUNS = 300;

/** Returns undefined if the compilation has rewritten nothing. */
export function jobForOutput(compiled: CompileResult): VerificationJob | undefined {
  const { root, folder, protocol, files, schema, plans } = compiled;
  if (schema === undefined || plans.length === 0 || files.length === 0) return undefined;
  const overlay = Object.fromEntries(files.map(({ path, text }) => [join(root, path), text]));
  return {
    ...jobFor(folder, deriveWorkload(folder, protocol, schema), roleModules(root, protocol)),
    rewrittenModule: outputIndex(folder, (path) => Object.hasOwn(overlay, path)),
    overlay,
    budget: buildBudget(protocol),
    shrink: SHRINK_RUNS,
  };
}

/** Returns the number of steps that a build simulates. `npm run bench -- latency` measures what they cost. */
export function buildBudget({ roles }: Protocol): number {
  const handlers = roles.flatMap((role) => (role.external ? [] : role.handlers)).length;
  return Math.min(BUDGET.max, Math.max(BUDGET.min, BUDGET.perHandler * handlers));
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

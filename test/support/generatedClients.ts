/** Verifies a fixture as `riven build` does without a `run.ts`, but in this process. */
import { join } from "node:path";
import { deriveWorkload } from "../../plugin/frontend/schema/deriveWorkload.ts";
import type { VerificationReport } from "../../tools/verify/worker/job.ts";
import { verifyWithinBudget } from "../../tools/verify/worker/verifyWithinBudget.ts";
import { workloadsOf, type Workload } from "../../tools/verify/index.ts";
import type { RewrittenSystem } from "../../runtime/system/system.ts";
import { writeToScratchFolder, type Fixture, type CheckedFixture } from "./fixtures.ts";
import { byTier } from "./tier.ts";

type Sources = Pick<Fixture, "name" | "files">;

/** Simulated steps for each of many small protocols. Even the smaller budget reveals the common faults. */
export const SHORT_BUDGET = byTier({ standard: 600, nightly: 2500 });

/** Loads the generated workloads of a compiled fixture, and its rewritten system. Long runs are slow, and optional. */
export async function loadGenerated(
  fixture: Sources,
  checked: CheckedFixture,
  withLongRuns = false,
): Promise<{ readonly workloads: readonly Workload[]; readonly rewritten: RewrittenSystem }> {
  const { protocol, schema } = checked;
  if (schema === undefined) throw new Error(checked.errors.map(({ message }) => message).join("\n"));
  const folder = writeToScratchFolder(fixture, checked);
  const files = [...new Set(protocol.roles.map(({ file }) => file))];
  const modules = await Promise.all(files.map((file) => import(join(folder, file)) as Promise<object>));
  const output = (await import(join(folder, "rewritten/index.ts"))) as { readonly default: RewrittenSystem };
  return {
    workloads: workloadsOf(deriveWorkload(folder, protocol, schema), modules, undefined).filter(
      ({ name }) => withLongRuns || name !== "long",
    ),
    rewritten: output.default,
  };
}

export async function verifyGenerated(
  fixture: Sources,
  checked: CheckedFixture,
  budget: number,
): Promise<Omit<VerificationReport, "inputs">> {
  const { workloads, rewritten } = await loadGenerated(fixture, checked, true);
  return verifyWithinBudget(workloads, rewritten, { budget, shrink: 0 });
}

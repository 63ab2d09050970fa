/** Compiles a protocol with a plan that is not on disk. */
import { join } from "node:path";
import { printPlan, type PlanText } from "./describe/printPlan.ts";
import { type Diagnostic, isError, isAutomatic } from "./diagnostics/diagnostic.ts";
import { defaultEnding, importEnding } from "./emit/text/specifiers.ts";
import { PLAN_FILE } from "./frontend/config/protocolFolder.ts";
import type { OpenProject } from "./frontend/project/project.ts";
import { withEdits } from "./frontend/project/withEdits.ts";
import { reuseAnalysis } from "./frontend/read/analyseRoles.ts";
import { declaresUnordered } from "./frontend/read/readNetwork.ts";
import { readPlans } from "./frontend/read/readPlans.ts";
import { roleDeclarations } from "./frontend/syntax/riven/roleDeclarations.ts";
import { relativePath } from "./frontend/syntax/source/relativePath.ts";
import type { Protocol } from "./model/protocol.ts";
import { UNORDERED } from "./model/requestedPlan.ts";
import { warnOfReordering } from "./warnOfReordering.ts";
import { applyPlans } from "./planner/applyPlans.ts";
import { checkRewrite } from "./collectDiagnostics.ts";
import type { CompileOptions } from "./compileOptions.ts";
import { emptyResult, type CompileResult } from "./compileResult.ts";
import { compileProject, withOutput } from "./pipeline.ts";

export interface PlanFile {
  /** Absolute. */
  readonly path: string;
  readonly text: string;
}

/** Prints a plan in the style of the project, for the place of its existing plan if it has one. */
export function planFile(open: OpenProject, protocol: Protocol, plan: PlanText): PlanFile {
  const options = open.program.getCompilerOptions();
  const ending = importEnding(protocol, defaultEnding(options, open.plan));
  const isMts = protocol.roles.every(({ file }) => file.endsWith(".mts"));
  const path = open.plan?.getFilePath() ?? join(open.folder, isMts ? PLAN_FILE.replace(/ts$/, "mts") : PLAN_FILE);
  const text = printPlan(plan, relativePath(open.root, open.folder), ending);
  return { path, text: declaresUnordered(open) ? `${text}\n${UNORDERED}\n` : text };
}

/** Suggests the declaration about order if it would remove fences from a plan, by default the existing one. */
export function suggestUnordered(open: OpenProject, protocol: Protocol, file: PlanFile | undefined): readonly string[] {
  const planned = file === undefined ? open : withPlan(open, file);
  reuseAnalysis(open, planned);
  const { plans } = readPlans(planned, roleDeclarations(planned.sources));
  const all = warnOfReordering(planned, protocol, plans, applyPlans(protocol, plans).rewrite);
  const found = all.filter(({ fixes }) => fixes.length > 0);
  if (found.length === 0) return [];
  const reasons = found.map(({ message, code }) => `${message} (${code})`).join("; ");
  const cost = "The prediction omits the waiting of such a sender.";
  return [`If the protocol tolerates reordering, add \`${UNORDERED}\` to the plan: ${reasons}. ${cost}`];
}

/**
 * Reads, checks and emits a plan from its text, as a build would. It skips the passes that do not depend on the plan.
 *
 * @param protocol The model of the same project, which must have no errors of its own.
 */
export function compileWithPlan(
  open: OpenProject,
  protocol: Protocol,
  file: PlanFile,
  options?: CompileOptions,
): CompileResult {
  const planned = withPlan(open, file);
  reuseAnalysis(open, planned);
  const { plans, diagnostics } = readPlans(planned, roleDeclarations(planned.sources));
  const applied = applyPlans(protocol, plans);
  const refusals = [...diagnostics, ...applied.diagnostics];
  const all = refusals.some(isError) ? refusals : [...refusals, ...checkRewrite(protocol, plans, applied.rewrite)];
  return withOutput(
    planned,
    { ...emptyResult(open.folder, all), root: open.root, protocol, plans, rewrite: applied.rewrite },
    options,
  );
}

/** Builds an analysed protocol as it is written, whether or not the project has a plan. */
export function compileWithoutPlan(open: OpenProject, protocol: Protocol): CompileResult {
  const { rewrite } = applyPlans(protocol, []);
  return withOutput(open, { ...emptyResult(open.folder, []), root: open.root, protocol, rewrite });
}

/**
 * Applies the first quick fix that makes a refused plan legal by changing only the protocol. Fixes that add an
 * assumption are left to the author.
 */
export function compileWithFix(
  open: OpenProject,
  file: PlanFile,
): { readonly title: string; readonly refusal: Diagnostic; readonly protocol: Protocol } | undefined {
  const planned = withPlan(open, file);
  const errorsOf = ({ diagnostics }: CompileResult) => diagnostics.filter(isError);
  const planPath = relativePath(open.root, file.path);
  const fixes = errorsOf(compileProject(planned, { emit: false, fixes: true, precise: true }))
    .flatMap((refusal) => refusal.fixes.map((fix) => ({ ...fix, refusal })))
    .filter(isAutomatic)
    .filter(({ edits }) => edits.some(({ span }) => span.file !== planPath));
  for (const { title, edits, refusal } of fixes) {
    const compiled = compileProject(withEdits(planned, edits), { emit: false, precise: true });
    if (errorsOf(compiled).length === 0) return { title, refusal, protocol: compiled.protocol };
  }
  return undefined;
}

export function withPlan(open: OpenProject, { path, text }: PlanFile): OpenProject {
  return open.withTexts(new Map([[path, text]]));
}

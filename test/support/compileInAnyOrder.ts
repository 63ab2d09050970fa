import type { Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { reuseAnalysis } from "../../plugin/frontend/read/analyseRoles.ts";
import { declaresUnordered } from "../../plugin/frontend/read/readNetwork.ts";
import { UNORDERED } from "../../plugin/model/requestedPlan.ts";
import type { CompileOptions } from "../../plugin/compileOptions.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { compileProject } from "../../plugin/pipeline.ts";

export function refusesReordering({ code }: Diagnostic): boolean {
  return code === "RVN380" || code === "RVN335";
}

/** Compiles a plan for a test of another rule. If the plan may reorder messages, it gets the declaration. */
export function compileInAnyOrder(
  project: OpenProject,
  options?: CompileOptions,
  compile = compileProject,
): CompileResult {
  const result = compile(project, options);
  if (!result.diagnostics.some(refusesReordering) || project.plan === undefined || declaresUnordered(project))
    return result;
  const text = `${project.plan.getFullText()}\n${UNORDERED}\n`;
  const declared = project.withTexts(new Map([[project.plan.getFilePath(), text]]));
  reuseAnalysis(project, declared);
  return compile(declared, options);
}

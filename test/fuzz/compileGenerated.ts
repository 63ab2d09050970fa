import type { CompileOptions } from "../../plugin/compileOptions.ts";
import type { CompileResult } from "../../plugin/compileResult.ts";
import { isError, type Diagnostic } from "../../plugin/diagnostics/diagnostic.ts";
import type { OpenProject } from "../../plugin/frontend/project/project.ts";
import { compileProject, withOutput } from "../../plugin/pipeline.ts";
import { compileInAnyOrder } from "../support/compileInAnyOrder.ts";

/** These errors concern what the author means, and no rule relies on their absence. */
function concernsIntent({ code }: Diagnostic): boolean {
  return code === "RVN165" || code === "RVN167" || code === "RVN382";
}

/** Compiles a generated protocol, also if it loses a timer in a restart, so that the rules are tested on such code too. */
export function compileGenerated(project: OpenProject, options: CompileOptions = {}): CompileResult {
  return compileInAnyOrder(project, options, compileIgnoringIntent);
}

function compileIgnoringIntent(project: OpenProject, options: CompileOptions = {}): CompileResult {
  const result = compileProject(project, options);
  if (!result.diagnostics.some(concernsIntent)) return result;
  const rest = { ...result, diagnostics: result.diagnostics.filter((diagnostic) => !concernsIntent(diagnostic)) };
  return options.emit === false || rest.diagnostics.some(isError) ? rest : withOutput(project, rest, options);
}

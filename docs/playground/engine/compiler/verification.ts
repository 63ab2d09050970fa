/** The compiler's work before and after a run in the sandbox. */
import { isError, type Diagnostic } from "../../../../plugin/diagnostics/diagnostic.ts";
import type { CompileResult } from "../../../../plugin/compileResult.ts";
import { compileProject } from "../../../../plugin/pipeline.ts";
import { diagnoseReport } from "../../../../tools/build/diagnoseReport.ts";
import { jobForOutput } from "../../../../tools/build/verificationJob.ts";
import { renderGaps } from "../../../../tools/cli/verify/renderReach.ts";
import { printHeadline } from "../../../../tools/verify/verdict.ts";
import type { Files, Verdict } from "../api.ts";
import type { SandboxJob, SandboxResult } from "../messages.ts";
import { FOLDER, type Project } from "./project.ts";

export async function prepare({ engine, files, syntaxErrors }: Project, force: boolean): Promise<SandboxJob | Verdict> {
  if (syntaxErrors.length > 0) return inconclusive("The code has errors.", syntaxErrors);
  const checked = engine.build(FOLDER);
  const isForced = force && !checked.isUnreadable && checked.plans.length > 0 && checked.diagnostics.some(isError);
  const compiled = isForced ? compileProject(engine.open(FOLDER), { forceUnsafe: true }) : checked;
  // A browser has no threads for the test of a plain service, so its components for a cluster are simulated.
  const job = jobForOutput(compiled, "cluster");
  if (job === undefined) {
    const errors = compiled.diagnostics.filter(isError);
    if (errors.length === 0) return inconclusive("There is no plan, and so no rewrite to verify.");
    return inconclusive(isForced ? "This plan cannot be built, even by force." : "The code has errors.", errors);
  }
  const { transpile } = await import("./transpile.ts");
  const sources = Object.entries(files).map(([name, text]) => [`${FOLDER}/${name}`, text] as const);
  const modules = [...sources, ...Object.entries(job.overlay)]
    .filter(([path]) => /(?<!\.d)\.m?ts$/.test(path))
    .map(([path, text]) => [path, transpile(text, path)] as const);
  // The page cannot delete a file, so an empty run.ts stands for none.
  const runModule = hasRunFile(files) ? job.runModule : undefined;
  return { job: { ...job, runModule }, modules: Object.fromEntries(modules) };
}

/** The visitor's code can forge a result, so only its texts and numbers are kept. The page checks the run's shape. */
export function conclude(json: string, compiled: CompileResult, files: Files): Verdict {
  try {
    const result = JSON.parse(json) as SandboxResult;
    if ("unsupported" in result) return inconclusive(asText(result.unsupported));
    const { report, run } = result;
    const { counterexample, unstableRoute, runs, steps, skipped } = report;
    const diagnostics = diagnoseReport(report, compiled).map((one) => ({ ...one, scenario: one.scenario.map(asText) }));
    const problem = counterexample?.problem ?? unstableRoute;
    if (problem !== undefined) {
      const headline = counterexample && asText(printHeadline(counterexample.headline));
      return { kind: "counterexample", headline, summary: asText(problem.summary), run, diagnostics };
    }
    const gaps = renderGaps(report).map((gap) => gap.replaceAll(/\s+/g, " ").trim());
    // Node might be able to start a workload that was skipped here.
    const isComplete = [runs, steps].every(Number.isInteger) && runs > 0 && skipped.length === 0;
    if (isComplete && !diagnostics.some(isError)) return { kind: "pass", runs, steps, gaps, diagnostics };
    const hint = hasRunFile(files)
      ? " If `run.ts` belongs to another protocol, delete its text: Riven then generates the clients."
      : "";
    return inconclusive(`The verifier could not compare the rewrite with the original.${hint}`, diagnostics);
  } catch {
    return inconclusive("The run returned no readable report.");
  }
}

function hasRunFile(files: Files): boolean {
  return (files["run.ts"] ?? "").trim() !== "";
}

function asText(value: unknown): string {
  if (typeof value !== "string") throw new TypeError("Expected a string.");
  return value;
}

function inconclusive(summary: string, diagnostics: readonly Diagnostic[] = []): Verdict {
  return { kind: "inconclusive", summary, diagnostics };
}

import type { VerifiedOutput } from "../../build/verifyOutput.ts";
import { count, wrap } from "../../../plugin/diagnostics/index.ts";
import { renderDiagramAsText } from "../../verify/counterexample/render/renderText.ts";
import type { Context } from "../context.ts";
import { gradeOf, renderGaps } from "./renderReach.ts";

/**
 * Returns the text and JSON that `riven build` prints about its verification, except for diagnostics.
 *
 * @param verified Undefined when `--no-verify` skipped the verification.
 */
export function describeVerification(
  verified: VerifiedOutput | undefined,
  { colours, io, verbose }: Context,
): { readonly text: string; readonly result: object } {
  if (verified === undefined)
    return { text: "not verified: --no-verify skipped the test against the original.", result: { verdict: "skipped" } };
  const { report, diagnostics, cached } = verified;
  const { inputs: _inputs, ...details } = report ?? { inputs: [] };
  const isRefused = diagnostics.some(({ severity }) => severity === "error");
  if (isRefused || report === undefined || gradeOf(report) === "not verified") {
    const isRefuted = diagnostics.some(({ code }) => code === "RVN432" || code === "RVN433");
    const summary = isRefused ? "" : "not verified: no run was compared with the original.";
    const diagram = verbose ? report?.counterexample?.diagram : undefined;
    return {
      text: diagram === undefined ? summary : renderDiagramAsText(diagram, { width: io.columns ?? 100, colours }),
      result: { verdict: isRefuted ? "counterexample" : "not verified", cached, ...details },
    };
  }
  const { runs, workloads } = report;
  const verdict = gradeOf(report);
  // The other caveats are diagnostics.
  const caveats = report.caveats.filter(({ kind }) => ["assumption", "loading", "unfired timer"].includes(kind));
  const clients = workloads.includes("declared") ? "generated clients and those of run.ts" : "generated clients";
  const lines = [
    wrap(
      `${colours.green(verdict)}: ${count(runs, "run")} with ${clients} matched the original${cached ? " (cached)" : ""}.`,
    ),
    ...renderGaps({ ...report, caveats }),
  ];
  return { text: lines.join("\n"), result: { verdict, cached, ...details } };
}

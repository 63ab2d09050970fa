import type { VerifiedOutput } from "../../build/verifyOutput.ts";
import { type Colours, count, isError, wrap } from "../../../plugin/diagnostics/index.ts";
import { renderDiagramAsText } from "../../verify/counterexample/render/renderText.ts";
import { isRecorded } from "../../verify/campaign/workloadNames.ts";
import type { VerificationReport } from "../../verify/worker/job.ts";
import type { Context } from "../context.ts";
import { describeFailing, gradeOf, renderGaps } from "./renderReach.ts";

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
  if (isRefused || report === undefined || report.runs === 0) {
    const isRefuted = diagnostics.some(({ code }) => code === "RVN432" || code === "RVN433");
    const summary = isRefused ? "" : describeVerdict(verified, colours);
    const diagram = verbose ? report?.counterexample?.diagram : undefined;
    return {
      text: diagram === undefined ? summary : renderDiagramAsText(diagram, { width: io.columns ?? 100, colours }),
      result: { verdict: isRefuted ? "counterexample" : "not verified", cached, ...details },
    };
  }
  const verdict = gradeOf(report);
  // The other caveats are diagnostics.
  const caveats = report.caveats.filter(({ kind }) => ["assumption", "loading", "unfired timer"].includes(kind));
  const lines = [
    describeVerdict(verified, colours),
    ...renderGaps({ ...report, caveats }),
    ...renderInvariantGaps(report),
  ];
  return { text: lines.join("\n"), result: { verdict, cached, ...details } };
}

/** Like {@link describeVerification}, for a protocol without a plan. */
export function describeInvariantRuns(
  verified: VerifiedOutput | undefined,
  context: Context,
): { readonly text: string; readonly result: object | null } {
  if (verified === undefined)
    return { text: "not verified: --no-verify skipped the invariants.", result: { verdict: "skipped" } };
  const { report, diagnostics } = verified;
  const described = describeVerification(verified, context);
  if (report === undefined || report.invariants !== undefined || diagnostics.some(isError)) return described;
  if (report.skipsInvariants) return { ...described, text: "not verified: the invariants need a driver in run.ts." };
  return { text: "", result: null };
}

/** Says what a build has left untested of the invariants that it can check. */
function renderInvariantGaps({ invariants }: VerificationReport): readonly string[] {
  if (invariants === undefined || invariants.runsWithFaults > 0) return [];
  const gap =
    invariants.runs === 0
      ? "The invariants are untested, because no run with the clients of run.ts completed an operation on a rewritten path."
      : "The invariants were not tested under faults. Run `riven verify --faults`, or give the system `simulation: { faults: true }`.";
  return [wrap(gap, "  ", "    ")];
}

/** Sums up a verification that has found no error, in one sentence. */
export function describeVerdict({ report, cached }: VerifiedOutput, colours: Colours): string {
  if (report === undefined || report.runs === 0) return "not verified: no run was compared with the original.";
  const { runs, workloads } = report;
  if (report.invariants !== undefined && workloads.every((name) => name === "declared")) {
    const held = `the invariants held in ${count(runs, "run")} with the clients of run.ts${cached ? " (cached)" : ""}.`;
    const grade = gradeOf(report);
    return wrap(`${(grade === "not verified" ? colours.red : colours.green)(grade)}: ${held}`);
  }
  const kinds = [
    "generated clients",
    ...(workloads.some(isRecorded) ? ["recorded calls"] : []),
    ...(workloads.includes("declared")
      ? [workloads.some(isRecorded) ? "the clients of run.ts" : "those of run.ts"]
      : []),
  ];
  const matched = `${count(runs, "run")} with ${new Intl.ListFormat("en").format(kinds)} matched the original${cached ? " (cached)" : ""}.`;
  const failing = describeFailing(report);
  if (failing !== undefined) return wrap(`${colours.red("not verified")}: ${failing}. Apart from that, ${matched}`);
  return wrap(`${colours.green(gradeOf(report))}: ${matched}`);
}

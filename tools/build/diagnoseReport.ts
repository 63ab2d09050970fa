/** Converts the verifier's report to diagnostics, which every integration can display. */
import { createDiagnostic, type Diagnostic } from "../../plugin/diagnostics/index.ts";
import type { Span } from "../../plugin/model/index.ts";
import type { CompileResult } from "../../plugin/internal.ts";
import type { FoundCounterexample, VerificationReport } from "../verify/worker/job.ts";

type Compiled = Pick<CompileResult, "protocol" | "plans">;

/** A counterexample that could not be shrunk may have hundreds of events; the last ones are next to the difference. */
const LONGEST_HISTORY = 12;

export function diagnoseReport(report: VerificationReport, compiled: Compiled): readonly Diagnostic[] {
  const { counterexample, unstableRoute, brokenOutput, caveats, skipped, runs, unfinishedRuns } = report;
  const plan = planSpan(compiled, undefined);
  const errors = [
    ...(counterexample === undefined ? [] : [diagnoseCounterexample(counterexample, compiled)]),
    ...(brokenOutput === undefined
      ? []
      : [
          createDiagnostic(
            "RVN432",
            `The rewritten protocol does not start, although the original does: ${brokenOutput}`,
            plan,
          ),
        ]),
    ...(unstableRoute === undefined
      ? []
      : [
          createDiagnostic(
            "RVN433",
            `The key of \`${unstableRoute.handler}\` changes when the modules are loaded again.`,
            planSpan(compiled, unstableRoute.handler),
            { scenario: [unstableRoute.summary, "The two processes send the same message to different partitions."] },
          ),
        ]),
  ];
  const runaways = caveats
    .filter(({ kind }) => kind === "runaway")
    .map(({ handler, summary }) =>
      createDiagnostic(
        "RVN434",
        `\`${handler}\` can run without bound, in the original too.`,
        handlerSpan(compiled, handler) ?? plan,
        {
          scenario: [`${summary}.`, "The activation did not end, and the watchdog stopped it."],
        },
      ),
    );
  const hostCalls = caveats
    .filter(({ kind }) => kind === "host call")
    .map(({ summary }) => `Runs were discarded, because ${summary}`);
  const reason =
    unfinishedRuns > 0
      ? "the runs did not become quiescent"
      : caveats.length > 0
        ? "every run was discarded"
        : "no run reached it";
  const unverified =
    runs > 0 || errors.length > 0 || report.reach === undefined
      ? []
      : [`The rewrite was not verified, because ${reason}.`];
  return [
    ...errors,
    ...runaways,
    ...[...skipped, ...hostCalls, ...unverified].map((message) => createDiagnostic("RVN435", message, plan)),
  ];
}

/** Reports that the verifier's process gave no verdict. The build fails, because the output itself may be the cause. */
export function diagnoseFailure(message: string, compiled: Compiled): Diagnostic {
  return createDiagnostic("RVN436", message, planSpan(compiled, undefined));
}

function diagnoseCounterexample(
  { problem, handlers, history, workload, seed, faults }: FoundCounterexample,
  compiled: Compiled,
): Diagnostic {
  const isProtocolsFault = problem.kind === "invariant" || problem.kind === "assumption";
  const headline = isProtocolsFault
    ? "The protocol violates one of its own declarations in a simulated run."
    : problem.kind === "crash"
      ? "A simulated run of the rewritten protocol fails."
      : "The rewritten protocol behaves differently from the original.";
  const omitted = history.length - LONGEST_HISTORY;
  const replay = `riven verify --workload ${workload} --seed ${String(seed)} ${faults ? "--faults" : "--no-faults"}`;
  const help = isProtocolsFault
    ? "Correct the protocol, its clients in run.ts, or the declaration."
    : "Remove the step from the plan, or restate the code that the scenario names.";
  return createDiagnostic("RVN432", headline, planSpan(compiled, handlers.at(-1)), {
    related: handlers.flatMap((handler) => {
      const span = handlerSpan(compiled, handler);
      return span === undefined ? [] : [{ message: `\`${handler}\` takes part in the counterexample`, span }];
    }),
    scenario: [
      ...(omitted > 0 ? [`Clients exchange ${String(omitted)} earlier messages.`] : []),
      ...history.slice(-LONGEST_HISTORY),
      problem.summary,
      ...(problem.kind === "replay mismatch"
        ? problem.trace.filter((line) => line.startsWith("the ")).map(asSentence)
        : []),
    ],
    help: `${help} To inspect the run, build with \`--no-verify\`, then run \`${replay}\`.`,
  });
}

function asSentence(line: string): string {
  return `${line.charAt(0).toUpperCase()}${line.slice(1)}.`;
}

function handlerSpan({ protocol }: Compiled, name: string): Span | undefined {
  const handlers = protocol.roles.flatMap((role) => role.handlers);
  return handlers.find((handler) => `${handler.role}.${handler.name}` === name)?.nameSpan;
}

/** Finds the plan of the role that a `Role.handler` belongs to, or else the first plan. */
function planSpan({ plans }: Compiled, handler: string | undefined): Span {
  const plan = plans.find(({ role }) => handler?.startsWith(`${role}.`)) ?? plans[0];
  if (plan === undefined) throw new Error("A protocol without a plan is not verified.");
  return plan.span;
}

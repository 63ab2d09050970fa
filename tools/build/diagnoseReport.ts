/** Converts the verifier's report to diagnostics, which every integration can display. */
import { catalog, createDiagnostic, type Diagnostic, isDisabled } from "../../plugin/diagnostics/index.ts";
import { isRewritten, messageOf, type Span } from "../../plugin/model/index.ts";
import type { CompileResult } from "../../plugin/internal.ts";
import { abbreviate, LONGEST_SENTENCE } from "../verify/abbreviate.ts";
import { howToComplete, neverCompleted, printHandler } from "../verify/completion.ts";
import { isDifference, mayComeFromSharing, printHeadline, type Problem } from "../verify/verdict.ts";
import type { FoundCounterexample, VerificationReport } from "../verify/worker/job.ts";

type Compiled = Pick<CompileResult, "protocol" | "plans" | "rewrite" | "comments">;

const LONGEST_HEADLINE = 100;
const WAIVER =
  "To rely on the static checker alone, put `// riven-disable-next-line RVN435 -- reason` above the marked line.";
const MAX_HANDLERS = 3;
const MAX_DETAILS = 3;
const LONGEST_DETAIL = 180;

export function diagnoseReport(report: VerificationReport, compiled: Compiled): readonly Diagnostic[] {
  const { counterexample, unstableRoute, brokenOutput, caveats, skipped, runs, unfinishedRuns } = report;
  const plan = planSpan(compiled, undefined);
  const isPlanned = compiled.plans.length > 0;
  const errors = counterexample === undefined ? [] : [diagnoseCounterexample(counterexample, compiled)];
  if (brokenOutput !== undefined) {
    const message = "the rewritten protocol does not start, although the original does";
    const help =
      "follow the note, which may concern an argument in `run.ts`. Otherwise, remove the step from the plan.";
    errors.push(createDiagnostic("RVN432", message, plan, { scenario: [brokenOutput], help }));
  }
  if (unstableRoute !== undefined) {
    const { handler, summary } = unstableRoute;
    const message = `the key of \`${handler}\` changes when the modules are loaded again`;
    const scenario = [asNote(summary), "two processes could send the same message to different partitions."];
    errors.push(createDiagnostic("RVN433", message, planSpan(compiled, handler), { scenario }));
  }
  const runaways = caveats
    .filter(({ kind }) => kind === "runaway")
    .map(({ handler, summary }) =>
      createDiagnostic(
        "RVN434",
        `\`${handler}\` exceeded the verifier's limits, even in the original protocol`,
        handlerSpan(compiled, handler) ?? plan,
        {
          scenario: [asNote(summary), "the watchdog stopped the activation, which may be endless or only slow."],
        },
      ),
    );
  const hostCalls = caveats
    .filter(({ kind }) => kind === "host call")
    .map(({ summary }) => `runs were discarded, because ${summary}`);
  const untested = caveats
    .filter(({ kind }) => kind === "isolation")
    .slice(0, 1)
    .map(({ summary }) =>
      createDiagnostic(
        "RVN435",
        "the isolation of the entries is untested",
        isolatedSpan(compiled, undefined) ?? plan,
        {
          label: "the verifier could not test this declaration",
          scenario: [asNote(summary)],
          help: "check by hand that the code which the note names keeps nothing that two entries share.",
        },
      ),
    );
  const reason =
    unfinishedRuns > 0
      ? "the runs did not become quiescent"
      : caveats.some(({ kind }) => kind !== "isolation" && kind !== "unfired timer")
        ? "every run was discarded"
        : isPlanned
          ? "no run reached it"
          : "no run completed an operation";
  const unverified =
    runs > 0 || errors.length > 0 || report.reach === undefined
      ? []
      : [`${isPlanned ? "the rewrite was" : "the invariants were"} not verified, because ${reason}`];
  const gaps = [...skipped, ...hostCalls, ...unverified].map(asNote);
  const isUnverified = runs === 0 && errors.length === 0;
  return [
    ...errors,
    ...runaways,
    ...(errors.length > 0 ? [] : warnOfFailures(report, compiled)),
    ...warnOfMisses(report, compiled),
    ...untested,
    ...diagnoseGaps(gaps, isUnverified, compiled),
  ].filter((diagnostic) => !isDisabled(diagnostic, compiled.comments));
}

/** A rewrite that no run has tested fails the build, unless the author has accepted the warning for that. */
function diagnoseGaps(scenario: readonly string[], isUnverified: boolean, compiled: Compiled): readonly Diagnostic[] {
  if (scenario.length === 0) return [];
  const plan = planSpan(compiled, undefined);
  if (compiled.plans.length === 0)
    return [
      createDiagnostic("RVN435", "verification of the invariants is incomplete", plan, {
        scenario,
        ...labelOf(compiled),
      }),
    ];
  const warning = createDiagnostic("RVN435", "verification of the rewrite is incomplete", plan, { scenario });
  const needsRuns = compiled.rewrite.roles.some(isRewritten) && !isDisabled(warning, compiled.comments);
  if (!isUnverified || !needsRuns) return [warning];
  const help = `${catalog.RVN435.help} ${WAIVER}`;
  return [createDiagnostic("RVN436", "no run has compared the rewrite with the original", plan, { scenario, help })];
}

/** Runs in which a handler only throws compare nothing behind its validation. */
function warnOfFailures({ reach, workloads }: VerificationReport, compiled: Compiled): readonly Diagnostic[] {
  return neverCompleted(reach).map(({ handler }) =>
    createDiagnostic(
      "RVN435",
      `${printHandler(handler, "`")} never completed in the verifier's runs`,
      handlerSpan(compiled, handler) ?? planSpan(compiled, handler),
      { label: "this handler is not verified", help: howToComplete(workloads) },
    ),
  );
}

/** Warns of each predictor whose handler has called the functions of the front, but never with the predicted operands. */
function warnOfMisses({ reach }: VerificationReport, { protocol, plans }: Compiled): readonly Diagnostic[] {
  return plans.flatMap(({ role, components }) => {
    const handlers = protocol.roles.find(({ name }) => name === role)?.handlers ?? [];
    return components
      .flatMap(({ ahead = [] }) => ahead)
      .filter(({ message }) => {
        const variants = handlers.filter((handler) => messageOf(handler) === message).map(({ name }) => name);
        const outcomes = [message, ...variants].map((name) => reach?.predictions?.[`${role}.${name}`]);
        return outcomes.includes(false) && !outcomes.includes(true);
      })
      .map(({ message, span }) =>
        createDiagnostic("RVN264", `the predictor of \`${message}\` never hit in the simulated runs`, span, {
          scenario: [
            "the handler computed every result itself, so the front only adds a hop.",
            "the predictor skips these calls, throws or passes other operands, or an operand or the result is not plain data.",
          ],
        }),
      );
  });
}

/** Reports that the verifier's process gave no verdict. The build fails, because the output itself may be the cause. */
export function diagnoseFailure(message: string, compiled: Compiled): Diagnostic {
  return createDiagnostic("RVN436", "the verifier ended without a verdict", planSpan(compiled, undefined), {
    scenario: [asNote(message)],
    ...labelOf(compiled),
  });
}

function diagnoseCounterexample(counterexample: FoundCounterexample, compiled: Compiled): Diagnostic {
  const { headline, problem, handlers, history, workload, seed, faults, clients } = counterexample;
  const sentence = printHeadline(headline);
  const fits = sentence.length <= LONGEST_HEADLINE;
  const message = fits ? sentence : abbreviate(headline.seen, LONGEST_HEADLINE - 1);
  const rest = message === headline.seen ? headline.inOriginal : sentence;
  const hasDetails = problem.kind === "replay mismatch" && headline.inOriginal === undefined;
  const details = hasDetails ? problem.trace.filter(isDifference) : [];
  const size = clients === undefined ? "" : ` --clients ${String(clients)}`;
  const replay = `riven verify --workload ${workload}${size} --seed ${String(seed)} ${faults ? "--faults" : "--no-faults"}`;
  const blamed = blameIsolation(problem, isolatedSpan(compiled, problem.handler ?? handlers.at(-1)));
  const help = blamed?.help ?? helpFor(problem, history.length > 0, compiled);
  return createDiagnostic("RVN432", message, blamed?.span ?? planSpan(compiled, handlers.at(-1)), {
    ...labelOf(compiled),
    ...(blamed && { label: blamed.label }),
    related: handlers.slice(-MAX_HANDLERS).flatMap((handler) => {
      const span = handlerSpan(compiled, handler);
      return span === undefined ? [] : [{ message: `\`${handler}\` takes part in the counterexample`, span }];
    }),
    scenario: [
      ...(fits || rest === undefined ? [] : [asNote(rest)]),
      ...(history.length > 0 ? [["the clients observe this history:", ...history].join("\n")] : []),
      ...[
        abbreviate(problem.summary, LONGEST_SENTENCE),
        ...details.slice(0, MAX_DETAILS).map((line) => abbreviate(line, LONGEST_DETAIL)),
      ].map(asNote),
      ...(problem.explanation === undefined ? [] : [problem.explanation.replaceAll("\n\n", "\n")]),
    ],
    help: `${help} \`riven build --verbose\` draws the whole run. To save or replay it, build with \`--no-verify\`, then run \`${replay}\`.`,
  });
}

function helpFor({ kind }: Problem, hasHistory: boolean, { plans }: Compiled): string {
  if (kind === "invariant" || kind === "assumption" || plans.length === 0)
    return "correct the protocol, its clients in `run.ts`, or the declaration.";
  if (kind === "ownership") return "remove the access that the note names from its handler, or the step from the plan.";
  if (kind === "reordering")
    return "remove the step from the plan, or name the two messages in its `network` if their order does not matter.";
  if (kind === "crash" && !hasHistory)
    return "follow the note if it names a call to avoid. Otherwise, remove the step from the plan.";
  return catalog.RVN432.help;
}

/** Points at the declaration `isolated` if it may be what the run has refuted. */
function blameIsolation(problem: Problem, span: Span | undefined) {
  if (span === undefined) return undefined;
  if (problem.kind === "timer") {
    const help = "turn off the package's timer, or let a handler ask the entry instead of listening to it.";
    return { span, label: "these entries have both a timer and a listener", help };
  }
  if (!mayComeFromSharing(problem)) return undefined;
  const help =
    "each partition has its own copy of every module and package, so look for a counter, a table or a cache in one " +
    "that the entries use, or for a constant that an entry changes. Move it into the entry, or remove `isolated`.";
  return { span, label: "these entries may share state, although they are declared not to", help };
}

/** Formats a sentence as a note, with a lower-case article and a final period. Names keep their case. */
function asNote(sentence: string): string {
  return sentence.replace(/^(?:The|An?|No) /, (word) => word.toLowerCase()).replace(/(?<![.?!])$/, ".");
}

function handlerSpan({ protocol }: Compiled, name: string): Span | undefined {
  const handlers = protocol.roles.flatMap((role) => role.handlers);
  return handlers.find((handler) => `${handler.role}.${handler.name}` === name)?.nameSpan;
}

/** Finds the first isolated field in the plan of the role that a `Role.handler` belongs to, or without one in any plan. */
function isolatedSpan({ plans }: Compiled, handler: string | undefined): Span | undefined {
  const own = plans.filter(({ role }) => handler?.startsWith(`${role}.`) !== false);
  return own.flatMap(({ components }) => components).flatMap(({ isolated }) => isolated ?? [])[0]?.span;
}

/** Finds the plan of the role that a `Role.handler` belongs to, or else the first plan. Without one, finds a role. */
function planSpan({ plans, protocol }: Compiled, handler: string | undefined): Span {
  const plan = plans.find(({ role }) => handler?.startsWith(`${role}.`)) ?? plans[0];
  const span = plan?.span ?? (protocol.roles.find(({ external }) => !external) ?? protocol.roles[0])?.nameSpan;
  if (span === undefined) throw new Error("A protocol without a role is not verified.");
  return span;
}

/** The usual labels speak of the plan. */
function labelOf({ plans }: Compiled): { readonly label?: string } {
  return plans.length > 0 ? {} : { label: "the build simulates this protocol to check its invariants" };
}

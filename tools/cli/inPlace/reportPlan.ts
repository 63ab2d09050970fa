/** Evaluates the runs of `riven plan -- COMMAND`, and words its result. */
import { count, wrap } from "../../../plugin/diagnostics/index.ts";
import { LEAST_SHARE, type BusyCall, type ProposedEdit, type RefusedCall } from "../../../plugin/internal.ts";
import { printStatistics } from "../../../runtime/ahead/index.ts";
import { availableCores } from "../../../runtime/index.ts";
import { median } from "../../performance/measure/statistics.ts";
import type { Context } from "../context.ts";
import { displayPath } from "../folder.ts";
import type { Outcome } from "../outcome.ts";
import { printShare } from "../plan/renderThreads.ts";
import type { EditTrial } from "./commandRunner.ts";
import type { RecordedRun } from "./recordCommand.ts";
import { unifiedDiff } from "./unifiedDiff.ts";

/** A smaller gain is within the noise of a few runs. */
const LEAST_GAIN = 1.05;
const MOST_REFUSALS = 5;

export interface MeasuredEdit extends Pick<RecordedRun, "functions" | "violations"> {
  readonly edit: ProposedEdit;
  readonly seconds: EditTrial["seconds"];
  /** The median of the plain time over the edited time. It is null if the edit has not been timed. */
  readonly gain: number | null;
  /** Why the edit is not proposed, or null. */
  readonly problem: string | null;
}

export interface CommandPlan {
  readonly line: string;
  readonly busySeconds: number;
  readonly busiest: BusyCall | undefined;
  readonly refused: readonly RefusedCall[];
  readonly tried: readonly MeasuredEdit[];
  /** True if an edit that gains has been written. */
  readonly isWritten: boolean;
}

export function describeTrial(edit: ProposedEdit, trial: EditTrial): MeasuredEdit {
  const { seconds, recorded } = trial;
  const { functions, violations } = recorded;
  return { edit, functions, violations, seconds, gain: gainOf(seconds), problem: findProblem(edit, trial) ?? null };
}

export function gains({ problem }: MeasuredEdit): boolean {
  return problem === null;
}

function gainOf(seconds: EditTrial["seconds"]): number | null {
  return seconds.length === 0 ? null : median(seconds.map(({ plain, edited }) => plain / edited));
}

function findProblem({ handler, calls }: ProposedEdit, { recorded, seconds, failure }: EditTrial): string | undefined {
  const [violation] = recorded.violations;
  if (violation !== undefined) return `the command's calls refute it. ${violation.subject}: ${violation.problem}`;
  if (failure !== undefined)
    return `the command ${failure}. It may expect the handler to have run when its call returns. --verbose shows its output`;
  if (!Object.hasOwn(recorded.calls, handler))
    return "the command has never called the edited handler. It must load your sources, and a test runner or a bundler needs Riven's plugin";
  const own = recorded.functions.filter(({ name }) => calls.some(({ pure }) => pure === name));
  if (own.every(({ hits }) => hits === 0)) return `no prediction has hit. ${own.map(printStatistics).join(". ")}`;
  if ((gainOf(seconds) ?? 0) >= LEAST_GAIN) return undefined;
  return (
    `it gains too little. ${describeTimes(seconds)} ${own.map(printStatistics).join(". ")}. ` +
    "Workers only help while several calls wait, and a short command is mostly start-up"
  );
}

export function reportPlan(plan: CommandPlan, { io, colours }: Context): Outcome {
  const { line, busySeconds, busiest, refused, tried, isWritten } = plan;
  const relative = <Call extends BusyCall>(call: Call): Call => ({
    ...call,
    span: { ...call.span, file: displayPath(call.span.file, io.cwd) },
  });
  const describe = (call: BusyCall): string =>
    `${call.name} at ${relative(call).span.file}:${String(call.span.line)} takes ${printShare(call.share)}`;
  const describeEdit = ({ calls, handler }: ProposedEdit): string =>
    `${calls.map(describe).join(", and ")}, below the handler ${handler}`;
  const diffOf = ({ files }: ProposedEdit): string =>
    files.map((file) => unifiedDiff(displayPath(file.path, io.cwd), file)).join("");
  const toJson = ({ edit, ...measured }: MeasuredEdit): object => ({
    ...{ handler: edit.handler, calls: edit.calls.map(relative), diff: diffOf(edit), warnings: edit.warnings },
    ...measured,
  });
  const best = tried.find(gains);
  const written = isWritten ? (best?.edit.files.map(({ path }) => displayPath(path, io.cwd)) ?? []) : [];
  const result = {
    busySeconds,
    edit: best === undefined ? null : toJson(best),
    rejected: tried.filter((each) => each !== best).map(toJson),
    refused: refused.map(relative),
    written,
  };
  const opening = `${line} was busy for ${busySeconds.toFixed(1)} s, without loading modules.`;
  if (best === undefined) {
    const reasons = [
      ...tried.map(({ edit, problem }) => `${describeEdit(edit)}. Its edit passes the checks, but ${problem ?? ""}.`),
      ...refused
        .slice(0, MOST_REFUSALS)
        .map((call) => `${describe(call)}, but ${call.reason}${call.code === undefined ? "" : ` (${call.code})`}.`),
    ];
    const small = `No call in the project takes ${printShare(LEAST_SHARE)} of that.${busiest ? ` The busiest, ${describe(busiest)}.` : ""}`;
    const items = reasons.length > 0 ? reasons.map((reason) => wrap(reason, "- ", "  ")) : [wrap(small)];
    return {
      text: [wrap(opening), items.join("\n"), colours.bold("Riven has found no edit that gains.")].join("\n\n"),
      result,
    };
  }
  const { edit, functions, seconds, gain } = best;
  const text = [
    wrap(`${opening} ${describeEdit(edit)}.`),
    diffOf(edit).replace(/\n$/, ""),
    ...(edit.becomesAsync ? [wrap(ASYNCHRONOUS)] : []),
    ...edit.warnings.map((warning) => wrap(`warning: ${warning}`)),
    functions.map(printStatistics).join("\n"),
    `${colours.bold(`Gain: ${(gain ?? 0).toFixed(2)} on ${count(availableCores(), "core")}.`)}\n${wrap(describeTimes(seconds))}`,
    wrap(`${isWritten ? `Wrote ${written.join(", ")}.` : "--write applies the edit."} ${ACTIVATING}`),
  ];
  return { text: text.join("\n\n"), result };
}

const ASYNCHRONOUS = "The handler becomes async, so the package that calls it must accept a promise.";
const ACTIVATING = "It takes effect under Riven's plugin, as with node --import tsx --import riven/register.";

function describeTimes(seconds: EditTrial["seconds"]): string {
  const [plain, edited] = [median(seconds.map((pair) => pair.plain)), median(seconds.map((pair) => pair.edited))];
  const ratios = seconds.map((pair) => pair.plain / pair.edited);
  return (
    `The whole command, with its start-up, took ${plain.toFixed(2)} s by the wall clock, and ${edited.toFixed(2)} s with the edit. ` +
    `Those are the medians of ${count(seconds.length, "pair")} of runs, ` +
    `whose gains range from ${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}.`
  );
}

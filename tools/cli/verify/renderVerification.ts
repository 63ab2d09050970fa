/** Renders the result of `riven verify` for the terminal. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import { total } from "../../collections.ts";
import type { Totals, VerifiedStage } from "../../verify/campaign/campaign.ts";
import { isRecorded } from "../../verify/campaign/workloadNames.ts";
import { completesNothing, howToComplete } from "../../verify/completion.ts";
import { comparedRuns, printHeadline } from "../../verify/verdict.ts";
import type { UnstableRoute } from "../../verify/worker/routingStability.ts";
import type { Coverage, Headline, Problem, Violation } from "../../verify/index.ts";
import { describeFailing, gradeOf, HOW_TO_EXERCISE, renderGaps } from "./renderReach.ts";

interface Summary extends Totals {
  /** The coverage of the first stage that has exercised the rewrite. */
  readonly coverage: Coverage;
  readonly further: readonly VerifiedStage[];
}

/** A rewrite that never settles under some schedules shows only as unfinished runs, so the main workload must have none. */
export function isInconclusive(summary: Summary): boolean {
  return summary.coverage.unfinishedRuns > 0 || summary.runs === 0 || completesNothing(summary.reach);
}

/** Renders a verification that has found no counterexample. */
export function renderVerification(summary: Summary, system: string, colours: Colours): string {
  const { coverage, further, unfinishedRuns } = summary;
  if (coverage.unfinishedRuns > 0 || summary.runs === 0) {
    const [reason, help] =
      unfinishedRuns > 0
        ? [`${runs(unfinishedRuns)} did not reach quiescence within the step limit`, HOW_TO_FINISH]
        : ["no run completed an operation on a rewritten path", HOW_TO_EXERCISE];
    const headline = `${colours.red("not verified")} ${colours.bold(system)}: ${reason}.`;
    return [wrap(headline), wrap(help), renderGaps(summary).join("\n")].join("\n\n");
  }
  const result =
    coverage.instances === 0
      ? "no role is rewritten, and no check failed"
      : "the rewritten system refined the original";
  const matched = `${result} in ${runs(comparedRuns(coverage))}.`;
  const failing = describeFailing(summary);
  const recorded = total(
    further.filter(({ name }) => isRecorded(name)),
    (stage) => comparedRuns(stage.coverage),
  );
  return [
    failing === undefined
      ? `${colours.green(gradeOf(summary))} ${colours.bold(system)}: ${matched}`
      : wrap(`${colours.red("not verified")} ${colours.bold(system)}: ${failing}. Apart from that, ${matched}`),
    ...renderCoverage({
      ...coverage,
      writingRuns: total([summary, ...further], (stage) => stage.coverage.writingRuns),
    }),
    ...further.filter(({ name }) => !isRecorded(name)).map(renderFurther),
    ...(recorded === 0 ? [] : [`  ${runs(recorded)} of the recorded workloads also matched the original`]),
    ...renderGaps(summary),
    ...(failing === undefined ? [] : [wrap(`help: ${howToComplete(summary.workloads)}`)]),
  ].join("\n");
}

const HOW_TO_FINISH = "help: check that the nodes do not exchange messages forever, or use fewer --operations.";

function renderFurther({ name, coverage, options }: VerifiedStage): string {
  const compared = comparedRuns(coverage);
  if (compared === 0)
    return `  no run of the ${name} workload exercised the rewrite${coverage.unfinishedRuns > 0 ? " to its end" : ""}`;
  return `  ${runs(compared)} of the ${name} workload also matched the original${options.faults === true ? " under faults" : ""}`;
}

export function renderUnstableRoute({ handler, summary }: UnstableRoute, colours: Colours): string {
  return [
    `${colours.red("violated")} ${colours.bold("unstable routing")} of ${handler}\n${wrap(summary)}`,
    "help: compute the key from the message and from literals only. See `riven explain RVN433`.",
  ].join("\n\n");
}

function renderCoverage(coverage: Coverage): readonly string[] {
  const { activations, conflictingActivations, issuedOperations, completedOperations, forwards } = coverage;
  return [
    `${completedOperations} of ${count(issuedOperations, "operation")} completed`,
    ...(completedOperations < issuedOperations
      ? ["the others were not awaited, met an injected fault, or get no reply from the original either"]
      : []),
    `${count(activations, "activation")}, ${conflictingActivations} of them conflicting`,
    `${count(forwards, "forward")} between components`,
    ...renderChannels(coverage),
    ...renderPredictions(coverage),
    ...renderCoordination(coverage),
    `${coverage.instancesTouched} of ${count(coverage.instances, "instance")} of rewritten roles exercised`,
    count(coverage.distinctTraces, "distinct trace"),
    ...(coverage.writingRuns === 0
      ? ["no run changed any state; if a role has state, write a client in run.ts that does"]
      : []),
    ...renderFaults(coverage),
    ...(coverage.idleRuns === 0 ? [] : [`${count(coverage.idleRuns, "idle run")} not counted`]),
  ].map((line) => `  ${line}`);
}

function renderChannels({ channels, witnessRuns }: Coverage): readonly string[] {
  const kinds = (["ordered", "acknowledged"] as const).filter((kind) => channels[kind] > 0);
  if (kinds.length === 0) return [];
  const { held, parked, stalled } = channels;
  return [
    `channels: ${kinds.map((kind) => `${channels[kind]} ${kind}`).join(", ")}; ${stalled} stalled at a barrier`,
    ...(held + parked === 0
      ? []
      : [`${count(held, "message")} held until a forward was acknowledged, ${parked} parked`]),
    ...(witnessRuns === 0 ? [] : [`${runs(witnessRuns)} needed a witness that reorders commutative activations`]),
  ];
}

function renderPredictions({ channels: { predicted, unpredicted } }: Coverage): readonly string[] {
  const calls = predicted + unpredicted;
  return calls === 0 ? [] : [`${predicted} of ${count(calls, "pure call")} computed ahead`];
}

function renderCoordination({ coordination }: Coverage): readonly string[] {
  const { begun, decided, overlapping, repeated, stopped, merged } = coordination;
  if (begun === 0) return [];
  return [
    `${decided} of ${count(begun, "coordination round")} decided, ${overlapping} overlapping` +
      (repeated === 0 ? "" : `, ${repeated} retransmitted after a crash`),
    `${count(stopped, "message")} waited at a frozen partition, ${merged} merged from partition outputs`,
  ];
}

function renderFaults(coverage: Coverage): readonly string[] {
  const { crashes, restarts, replacements, losses, tornWrites, slowSyncs, networkPartitions, omissions } = coverage;
  if (crashes + losses + slowSyncs + networkPartitions === 0) return [];
  return [
    `${count(crashes, "process crash", "process crashes")}, ${count(losses, "lost message")}, ` +
      `${count(restarts, "node restart")}, ${count(replacements, "single-process restart")}`,
    `${count(tornWrites, "torn write")}, ${count(slowSyncs, "slow sync")}, ` +
      `${count(networkPartitions, "network partition")}, ${count(omissions, "omission fault")}`,
  ];
}

/** A problem, and what the clients saw of it. */
export type Explained<T extends Problem> = T & { readonly headline: Headline };

/** @param command The command that reproduces the violation, without its `--seed`. */
export function renderViolation(
  violation: Explained<Violation>,
  details: string,
  command: string,
  colours: Colours,
): string {
  const { seed } = violation;
  return [
    renderProblem(violation, `in the run of seed ${seed}`, colours),
    ...(details === "" ? [] : [details]),
    colours.dim(`To reproduce: ${command} --seed ${seed}`),
  ].join("\n\n");
}

/** @param where Identifies the run, for example "in the run of seed 7". */
export function renderProblem(problem: Explained<Problem>, where: string, colours: Colours): string {
  const { headline, kind, summary, explanation, trace } = problem;
  return [
    `${colours.red(LABEL)}${colours.bold(wrap(printHeadline(headline), " ".repeat(LABEL.length), "  ").slice(LABEL.length))}`,
    wrap(`${kind} ${where}: ${summary}`),
    ...(explanation === undefined ? [] : ["", wrap(explanation, "  "), ""]),
    ...trace.map((line, i) => wrap(`${i + 1}. ${line}`, "  ", "     ")),
  ].join("\n");
}

const LABEL = "counterexample: ";

function runs(n: number): string {
  return count(n, "run");
}

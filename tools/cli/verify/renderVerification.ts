/** Renders the result of `riven verify` for the terminal. */
import { count, wrap, type Colours } from "../../../plugin/diagnostics/index.ts";
import type { UnstableRoute } from "../../verify/worker/routingStability.ts";
import type { Coverage, Problem, Verification, Violation, WorkloadName } from "../../verify/index.ts";
import { ENDED_EARLY, isPartial, renderReach } from "./renderReach.ts";

interface Summary extends Omit<Verification, "seeds"> {
  /** The workloads after the first. `reach`, `caveats` and `endedEarly` include them, and `coverage` does not. */
  readonly further: readonly {
    readonly name: WorkloadName;
    readonly coverage: Coverage;
    readonly faults?: boolean | undefined;
  }[];
}

/**
 * @param command The command that reproduces a violation, without its `--seed`.
 * @param details The diagram and code of the first violation, if available.
 */
export function renderVerification(
  { verdict, violations, coverage, reach, caveats, endedEarly, further }: Summary,
  system: string,
  command: string,
  colours: Colours,
  details = "",
): string {
  const unfinishedRuns = further.reduce((sum, workload) => sum + workload.coverage.unfinishedRuns, 0);
  switch (verdict) {
    case "refines":
      return [
        `${colours.green(isPartial({ reach, caveats, unfinishedRuns, endedEarly }) ? "partly verified" : "verified")} ${colours.bold(system)}: ${coverage.instances === 0 ? "no role is rewritten, and no check failed" : "the rewritten system refined the original"} in ${runs(coverage.runs - coverage.idleRuns)}.`,
        ...renderCoverage(coverage),
        ...further.map(renderFurther),
        ...(endedEarly ? [ENDED_EARLY] : []),
        ...renderReach(reach, caveats),
      ].join("\n");
    case "counterexample":
      return violations
        .map((violation, i) => renderViolation(violation, i === 0 ? details : "", command, colours))
        .join("\n\n");
    case "bound reached":
      return [
        wrap(
          `${colours.red("not verified")} ${colours.bold(system)}: ${runs(coverage.unfinishedRuns)} of ${coverage.runs} did not reach quiescence ` +
            "within the step limit and could not be checked. The other runs had no violation.",
        ),
        "help: check that the nodes do not exchange messages forever, or use fewer --operations.",
      ].join("\n\n");
    case "nothing exercised":
      return [
        wrap(
          `${colours.red("not verified")} ${colours.bold(system)}: no run completed an operation on a rewritten path.`,
        ),
        wrap(
          "help: make the clients of run.ts issue operations that complete and reach several instances of a node. Try more --operations or more keys.",
        ),
        renderReach(reach, caveats).join("\n"),
      ].join("\n\n");
  }
}

function renderFurther({ name, coverage, faults }: Summary["further"][number]): string {
  const { unfinishedRuns, idleRuns } = coverage;
  const unfinished = unfinishedRuns === 0 ? "" : `; ${runs(unfinishedRuns)} did not become quiescent`;
  if (coverage.runs === idleRuns) return `  no run of the ${name} workload exercised the rewrite`;
  return `  ${runs(coverage.runs - idleRuns - unfinishedRuns)} of the ${name} workload also matched the original${faults === true ? " under faults" : ""}${unfinished}`;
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
  const kinds = (["repeatable", "ordered", "acknowledged"] as const).filter((kind) => channels[kind] > 0);
  if (kinds.length === 0) return [];
  const { held, parked, stalled, repeated } = channels;
  return [
    `channels: ${kinds.map((kind) => `${channels[kind]} ${kind}`).join(", ")}; ` +
      `${stalled} stalled on a sequence gap, ${repeated} redelivered`,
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

function renderViolation(violation: Violation, details: string, command: string, colours: Colours): string {
  const { seed } = violation;
  return [
    renderProblem(violation, `in the run of seed ${seed}`, colours),
    ...(details === "" ? [] : [details]),
    colours.dim(`To reproduce: ${command} --seed ${seed}`),
  ].join("\n\n");
}

/** @param where Identifies the run, for example "in the run of seed 7". */
export function renderProblem({ kind, summary, trace }: Problem, where: string, colours: Colours): string {
  return [
    `${colours.red("violated")} ${colours.bold(kind)} ${where}\n${wrap(summary)}`,
    ...(trace.length === 0 ? [] : [trace.map((line, i) => wrap(`${i + 1}. ${line}`, "  ", "     ")).join("\n")]),
  ].join("\n\n");
}

function runs(n: number): string {
  return count(n, "run");
}

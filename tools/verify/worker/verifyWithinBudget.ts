/** The verification that every build performs: all workloads, with and without faults, for a fixed number of steps. */
import {
  type ExternalEvent,
  printPayload,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { withHostTraps } from "../../simulator/index.ts";
import { explainCounterexample, shrinkViolation, type Counterexample } from "../counterexample/counterexample.ts";
import { mergeReach } from "../reach.ts";
import type { Violation } from "../verdict.ts";
import { verifySystem } from "../campaign/verifySystem.ts";
import type { VerifyOptions } from "../campaign/verifyOptions.ts";
import { findStartFailure, skipsInvariants, type Workload } from "../campaign/workloads.ts";
import type { FoundCounterexample, VerificationJob, VerificationReport } from "./job.ts";

/** The budget is shared in these proportions. Faults make runs long, and few wrong rewrites need them. */
const SHARES = {
  declared: { healthy: 2, faulty: 1 },
  generated: { healthy: 4, faulty: 1 },
  boundary: { healthy: 3, faulty: 0 },
  long: { healthy: 2, faulty: 0 },
} as const;
/** A smaller budget has no room for a long run. */
const LONG_BUDGET = 5000;

/** A run that is not quiescent after this many steps is cut off, so that it cannot use up the budget alone. */
const MAX_STEPS = 6000;
/** Only handlers that are slow by design, such as those that hash passwords, reach this limit before the budget. */
const MILLISECONDS = 90_000;

/** Receives a counterexample together with the systems on which it can be replayed. */
export type OnShrunk = (run: Counterexample & { system: SystemDefinition; rewritten: RewrittenSystem }) => void;

export function verifyWithinBudget(
  workloads: readonly Workload[],
  rewritten: RewrittenSystem,
  { budget, shrink: shrinkRuns, fatal = [] }: Pick<VerificationJob, "budget" | "shrink" | "fatal">,
  onShrunk?: OnShrunk,
): Omit<VerificationReport, "inputs"> {
  let report: Omit<VerificationReport, "inputs"> = {
    workloads: [],
    runs: 0,
    steps: 0,
    unfinishedRuns: 0,
    caveats: [],
    skipped: [],
    ...(skipsInvariants(workloads) && { skipsInvariants: true }),
  };
  const affordable = workloads.filter(({ name }) => name !== "long" || budget >= LONG_BUDGET);
  const total = affordable.reduce((sum, { name }) => sum + SHARES[name].healthy + SHARES[name].faulty, 0);
  for (const workload of affordable) {
    const { name, system } = workload;
    const inOriginal = findStartFailure(system, undefined);
    if (inOriginal !== undefined) {
      report = { ...report, skipped: [...report.skipped, `The ${name} workload could not be started: ${inOriginal}`] };
      continue;
    }
    const brokenOutput = findStartFailure(system, rewritten);
    if (brokenOutput !== undefined) return { ...report, brokenOutput };
    report = { ...report, workloads: [...report.workloads, name] };
    for (const faults of [false, true]) {
      // The author's invariants may presuppose a run without faults, so run.ts decides for its own clients.
      if (faults && name === "declared" && system.simulation?.faults !== true) continue;
      const share = SHARES[name][faults ? "faulty" : "healthy"] / total;
      const options = {
        system,
        rewritten,
        faults,
        maxSteps: MAX_STEPS,
        seeds: Infinity,
        budget: budget * share,
        milliseconds: MILLISECONDS * share,
        ...(fatal.length > 0 && { maxRunaways: 1 }),
      };
      if (share === 0) continue;
      const { violations, caveats, coverage, reach, endedEarly } = verifySystem(options);
      const isNew = (caveat: (typeof caveats)[number]): boolean =>
        !report.caveats.some(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler);
      report = {
        ...report,
        runs: report.runs + coverage.runs - coverage.idleRuns - coverage.unfinishedRuns,
        ...(endedEarly && { endedEarly }),
        steps: report.steps + coverage.steps,
        unfinishedRuns: report.unfinishedRuns + coverage.unfinishedRuns,
        reach: report.reach === undefined ? reach : mergeReach(report.reach, reach),
        caveats: [...report.caveats, ...caveats.filter(isNew).map((caveat) => ({ ...caveat, workload: name }))],
      };
      const [violation] = violations;
      if (violation === undefined) continue;
      const shrunk = shrink(options, violation, shrinkRuns);
      if (shrunk !== undefined) onShrunk?.({ ...shrunk, system, rewritten });
      return { ...report, counterexample: explain(workload, options, violation, shrunk) };
    }
  }
  return report;
}

function explain(
  { name }: Workload,
  options: VerifyOptions,
  violation: Violation,
  counterexample: Counterexample | undefined,
): FoundCounterexample {
  const found = { workload: name, seed: violation.seed, faults: options.faults === true };
  if (counterexample === undefined) {
    const summary = `${violation.summary} The run could not be repeated, so some state outlives the nodes.`;
    return { ...found, problem: { ...violation, summary }, handlers: [], history: [] };
  }
  const explained = explainCounterexample(options, counterexample);
  const involved = [...(explained?.involved.values() ?? [])].map(({ node, handler }) => `${node.role}.${handler}`);
  return {
    ...found,
    problem: explained?.problem ?? counterexample.problem,
    handlers: [...new Set(involved)],
    history: explained?.run?.external.map(({ event }) => describeEvent(event)) ?? [],
    ...(explained?.diagram && { diagram: explained.diagram }),
  };
}

function shrink(options: VerifyOptions, violation: Violation, budget: number): Counterexample | undefined {
  const isRepeatable = verifySystem({ ...options, seeds: 1, firstSeed: violation.seed }).violations.length > 0;
  return isRepeatable
    ? withHostTraps(() => shrinkViolation({ ...options, budget }, violation)).counterexample
    : undefined;
}

function describeEvent({ kind, node, other, message, payload }: ExternalEvent): string {
  const call = `${message}(${payload === undefined ? "" : printPayload(payload)})`;
  return kind === "sent" ? `${node.id} sends ${call} to ${other.id}.` : `${node.id} receives ${call} from ${other.id}.`;
}

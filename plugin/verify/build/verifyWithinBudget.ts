/** The verification that every build performs: all workloads, with and without faults, for a fixed number of steps. */
import { deploy } from "../../../runtime/deployment.ts";
import { printPayload } from "../../../runtime/codec/printPayload.ts";
import { Stage, withHostTraps, withoutHostCalls, withWatchdog } from "../../../runtime/simulator/index.ts";
import type { ExternalEvent, RewrittenSystem, SystemDefinition } from "../../../runtime/system.ts";
import { showAgain, shrinkViolation } from "../counterexample/counterexample.ts";
import { mergeReach } from "../reach.ts";
import type { Violation } from "../verdict.ts";
import { verifySystem, type VerifyOptions } from "../verifySystem.ts";
import type { Workload } from "../workloads.ts";
import type { FoundCounterexample, VerificationJob, VerificationReport } from "./job.ts";

/** The budget is shared in these proportions. Faults make runs long, and few wrong rewrites need them. */
const SHARES = {
  declared: { healthy: 2, faulty: 1 },
  generated: { healthy: 4, faulty: 1 },
  boundary: { healthy: 3, faulty: 0 },
} as const;

/** A run that is not quiescent after this many steps is cut off, so that it cannot use up the budget alone. */
const MAX_STEPS = 6000;

export function verifyWithinBudget(
  workloads: readonly Workload[],
  rewritten: RewrittenSystem,
  { budget, shrink }: Pick<VerificationJob, "budget" | "shrink">,
): Omit<VerificationReport, "inputs"> {
  let report: Omit<VerificationReport, "inputs"> = { workloads: [], runs: 0, steps: 0, unfinishedRuns: 0, caveats: [], skipped: [] };
  const total = workloads.reduce((sum, { name }) => sum + SHARES[name].healthy + SHARES[name].faulty, 0);
  for (const workload of workloads) {
    const { name, system } = workload;
    const inOriginal = findStartFailure(system, undefined);
    if (inOriginal !== undefined) {
      // The boundary workload replaces the author's default arguments, and a constructor may refuse what it gets instead.
      if (name !== "boundary") report = { ...report, skipped: [...report.skipped, `The ${name} clients could not be started: ${inOriginal}`] };
      continue;
    }
    const brokenOutput = findStartFailure(system, rewritten);
    if (brokenOutput !== undefined) return { ...report, brokenOutput };
    report = { ...report, workloads: [...report.workloads, name] };
    for (const faults of [false, true]) {
      // The author's invariants may presuppose a run without faults, so run.ts decides for its own clients.
      if (faults && name === "declared" && system.simulation?.faults !== true) continue;
      const share = SHARES[name][faults ? "faulty" : "healthy"] / total;
      const options = { system, rewritten, faults, maxSteps: MAX_STEPS, seeds: Infinity, budget: budget * share };
      if (share === 0) continue;
      const { violations, caveats, coverage, reach } = verifySystem(options);
      const isNew = (caveat: (typeof caveats)[number]): boolean =>
        !report.caveats.some(({ kind, handler }) => kind === caveat.kind && handler === caveat.handler);
      report = {
        ...report,
        runs: report.runs + coverage.runs - coverage.idleRuns - coverage.unfinishedRuns,
        steps: report.steps + coverage.steps,
        unfinishedRuns: report.unfinishedRuns + coverage.unfinishedRuns,
        reach: report.reach === undefined ? reach : mergeReach(report.reach, reach),
        caveats: [...report.caveats, ...caveats.filter(isNew).map((caveat) => ({ ...caveat, workload: name }))],
      };
      const [violation] = violations;
      if (violation !== undefined) return { ...report, counterexample: explain(workload, options, violation, shrink) };
    }
  }
  return report;
}

/** Constructs every node of a system, and returns the message of the error that this throws, if any. */
export function findStartFailure(system: SystemDefinition, rewritten: RewrittenSystem | undefined): string | undefined {
  try {
    const deployment = deploy(system, { rewritten, clients: system.simulation?.clients ?? 2 });
    withHostTraps(() => withWatchdog(() => withoutHostCalls(() => new Stage(deployment, deployment.instances))));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

function explain({ name }: Workload, options: VerifyOptions, violation: Violation, budget: number): FoundCounterexample {
  const { counterexample } = withHostTraps(() => shrinkViolation({ ...options, budget }, violation));
  const shown = showAgain(options, counterexample);
  const involved = [...(shown?.involved.values() ?? [])].map(({ node, handler }) => `${node.role}.${handler}`);
  return {
    workload: name,
    seed: violation.seed,
    faults: options.faults === true,
    problem: shown?.problem ?? counterexample.problem,
    handlers: [...new Set(involved)],
    history: shown?.run?.external.map(({ event }) => describeEvent(event)) ?? [],
    ...(shown?.diagram && { diagram: shown.diagram }),
  };
}

function describeEvent({ kind, node, other, message, payload }: ExternalEvent): string {
  const call = `${message}(${payload === undefined ? "" : printPayload(payload)})`;
  return kind === "sent" ? `${node.id} sends ${call} to ${other.id}.` : `${node.id} receives ${call} from ${other.id}.`;
}

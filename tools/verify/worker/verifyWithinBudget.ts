/** The verification that every build performs: all workloads, with and without faults, for a fixed number of steps. */
import {
  type ExternalEvent,
  printPayload,
  type RewrittenSystem,
  type SystemDefinition,
} from "../../../runtime/index.ts";
import { type Stage, totalsOf, MAX_STEPS, verifyStages } from "../campaign/campaign.ts";
import {
  explainCounterexample,
  shrinkIfRepeatable,
  asUnrepeatable,
  type Counterexample,
} from "../counterexample/counterexample.ts";
import type { Violation } from "../verdict.ts";
import { findStartFailure, type Workload } from "../campaign/workloads.ts";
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

/** Only handlers that are slow by design, such as those that hash passwords, reach this limit before the budget. */
const MILLISECONDS = 90_000;

/** Receives a counterexample together with the systems on which it can be replayed. */
export type OnShrunk = (run: Counterexample & { system: SystemDefinition; rewritten: RewrittenSystem }) => void;

export function verifyWithinBudget(
  workloads: readonly Workload[],
  rewritten: RewrittenSystem,
  { budget, shrink, fatal = [] }: Pick<VerificationJob, "budget" | "shrink" | "fatal">,
  onShrunk?: OnShrunk,
): Omit<VerificationReport, "inputs"> {
  const stages: Stage[] = [];
  const skipped: string[] = [];
  const affordable = workloads.filter(({ name }) => name !== "long" || budget >= LONG_BUDGET);
  const total = affordable.reduce((sum, { name }) => sum + SHARES[name].healthy + SHARES[name].faulty, 0);
  for (const { name, system } of affordable) {
    const inOriginal = findStartFailure(system, undefined);
    if (inOriginal !== undefined) {
      skipped.push(`The ${name} workload could not be started: ${inOriginal}`);
      continue;
    }
    const brokenOutput = findStartFailure(system, rewritten);
    if (brokenOutput !== undefined) return { ...totalsOf([], workloads), skipped, brokenOutput };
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
      if (share > 0) stages.push({ name, options });
    }
  }
  const verified = verifyStages(stages);
  const report = { ...totalsOf(verified, workloads), skipped };
  const last = verified.at(-1);
  const violation = last?.violations[0];
  if (last === undefined || violation === undefined) return report;
  const shrunk = shrinkIfRepeatable({ ...last.options, budget: shrink }, violation)?.counterexample;
  if (shrunk !== undefined) onShrunk?.({ ...shrunk, system: last.options.system, rewritten });
  return { ...report, counterexample: explain(last, violation, shrunk) };
}

function explain(
  { name, options }: Stage,
  violation: Violation,
  counterexample: Counterexample | undefined,
): FoundCounterexample {
  const found = { workload: name, seed: violation.seed, faults: options.faults === true };
  if (counterexample === undefined) return { ...found, problem: asUnrepeatable(violation), handlers: [], history: [] };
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

function describeEvent({ kind, node, other, message, payload }: ExternalEvent): string {
  const call = `${message}(${payload === undefined ? "" : printPayload(payload)})`;
  return kind === "sent" ? `${node.id} sends ${call} to ${other.id}.` : `${node.id} receives ${call} from ${other.id}.`;
}

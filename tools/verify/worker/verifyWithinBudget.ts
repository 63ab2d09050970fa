/** The verification that every build performs: all workloads, with and without faults, for a fixed number of steps. */
import { allInvariants, type RewrittenSystem, type SystemDefinition } from "../../../runtime/index.ts";
import { total } from "../../collections.ts";
import { abbreviate } from "../abbreviate.ts";
import {
  exactReplay,
  type Stage,
  totalsOf,
  type VerifiedStage,
  MAX_STEPS,
  verifyStages,
} from "../campaign/campaign.ts";
import {
  explainCounterexample,
  shrinkIfRepeatable,
  asUnrepeatable,
  type Counterexample,
} from "../counterexample/counterexample.ts";
import type { Diagram, Panel } from "../counterexample/diagram/diagram.ts";
import { excerptOf } from "../counterexample/diagram/excerpt.ts";
import { describeKind } from "../counterexample/observation/headline.ts";
import { comparedRuns, type Problem, type Violation } from "../verdict.ts";
import { isRecorded, type WorkloadName } from "../campaign/workloadNames.ts";
import { findStartFailure, type Workload } from "../campaign/workloads.ts";
import type { FoundCounterexample, VerificationJob, VerificationReport } from "./job.ts";

/** The budget is shared in these proportions. Faults make runs long, and few wrong rewrites need them. */
const SHARES = {
  declared: { healthy: 2, faulty: 1 },
  generated: { healthy: 4, faulty: 1 },
  boundary: { healthy: 3, faulty: 0 },
  long: { healthy: 2, faulty: 0 },
} as const;
/** The recorded workloads share a second budget, so a recording takes no run from the others. */
const RECORDED_SHARES = { healthy: 0.8, faulty: 0.2 } as const;
/** A smaller budget has no room for a long run. */
const LONG_BUDGET = 5000;
/** One long run may miss a limit by chance. A large limit therefore gets this many steps for each operation, which make about four runs. */
const STEPS_PER_LONG_OPERATION = 24;

/** Only handlers that are slow by design, such as those that hash passwords, reach this limit before the budget. */
const MILLISECONDS = 90_000;
/** An invariant over large states can make each run take seconds, and the process must end with a verdict. */
const SHRINKING_MILLISECONDS = 45_000;

/** A counterexample that could not be shrunk may have hundreds of events; the last ones are next to the difference. */
const LONGEST_HISTORY = 10;
const LONGEST_EVENT = 92;

/** Receives a counterexample together with the systems on which it can be replayed. */
export type OnShrunk = (run: Counterexample & { system: SystemDefinition; rewritten: RewrittenSystem }) => void;

export function verifyWithinBudget(
  workloads: readonly Workload[],
  rewritten: RewrittenSystem,
  {
    budget,
    shrink,
    fatal = [],
    onlyInvariants,
  }: Pick<VerificationJob, "budget" | "shrink" | "fatal" | "onlyInvariants">,
  onShrunk?: OnShrunk,
): Omit<VerificationReport, "inputs"> {
  const stages: Stage[] = [];
  const skipped: string[] = [];
  const checking = workloads.filter(({ name, system }) => name === "declared" && allInvariants(system).length > 0);
  const affordable = onlyInvariants
    ? checking
    : workloads.filter(({ name }) => name !== "long" || budget >= LONG_BUDGET);
  const shares = total(affordable, ({ name }) => (isRecorded(name) ? 0 : SHARES[name].healthy + SHARES[name].faulty));
  const tests = affordable.filter(({ name }) => isRecorded(name)).length;
  const shareOf = (name: WorkloadName, faults: boolean): number => {
    const kind = faults ? "faulty" : "healthy";
    return isRecorded(name) ? RECORDED_SHARES[kind] / tests : SHARES[name][kind] / shares;
  };
  for (const { name, system } of affordable) {
    const inOriginal = findStartFailure(system, undefined);
    if (inOriginal !== undefined) {
      skipped.push(`The ${name} workload could not be started: ${inOriginal}`);
      continue;
    }
    const brokenOutput = findStartFailure(system, rewritten);
    if (brokenOutput !== undefined) return { ...totalsOf([], workloads), skipped, brokenOutput };
    if (isRecorded(name)) stages.push(exactReplay({ name, system }, rewritten));
    for (const faults of [false, true]) {
      // The author's invariants may presuppose a run without faults, so run.ts decides for its own clients.
      if (faults && name === "declared" && system.simulation?.faults !== true) continue;
      const share = shareOf(name, faults);
      const forLimits = name === "long" ? STEPS_PER_LONG_OPERATION * (system.simulation?.operations ?? 0) : 0;
      const options = {
        system,
        rewritten,
        faults,
        maxSteps: MAX_STEPS,
        seeds: Infinity,
        budget: Math.max(budget * share, Math.min(forLimits, budget)),
        milliseconds: MILLISECONDS * share,
        ...((fatal.length > 0 || isRecorded(name)) && { maxRunaways: 1 }),
      };
      if (share > 0) stages.push({ name, options });
    }
  }
  const verified = verifyStages(stages);
  const report = {
    ...totalsOf(verified, workloads),
    skipped,
    ...(checking.length > 0 && { invariants: countChecks(verified) }),
  };
  const last = verified.at(-1);
  const violation = last?.violations[0];
  if (last === undefined || violation === undefined) return report;
  const shrunk = shrinkIfRepeatable(
    { ...last.options, budget: shrink, timeLimit: SHRINKING_MILLISECONDS },
    violation,
  )?.counterexample;
  if (shrunk !== undefined) onShrunk?.({ ...shrunk, system: last.options.system, rewritten });
  return { ...report, counterexample: explain(last, violation, shrunk) };
}

function countChecks(stages: readonly VerifiedStage[]): NonNullable<VerificationReport["invariants"]> {
  const declared = stages.filter(({ name }) => name === "declared");
  const faulty = declared.filter(({ options }) => options.faults === true);
  const runsOf = ({ coverage }: VerifiedStage): number => comparedRuns(coverage);
  return { runs: total(declared, runsOf), runsWithFaults: total(faulty, runsOf) };
}

function explain(
  { name, options }: Stage,
  violation: Violation,
  counterexample: Counterexample | undefined,
): FoundCounterexample {
  const found = { workload: name, seed: violation.seed, faults: options.faults === true, clients: options.clients };
  const explained = counterexample && explainCounterexample(options, counterexample);
  if (explained === undefined)
    return {
      ...found,
      headline: { seen: describeKind(violation) },
      problem: asUnrepeatable(violation),
      handlers: [],
      history: [],
    };
  const { headline, problem, involved, diagram } = explained;
  const handlers = [...involved.values()].map(({ node, handler }) => `${node.role}.${handler}`);
  const history = diagram === undefined ? [] : describeHistory(diagram, problem);
  return { ...found, headline, problem, handlers: [...new Set(handlers)], history, ...(diagram && { diagram }) };
}

/** Lists the clients' events that belong to the relevant activations, and counts the others. */
function describeHistory(diagram: Diagram, { kind }: Problem): readonly string[] {
  const eventsOf = ({ rows, lifelines }: Panel): readonly string[] =>
    rows.flatMap(({ at, lost, text }) => {
      const client = lifelines[at];
      return client?.external === true && !lost ? [abbreviate(`${client.node} ${text}`, LONGEST_EVENT)] : [];
    });
  const all = eventsOf(diagram.rewritten);
  const relevant = eventsOf(excerptOf(diagram).diagram.rewritten);
  // An invariant may depend on any event.
  const shown = (kind === "invariant" || relevant.length === 0 ? all : relevant).slice(-LONGEST_HISTORY);
  const omitted = all.length - shown.length;
  return omitted === 0 ? shown : [...shown, `(${String(omitted)} more omitted)`];
}

/** Whether one run of the rewritten system could have been a run of the original. */
import {
  type DeployedRole,
  type Deployment,
  type Invariant,
  type SnapshotInvariant,
  triggersOf,
} from "../../../runtime/index.ts";
import type { SimulatedRun } from "../../simulator/index.ts";
import type { ActivationGraph } from "./order/activationGraph.ts";
import { blameProtocol, findViolatedInvariant } from "./historyInvariants.ts";
import { findDuplicateDelivery } from "./duplicateDelivery.ts";
import { describeActivation, describeInstance, describeMessage } from "../describe.ts";
import type { DistinctStates } from "./distinctStates.ts";
import { explainShortestCycle } from "./explainCycle.ts";
import { findWitness } from "./findWitness.ts";
import { actionsInOrder, impliedOrder } from "./order/impliedOrder.ts";
import type { VerifierObserver } from "./verifierObserver.ts";
import { findViolatedAssumption } from "./assumptions.ts";
import { replayStrictly, type StrictReplay } from "./replayStrictly.ts";
import type { Problem } from "../verdict.ts";
import { findLeakedLostWrite, visibleRun } from "./visibleRun.ts";

export interface RunVerdict {
  readonly problem: Problem | undefined;
  /** Whether the run was accepted only because some other run of the original has the same history. */
  readonly neededWitness: boolean;
  /** How many activations conflicted with another one. */
  readonly conflictingActivations: number;
}

/**
 * Judges a run by itself: neither the compiler nor its reasons are asked.
 *
 * @param states where to count the states of the run of the original that it is
 */
export function verifyRun(
  run: SimulatedRun,
  original: Deployment,
  invariants: readonly (Invariant | SnapshotInvariant)[],
  observer?: VerifierObserver,
  states?: DistinctStates,
): RunVerdict {
  const broken = findViolatedInvariant(
    invariants.filter((one) => "holds" in one),
    run.external.map(({ event }) => event),
  );
  const verdict = checkRefinement(run, original, invariants, observer, states);
  const { problem } = verdict;
  if (problem === undefined) return { ...verdict, problem: blameProtocol(broken) };
  if (problem.kind === "invariant" || broken === undefined) return verdict;
  return { ...verdict, problem: { ...problem, trace: [...problem.trace, `What the clients saw: ${broken.summary}`] } };
}

function checkRefinement(
  run: SimulatedRun,
  original: Deployment,
  invariants: readonly (Invariant | SnapshotInvariant)[],
  observer: VerifierObserver | undefined,
  states: DistinctStates | undefined,
): RunVerdict {
  const ofNodes = invariants.filter((one) => "always" in one);
  const early =
    problemOutside(run) ?? findDuplicateDelivery(run) ?? findViolatedAssumption(run) ?? explainLeakedLostWrite(run);
  if (early !== undefined) return { problem: early, conflictingActivations: 0, neededWitness: false };
  const visible = visibleRun(run);
  const { graph, conflictingActivations } = impliedOrder(visible);
  const strict = verifyStrictly(visible, graph, original, ofNodes, observer, states);
  if (strict.problem === undefined) {
    const ofHistory = invariants.filter((one) => "holds" in one);
    const problem = blameProtocol(findViolatedInvariant(ofHistory, strict.events) ?? strict.broken);
    return { problem, conflictingActivations, neededWitness: false };
  }
  const search = findWitness(visible, original, ofNodes, observer);
  if (search.kind === "found")
    return { problem: blameProtocol(search.broken), conflictingActivations, neededWitness: true };
  const problem = search.kind === "none" ? preferred(strict.problem, search) : strict.problem;
  return { problem, conflictingActivations, neededWitness: false };
}

function verifyStrictly(
  run: SimulatedRun,
  graph: ActivationGraph,
  original: Deployment,
  invariants: readonly SnapshotInvariant[],
  observer: VerifierObserver | undefined,
  states: DistinctStates | undefined,
): StrictReplay {
  const problem = explainShortestCycle(run, graph, observer);
  if (problem !== undefined) return { problem, events: [], broken: undefined };
  return replayStrictly(run, original, actionsInOrder(run, graph, "first fragment"), invariants, observer, states);
}

/**
 * The strict judgement names two things that happened, which explains more than the failure of a search; but what is
 * wrong in every order has nothing to do with the strict one.
 */
function preferred(
  strict: Problem,
  { inAnyOrder, why }: { readonly inAnyOrder?: Problem; readonly why: string },
): Problem {
  return inAnyOrder ?? { ...strict, trace: [...strict.trace, `Nor does it help to reorder what may commute: ${why}`] };
}

function explainLeakedLostWrite(run: SimulatedRun): Problem | undefined {
  const found = findLeakedLostWrite(run);
  if (found === undefined) return undefined;
  const what = describeActivation(run, found.activation, found.fragment.instance);
  const { sent } = found.fragment;
  return {
    kind: "durability",
    summary: `${what}; a crash lost what it had written down, or read of that, and ${sent.length === 0 ? "a forward" : "a message"} of it had already left.`,
    trace: [
      what,
      ...sent.map((message) => `sent ${describeMessage(message)} to ${message.to.id}`),
      "lost with a crash",
    ],
  };
}

function problemOutside(run: SimulatedRun): Problem | undefined {
  const { problems, deployment, stopped } = run;
  const [first] = problems;
  if (first !== undefined) return { kind: "crash", summary: first, trace: problems };
  const [still] = stopped;
  if (still !== undefined) {
    const summary = `${describeInstance(run, still)} waits for its coordinator to this day, and handles nothing else.`;
    return {
      kind: "lost wake-up",
      summary,
      trace: stopped.map((instance) => `${describeInstance(run, instance)} waits`),
    };
  }
  const forgotten = [...deployment.roles.values()].flatMap(forgottenTimers)[0];
  if (forgotten === undefined) return undefined;
  return { kind: "lost wake-up", summary: `${forgotten} runs in no component of the rewritten system.`, trace: [] };
}

/** Timers and start handlers of a role that the routing table gives to nobody. The replay would not miss them. */
function forgottenTimers({ name, roleClass, timers }: DeployedRole): string[] {
  return [...triggersOf(roleClass)]
    .filter(([handler, { kind }]) => kind !== "message" && !timers.has(handler))
    .map(([handler]) => `${name}.${handler}`);
}

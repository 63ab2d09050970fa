/** Checks that the original could have produced one run of the rewritten system. */
import {
  type DeployedRole,
  type Deployment,
  type Invariant,
  type OwnershipError,
  type SnapshotInvariant,
  triggersOf,
} from "../../../runtime/index.ts";
import type { SimulatedRun } from "../../simulator/index.ts";
import { blameProtocol, findViolatedInvariant } from "./historyInvariants.ts";
import { findDuplicateDelivery } from "./duplicateDelivery.ts";
import { describeActivation, describeInstance, describeMessage } from "../describe.ts";
import { findReordering } from "./findReordering.ts";
import { findWitness } from "./findWitness.ts";
import { impliedOrder } from "./order/impliedOrder.ts";
import { findViolatedAssumption } from "./assumptions.ts";
import { findSharedActivation, withShards } from "../partialCrashes.ts";
import { replayStrictly } from "./replayStrictly.ts";
import type { Problem } from "../verdict.ts";
import { findLeakedLostWrite, visibleRun } from "./visibleRun.ts";
import type { Evidence } from "./evidence.ts";

export interface RunVerdict {
  readonly problem: Problem | undefined;
  /** True if the strict replay failed, but a different order gave a witness. */
  readonly neededWitness: boolean;
  /** The number of activations that have a conflict edge. */
  readonly conflictingActivations: number;
}

/**
 * Verifies one run that is quiescent, using nothing from the static analysis, or that the ownership check has ended.
 *
 * @param attempts Receives every cycle and replay. The one that decides the verdict is known only at the end.
 */
export function verifyRun(
  run: SimulatedRun,
  original: Deployment,
  invariants: readonly (Invariant | SnapshotInvariant)[],
  attempts: Evidence[],
): RunVerdict {
  if (run.violation !== undefined) {
    // A broken `@Determines` would explain the violation.
    const problem = findViolatedAssumption(run) ?? explainViolation(run, run.violation);
    return { problem, conflictingActivations: 0, neededWitness: false };
  }
  const violated = findViolatedInvariant(
    invariants.filter((one) => "holds" in one),
    run.external.map(({ event }) => event),
  );
  const verdict = checkRefinement(run, withShards(original, run), invariants, attempts);
  const { problem } = verdict;
  if (problem === undefined) return { ...verdict, problem: blameProtocol(violated) };
  if (problem.kind === "invariant" || violated === undefined) return verdict;
  return {
    ...verdict,
    problem: {
      ...problem,
      trace: [...problem.trace, `The client history also violates an invariant: ${violated.summary}`],
    },
  };
}

function checkRefinement(
  run: SimulatedRun,
  original: Deployment,
  invariants: readonly (Invariant | SnapshotInvariant)[],
  attempts: Evidence[],
): RunVerdict {
  // No single object holds the state of a node that has crashed for only some keys.
  const snapshotInvariants = run.shards.size > 0 ? [] : invariants.filter((one) => "always" in one);
  const early =
    findRuntimeProblem(run) ??
    findDuplicateDelivery(run) ??
    findViolatedAssumption(run) ??
    explainLeakedLostWrite(run) ??
    findSharedActivation(run);
  if (early !== undefined) return { problem: early, conflictingActivations: 0, neededWitness: false };
  const visible = visibleRun(run);
  const { graph, conflictingActivations } = impliedOrder(visible);
  const strict = replayStrictly(visible, graph, original, snapshotInvariants, attempts);
  if (strict.problem === undefined) {
    const historyInvariants = invariants.filter((one) => "holds" in one);
    const problem =
      findReordering(visible, graph, original, attempts) ??
      blameProtocol(findViolatedInvariant(historyInvariants, strict.events) ?? strict.violated);
    return { problem, conflictingActivations, neededWitness: false };
  }
  const search = findWitness(visible, original, snapshotInvariants, attempts);
  if (search.kind === "found")
    return { problem: blameProtocol(search.violated), conflictingActivations, neededWitness: true };
  const problem = search.kind === "none" ? chooseProblem(strict.problem, search) : strict.problem;
  return { problem, conflictingActivations, neededWitness: false };
}

/**
 * Chooses the violation to report. The strict replay names a concrete difference, which explains more than a failed
 * search. A violation that occurs in every order takes precedence, because the strict difference may then be harmless.
 */
function chooseProblem(
  strict: Problem,
  { inAnyOrder, why }: { readonly inAnyOrder?: Problem; readonly why: string },
): Problem {
  return (
    inAnyOrder ?? {
      ...strict,
      trace: [...strict.trace, `the original differs in other orders of commutative activations too: ${why}`],
    }
  );
}

function explainViolation(run: SimulatedRun, violation: OwnershipError): Problem {
  const { instance } = violation.access;
  const activation = run.activations.find(({ fragments }) =>
    fragments.some(({ failure }) => failure?.error === violation),
  );
  return {
    kind: "ownership",
    handler: `${instance.role}.${activation?.handler ?? violation.access.handler}`,
    summary: violation.summary,
    trace: activation === undefined ? [] : [describeActivation(run, activation, instance)],
  };
}

function explainLeakedLostWrite(run: SimulatedRun): Problem | undefined {
  const found = findLeakedLostWrite(run);
  if (found === undefined) return undefined;
  const description = describeActivation(run, found.activation, found.fragment.instance);
  const { sent } = found.fragment;
  return {
    kind: "durability",
    summary: `${description}; a crash lost a log record that it wrote or depended on, but ${sent.length === 0 ? "a forward" : "a message"} had already been sent.`,
    trace: [
      description,
      ...sent.map((message) => `sent ${describeMessage(message)} to ${message.to.id}`),
      "lost in a crash",
    ],
  };
}

function findRuntimeProblem(run: SimulatedRun): Problem | undefined {
  const { problems, deployment, stopped } = run;
  const [first] = problems;
  if (first !== undefined) return { kind: "crash", summary: first, trace: problems };
  const [frozen] = stopped;
  if (frozen !== undefined) {
    const summary = `${describeInstance(run, frozen)} is still waiting for its coordinator at quiescence, and handles no messages.`;
    return {
      kind: "lost wake-up",
      summary,
      trace: stopped.map((instance) => `${describeInstance(run, instance)} waits`),
    };
  }
  const unassigned = [...deployment.roles.values()].flatMap(unassignedTimers)[0];
  if (unassigned === undefined) return undefined;
  return { kind: "lost wake-up", summary: `${unassigned} runs in no component of the rewritten system.`, trace: [] };
}

/**
 * Lists the timers and start handlers that the routing table assigns to no component. The replay cannot notice their
 * absence.
 */
function unassignedTimers({ name, roleClass, timers }: DeployedRole): string[] {
  return [...triggersOf(roleClass)]
    .filter(([handler, { kind }]) => kind !== "message" && !timers.has(handler))
    .map(([handler]) => `${name}.${handler}`);
}

/** Combines all kinds of edges into the activation order of a run. */
import { coordinationKind, type DeployedInstance } from "../../../../runtime/index.ts";
import type { Activation, Fragment, SimulatedRun } from "../../../simulator/index.ts";
import { ActivationGraph } from "./activationGraph.ts";
import { addConflictOrder } from "./conflictOrder.ts";
import { contributorsOf, inferInfluences, type Influences } from "./contributors.ts";
import { reachedFrom, topologicalOrder } from "./findCycle.ts";
import {
  addCausalOrder,
  addChannelOrder,
  addRestartOrder,
  addExternalOrder,
  addQuiescenceOrder,
  addStartOrder,
} from "./messageOrder.ts";
import type { ReplayAction } from "../replayOriginal.ts";
import { ignoredAt, mayHaveLostSends } from "../visibleRun.ts";
import { decisionOf, isLoan, replicationOf } from "../../replication.ts";

export interface ImpliedOrder {
  readonly graph: ActivationGraph;
  readonly conflictingActivations: number;
  readonly influences: Influences;
}

/**
 * @param insensitive Instances whose accesses are not ordered among each other. Every contributor to one of their
 *   messages counts as its sender.
 */
export function impliedOrder(run: SimulatedRun, insensitive?: ReadonlySet<DeployedInstance>): ImpliedOrder {
  const graph = new ActivationGraph(run);
  const isOrderInsensitive = (instance: DeployedInstance): boolean => insensitive?.has(instance) === true;
  const conflictingActivations = addConflictOrder(graph, run, isOrderInsensitive);
  const influences = inferInfluences(run, isOrderInsensitive);
  const sendersOf = contributorsOf(influences);
  addCausalOrder(graph, run, sendersOf);
  addExternalOrder(graph, run, sendersOf);
  addChannelOrder(graph, run);
  addStartOrder(graph, run);
  addQuiescenceOrder(graph, run);
  addRestartOrder(graph, run);
  return { graph, conflictingActivations, influences };
}

/** Selects the fragment whose time breaks ties in the topological order. */
type Moment = "first fragment" | "last fragment";

/**
 * Returns the time that breaks ties for an activation.
 *
 * An activation whose stateful forward was lost in a crash takes effect at the crash, because activations on the
 * instance that it never reached ran without its writes. If an edge forces it earlier, the replay reports the
 * difference.
 *
 * A replicated activation takes effect when the first partition applies it, because all partitions are then frozen. If
 * it was decided before a restart, it takes effect before that restart. A loan takes effect when it is decided.
 */
function timeOfActivation(activation: Activation, run: SimulatedRun, moment: Moment): number {
  if (isLoan(run.deployment, activation)) return decisionOf(activation)?.at ?? 0;
  const { incarnation, fragments, isInterrupted, node, handler } = activation;
  const isReplicated = replicationOf(run.deployment, { node, handler }) !== undefined;
  const crash =
    (isInterrupted || isReplicated) &&
    run.restarts.find((restart) => restart.node === node && restart.ended === incarnation);
  if (isReplicated) {
    const applied = fragments.find(({ accesses, sent }) => accesses.length > 0 || sent.length > 0) ?? fragments.at(-1);
    return Math.min(applied?.at ?? 0, crash ? crash.at : Infinity);
  }
  if (crash) return crash.at;
  return ignoredAt(activation) ?? fragments.at(moment === "first fragment" ? 0 : -1)?.at ?? 0;
}

/**
 * Returns the actions of the replay: a topological order of the graph, followed by the messages that are still parked.
 *
 * @param influences If present, each activation also follows those that influenced it, where the graph allows.
 */
export function actionsInOrder(
  run: SimulatedRun,
  graph: ActivationGraph,
  moment: Moment,
  influences?: Influences,
): readonly ReplayAction[] {
  const times = graph.vertices.map((vertex) => {
    switch (vertex.kind) {
      case "activation":
        return timeOfActivation(vertex.activation, run, moment);
      case "external":
        return vertex.step.at;
      case "restart":
        return vertex.restart.at;
    }
  });
  const successors = graph.successors.map((next) => new Map<number, unknown>(next));
  if (influences !== undefined) putReadersAfterWriters(successors, run, graph, influences);
  putSharedLoansTogether(successors, run, graph);
  putInterruptedLast(successors, run, graph);
  putSuppressedBeforeUnstable(successors, run, graph);
  const order = topologicalOrder(successors, (number) => times[number] ?? 0);
  const vertices = order
    .flatMap((number) => graph.vertices[number] ?? [])
    .map((vertex): ReplayAction =>
      vertex.kind === "activation" && ignoredAt(vertex.activation) !== undefined
        ? { ...vertex, kind: "parked" }
        : vertex,
    );
  return [...vertices, ...run.parked.map((activation): ReplayAction => ({ kind: "parked", activation }))];
}

/**
 * Adds edges so that an activation follows those whose writes it observed on an order-insensitive instance, except
 * where that would create a cycle. A parked message has its effect only after the write that woke it. Time alone does
 * not keep that order, because an interrupted activation is postponed together with all of its successors.
 */
function putReadersAfterWriters(
  successors: readonly Map<number, unknown>[],
  { activations }: SimulatedRun,
  graph: ActivationGraph,
  influences: Influences,
): void {
  for (const reader of activations) {
    const writers = reader.fragments.flatMap((fragment) => [...(influences.get(fragment) ?? [])]);
    putAfter(successors, graph, reader, writers);
  }
}

/**
 * The first loan of a round has the reads of all, so a later one lacks their conflict edges. This puts it after the loan
 * before it, and before the successors of that loan which took effect later.
 */
function putSharedLoansTogether(
  successors: readonly Map<number, unknown>[],
  run: SimulatedRun,
  graph: ActivationGraph,
): void {
  const timeOf = (activation: Activation): number => timeOfActivation(activation, run, "first fragment");
  const loans = run.activations.filter((activation) => isLoan(run.deployment, activation));
  const latest = new Map<DeployedInstance | undefined, Activation>();
  const roundOf = (loan: Activation): number => decisionOf(loan)?.round ?? 0;
  for (const loan of loans.sort((a, b) => timeOf(a) - timeOf(b) || roundOf(a) - roundOf(b))) {
    const coordinator = decisionOf(loan)?.instance;
    const previous = latest.get(coordinator);
    latest.set(coordinator, loan);
    if (previous === undefined || loan.fragments.some(({ handler }) => coordinationKind(handler) === "lend")) continue;
    for (const number of [...(successors[graph.numberOf(previous)]?.keys() ?? [])]) {
      const vertex = graph.vertices[number];
      if (vertex?.kind === "activation" && timeOf(vertex.activation) > timeOf(loan))
        putAfter(successors, graph, vertex.activation, [loan]);
    }
    putAfter(successors, graph, loan, [previous]);
  }
}

/**
 * Adds edges so that an activation that a crash interrupted follows all activations on the instances that it never
 * reached, except where that would create a cycle. The outputs that a fragment was still holding are unknown, and may
 * include a forward to any other component.
 */
function putInterruptedLast(
  successors: readonly Map<number, unknown>[],
  { activations }: SimulatedRun,
  graph: ActivationGraph,
): void {
  const putLast = (last: Activation, wasMissed: (instance: DeployedInstance) => boolean): void => {
    const unaware = activations.filter(
      ({ node, incarnation, fragments }) =>
        node === last.node && incarnation === last.incarnation && fragments.some(({ instance }) => wasMissed(instance)),
    );
    putAfter(successors, graph, last, unaware);
  };
  for (const last of activations)
    if (last.missed.length > 0) putLast(last, (instance) => last.missed.includes(instance));
  // These edges are only guesses, so they must not displace one of the above.
  for (const last of activations) {
    const holder = last.fragments.find(({ durability }) => durability.held > 0)?.instance;
    if (holder !== undefined) putLast(last, ({ component }) => component !== holder.component);
  }
}

/**
 * A suppressed forward reads no cell, so no conflict edge places its activation. The original reads the maximum there,
 * and would wait for the record of any write that has raised it. This puts the activation before those whose records
 * were unstable when it ran, except where that would create a cycle. The forward that covers it is not among them,
 * because that was acknowledged. If it was not, the original raises the maximum, and the replay reports the difference.
 */
function putSuppressedBeforeUnstable(
  successors: readonly Map<number, unknown>[],
  { activations, deployment }: SimulatedRun,
  graph: ActivationGraph,
): void {
  for (const [role, { handlers }] of Object.entries(deployment.table.roles)) {
    const receivers = Object.values(handlers).flatMap(({ above, component }) => (above === undefined ? [] : component));
    if (receivers.length === 0) continue;
    const ofRole = activations.filter(({ node }) => node.role === role);
    const unforwarded = ofRole.filter(
      (one) =>
        one.fragments.length === 1 &&
        !mayHaveLostSends(one) &&
        one.fragments.every(({ instance }) => !receivers.includes(instance.component)),
    );
    for (const writer of ofRole) {
      const unaware = unforwarded.filter(
        ({ node, incarnation, fragments }) =>
          node === writer.node &&
          incarnation === writer.incarnation &&
          fragments.some((one) => isUnstableFor(one, writer)),
      );
      putAfter(successors, graph, writer, unaware);
    }
  }
}

/** Tests whether `writer` had begun when a fragment ran, and its record on another instance was not yet stable. */
function isUnstableFor(fragment: Fragment, { fragments, undone }: Activation): boolean {
  const ran = [...fragments, ...undone];
  return (
    ran.some(({ at }) => at <= fragment.at) &&
    ran.some(
      ({ instance, durability: { wroteRecord, stableAt = Infinity } }) =>
        wroteRecord && instance !== fragment.instance && stableAt > fragment.at,
    )
  );
}

/** Adds an edge to `last` from each of `others` that does not already follow it. */
function putAfter(
  successors: readonly Map<number, unknown>[],
  graph: ActivationGraph,
  last: Activation,
  others: readonly Activation[],
): void {
  if (others.every((other) => other === last)) return;
  const number = graph.numberOf(last);
  const later = reachedFrom(number, successors);
  for (const other of others) {
    const before = graph.numberOf(other);
    if (!later.has(before)) successors[before]?.set(number, undefined);
  }
}

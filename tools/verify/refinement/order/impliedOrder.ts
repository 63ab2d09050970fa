/** The order of activations that a run implies, from all of its sources. */
import type { DeployedInstance } from "../../../../runtime/index.ts";
import type { Activation, SimulatedRun } from "../../../simulator/index.ts";
import { ActivationGraph } from "./activationGraph.ts";
import { addConflictOrder } from "./conflictOrder.ts";
import { contributorsOf } from "./contributors.ts";
import { topologicalOrder, type Successors } from "./findCycle.ts";
import { addCausalOrder, addChannelOrder, addRestartOrder, addExternalOrder, addQuiescenceOrder, addStartOrder } from "./messageOrder.ts";
import type { ReplayAction } from "../replayOriginal.ts";
import { replicationOf } from "../../replication.ts";

export interface ImpliedOrder {
  readonly graph: ActivationGraph;
  readonly conflictingActivations: number;
}

/** @param lenient parts whose accesses are not ordered among each other; what one of them sends, all that led to it sent */
export function impliedOrder(run: SimulatedRun, lenient?: ReadonlySet<DeployedInstance>): ImpliedOrder {
  const graph = new ActivationGraph(run);
  const isLenient = (instance: DeployedInstance): boolean => lenient?.has(instance) === true;
  const conflictingActivations = addConflictOrder(graph, run, isLenient);
  const sendersOf = lenient && contributorsOf(run, isLenient);
  addCausalOrder(graph, run, sendersOf);
  addExternalOrder(graph, run, sendersOf);
  addChannelOrder(graph, run);
  addStartOrder(graph, run);
  addQuiescenceOrder(graph, run);
  addRestartOrder(graph, run);
  return { graph, conflictingActivations };
}

/** The moment of a run at which an activation counts as having happened, where the order leaves it open. */
export type Moment = "first fragment" | "last fragment";

/**
 * When an activation counts as having happened, where the order leaves that open. One that a crash cut short before a
 * forward with state was applied happened last: who handled something at the place that it never reached did so without
 * it, whatever it would have touched there. Where the order has somebody wait for it, that is a contradiction, and shows.
 * One that all partitions of a component take part in happened when the first of them had applied it, for then all of them
 * stood still; and before its node came back, if it was decided before.
 */
function timeOfActivation(
  { incarnation, fragments, isInterrupted: isCutShort, node, handler }: Activation,
  run: SimulatedRun,
  moment: Moment,
): number {
  const isReplicated = replicationOf(run.deployment, { node, handler }) !== undefined;
  const crash =
    (isCutShort || isReplicated) &&
    run.restarts.find((restart) => restart.node === node && restart.ended === incarnation);
  if (isReplicated) {
    const applied = fragments.find(({ accesses, sent }) => accesses.length > 0 || sent.length > 0) ?? fragments.at(-1);
    return Math.min(applied?.at ?? 0, crash ? crash.at : Infinity);
  }
  if (crash) return crash.at;
  return fragments.at(moment === "first fragment" ? 0 : -1)?.at ?? 0;
}

/** What the original is to do, in a topological order of the graph; in the end what waits to the end. */
export function actionsInOrder(run: SimulatedRun, graph: ActivationGraph, moment: Moment): readonly ReplayAction[] {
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
  const order = topologicalOrder(withLastOnes(run, graph), (number) => times[number] ?? 0);
  const vertices = order.flatMap((number) => graph.vertices[number] ?? []);
  return [...vertices, ...run.parked.map((activation): ReplayAction => ({ kind: "parked", activation }))];
}

/**
 * The order, and besides: what a crash cut short comes after all that happened where it never got to, unless something that comes before
 * one of these has waited for it.
 */
function withLastOnes({ activations }: SimulatedRun, graph: ActivationGraph): Successors {
  const successors = graph.successors.map((next) => new Map<number, unknown>(next));
  for (const last of activations.filter(({ isInterrupted: isCutShort }) => isCutShort)) {
    const number = graph.numberOf(last);
    const later = reachedFrom(number, successors);
    for (const other of activations) {
      if (other === last || other.node !== last.node || other.incarnation !== last.incarnation) continue;
      const before = graph.numberOf(other);
      if (!later.has(before) && other.fragments.some(({ instance }) => last.missed.includes(instance)))
        successors[before]?.set(number, undefined);
    }
  }
  return successors;
}

function reachedFrom(start: number, successors: Successors): ReadonlySet<number> {
  const found = new Set([start]);
  for (const vertex of found) for (const next of successors[vertex]?.keys() ?? []) found.add(next);
  return found;
}

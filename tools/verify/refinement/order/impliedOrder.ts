/** Combines all kinds of edges into the activation order of a run. */
import type { DeployedInstance } from "../../../../runtime/index.ts";
import type { Activation, SimulatedRun } from "../../../simulator/index.ts";
import { ActivationGraph } from "./activationGraph.ts";
import { addConflictOrder } from "./conflictOrder.ts";
import { contributorsOf } from "./contributors.ts";
import { topologicalOrder, type Successors } from "./findCycle.ts";
import {
  addCausalOrder,
  addChannelOrder,
  addRestartOrder,
  addExternalOrder,
  addQuiescenceOrder,
  addStartOrder,
} from "./messageOrder.ts";
import type { ReplayAction } from "../replayOriginal.ts";
import { replicationOf } from "../../replication.ts";

export interface ImpliedOrder {
  readonly graph: ActivationGraph;
  readonly conflictingActivations: number;
}

/**
 * @param insensitive Instances whose accesses are not ordered among each other. Every contributor to one of their
 *   messages counts as its sender.
 */
export function impliedOrder(run: SimulatedRun, insensitive?: ReadonlySet<DeployedInstance>): ImpliedOrder {
  const graph = new ActivationGraph(run);
  const isOrderInsensitive = (instance: DeployedInstance): boolean => insensitive?.has(instance) === true;
  const conflictingActivations = addConflictOrder(graph, run, isOrderInsensitive);
  const sendersOf = insensitive && contributorsOf(run, isOrderInsensitive);
  addCausalOrder(graph, run, sendersOf);
  addExternalOrder(graph, run, sendersOf);
  addChannelOrder(graph, run);
  addStartOrder(graph, run);
  addQuiescenceOrder(graph, run);
  addRestartOrder(graph, run);
  return { graph, conflictingActivations };
}

/** Selects the fragment whose time breaks ties in the topological order. */
export type Moment = "first fragment" | "last fragment";

/**
 * Returns the time that breaks ties for an activation.
 *
 * An activation whose stateful forward was lost in a crash takes effect at the crash, because activations on the
 * instance that it never reached ran without its writes. If an edge forces it earlier, the replay reports the
 * difference.
 *
 * A replicated activation takes effect when the first partition applies it, because all partitions are then frozen. If
 * it was decided before a restart, it takes effect before that restart.
 */
function timeOfActivation(
  { incarnation, fragments, isInterrupted, node, handler }: Activation,
  run: SimulatedRun,
  moment: Moment,
): number {
  const isReplicated = replicationOf(run.deployment, { node, handler }) !== undefined;
  const crash =
    (isInterrupted || isReplicated) &&
    run.restarts.find((restart) => restart.node === node && restart.ended === incarnation);
  if (isReplicated) {
    const applied = fragments.find(({ accesses, sent }) => accesses.length > 0 || sent.length > 0) ?? fragments.at(-1);
    return Math.min(applied?.at ?? 0, crash ? crash.at : Infinity);
  }
  if (crash) return crash.at;
  return fragments.at(moment === "first fragment" ? 0 : -1)?.at ?? 0;
}

/**
 * Returns the actions of the replay: a topological order of the graph, followed by the messages that are still parked.
 */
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
  const order = topologicalOrder(withInterruptedLast(run, graph), (number) => times[number] ?? 0);
  const vertices = order.flatMap((number) => graph.vertices[number] ?? []);
  return [...vertices, ...run.parked.map((activation): ReplayAction => ({ kind: "parked", activation }))];
}

/**
 * Extends the graph so that an activation that a crash interrupted follows all activations on the instances that it
 * never reached, except where that would create a cycle.
 */
function withInterruptedLast({ activations }: SimulatedRun, graph: ActivationGraph): Successors {
  const successors = graph.successors.map((next) => new Map<number, unknown>(next));
  for (const last of activations.filter(({ isInterrupted }) => isInterrupted)) {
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

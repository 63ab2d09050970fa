import { entry } from "../../collections.ts";
import type { StateNumber } from "../../simulator/modelcheck/transitionSystem.ts";
import { SILENT, type ExploredGraph } from "./exploredGraph.ts";

/**
 * Returns the livelocked states: those from which no silent path leads to an event, to quiescence or to a state that a
 * limit cut off.
 *
 * @param states A set that is closed under silent steps.
 */
export function trappedStates(graph: ExploredGraph, states: Iterable<StateNumber>): ReadonlySet<StateNumber> {
  const trapped = new Set(states);
  const before = new Map<StateNumber, StateNumber[]>();
  const free: StateNumber[] = [];
  for (const state of trapped) {
    const degree = graph.degree(state);
    let isFree = graph.isQuiescent(state) || graph.isCutOff(state);
    for (let index = 0; index < degree; index++) {
      if (graph.event(state, index) === SILENT) entry(before, graph.target(state, index), () => []).push(state);
      else isFree = true;
    }
    if (isFree) free.push(state);
  }
  for (let state = free.pop(); state !== undefined; state = free.pop()) {
    if (!trapped.delete(state)) continue;
    free.push(...(before.get(state) ?? []));
  }
  return trapped;
}

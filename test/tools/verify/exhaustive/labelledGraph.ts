import type { TransitionSystem } from "../../../../tools/simulator/modelcheck/transitionSystem.ts";

/** An explicit transition system with initial state 0. An undefined event is a silent step. */
export interface LabelledGraph {
  readonly edges: readonly (readonly [from: number, event: string | undefined, to: number])[];
  readonly quiescent?: readonly number[];
}

export function graphSystem({ edges, quiescent = [] }: LabelledGraph): TransitionSystem {
  return {
    initial: 0,
    successors: (state) =>
      edges
        .filter(([from]) => from === state)
        .map(([from, event, to]) => ({ to, event, describe: () => `${from} ${event ?? "-"} ${to}` })),
    isQuiescent: (state) => quiescent.includes(state),
  };
}

/** Like `graphSystem`, but also treats every state without successors as quiescent. */
export function endingSystem({ edges, quiescent = [] }: LabelledGraph): TransitionSystem {
  const states = [0, ...edges.map(([, , to]) => to)];
  const ends = states.filter((state) => edges.every(([from]) => from !== state));
  return graphSystem({ edges, quiescent: [...quiescent, ...ends] });
}

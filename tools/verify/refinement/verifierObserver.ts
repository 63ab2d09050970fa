/** Observes the verification of a run, for reporting. An observer cannot affect the verdict. */
import type { Activation, Step } from "../../simulator/index.ts";
import type { Difference } from "./compareActivation.ts";
import type { ReplayAction, ReplayObserver } from "./replayOriginal.ts";
import type { Problem } from "../verdict.ts";
import type { Vertex } from "./order/activationGraph.ts";

/** The reason why one activation or restart must precede another. */
export interface CycleEdge {
  readonly from: Vertex;
  readonly to: Vertex;
  readonly text: string;
}

export interface VerifierObserver {
  /** Called when the activation order has a cycle. */
  onCycle(problem: Problem, edges: readonly CycleEdge[]): void;
  /** Called before a replay performs these actions. */
  onReplay(actions: readonly ReplayAction[]): void;
  /** Called with the original's step for each replayed activation. */
  onStep(activation: Activation, step: Step): void;
  /** Called when the last step differed from the rewritten system's activation. */
  onDifference(difference: Difference): void;
  /** Called when the replay has performed every action. */
  onEnd(): void;
  /** Called after every replay, complete or not, with the violation that it found. */
  onReplayed(problem: Problem | undefined): void;
}

/** Wraps a replay's callbacks so that they also notify `observer`. */
export function withObserver(replay: ReplayObserver, observer: VerifierObserver | undefined): ReplayObserver {
  if (observer === undefined) return replay;
  return {
    ...replay,
    onActivation(activation, step) {
      observer.onStep(activation, step);
      return replay.onActivation(activation, step);
    },
    onParked(activation, step) {
      observer.onStep(activation, step);
      return replay.onParked(activation, step);
    },
    onEnd(final) {
      observer.onEnd();
      replay.onEnd(final);
    },
  };
}

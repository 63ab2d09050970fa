/** Records the cycles and replays behind a verdict, from which diagrams are built. */
import type { Activation, Step } from "../../simulator/index.ts";
import type { Difference } from "../refinement/compareActivation.ts";
import type { VerifierObserver, CycleEdge } from "../refinement/verifierObserver.ts";
import type { ReplayAction } from "../refinement/replayOriginal.ts";
import type { Problem } from "../verdict.ts";

/** A complete or partial replay of the original. */
export interface ReplayEvidence {
  readonly kind: "replay";
  readonly actions: readonly ReplayAction[];
  /** The original's step for each activation that the replay reached. */
  readonly steps: ReadonlyMap<Activation, Step>;
  /** The difference in the last step, if one stopped the replay. */
  readonly difference: Difference | undefined;
  /** True if the replay performed every action, so that the violation appears only at quiescence. */
  readonly ended: boolean;
}

export interface CycleEvidence {
  readonly kind: "cycle";
  readonly edges: readonly CycleEdge[];
}

export type Evidence = ReplayEvidence | CycleEvidence;

/** Records every attempt, because the attempt that decides the verdict is known only at the end. */
export class EvidenceCollector implements VerifierObserver {
  readonly #found: { readonly problem: Problem | undefined; readonly evidence: Evidence }[] = [];
  #acts: readonly ReplayAction[] = [];
  #steps = new Map<Activation, Step>();
  #difference: Difference | undefined;
  #ended = false;

  onCycle(problem: Problem, edges: readonly CycleEdge[]): void {
    this.#found.push({ problem, evidence: { kind: "cycle", edges } });
  }

  onReplay(actions: readonly ReplayAction[]): void {
    this.#acts = actions;
    this.#steps = new Map();
    this.#difference = undefined;
    this.#ended = false;
  }

  onStep(activation: Activation, step: Step): void {
    this.#steps.set(activation, step);
  }

  onDifference(difference: Difference): void {
    this.#difference = difference;
  }

  onEnd(): void {
    this.#ended = true;
  }

  onReplayed(problem: Problem | undefined): void {
    const [actions, steps, difference] = [this.#acts, this.#steps, this.#difference];
    const ended = this.#ended;
    this.#found.push({ problem, evidence: { kind: "replay", actions, steps, difference, ended } });
  }

  /** Returns the evidence for a problem, or undefined if it was found before the activation order was built. */
  evidenceOf(problem: Problem | undefined): Evidence | undefined {
    const same = this.#found.find((one) => one.problem?.summary === problem?.summary);
    return (same ?? this.#found[0])?.evidence;
  }
}

/** The cycles and replays behind a verdict, from which diagrams are built. */
import type { Difference } from "./compareActivation.ts";
import type { Vertex } from "./order/activationGraph.ts";
import type { Replayed } from "./replayOriginal.ts";
import type { Problem } from "../verdict.ts";

/** A complete or partial replay of the original. */
export interface ReplayEvidence extends Replayed {
  readonly kind: "replay";
  readonly problem: Problem | undefined;
  /** The difference in the last step, if one stopped the replay. */
  readonly difference: Difference | undefined;
}

export interface CycleEvidence {
  readonly kind: "cycle";
  readonly problem: Problem;
  readonly edges: readonly CycleEdge[];
}

export interface CycleEdge {
  readonly from: Vertex;
  readonly to: Vertex;
  /** The reason why `from` must precede `to`. */
  readonly text: string;
}

export type Evidence = ReplayEvidence | CycleEvidence;

/** The cycles and replays behind a verdict, from which diagrams are built. */
import type { Difference } from "./compareActivation.ts";
import type { Reason, Vertex } from "./order/activationGraph.ts";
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
  /** Why `from` must precede `to`. A path through external steps has the reason of its last edge. */
  readonly reason: Reason;
  /** The reason as a sentence. */
  readonly text: string;
}

export type Evidence = ReplayEvidence | CycleEvidence;

import type { Settings } from "./result.ts";

/** Preparation starts a contender and searches for its loads. The conclusion measures its latency and profiles it. */
export type Phase = "preparation" | "round" | "conclusion";

/** One trial. */
export interface Step<C> {
  readonly contender: C;
  readonly phase: Phase;
  /** The round, starting at 1; 0 in other phases. */
  readonly pair: number;
}

/** Orders the trials. Each round runs the contenders in the same order, so that each idles equally long. */
export function schedule<C>(contenders: readonly C[], { pairs }: Pick<Settings, "pairs">): readonly Step<C>[] {
  const each = (phase: Phase, pair: number): Step<C>[] => contenders.map((contender) => ({ contender, phase, pair }));
  const rounds = Array.from({ length: pairs }, (_, before) => each("round", before + 1));
  return [...each("preparation", 0), ...rounds.flat(), ...each("conclusion", 0)];
}

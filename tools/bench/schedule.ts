import type { Settings } from "./result.ts";

/** Preparation starts a contender and searches for its loads. The conclusion measures its latency and profiles it. */
export type Phase = "preparation" | "round" | "conclusion";

/** A set of concurrent trials, one per contender. */
export interface Step<C> {
  readonly contenders: readonly C[];
  readonly phase: Phase;
  /** The round, starting at 1; 0 in other phases. */
  readonly pair: number;
}

/** Orders the trials. A round runs the contenders together, or in a fixed order so that each idles equally long. */
export function schedule<C>(
  contenders: readonly C[],
  { pairs, together }: Pick<Settings, "pairs" | "together">,
): readonly Step<C>[] {
  const each = (phase: Phase, pair: number): Step<C>[] => contenders.map((one) => ({ contenders: [one], phase, pair }));
  const round = (pair: number): Step<C>[] =>
    together === true ? [{ contenders, phase: "round", pair }] : each("round", pair);
  const rounds = Array.from({ length: pairs }, (_, before) => round(before + 1));
  return [...each("preparation", 0), ...rounds.flat(), ...each("conclusion", 0)];
}

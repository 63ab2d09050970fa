/** In which order trials are made. */
import type { Settings } from "./result.ts";

/** What a trial is for: to start a contender and find its loads; a round; or its latency and profile. */
export type Stage = "preparation" | "round" | "conclusion";

/** Trials that are made at the same time, one of each of its contenders. */
export interface Turn<C> {
  readonly contenders: readonly C[];
  readonly stage: Stage;
  /** The round, counted from 1; 0 in other stages. */
  readonly pair: number;
}

/** Every round has each contender once: all together, or in the same order, so that each has rested while all others had their turn. */
export function schedule<C>(
  contenders: readonly C[],
  { pairs, together }: Pick<Settings, "pairs" | "together">,
): readonly Turn<C>[] {
  const each = (stage: Stage, pair: number): Turn<C>[] => contenders.map((one) => ({ contenders: [one], stage, pair }));
  const round = (pair: number): Turn<C>[] =>
    together === true ? [{ contenders, stage: "round", pair }] : each("round", pair);
  const rounds = Array.from({ length: pairs }, (_, before) => round(before + 1));
  return [...each("preparation", 0), ...rounds.flat(), ...each("conclusion", 0)];
}

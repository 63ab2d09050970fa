/** In which order trials are made. */

/** What a trial is for: to start a contender and find its loads; a round; or its latency and profile. */
export type Stage = "preparation" | "round" | "conclusion";

export interface Planned<C> {
  readonly contender: C;
  readonly stage: Stage;
  /** The round, counted from 1; 0 in other stages. */
  readonly pair: number;
}

/** Every round has each contender once, in the same order, so that each has rested while all others had their turn. */
export function schedule<C>(contenders: readonly C[], pairs: number): readonly Planned<C>[] {
  const all = (stage: Stage, pair: number): Planned<C>[] => contenders.map((contender) => ({ contender, stage, pair }));
  const rounds = Array.from({ length: pairs }, (_, round) => all("round", round + 1));
  return [...all("preparation", 0), ...rounds.flat(), ...all("conclusion", 0)];
}

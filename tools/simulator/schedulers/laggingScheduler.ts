import type { Scheduler } from "./scheduler.ts";
import { randomScheduler } from "./randomScheduler.ts";
import { pick, streamsOf } from "./streams.ts";

/** A lagging forward is considered in one of this many steps. Each run draws its own value. */
const LAGS = [4, 16, 64] as const;

/**
 * Creates a scheduler like {@link randomScheduler} that delays the forwards between the components of a node for as
 * long as other messages can be sent or delivered. A stale read needs a whole round trip through a client to overtake
 * one forward, which an unbiased scheduler rarely arranges.
 */
export function laggingScheduler(seed: number): Scheduler {
  const inner = randomScheduler(seed);
  const { strategy } = streamsOf(seed);
  const lag = pick(strategy, LAGS);
  return {
    choose(n, concern, alternatives) {
      if (alternatives === undefined) return inner.choose(n, concern);
      const prompt = alternatives.filter(({ isForward }) => isForward !== true);
      const isBusy = prompt.some(({ kind }) => kind === "arrival" || kind === "operation");
      const candidates = isBusy && prompt.length < n && strategy(lag) > 0 ? prompt : alternatives;
      const chosen = candidates[inner.choose(candidates.length, concern, candidates)];
      return chosen === undefined ? 0 : alternatives.indexOf(chosen);
    },
  };
}

/**
 * Probabilistic concurrency testing for message passing: B. K. Ozkan, R. Majumdar, F. Niksic, M. T. Befrouei, G.
 * Weissenbacher, "Randomized testing of distributed systems with probabilistic guarantees", OOPSLA 2018 (PCTCP). It
 * extends the PCT algorithm of S. Burckhardt, P. Kothari, M. Musuvathi and S. Nagarakatte, ASPLOS 2010.
 *
 * Events are assigned to causal chains as they become enabled. Chains have random priorities, and the event on the
 * highest chain runs next. At `depth - 1` random steps, the highest chain is demoted. A bug that needs `depth` events
 * in a particular order is found with probability at least 1 / (chains × events ^ (depth - 1)), however unlikely that
 * order is under uniform scheduling.
 */
import type { Alternative, Scheduler } from "./scheduler.ts";
import { streamsOf, withStrategy, type Draw } from "./streams.ts";

export interface PctOptions {
  /** The number of events whose order the targeted bugs depend on. It is at least 1. */
  readonly depth: number;
  /** The expected number of events in a run. */
  readonly events: number;
}

interface Chain {
  priority: number;
  /** The id of the chain's last event. */
  last: number;
}

/** The range of initial priorities, all of which exceed those of demoted chains. */
const PRIORITIES = 2 ** 30;
/**
 * Every message must arrive eventually, so a run that exceeds its expected length by this factor continues uniformly.
 */
const FAIRNESS_FACTOR = 4;

/** Creates a PCT scheduler, which targets bugs that depend on the order of `depth` events. */
export function pctScheduler(seed: number, options: PctOptions): Scheduler {
  const streams = streamsOf(seed);
  const events = new ChainedEvents(streams.strategy, options);
  return withStrategy(streams, (alternatives) => events.choose(alternatives));
}

class ChainedEvents {
  readonly #draw: Draw;
  readonly #depth: number;
  readonly #end: number;
  /** Maps each change point to the priority that the highest chain is demoted to. */
  readonly #changes = new Map<number, number>();
  readonly #chains = new Map<number, Chain>();
  #latest: number | undefined;
  #step = 0;

  constructor(draw: Draw, { depth, events }: PctOptions) {
    this.#draw = draw;
    this.#depth = depth;
    this.#end = FAIRNESS_FACTOR * events;
    while (this.#changes.size < Math.min(depth - 1, events)) this.#changes.set(draw(events), this.#changes.size);
  }

  choose(alternatives: readonly Alternative[]): number {
    const chains = alternatives.map(({ id }) => this.#chainOf(id));
    const change = this.#changes.get(this.#step);
    const highest = change === undefined ? undefined : chains[indexOfHighest(chains)];
    if (highest !== undefined && change !== undefined) highest.priority = change;
    const isLate = this.#step++ >= this.#end;
    const chosen = isLate ? this.#draw(alternatives.length) : indexOfHighest(chains);
    this.#latest = alternatives[chosen]?.id;
    return chosen;
  }

  /**
   * Returns the chain of an event. A new event was caused by the latest one, so it extends that event's chain, unless
   * another event already has. It then begins a new chain.
   */
  #chainOf(id: number): Chain {
    const known = this.#chains.get(id);
    if (known !== undefined) return known;
    const cause = this.#latest === undefined ? undefined : this.#chains.get(this.#latest);
    const chain =
      cause !== undefined && cause.last === this.#latest
        ? cause
        : { priority: this.#depth + this.#draw(PRIORITIES), last: id };
    chain.last = id;
    this.#chains.set(id, chain);
    return chain;
  }
}

function indexOfHighest(chains: readonly Chain[]): number {
  let highest = 0;
  for (const [index, { priority }] of chains.entries()) {
    if (priority > (chains[highest]?.priority ?? 0)) highest = index;
  }
  return highest;
}

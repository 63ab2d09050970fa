/**
 * Swarm testing: A. Groce, C. Zhang, E. Eide, Y. Chen, J. Regehr, "Swarm testing", ISSTA 2012.
 *
 * Each run draws its own configuration: which handlers, instances and links are slow or fast, how often timers fire and
 * clients issue, and whether old or new events go first. A combination that is rare under one uniform mix is then
 * common in some runs. `FaultProfile` varies faults in the same way, under every scheduler.
 */
import { entry } from "../../collections.ts";
import type { Alternative, Scheduler, EventKind } from "./scheduler.ts";
import { pick, streamsOf, withStrategy, type Draw } from "./streams.ts";

/** The neutral weight. Each trait of an event scales the event's weight relative to it. */
const ORDINARY = 32;
const UNEVEN = [1, 1, ORDINARY, ORDINARY, 32 * ORDINARY] as const;
const RATES = [1, 8, ORDINARY, 4 * ORDINARY] as const;

/** A run may prefer the oldest or the newest event, except in one of `DISORDER_RATE` steps. */
const ORDERS = ["any", "any", "oldest", "newest"] as const;
const DISORDER_RATE = 4;

type Trait = (event: Alternative) => string | number | undefined;
const TRAITS: readonly Trait[] = [
  ({ handler }) => handler,
  ({ place }) => place,
  ({ origin }) => origin,
  ({ origin, place }) => (origin === undefined ? undefined : `${String(origin)}>${String(place)}`),
];

/** Creates a scheduler whose biases are drawn from `seed`, so that different seeds stress different orders. */
export function swarmScheduler(seed: number): Scheduler {
  const streams = streamsOf(seed);
  const events = new SwarmedEvents(streams.strategy, streams.schedule);
  return withStrategy(streams, (alternatives) => events.choose(alternatives));
}

class SwarmedEvents {
  /** Draws the run's configuration. */
  readonly #configure: Draw;
  readonly #draw: Draw;
  readonly #traits: readonly { readonly trait: Trait; readonly weights: Map<string | number, number> }[];
  readonly #rates: { readonly [K in EventKind]: number };
  readonly #order: (typeof ORDERS)[number];

  constructor(configure: Draw, draw: Draw) {
    this.#configure = configure;
    this.#draw = draw;
    this.#traits = TRAITS.filter(() => configure(2) === 0).map((trait) => ({ trait, weights: new Map() }));
    const timer = pick(configure, RATES);
    this.#rates = {
      arrival: ORDINARY,
      resend: pick(configure, RATES),
      operation: pick(configure, RATES),
      start: pick(configure, RATES),
      sync: pick(configure, RATES),
      heal: ORDINARY,
      timer,
      oneShot: timer,
    };
    this.#order = pick(configure, ORDERS);
  }

  choose(alternatives: readonly Alternative[]): number {
    const weights = alternatives.map((event) => this.#weightOf(event));
    if (this.#order !== "any" && this.#draw(DISORDER_RATE) > 0) return this.#first(alternatives, weights);
    let left = this.#draw(weights.reduce((sum, weight) => sum + weight, 0));
    return weights.findIndex((weight) => (left -= weight) < 0);
  }

  /** Returns the oldest or newest of the events with the greatest weight. */
  #first(alternatives: readonly Alternative[], weights: readonly number[]): number {
    const heaviest = Math.max(...weights);
    const sign = this.#order === "oldest" ? 1 : -1;
    let first = weights.indexOf(heaviest);
    for (const [index, { id }] of alternatives.entries()) {
      if (weights[index] === heaviest && sign * (id - (alternatives[first]?.id ?? id)) < 0) first = index;
    }
    return first;
  }

  #weightOf(event: Alternative): number {
    let weight = this.#rates[event.kind];
    for (const { trait, weights } of this.#traits) {
      const value = trait(event);
      if (value === undefined) continue;
      const factor = entry(weights, value, () => pick(this.#configure, UNEVEN));
      weight = (weight * factor) / ORDINARY;
    }
    return Math.max(1, Math.min(MAX_WEIGHT, Math.round(weight)));
  }
}

/** Caps the weight of an event, so that sums remain integers that the generator can draw from. */
const MAX_WEIGHT = 2 ** 20;

import type { Alternative, Scheduler } from "./scheduler.ts";
import { pick, streamsOf, withStrategy, type Draw, type Streams } from "./streams.ts";

/** Arrivals outweigh other events, so that operations make progress before new ones begin. */
const ARRIVAL_WEIGHT = 3;
/** Timers are considered in one of this many steps, and whenever no other event is enabled. */
const TIMER_RARITY = 4;
/**
 * One in this many messages is slow; 0 means none. Each run draws its own value, because uniform delays hide deep bugs.
 */
const SLOWNESS = [0, 8, 2] as const;
/** Slow messages are considered for one of this many arrivals, and whenever no other message is in flight. */
const SLOW_DELIVERY_RATE = 8;

/**
 * Creates a seeded random scheduler. When it chooses the next event, it favours arrivals, delays some messages and
 * fires timers occasionally. All other choices are uniform.
 *
 * @example
 * simulate({ deployment, operations: 4, scheduler: randomScheduler(1) });
 */
export function randomScheduler(seed: number): Scheduler {
  const streams = streamsOf(seed);
  const events = new RandomEvents(streams);
  return withStrategy(streams, (alternatives) => events.choose(alternatives));
}

class RandomEvents {
  readonly #schedule: Draw;
  readonly #network: Draw;
  readonly #slowness: number;
  /** Indexed by arrival id. */
  readonly #slow: boolean[] = [];

  constructor({ schedule, network }: Streams) {
    this.#schedule = schedule;
    this.#network = network;
    this.#slowness = pick(network, SLOWNESS);
  }

  choose(events: readonly Alternative[]): number {
    const arrivals: number[] = [];
    const timers: number[] = [];
    const others: number[] = [];
    let index = 0;
    for (const { id, kind } of events) {
      if (kind === "arrival") {
        if (this.#slowness > 0) this.#slow[id] ??= this.#network(this.#slowness) === 0;
        arrivals.push(index);
      } else (kind === "timer" || kind === "oneShot" ? timers : others).push(index);
      index++;
    }
    const onlyTimers = timers.length === events.length;
    if (onlyTimers || (timers.length > 0 && this.#schedule(TIMER_RARITY) === 0)) others.push(...timers);
    const weight = arrivals.length > 0 ? ARRIVAL_WEIGHT : 0;
    const drawn = this.#schedule(weight + others.length);
    return drawn < weight ? this.#arrival(events, arrivals) : (others[drawn - weight] ?? 0);
  }

  #arrival(events: readonly Alternative[], arrivals: readonly number[]): number {
    const prompt = this.#slowness === 0 ? arrivals : arrivals.filter((index) => !this.#isSlow(events[index]));
    const all = prompt.length === 0 || (prompt.length < arrivals.length && this.#network(SLOW_DELIVERY_RATE) === 0);
    return pick(this.#network, all ? arrivals : prompt);
  }

  #isSlow(event: Alternative | undefined): boolean {
    return event !== undefined && this.#slow[event.id] === true;
  }
}

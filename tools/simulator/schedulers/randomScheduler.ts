import type { Alternative, Scheduler } from "./scheduler.ts";
import { pick, streamsOf } from "./streams.ts";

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
 */
export function randomScheduler(seed: number): Scheduler {
  const streams = streamsOf(seed);
  const { schedule, network } = streams;
  const slowness = pick(network, SLOWNESS);
  const isSlow = new Map<Alternative, boolean>();

  const chooseEvent = (events: readonly Alternative[]): number => {
    const arrivals: number[] = [];
    const promptArrivals: number[] = [];
    const timers: number[] = [];
    const others: number[] = [];
    for (const [index, event] of events.entries()) {
      if (event.kind === "arrival") {
        if (slowness > 0 && !isSlow.has(event)) isSlow.set(event, network(slowness) === 0);
        arrivals.push(index);
        if (isSlow.get(event) !== true) promptArrivals.push(index);
      } else if (event.kind === "timer" || event.kind === "oneShot") timers.push(index);
      else others.push(index);
    }
    const onlyTimers = timers.length === events.length;
    if (onlyTimers || (timers.length > 0 && schedule(TIMER_RARITY) === 0)) others.push(...timers);
    const weight = arrivals.length > 0 ? ARRIVAL_WEIGHT : 0;
    const drawn = schedule(weight + others.length);
    if (drawn >= weight) return others[drawn - weight] ?? 0;
    const hasBothSpeeds = promptArrivals.length > 0 && promptArrivals.length < arrivals.length;
    const skipsSlowArrivals = hasBothSpeeds && network(SLOW_DELIVERY_RATE) > 0;
    return pick(network, skipsSlowArrivals ? promptArrivals : arrivals);
  };

  return { choose: (n, concern, events) => (events === undefined ? streams[concern](n) : chooseEvent(events)) };
}

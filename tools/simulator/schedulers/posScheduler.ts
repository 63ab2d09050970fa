/**
 * Partial order sampling: X. Yuan, J. Yang, R. Gu, "Partial order aware concurrency sampling", CAV 2018.
 *
 * Each event receives a random priority when it becomes enabled, and the highest runs next. The events that race with
 * it, which are those at the same instance, then receive new priorities. All orders of conflicting events are thus
 * about equally likely, however many independent events lie between them.
 */
import type { Alternative, Scheduler } from "./scheduler.ts";
import { streamsOf, withStrategy, type Draw } from "./streams.ts";

const PRIORITIES = 2 ** 30;

/** Creates a scheduler that samples the orders of conflicting events about uniformly. */
export function posScheduler(seed: number): Scheduler {
  const streams = streamsOf(seed);
  const priorities = new Map<number, number>();
  return withStrategy(streams, (events) => chooseByPriority(events, priorities, streams.strategy));
}

function chooseByPriority(alternatives: readonly Alternative[], priorities: Map<number, number>, draw: Draw): number {
  let chosen = 0;
  let highest = -1;
  for (const [index, { id }] of alternatives.entries()) {
    const priority = priorities.get(id) ?? draw(PRIORITIES);
    priorities.set(id, priority);
    if (priority <= highest) continue;
    highest = priority;
    chosen = index;
  }
  const place = alternatives[chosen]?.place;
  for (const event of alternatives) if (place !== undefined && event.place === place) priorities.delete(event.id);
  return chosen;
}

/** A minimal system of events, for testing schedulers. */
import type { Alternative, Scheduler } from "../../../../tools/simulator/index.ts";

export interface ToyEvent {
  readonly name: string;
  readonly isForward?: boolean;
  /** The events that this one enables. */
  readonly causes?: readonly ToyEvent[];
}

/** Runs all events, and returns their names in the order that the scheduler chose. */
export function play(scheduler: Scheduler, initial: readonly ToyEvent[]): readonly string[] {
  const happened: string[] = [];
  const enable = (events: readonly ToyEvent[]): { readonly event: ToyEvent; readonly alternative: Alternative }[] =>
    events.map((event) => ({
      event,
      alternative: { kind: "arrival", isForward: event.isForward },
    }));
  const enabled = enable(initial);
  while (enabled.length > 0) {
    const alternatives = enabled.map(({ alternative }) => alternative);
    const [chosen] = enabled.splice(scheduler.choose(enabled.length, "schedule", alternatives), 1);
    if (chosen === undefined) throw new Error("The choice is out of range.");
    happened.push(chosen.event.name);
    enabled.push(...enable(chosen.event.causes ?? []));
  }
  return happened;
}

/** Creates a sequence of events in which each enables the next. */
export function chain(name: string, length: number): ToyEvent {
  let event: ToyEvent = { name: `${name}${length}` };
  for (let i = length - 1; i >= 1; i--) event = { name: `${name}${i}`, causes: [event] };
  return event;
}

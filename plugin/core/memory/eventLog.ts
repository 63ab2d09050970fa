/**
 * The log of an activation, which can be taken back to an earlier position. The first pass over this loop assumes that
 * `sum` is 0. The interpreter then undoes the assignment, and runs the body again with any number:
 *
 *     let sum = 0;
 *     for (const n of m.amounts) sum += n;
 */
import type { Event } from "./events.ts";

/** A position in a log: the numbers of events and of effects before it. */
export interface EventLogPosition {
  readonly events: number;
  readonly effects: number;
}

/** The events of an activation, in order. They yield the effects, and are also the undo log of its local values. */
export class EventLog {
  readonly events: Event[] = [];
  /** The `replace` events, which every access to the state searches. */
  readonly replacements: Extract<Event, { readonly kind: "replace" }>[] = [];
  /** The number of effects, which is the id of the next one. */
  effects = 0;
  #inexactAt = 0;

  /** If true, the activation is inexact, and a search of its events for further precision is wasted. */
  get isKnownInexact(): boolean {
    return this.events[this.#inexactAt]?.kind === "inexact";
  }

  /** Notes that the next event is `inexact`. Unlike a flag, its position stays right if that event is taken back. */
  expectInexact(): void {
    if (!this.isKnownInexact) this.#inexactAt = this.events.length;
  }

  since({ events }: EventLogPosition): readonly Event[] {
    return this.events.slice(events);
  }

  /** Removes the events since a checkpoint, and undoes their changes to variables and local objects. */
  rewind(checkpoint: EventLogPosition): void {
    for (const event of this.events.splice(checkpoint.events).reverse()) {
      if (event.kind === "assign") event.binding.value = event.before;
      else if (event.kind === "mutate") event.object.log.pop();
      else if (event.kind === "replace") this.replacements.pop();
    }
    this.effects = checkpoint.effects;
  }
}

import type { Deployment } from "../../../runtime/index.ts";
import { printEvent } from "./automaton.ts";
import { createWorld, type StateSpaceOptions } from "./options.ts";
import { StateStore } from "./states.ts";
import type { StateNumber, Transition, TransitionSystem } from "./transitionSystem.ts";
import { eventsOf, type Step, type World } from "./world.ts";

/**
 * The state graph of a deployment, which is built lazily as the caller traverses it.
 *
 * A transition's event lists what external nodes received and sent, in order. There is usually one item, and more when
 * a client responds to a reply. A violation of ownership is an event too, which an unrewritten system never has.
 *
 * States omit the history by default, because the caller sees the events on the transitions. Protocol code runs both in
 * the constructor and during traversal, so wrap both in `withoutHostCalls`, which is too slow to enter per state.
 */
export class StateSpace implements TransitionSystem {
  readonly initial: StateNumber;
  readonly #world: World;
  readonly #store = new StateStore();

  constructor(deployment: Deployment, options: StateSpaceOptions) {
    this.#world = createWorld(deployment, { history: "omitted", ...options }, false);
    let initial = 0;
    this.#world.visitInitial((words, length) => (initial = this.#store.numberOf(words, length)));
    this.initial = initial;
  }

  /** The handlers for which a message has arrived on some transition discovered so far, as `Role.handler`. */
  get delivered(): ReadonlySet<string> {
    return this.#world.automaton.delivered;
  }

  successors(state: StateNumber): readonly Transition[] {
    const transitions: Transition[] = [];
    this.#world.visitSuccessors(this.#store.read(state), (words, length, step) => {
      const to = this.#store.numberOf(words, length);
      transitions.push({ to, event: eventOf(step), describe: step.describe });
    });
    return transitions;
  }

  isQuiescent(state: StateNumber): boolean {
    const words = this.#store.read(state);
    if (this.#world.isTruncated(words)) return false;
    let isQuiescent = true;
    this.#world.visitSuccessors(words, (_words, _length, { isIncidental }) => {
      isQuiescent &&= isIncidental;
    });
    return isQuiescent;
  }
}

function eventOf(step: Step): string | undefined {
  const events = [...eventsOf(step).map(printEvent), ...step.reactions.flatMap(({ violation }) => violation ?? [])];
  return events.length === 0 ? undefined : events.join("; ");
}

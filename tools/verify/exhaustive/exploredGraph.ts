import type { StateNumber, Transition, TransitionSystem } from "../../simulator/modelcheck/transitionSystem.ts";
import type { Interned } from "../../simulator/modelcheck/interned.ts";
import { WordList } from "../../simulator/modelcheck/wordList.ts";

/** The event number of a transition that has no external event. */
export const SILENT = 2 ** 30 - 1;

const UNKNOWN = 0;
const QUIESCENT = 1;
const ACTIVE = 2;

/**
 * The explored subgraph of a transition system. It computes the successors of each state once, and stores each
 * transition in eight bytes.
 */
export class ExploredGraph {
  readonly #system: TransitionSystem;
  readonly #names: Interned<string>;
  /** By state: the offset of its entry in `#transitions` plus 1, or 0 if the state is unexplored. */
  readonly #begins = new WordList();
  /** For each explored state: its degree, then the target and event of each transition. */
  readonly #transitions = new WordList();
  /** By state: the cached result of `isQuiescent`. */
  readonly #quiescence = new WordList();
  /** The number of explored states. */
  known = 0;
  /** The number of explored transitions that have an external event. */
  visible = 0;

  constructor(system: TransitionSystem, names: Interned<string>) {
    this.#system = system;
    this.#names = names;
  }

  degree(state: StateNumber): number {
    return this.#transitions.get(this.#locate(state));
  }

  target(state: StateNumber, index: number): StateNumber {
    return this.#transitions.get(this.#locate(state) + 1 + 2 * index);
  }

  /** Returns the event number of a transition, or {@link SILENT}. */
  event(state: StateNumber, index: number): number {
    return this.#transitions.get(this.#locate(state) + 2 + 2 * index);
  }

  /** Recomputes a transition, including its description. */
  transition(state: StateNumber, index: number): Transition {
    const transition = this.#system.successors(state)[index];
    if (transition === undefined) throw new Error(`State ${String(state)} no longer has successor ${String(index)}.`);
    return transition;
  }

  isQuiescent(state: StateNumber): boolean {
    const known = this.#quiescence.get(state);
    if (known !== UNKNOWN) return known === QUIESCENT;
    const isQuiescent = this.#system.isQuiescent(state);
    this.#quiescence.set(state, isQuiescent ? QUIESCENT : ACTIVE);
    return isQuiescent;
  }

  /** Tests whether a state lacks successors only because of a limit, so that the end of its run is unknown. */
  isCutOff(state: StateNumber): boolean {
    return this.degree(state) === 0 && !this.isQuiescent(state);
  }

  #locate(state: StateNumber): number {
    const begin = this.#begins.get(state);
    return begin === 0 ? this.#inspectState(state) : begin - 1;
  }

  #inspectState(state: StateNumber): number {
    const successors = this.#system.successors(state);
    const begin = this.#transitions.length;
    this.#begins.set(state, begin + 1);
    this.#transitions.push(successors.length);
    for (const { to, event } of successors) {
      this.#transitions.push(to);
      this.#transitions.push(event === undefined ? SILENT : this.#names.numberOf(event));
      if (event !== undefined) this.visible++;
    }
    this.known++;
    return begin;
  }
}

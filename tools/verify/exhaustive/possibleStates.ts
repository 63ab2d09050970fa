/**
 * Computes, for each history, the set of all states in which the original can be. This is the subset construction of
 * Rabin and Scott, "Finite automata and their decision problems" (1959), evaluated lazily.
 */
import { entry } from "../../collections.ts";
import type { StateNumber, TransitionSystem } from "../../simulator/modelcheck/transitionSystem.ts";
import type { Limits } from "./bounds.ts";
import { Interned } from "../../simulator/modelcheck/interned.ts";
import { ExploredGraph, SILENT } from "./exploredGraph.ts";
import { WordList } from "../../simulator/modelcheck/wordList.ts";
import { trappedStates } from "./trappedStates.ts";
import { StateStore } from "../../simulator/modelcheck/states.ts";

/** The number of an interned set of states that is closed under silent steps. */
export type StateSet = number;

/** The successors of a set by event, before (`targets`) and after (`closed`) closure under silent steps. */
interface SuccessorSets {
  readonly targets: ReadonlyMap<number, readonly StateNumber[]>;
  readonly closed: Map<number, StateSet>;
}

/** Successive containment checks against one original share its explored states. */
export class PossibleStates {
  readonly events = new Interned<string>(String);
  /** Each set has its states in ascending order, so equal sets have equal numbers. */
  readonly sets = new StateStore();
  /** The limits of the current search. The methods throw `BoundReached` when they exceed them. */
  limits: Limits | undefined;
  readonly graph: ExploredGraph;
  readonly #start: StateNumber;
  readonly #following = new Map<StateSet, SuccessorSets>();
  readonly #ending = new Map<StateSet, boolean>();
  /** By state: the number of the last closure that included it. */
  readonly #marks = new WordList();
  #closures = 0;
  largest = 0;
  #initial: StateSet | undefined;

  constructor(original: TransitionSystem) {
    this.graph = new ExploredGraph(original, this.events);
    this.#start = original.initial;
  }

  get initial(): StateSet {
    return (this.#initial ??= this.#close([this.#start]));
  }

  /** Returns the set after an event, or undefined if no state in `set` can produce the event. */
  after(set: StateSet, event: number): StateSet | undefined {
    const { targets, closed } = this.#follow(set);
    const reached = targets.get(event);
    return reached && entry(closed, event, () => this.#close(reached));
  }

  eventsAfter(set: StateSet): readonly number[] {
    return [...this.#follow(set).targets.keys()];
  }

  /** Tests whether some state in the set is quiescent or livelocked, so that no further event need occur. */
  mayEnd(set: StateSet): boolean {
    return entry(this.#ending, set, () => {
      const members = this.sets.read(set);
      return members.some((state) => this.graph.isQuiescent(state)) || trappedStates(this.graph, members).size > 0;
    });
  }

  #follow(set: StateSet): SuccessorSets {
    const known = this.#following.get(set);
    if (known !== undefined) return known;
    const targets = new Map<number, StateNumber[]>();
    for (const state of this.sets.read(set)) {
      const degree = this.graph.degree(state);
      for (let index = 0; index < degree; index++) {
        const event = this.graph.event(state, index);
        if (event !== SILENT) entry(targets, event, () => []).push(this.graph.target(state, index));
      }
    }
    const following = { targets, closed: new Map<number, StateSet>() };
    this.#following.set(set, following);
    return following;
  }

  #close(states: readonly StateNumber[]): StateSet {
    const closure = ++this.#closures;
    const members: StateNumber[] = [];
    const add = (state: StateNumber): void => {
      if (this.#marks.get(state) === closure) return;
      this.#marks.set(state, closure);
      members.push(state);
      this.limits?.checkSet(members.length);
    };
    for (const state of states) add(state);
    for (let next = 0; next < members.length; next++) {
      const state = members[next] ?? 0;
      const degree = this.graph.degree(state);
      for (let index = 0; index < degree; index++) {
        if (this.graph.event(state, index) === SILENT) add(this.graph.target(state, index));
      }
      this.limits?.check();
    }
    this.largest = Math.max(this.largest, members.length);
    return this.sets.numberOf(Uint32Array.from(members).sort(), members.length);
  }

  isSubset(small: StateSet, large: StateSet): boolean {
    if (small === large) return true;
    const inner = this.sets.read(small);
    const outer = this.sets.read(large);
    if (inner.length >= outer.length) return false;
    let next = 0;
    for (const state of inner) {
      next = lowerBound(outer, state, next);
      if (outer[next++] !== state) return false;
    }
    return true;
  }
}

/** Finds the first index at or after `from` whose value is at least `target`. */
function lowerBound(ordered: Uint32Array, target: StateNumber, from: number): number {
  if (ordered[from] === target) return from;
  let low = from;
  let high = ordered.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((ordered[middle] ?? 0) < target) low = middle + 1;
    else high = middle;
  }
  return low;
}

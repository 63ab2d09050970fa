import type { StateNumber } from "../../simulator/modelcheck/transitionSystem.ts";
import { WordList } from "../../simulator/modelcheck/wordList.ts";
import type { PossibleStates, StateSet } from "./possibleStates.ts";

/** A state of the rewritten system, and the set of states in which the original can be after the same history. */
export interface Pair {
  readonly number: number;
  readonly state: StateNumber;
  readonly set: StateSet;
  /** The number of steps of the rewritten system that lead to the pair. */
  readonly depth: number;
}

/** The pairs that a search has discovered, in order, each with the step that led to it. */
export class VisitedPairs {
  readonly #states = new WordList();
  readonly #sets = new WordList();
  readonly #depths = new WordList();
  /** By pair: its predecessor, and the index of the transition from the predecessor's state. */
  readonly #parents = new WordList();
  readonly #indexes = new WordList();
  /** By state: the antichain of minimal sets with which it was visited. */
  readonly #smallest = new Map<StateNumber, StateSet[]>();
  #subsumed = 0;

  get count(): number {
    return this.#states.length;
  }

  /** The number of pairs that `add` skipped. */
  get subsumed(): number {
    return this.#subsumed;
  }

  at(number: number): Pair {
    return {
      number,
      state: this.#states.get(number),
      set: this.#sets.get(number),
      depth: this.#depths.get(number),
    };
  }

  states(): readonly StateNumber[] {
    return [...this.#smallest.keys()];
  }

  addFirst(state: StateNumber, set: StateSet): Pair {
    this.#smallest.set(state, [set]);
    return this.#push(state, set, 0, 0, 0);
  }

  /** Adds a pair. Returns undefined if a visited pair has the same state and a subset of `set`. */
  add(state: StateNumber, set: StateSet, parent: Pair, index: number, sets: PossibleStates): Pair | undefined {
    const known = this.#smallest.get(state) ?? [];
    if (known.some((small) => sets.isSubset(small, set))) {
      this.#subsumed++;
      return undefined;
    }
    this.#smallest.set(state, [...known.filter((large) => !sets.isSubset(set, large)), set]);
    return this.#push(state, set, parent.depth + 1, parent.number, index);
  }

  /** Returns the transitions that lead to a pair, each as its source state and index. */
  pathTo({ number }: Pair): { readonly state: StateNumber; readonly index: number }[] {
    const path: { state: StateNumber; index: number }[] = [];
    for (let at = number; at !== 0; at = this.#parents.get(at))
      path.push({ state: this.#states.get(this.#parents.get(at)), index: this.#indexes.get(at) });
    return path.reverse();
  }

  #push(state: StateNumber, set: StateSet, depth: number, parent: number, index: number): Pair {
    this.#states.push(state);
    this.#sets.push(set);
    this.#depths.push(depth);
    this.#parents.push(parent);
    this.#indexes.push(index);
    return this.at(this.count - 1);
  }
}

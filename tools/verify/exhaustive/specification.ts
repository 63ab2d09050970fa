import type { TransitionSystem } from "../../simulator/modelcheck/transitionSystem.ts";
import type { Limits } from "./bounds.ts";
import { EventNames } from "./eventNames.ts";
import { ExploredGraph } from "./exploredGraph.ts";
import { PossibleStates } from "./possibleStates.ts";

/** An original system whose explored states are shared between successive containment checks. */
export class Specification {
  readonly events = new EventNames();
  readonly graph: ExploredGraph;
  readonly #system: TransitionSystem;
  #possible: PossibleStates | undefined;

  constructor(system: TransitionSystem) {
    this.#system = system;
    this.graph = new ExploredGraph(system, this.events);
  }

  /**
   * Returns the original's possible states after each history. Its methods throw `BoundReached` when they exceed
   * `limits`.
   */
  within(limits: Limits): PossibleStates {
    this.#possible ??= new PossibleStates(this.graph, this.#system.initial);
    this.#possible.limits = limits;
    return this.#possible;
  }
}

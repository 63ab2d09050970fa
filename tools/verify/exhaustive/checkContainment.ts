/**
 * Decides whether every history of one finite-state system is a history of another, and finds a shortest
 * counterexample.
 *
 * **Histories.** A *pair* is a state of the rewritten system and the set of all states in which the original can be
 * after the same history (possibleStates.ts). The search follows the steps of the rewritten system breadth first. A
 * silent step keeps the set, and an event leads to its successor set. If that set is empty, the original cannot produce
 * the history. If no pair has such an event, every history of the rewritten system is a history of the original, by
 * induction on its length.
 *
 * **Quiescence.** Histories alone would accept a system that never replies. So if a run of the rewritten system *ends*,
 * the original must have a run that ends with the same history. An end is one of the following:
 *
 * - A quiescent state. Periodic timers may still be enabled, but in both systems they may be arbitrarily slow. If one
 *   fires, that is an ordinary step.
 * - A livelock: a state from which only silent steps follow, forever, without reaching quiescence. External nodes
 *   cannot distinguish it from quiescence.
 *
 * A state that is not quiescent and has no successor results from a limit, such as the number of timer firings. It is
 * not an end, and its run is not compared further. The original must therefore not be limited more than the rewritten
 * system.
 *
 * Every fair run, in which messages arrive eventually, either produces events forever, reaches a limit or reaches an
 * end, so these checks suffice. Quiescence is not itself an event, because an external node cannot distinguish it from
 * delay. A set is therefore not narrowed to its quiescent states when the rewritten system becomes quiescent and a
 * timer wakes it. This is the quiescent-trace inclusion of Vaandrager, "On the relationship between process algebra and
 * input/output automata" (1991). Tretmans, "Test generation with inputs, outputs and repetitive quiescence" (1996),
 * narrows the set, because his testers observe quiescence. The two systems need not reach an end by the same steps: the
 * original may fire its timers differently or not at all, provided that the histories agree.
 *
 * **Antichains.** The search skips a pair if it has visited one with the same state and a subset of its set (De Wulf,
 * Doyen, Henzinger and Raskin, "Antichains: a new algorithm for checking universality of finite automata", 2006). This
 * is sound because all three checks are monotone. The successors of the smaller set are a subset of those of the
 * larger. An event that is impossible in the larger set is impossible in the smaller. If the larger set contains no
 * end, neither does the smaller. Any violation beyond the skipped pair is therefore reachable by the same steps from
 * the visited pair. Counterexamples remain shortest, because breadth-first search visited that pair at the same or a
 * smaller depth.
 */
import type { StateNumber, TransitionSystem } from "../../simulator/modelcheck/transitionSystem.ts";
import { BoundReached, Limits, type ContainmentBounds } from "./bounds.ts";
import type {
  Containment,
  ContainmentCounterexample,
  ContainmentCoverage,
  ContainmentProblem,
  ContainmentStep,
} from "./containmentVerdict.ts";
import { ExploredGraph, SILENT } from "./exploredGraph.ts";
import type { PossibleStates, StateSet } from "./possibleStates.ts";
import { trappedStates } from "./trappedStates.ts";

export interface ContainmentOptions {
  readonly rewritten: TransitionSystem;
  readonly original: PossibleStates;
  readonly bounds?: ContainmentBounds | undefined;
  /** Compares the ends of runs as well as histories. @defaultValue true */
  readonly comparesEnds?: boolean | undefined;
  /** Wraps all calls into the two systems, 1,000 pairs at a time, for example to trap host calls. */
  readonly within?: (<T>(work: () => T) => T) | undefined;
  /** Called after every 1,000 pairs. */
  readonly onProgress?: ((progress: ContainmentProgress) => void) | undefined;
}

export interface ContainmentProgress {
  readonly coverage: ContainmentCoverage;
  /** The number of discovered pairs that have not been expanded. */
  readonly waiting: number;
}

/** Checks that every history of the rewritten system is a history of the original. */
export function checkContainment(options: ContainmentOptions): Containment {
  return new Search(options).run();
}

const PROGRESS_STEP = 1000;

interface Pair {
  readonly state: StateNumber;
  readonly set: StateSet;
  /** The number of steps of the rewritten system that lead to the pair. */
  readonly depth: number;
  /** The pair before the last of those steps, and the index of that transition. */
  readonly parent: Pair | undefined;
  readonly index: number;
}

class Search {
  readonly #options: ContainmentOptions;
  readonly #rewritten: ExploredGraph;
  readonly #original: PossibleStates;
  readonly #limits: Limits;
  readonly #comparesEnds: boolean;
  /** In the order of their discovery. */
  readonly #pairs: Pair[] = [];
  /** By state: the antichain of minimal sets with which it was visited. */
  readonly #smallest = new Map<StateNumber, readonly StateSet[]>();
  #subsumed = 0;
  /** The number of expanded pairs. */
  #done = 0;

  constructor(options: ContainmentOptions) {
    this.#options = options;
    this.#original = options.original;
    this.#comparesEnds = options.comparesEnds ?? true;
    this.#rewritten = new ExploredGraph(options.rewritten, this.#original.events);
    this.#limits = new Limits(options.bounds ?? {}, () => Math.max(this.#rewritten.known, this.#original.graph.known));
  }

  run(): Containment {
    const within = this.#options.within ?? ((work) => work());
    try {
      for (;;) {
        const result = within(() => this.#expandBatch());
        if (result !== undefined) return result;
        this.#options.onProgress?.({ coverage: this.#coverage(false), waiting: this.#pairs.length - this.#done });
      }
    } catch (error) {
      if (!(error instanceof BoundReached)) throw error;
      return this.#conclude(undefined, error.bound);
    }
  }

  /** Returns undefined if the search is unfinished. */
  #expandBatch(): Containment | undefined {
    this.#original.limits = this.#limits;
    if (this.#pairs.length === 0) {
      const state = this.#options.rewritten.initial;
      const first = { state, set: this.#original.initial, depth: 0, parent: undefined, index: 0 };
      this.#add(first);
      if (this.#isLostWakeUp(first)) return this.#conclude(this.#explain("lost wake-up", first), undefined);
    }
    for (let some = 0; some < PROGRESS_STEP; some++, this.#done++) {
      const pair = this.#pairs[this.#done];
      if (pair === undefined) return this.#conclude(this.#findLivelock(), undefined);
      const problem = this.#expand(pair);
      if (problem !== undefined) return this.#conclude(problem, undefined);
    }
    return undefined;
  }

  #expand(pair: Pair): ContainmentCounterexample | undefined {
    const graph = this.#rewritten;
    const degree = graph.degree(pair.state);
    this.#limits.check();
    for (let index = 0; index < degree; index++) {
      const event = graph.event(pair.state, index);
      const set = event === SILENT ? pair.set : this.#original.after(pair.set, event);
      if (set === undefined) return this.#explain("impossible event", pair, index);
      const next = { state: graph.target(pair.state, index), set, depth: pair.depth + 1, parent: pair, index };
      if (!this.#add(next)) continue;
      this.#limits.checkPairs(this.#pairs.length);
      if (this.#isLostWakeUp(next)) return this.#explain("lost wake-up", next);
    }
    return undefined;
  }

  /** Adds a pair, unless a visited one has the same state and a subset of its set. */
  #add(pair: Pair): boolean {
    const { state, set } = pair;
    const known = this.#smallest.get(state) ?? [];
    if (known.some((small) => this.#original.isSubset(small, set))) {
      this.#subsumed++;
      return false;
    }
    this.#smallest.set(state, [...known.filter((large) => !this.#original.isSubset(set, large)), set]);
    this.#pairs.push(pair);
    return true;
  }

  /** Tests whether the rewritten system is quiescent although the original cannot end here. */
  #isLostWakeUp({ state, set }: Pair): boolean {
    return this.#comparesEnds && this.#rewritten.isQuiescent(state) && !this.#original.mayEnd(set);
  }

  /**
   * Finds a pair in which the rewritten system livelocks although the original cannot end. Requires a complete search.
   */
  #findLivelock(): ContainmentCounterexample | undefined {
    if (!this.#comparesEnds) return undefined;
    const trapped = trappedStates(this.#rewritten, this.#smallest.keys());
    const pair = this.#pairs.find(({ state, set }) => trapped.has(state) && !this.#original.mayEnd(set));
    return pair && this.#explain("livelock", pair);
  }

  /** @param failing The index of the transition out of the pair's state that produces the impossible event. */
  #explain(kind: ContainmentProblem, pair: Pair, failing?: number): ContainmentCounterexample {
    const steps = failing === undefined ? [] : [this.#stepOf(pair.state, failing)];
    for (let at = pair; at.parent !== undefined; at = at.parent) steps.unshift(this.#stepOf(at.parent.state, at.index));
    const history = steps.flatMap(({ event }) => (event === undefined ? [] : [event]));
    const instead = this.#original
      .eventsAfter(pair.set)
      .flatMap((event) => this.#original.events.values[event] ?? [])
      .sort();
    return { kind, summary: SUMMARIES[kind], steps, history, instead };
  }

  #stepOf(state: StateNumber, index: number): ContainmentStep {
    const { event, describe } = this.#rewritten.transition(state, index);
    return { description: describe(), event };
  }

  #conclude(counterexample: ContainmentCounterexample | undefined, bound: string | undefined): Containment {
    const coverage = this.#coverage(counterexample === undefined && bound === undefined);
    if (counterexample !== undefined) return { verdict: "counterexample", counterexample, bound, coverage };
    if (bound !== undefined) return { verdict: "bound reached", counterexample, bound, coverage };
    const verdict = this.#rewritten.visible > 0 ? "refines" : "nothing exercised";
    return { verdict, counterexample, bound, coverage };
  }

  #coverage(isComplete: boolean): ContainmentCoverage {
    return {
      pairs: this.#pairs.length,
      subsumed: this.#subsumed,
      rewrittenStates: this.#rewritten.known,
      originalStates: this.#original.graph.known,
      sets: this.#original.sets.size,
      largestSet: this.#original.largest,
      events: this.#original.events.values.length,
      depth: (this.#pairs[this.#done] ?? this.#pairs.at(-1))?.depth ?? 0,
      isComplete,
    };
  }
}

const SUMMARIES: Readonly<Record<ContainmentProblem, string>> = {
  "impossible event": "The original cannot produce the last event after the same history.",
  "lost wake-up":
    "The rewritten system is quiescent, but after the same history the original must produce another event.",
  livelock:
    "The rewritten system takes internal steps forever, but after the same history the original must produce another event.",
};

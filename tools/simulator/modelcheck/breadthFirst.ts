/** Breadth-first search over a world. It ends when it has visited all states, found a violation or reached a bound. */
import { getHeapStatistics } from "node:v8";
import { WordList } from "./wordList.ts";
import { StateStore, FingerprintSet, type States } from "./states.ts";
import type { Step, World } from "./world.ts";

export interface Bound {
  /**
   * The maximum number of distinct states.
   *
   * @defaultValue unbounded
   */
  readonly states?: number | undefined;
  /**
   * The maximum number of transitions from the initial state.
   *
   * @defaultValue unbounded
   */
  readonly depth?: number | undefined;
  /**
   * The approximate memory limit, in bytes.
   *
   * @defaultValue 3 GiB
   */
  readonly bytes?: number | undefined;
}

/** Returns the violation in a new state, if there is one. */
export type StateCheck = (words: Uint32Array) => string | undefined;
/** Returns the violation in a transition, if there is one. */
export type StepCheck = (step: Step) => string | undefined;

export interface SearchProgress {
  readonly distinct: number;
  readonly generated: number;
  /** The distance from the initial state of the states being expanded. */
  readonly depth: number;
  /** The number of states that await expansion. */
  readonly queue: number;
  readonly bytes: number;
}

/** A path from the initial state, as the index of the successor taken at each step. */
export type Path = readonly number[];

const DEFAULT_BYTES = 3 * 2 ** 30;
/** The search stops when the JavaScript heap reaches this fraction of its limit. */
const HEAP_SHARE = 0.85;
/** The number of states expanded between checks of the clock and the memory. */
const CHECK_INTERVAL = 512;

const clock = performance.now.bind(performance); // Captured before any simulation traps it.

export class BreadthFirst {
  readonly #world: World;
  readonly #bound: Bound;
  readonly #checkState: StateCheck;
  readonly #checkStep: StepCheck;
  readonly #visited: States;
  /** The states at the current depth and at the next, each prefixed by its length. */
  #level = new WordList();
  #nextLevel = new WordList();
  #position = 0;
  #queueInLevel = 0;
  #queueNext = 0;
  /** For each state, in order of discovery: its parent, and its index among the parent's successors. */
  readonly #parents = new WordList();
  readonly #ordinals = new WordList();
  #current = 0;
  #generated = 0;
  #depth = 0;
  #successors = 0;
  /** The first violation found, with a shortest path to it. */
  violation: { readonly problem: string; readonly path: Path } | undefined;
  /** The bound that stopped the search, if any. */
  reached: keyof Bound | undefined;
  #deadlocks = 0;
  #firstDeadlock: number | undefined;

  constructor(world: World, bound: Bound, exact: boolean, checkState: StateCheck, checkStep: StepCheck) {
    this.#world = world;
    this.#bound = bound;
    this.#checkState = checkState;
    this.#checkStep = checkStep;
    this.#visited = exact ? new StateStore() : new FingerprintSet();
  }

  /** The number of terminal states with incomplete operations, and a path to the nearest one. */
  get deadlocks(): { readonly count: number; readonly path: Path | undefined } {
    const first = this.#firstDeadlock;
    return { count: this.#deadlocks, path: first === undefined ? undefined : this.#pathTo(first) };
  }

  get progress(): SearchProgress {
    return {
      distinct: this.#visited.size,
      generated: this.#generated,
      depth: this.#depth,
      queue: this.#queueInLevel + this.#queueNext,
      bytes: this.#bytes,
    };
  }

  begin(): void {
    this.#world.visitInitial((words, length, step) => this.#discover(words, length, step));
    this.#endLevel();
  }

  /** Continues the search for about `milliseconds`, and returns true if it has ended. */
  run(milliseconds: number): boolean {
    const until = clock() + milliseconds;
    const visit = (words: Uint32Array, length: number, step: Step): void => this.#discover(words, length, step);
    for (let untilCheck = CHECK_INTERVAL; ;) {
      if (this.violation !== undefined || this.reached !== undefined) return true;
      if (this.#position === this.#level.length) {
        if (this.#queueNext === 0) return true;
        this.#endLevel();
        this.#depth++;
      }
      if (this.#depth === this.#bound.depth) {
        this.reached = "depth";
        return true;
      }
      const from = this.#position + 1;
      this.#position = from + this.#level.get(from - 1);
      this.#successors = 0;
      const words = this.#level.slice(from, this.#position);
      this.#world.visitSuccessors(words, visit);
      if (this.#successors === 0) this.#noteEnd(words);
      this.#current++;
      this.#queueInLevel--;
      if (--untilCheck === 0) {
        untilCheck = CHECK_INTERVAL;
        this.#checkMemory();
        if (clock() >= until) return false;
      }
    }
  }

  get #bytes(): number {
    return (
      this.#visited.bytes +
      this.#level.bytes +
      this.#nextLevel.bytes +
      this.#parents.bytes +
      this.#ordinals.bytes +
      this.#world.bytes
    );
  }

  #discover(words: Uint32Array, length: number, step: Step): void {
    if (this.violation !== undefined || this.reached !== undefined) return;
    const ordinal = this.#successors++;
    this.#generated++;
    const stepProblem = this.#checkStep(step);
    if (stepProblem !== undefined) {
      this.violation = {
        problem: stepProblem,
        path: this.#parents.length === 0 ? [] : [...this.#pathTo(this.#current), ordinal],
      };
      return;
    }
    if (this.#visited.size === this.#bound.states) {
      if (!this.#visited.has(words, length)) this.reached = "states";
      return;
    }
    if (!this.#visited.add(words, length)) return;
    const number = this.#parents.length;
    this.#parents.push(this.#current);
    this.#ordinals.push(ordinal);
    this.#nextLevel.push(length);
    this.#nextLevel.pushAll(words, length);
    this.#queueNext++;
    const problem = this.#checkState(words.subarray(0, length));
    if (problem !== undefined) this.violation = { problem, path: this.#pathTo(number) };
  }

  #endLevel(): void {
    [this.#level, this.#nextLevel] = [this.#nextLevel, this.#level];
    this.#nextLevel.clear();
    this.#position = 0;
    this.#queueInLevel = this.#queueNext;
    this.#queueNext = 0;
  }

  #noteEnd(words: Uint32Array): void {
    if (this.#world.isDone(words)) return;
    this.#deadlocks++;
    this.#firstDeadlock ??= this.#current;
  }

  #checkMemory(): void {
    const { bytes = DEFAULT_BYTES } = this.#bound;
    const { used_heap_size: used, heap_size_limit: limit } = getHeapStatistics();
    // Arrays double when they are full, so reserve room for the next doubling.
    const growth = Math.max(this.#visited.bytesToAdd, 2 * this.#nextLevel.bytes);
    if (this.#bytes + growth > bytes || used > HEAP_SHARE * limit) this.reached = "bytes";
  }

  /** Reconstructs the path to a state. The initial state has number 0 and no parent. */
  #pathTo(number: number): Path {
    const path: number[] = [];
    for (let at = number; at > 0; at = this.#parents.get(at)) path.push(this.#ordinals.get(at));
    return path.reverse();
  }
}

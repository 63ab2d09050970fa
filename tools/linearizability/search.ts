/**
 * Wing and Gong's search for a linearization ("Testing and verifying concurrent objects", 1993), as an iterative
 * depth-first search with Lowe's configuration cache.
 *
 * In each configuration, the candidates are the pending operations invoked before the earliest pending response.
 * Besides the cache, three rules prune moves without losing a linearization:
 *
 * - If a completed read is possible, no other move is tried. A read preserves every state, so it can move to the front
 *   of any remaining order without affecting other operations.
 * - An open operation that would not change the state is skipped, because it can take effect later or never.
 * - An open operation is skipped while an earlier one with the same input is pending, because the earlier one can
 *   replace it.
 *
 * The search ends when it has ordered all completed operations, has no moves left, or exhausts its budget.
 */
import { Entries } from "./entries.ts";
import type { Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { Numbering } from "./numbering.ts";
import { keyOfPlainValue } from "./plainValue.ts";
import { at } from "./typedArrays.ts";
import { Visited, type Configuration } from "./visited.ts";

export interface Limits {
  readonly steps: number;
  readonly bytes: number;
}

/** The furthest point that a failed search reached. */
export interface DeadEnd<Input, Output> {
  /** The longest valid order found that ends at this point. */
  readonly order: readonly Operation<Input, Output>[];
  /**
   * The pending operation with the earliest response. It must take effect next, but is impossible in all of `states`.
   */
  readonly next: Operation<Input, Output>;
  /** Up to 8 states in which every operation that returned before `next` has taken effect. */
  readonly states: readonly unknown[];
}

export type SearchResult<Input, Output> = { readonly steps: number; readonly bytes: number } & (
  | { readonly verdict: "linearizable"; readonly order: readonly Operation<Input, Output>[] }
  | { readonly verdict: "violated"; readonly deadEnd: DeadEnd<Input, Output> }
  | { readonly verdict: "budget exhausted"; readonly placed: number }
);

export interface SearchProgress {
  readonly steps: number;
  readonly bytes: number;
  /** The number of completed operations that have taken effect in the current configuration. */
  readonly placed: number;
}

const MAX_STATES = 8;
const BYTES_OF_STATE = 100;
const REPORT_EVERY = 2 ** 17;
/** The result of {@link Search.step} for an impossible operation. */
const IMPOSSIBLE = -1;
const NONE = -1;

export function search<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: Limits,
  onProgress?: (progress: SearchProgress) => void,
): SearchResult<Input, Output> {
  return new Search(operations, model, limits, onProgress).run();
}

/**
 * A move is encoded as the entry of a completed operation's invocation, or as `firstOpen + 1` plus the index of an open
 * operation.
 */
class Search<State, Input, Output> {
  private readonly model: Model<State, Input, Output>;
  private readonly limits: Limits;
  private readonly onProgress: ((progress: SearchProgress) => void) | undefined;
  private readonly entries: Entries<Input, Output>;
  private readonly firstOpen: number;

  private readonly numbers = new Numbering();
  private readonly states: State[] = [];
  private readonly visited: Visited;
  /** Maps each open operation to the previous one with the same input, or to {@link NONE}. */
  private readonly twins: Int32Array;
  private readonly tookEffect: Uint8Array;
  /** Flags the completed operations that are reads. */
  private readonly reads: Uint8Array;

  /** The current configuration, updated in place. */
  private readonly current: Configuration;
  private placed = 0;
  private steps = 0;
  private reported = 0;
  private noRoom = false;

  /** The height of the search stack, which the following arrays store. */
  private depth = 0;
  private readonly moves: Int32Array;
  private readonly statesBefore: Int32Array;
  private readonly highsBefore: Int32Array;
  /** Flags the moves that have no alternative to try. */
  private readonly forced: Uint8Array;

  /** The response entry of the dead end to report: the latest one, with ties broken by depth. */
  private farthest = NONE;
  private farthestDepth = 0;
  private readonly farthestMoves: Int32Array;
  /** The length of the common prefix of `moves` and {@link farthestMoves}. */
  private shared = 0;
  private readonly farthestStates = new Set<number>();

  constructor(
    operations: readonly Operation<Input, Output>[],
    model: Model<State, Input, Output>,
    limits: Limits,
    onProgress: ((progress: SearchProgress) => void) | undefined,
  ) {
    this.model = model;
    this.limits = limits;
    this.onProgress = onProgress;
    this.entries = new Entries(operations, ({ input, output }) => model.isRead?.(input, output) !== true);
    const { completed, open, head } = this.entries;
    this.firstOpen = head;
    this.visited = new Visited(limits.bytes);
    this.twins = twinsOf(open);
    this.tookEffect = new Uint8Array(open.length);
    this.reads = Uint8Array.from(completed, ({ input, output }) => (model.isRead?.(input, output) === true ? 1 : 0));
    this.current = {
      state: this.numberOf(model.init()),
      high: 0,
      stragglers: new Int32Array(completed.length),
      stragglerCount: 0,
      open: new Int32Array(open.length),
      openCount: 0,
    };
    const longest = completed.length + open.length;
    this.moves = new Int32Array(longest);
    this.statesBefore = new Int32Array(longest);
    this.highsBefore = new Int32Array(longest);
    this.forced = new Uint8Array(longest);
    this.farthestMoves = new Int32Array(longest);
  }

  run(): SearchResult<Input, Output> {
    const { completed, head } = this.entries;
    let tried = NONE;
    while (this.placed < completed.length) {
      if (this.isExhausted()) {
        return { verdict: "budget exhausted", placed: this.placed, steps: this.steps, bytes: this.bytes };
      }
      this.report();
      const moved = (tried === NONE && this.applyRead()) || this.tryNextMove(tried === NONE ? head : tried);
      if (moved) {
        tried = NONE;
        continue;
      }
      this.recordDeadEnd();
      tried = this.backtrack();
      if (tried === NONE) {
        return { verdict: "violated", deadEnd: this.deadEnd(), steps: this.steps, bytes: this.bytes };
      }
    }
    return {
      verdict: "linearizable",
      order: this.orderOf(this.moves, this.depth),
      steps: this.steps,
      bytes: this.bytes,
    };
  }

  private get bytes(): number {
    return this.visited.bytes + BYTES_OF_STATE * this.states.length;
  }

  private isExhausted(): boolean {
    return this.noRoom || this.steps + this.visited.comparisons > this.limits.steps || this.bytes > this.limits.bytes;
  }

  private report(): void {
    if (this.onProgress === undefined || this.steps - this.reported < REPORT_EVERY) return;
    this.reported = this.steps;
    this.onProgress({ steps: this.steps, bytes: this.bytes, placed: this.placed });
  }

  /** Applies a completed read if one is possible. No alternative needs to be tried. */
  private applyRead(): boolean {
    const { entries, current } = this;
    let call = entries.after(entries.head);
    for (; at(entries.isReturn, call) === 0; call = entries.after(call)) {
      const isRead = at(this.reads, at(entries.operationOf, call)) === 1;
      if (isRead && this.stepCompleted(call) === current.state) {
        this.make(call, current.state, true);
        return true;
      }
    }
    return false;
  }

  /**
   * Makes the first move after `tried` that reaches a new configuration. The list head means that no move was tried
   * yet.
   */
  private tryNextMove(tried: number): boolean {
    const { entries } = this;
    if (tried <= entries.head) {
      let call = entries.after(tried);
      for (; at(entries.isReturn, call) === 0; call = entries.after(call)) {
        if (this.tryMove(call, this.stepCompleted(call))) return true;
      }
    }
    return this.tryOpenMove(tried <= entries.head ? 0 : tried - this.firstOpen);
  }

  private tryOpenMove(from: number): boolean {
    const { entries, current, twins, tookEffect } = this;
    if (from >= tookEffect.length) return false;
    const deadline = this.firstReturn();
    for (let operation = from; operation < tookEffect.length; operation++) {
      if (at(entries.openFrom, operation) > deadline) return false;
      if (at(tookEffect, operation) === 1) continue;
      const twin = at(twins, operation);
      if (twin !== NONE && at(tookEffect, twin) === 0) continue;
      const state = this.step(entries.open[operation]);
      if (state !== current.state && this.tryMove(this.firstOpen + 1 + operation, state)) return true;
    }
    return false;
  }

  /** Makes a move unless it is impossible or reaches a visited configuration. */
  private tryMove(move: number, state: number): boolean {
    if (state === IMPOSSIBLE) return false;
    this.make(move, state, false);
    this.findStragglers();
    const addition = this.visited.add(this.current);
    if (addition === "new") return true;
    if (addition === "no room") this.noRoom = true;
    this.undo();
    return false;
  }

  private make(move: number, state: number, isForced: boolean): void {
    const { depth, current, entries } = this;
    this.moves[depth] = move;
    this.statesBefore[depth] = current.state;
    this.highsBefore[depth] = current.high;
    this.forced[depth] = isForced ? 1 : 0;
    this.depth += 1;
    current.state = state;
    if (move > this.firstOpen) {
      const operation = move - this.firstOpen - 1;
      this.tookEffect[operation] = 1;
      insert(current.open, current.openCount++, operation);
    } else {
      const operation = at(entries.operationOf, move);
      entries.lift(operation);
      current.high = Math.max(current.high, operation + 1);
      this.placed += 1;
    }
  }

  /** Reverts the last move and returns it. */
  private undo(): number {
    const { current, entries } = this;
    this.depth -= 1;
    const move = at(this.moves, this.depth);
    this.shared = Math.min(this.shared, this.depth);
    current.state = at(this.statesBefore, this.depth);
    current.high = at(this.highsBefore, this.depth);
    if (move > this.firstOpen) {
      const operation = move - this.firstOpen - 1;
      this.tookEffect[operation] = 0;
      remove(current.open, current.openCount--, operation);
    } else {
      entries.unlift(at(entries.operationOf, move));
      this.placed -= 1;
    }
    return move;
  }

  /** Backtracks to the last move that has alternatives and returns it, or {@link NONE}. */
  private backtrack(): number {
    while (this.depth > 0) {
      const move = this.undo();
      if (at(this.forced, this.depth) === 0) return move;
    }
    return NONE;
  }

  private findStragglers(): void {
    const { entries, current } = this;
    current.stragglerCount = 0;
    let call = entries.after(entries.head);
    for (; call < entries.head && at(entries.isReturn, call) === 0; call = entries.after(call)) {
      const operation = at(entries.operationOf, call);
      if (operation >= current.high) return;
      current.stragglers[current.stragglerCount++] = operation;
    }
  }

  private firstReturn(): number {
    const { entries } = this;
    let entry = entries.after(entries.head);
    while (at(entries.isReturn, entry) === 0) entry = entries.after(entry);
    return entry;
  }

  private stepCompleted(call: number): number {
    return this.step(this.entries.completed[at(this.entries.operationOf, call)]);
  }

  /** Returns the number of the state after `operation`. */
  private step(operation: Operation<Input, Output> | undefined): number {
    this.steps += 1;
    if (operation === undefined) return IMPOSSIBLE;
    const state = this.states[this.current.state] as State;
    const step = this.model.step(state, operation.input, operation.output);
    return step.ok ? this.numberOf(step.state) : IMPOSSIBLE;
  }

  private numberOf(state: State): number {
    const number = this.numbers.of(this.model.key === undefined ? state : this.model.key(state));
    if (number === this.states.length) this.states.push(state);
    return number;
  }

  private recordDeadEnd(): void {
    const end = this.firstReturn();
    if (end < this.farthest || (end === this.farthest && this.farthestStates.size >= MAX_STATES)) return;
    if (end > this.farthest) this.farthestStates.clear();
    this.farthestStates.add(this.current.state);
    if (end > this.farthest || this.depth > this.farthestDepth) {
      this.farthest = end;
      this.farthestDepth = this.depth;
      this.farthestMoves.set(this.moves.subarray(this.shared, this.depth), this.shared);
      this.shared = this.depth;
    }
  }

  private deadEnd(): DeadEnd<Input, Output> {
    const { entries } = this;
    const next = entries.completed[at(entries.operationOf, this.farthest)];
    if (next === undefined) throw new Error("The search reached a dead end without a pending operation.");
    return {
      next,
      order: this.orderOf(this.farthestMoves, this.farthestDepth),
      states: [...this.farthestStates].map((number) => this.states[number]),
    };
  }

  private orderOf(moves: Int32Array, length: number): readonly Operation<Input, Output>[] {
    const { completed, open, operationOf } = this.entries;
    return Array.from(moves.subarray(0, length), (move) =>
      move > this.firstOpen ? open[move - this.firstOpen - 1] : completed[at(operationOf, move)],
    ).filter((operation) => operation !== undefined);
  }
}

function twinsOf(open: readonly Operation[]): Int32Array {
  const last = new Map<unknown, number>();
  return Int32Array.from(open, ({ input }, operation) => {
    const key = keyOfPlainValue(input);
    const twin = key === undefined ? undefined : last.get(key);
    last.set(key, operation);
    return twin ?? NONE;
  });
}

/** Inserts `value` into the first `count` elements of `list`, which are in ascending order. */
function insert(list: Int32Array, count: number, value: number): void {
  let place = count;
  for (; place > 0 && at(list, place - 1) > value; place--) list[place] = at(list, place - 1);
  list[place] = value;
}

function remove(list: Int32Array, count: number, value: number): void {
  const place = list.subarray(0, count).indexOf(value);
  list.copyWithin(place, place + 1, count);
}

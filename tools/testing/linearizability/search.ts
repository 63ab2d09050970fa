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
import { isOpen, type Operation } from "./history.ts";
import type { Model } from "./model.ts";
import { keyOfPlainValue } from "./plainValue.ts";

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

type Outcome<Input, Output> =
  | { readonly verdict: "linearizable"; readonly order: readonly Operation<Input, Output>[] }
  | { readonly verdict: "violated"; readonly deadEnd: DeadEnd<Input, Output> }
  | { readonly verdict: "budget exhausted" };

/** A state, and the operations that have led to it. Operations are numbered in the order of their invocations. */
interface Configuration<State, Input, Output> {
  readonly state: State;
  /**
   * The completed operations that have taken effect are the first `invoked`, except for the `pending` ones. A
   * configuration thus grows with the concurrency of a history, and not with its length.
   */
  readonly invoked: number;
  readonly pending: readonly number[];
  /** The earliest response of a pending operation. */
  readonly deadline: number;
  /** The open operations that have taken effect. */
  readonly open: readonly number[];
  readonly order: Order<Input, Output>;
}

/** A list whose beginning is shared with the configurations before it. */
type Order<Input, Output> =
  { readonly before: Order<Input, Output>; readonly last: Operation<Input, Output> } | undefined;

const MAX_STATES = 8;

/** The estimated size of a cached state or configuration, without its key. */
const ENTRY_BYTES = 160;

/** A `Map` throws beyond 2^24 entries. */
const MAX_BYTES = 2 ** 23 * ENTRY_BYTES;

/** Returns the verdict, with the steps and bytes that it took. */
export function search<State, Input, Output>(
  operations: readonly Operation<Input, Output>[],
  model: Model<State, Input, Output>,
  limits: Limits,
): Outcome<Input, Output> & Limits {
  const running = new Search(operations, model);
  return { ...running.run(limits), steps: running.steps, bytes: running.bytes };
}

class Search<State, Input, Output> {
  steps = 0;
  bytes = 0;
  readonly #model: Model<State, Input, Output>;
  readonly #completed: readonly Operation<Input, Output>[];
  /** Open reads are omitted, because they affect no other operation. */
  readonly #open: readonly Operation<Input, Output>[];
  /** For each open operation, the number of the previous one with the same input. */
  readonly #twins: readonly (number | undefined)[];
  readonly #stateNumbers = new Map<unknown, number>();
  /** By state and completed operations: the open operations of each visited configuration. */
  readonly #visited = new Map<string, (readonly number[])[]>();

  constructor(operations: readonly Operation<Input, Output>[], model: Model<State, Input, Output>) {
    const sorted = operations.toSorted((a, b) => a.invoked - b.invoked);
    this.#model = model;
    this.#completed = sorted.filter((operation) => !isOpen(operation));
    this.#open = sorted.filter((operation) => isOpen(operation) && !this.#isRead(operation));
    this.#twins = twinsOf(this.#open);
  }

  run(limits: Limits): Outcome<Input, Output> {
    const initial: Configuration<State, Input, Output> = {
      state: this.#model.init(),
      ...this.#invokeMore(0, []),
      open: [],
      order: undefined,
    };
    const stack = [{ current: initial, moves: this.#movesFrom(initial) }];
    let farthest = { current: initial, depth: 0, states: new Map<number, State>() };
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const { current, moves } = top;
      if (current.pending.length === 0) return { verdict: "linearizable", order: listOf(current.order) };
      if (this.steps > limits.steps || this.bytes > Math.min(limits.bytes, MAX_BYTES))
        return { verdict: "budget exhausted" };
      const move = moves.next();
      if (move.done !== true) {
        if (this.#visit(move.value)) stack.push({ current: move.value, moves: this.#movesFrom(move.value) });
        continue;
      }
      stack.pop();
      // The reported dead end is the latest one, with ties broken by depth.
      const depth = stack.length;
      if (current.deadline < farthest.current.deadline) continue;
      if (current.deadline > farthest.current.deadline) farthest = { current, depth, states: new Map() };
      else if (depth > farthest.depth) farthest = { ...farthest, current, depth };
      if (farthest.states.size < MAX_STATES) farthest.states.set(this.#numberOf(current.state), current.state);
    }
    const { pending, order } = farthest.current;
    const next = pending.map((number) => this.#completedAt(number)).reduce((a, b) => (b.returned < a.returned ? b : a));
    return { verdict: "violated", deadEnd: { next, order: listOf(order), states: [...farthest.states.values()] } };
  }

  *#movesFrom(from: Configuration<State, Input, Output>): Generator<Configuration<State, Input, Output>, void> {
    const reads = from.pending.filter((number) => this.#isRead(this.#completedAt(number)));
    for (const number of new Set([...reads, ...from.pending])) {
      const next = this.#apply(from, this.#completedAt(number));
      if (next === undefined) continue;
      const others = from.pending.filter((other) => other !== number);
      yield { ...next, ...this.#invokeMore(from.invoked, others) };
      if (reads.includes(number) && this.#numberOf(next.state) === this.#numberOf(from.state)) return;
    }
    for (const [number, operation] of this.#open.entries()) {
      if (operation.invoked > from.deadline) return;
      const twin = this.#twins[number];
      const awaitsTwin = twin !== undefined && !from.open.includes(twin);
      if (awaitsTwin || from.open.includes(number)) continue;
      const next = this.#apply(from, operation);
      if (next !== undefined && this.#numberOf(next.state) !== this.#numberOf(from.state))
        yield { ...next, open: [...from.open, number] };
    }
  }

  #apply(from: Configuration<State, Input, Output>, operation: Operation<Input, Output>): typeof from | undefined {
    this.steps++;
    const step = this.#model.step(from.state, operation.input, operation.output);
    return step.ok ? { ...from, state: step.state, order: { before: from.order, last: operation } } : undefined;
  }

  /**
   * Makes the operations pending that were invoked up to the earliest response. A tie makes two operations concurrent.
   */
  #invokeMore(before: number, remaining: readonly number[]) {
    const pending = [...remaining];
    let deadline = pending.reduce((least, number) => Math.min(least, this.#completedAt(number).returned), Infinity);
    let invoked = before;
    for (; invoked < this.#completed.length && this.#completedAt(invoked).invoked <= deadline; invoked++) {
      pending.push(invoked);
      deadline = Math.min(deadline, this.#completedAt(invoked).returned);
    }
    return { invoked, pending, deadline };
  }

  /**
   * Caches a configuration (Lowe, "Testing for linearizability", 2017), unless a visited one subsumes it. An open
   * operation may take effect later or never, so that is one that differs only in having used fewer of them.
   */
  #visit({ state, invoked, pending, open }: Configuration<State, Input, Output>): boolean {
    const key = [this.#numberOf(state), invoked, ...pending].join();
    const known = this.#visited.get(key) ?? [];
    // With many open operations, these comparisons take longer than the steps of the model.
    this.steps += known.length;
    if (known.some((fewer) => fewer.every((number) => open.includes(number)))) return false;
    this.#visited.set(key, known.concat([open]));
    this.bytes += ENTRY_BYTES + key.length + 8 * open.length;
    return true;
  }

  #numberOf(state: State): number {
    const key = this.#model.key === undefined ? state : this.#model.key(state);
    const known = this.#stateNumbers.get(key);
    if (known !== undefined) return known;
    this.bytes += ENTRY_BYTES + (typeof key === "string" ? 2 * key.length : 0);
    this.#stateNumbers.set(key, this.#stateNumbers.size);
    return this.#stateNumbers.size - 1;
  }

  #completedAt(number: number): Operation<Input, Output> {
    return this.#completed[number] as Operation<Input, Output>;
  }

  #isRead({ input, output }: Operation<Input, Output>): boolean {
    return this.#model.isRead?.(input, output) === true;
  }
}

function twinsOf(open: readonly Operation[]): readonly (number | undefined)[] {
  const last = new Map<unknown, number>();
  return open.map(({ input }, number) => {
    const key = keyOfPlainValue(input);
    const twin = key === undefined ? undefined : last.get(key);
    last.set(key, number);
    return twin;
  });
}

function listOf<Input, Output>(order: Order<Input, Output>): readonly Operation<Input, Output>[] {
  const operations: Operation<Input, Output>[] = [];
  for (let rest = order; rest !== undefined; rest = rest.before) operations.push(rest.last);
  return operations.reverse();
}

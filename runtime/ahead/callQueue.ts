/**
 * The one queue of a thread, in which the calls of `@Ahead` handlers wait for their predicted results.
 *
 * Handlers run in the order of their calls, each in a turn of its own, with their own arguments and async context. If
 * `pure` is true and predictors have no effects, a stored result equals a computed one. A run is therefore a run of the
 * plain code in which the same calls arrive later, in order.
 *
 * No other method runs the queue first: handlers would then run inside a synchronous block, which no network can cause.
 */
import { AsyncResource } from "node:async_hooks";
import { isPromise } from "node:util/types";
import type { HandlerHistory } from "./handlerHistory.ts";
import type { Pool } from "./pool.ts";
import { currentPrediction, CallPrediction } from "./prediction.ts";
import { afterTurn, currentTurn, setImmediate } from "./realTime.ts";
import { sizeOfNew } from "./sizeOf.ts";

export type AnyFunction = (this: unknown, ...args: unknown[]) => unknown;

/** One use of `Ahead`. */
export interface DelayedHandler {
  readonly history: HandlerHistory;
  readonly name: string;
  readonly returnsPromise: boolean;
  readonly predictor: AnyFunction | undefined;
  readonly handler: AnyFunction;
}

/** A call that waits. */
export interface DelayedCall {
  readonly target: DelayedHandler;
  readonly receiver: unknown;
  readonly args: readonly unknown[];
}

/** Tests the claims about a call while it is recorded. */
export interface CallObserver {
  /** Runs the predictor. */
  predict(run: () => unknown): unknown;
  /** Runs the handler. */
  handle(run: () => unknown): unknown;
  onUncaught(error: unknown): void;
}

export interface QueueObserver {
  observeCall(call: DelayedCall): CallObserver;
  onNested(call: DelayedCall): void;
}

interface Entry extends DelayedCall {
  readonly context: AsyncResource;
  readonly prediction: CallPrediction | undefined;
  readonly observer: CallObserver | undefined;
  readonly size: number;
  readonly caller: Caller | undefined;
  /** The turn of the event loop in which the call was made. */
  readonly turn: number;
}

/** Settles the promise that a call has returned. */
type Caller = PromiseWithResolvers<unknown>;

/** Beyond these bounds the caller pays, as it does in plain code, and so stops reading its socket. */
const MOST_CALLS = 1024;
const LARGEST_SIZE = 64 * 1024 * 1024;
/** After this many calls that had no other beside them, this thread would only wait for the worker, and so computes. */
const MOST_LONE_CALLS = 64;

export class CallQueue {
  /** By their numbers, from {@link #first}. */
  readonly #entries = new Map<number, Entry>();
  #first = 0;
  #size = 0;
  /** The turns that have been requested, each for one call. */
  #requested = 0;
  /** The latest calls that have found the queue empty. */
  #loneCalls = 0;
  #isRunning = false;
  #isDraining = false;
  #watchesExit = false;

  /** @param misses Counts the pure calls that have been computed in place. */
  constructor(
    private readonly pool: Pool,
    private readonly misses: () => number,
    private readonly observer: QueueObserver | undefined,
  ) {}

  call(target: DelayedHandler, receiver: unknown, args: readonly unknown[]): unknown {
    if (currentPrediction() !== undefined) throw new Error(`A predictor must not call the handler ${target.name}.`);
    const call = { target, receiver, args };
    if (this.#isRunning) {
      // A nested call belongs to the turn of its caller.
      this.observer?.onNested(call);
      return Reflect.apply(target.handler, receiver, args);
    }
    const caller = target.returnsPromise ? Promise.withResolvers() : undefined;
    this.#add(call, caller);
    return caller?.promise;
  }

  #add(call: DelayedCall, caller: Caller | undefined): void {
    const turn = currentTurn();
    this.#relieve(turn);
    const { target, receiver, args } = call;
    const { predictor } = target;
    const observer = this.observer?.observeCall(call);
    this.#loneCalls = this.#entries.size === 0 ? this.#loneCalls + 1 : 0;
    const isAlone = this.#loneCalls > MOST_LONE_CALLS && observer === undefined;
    const run = (): unknown => Reflect.apply(predictor as AnyFunction, receiver, args);
    const predict = observer === undefined ? run : (): unknown => observer.predict(run);
    const prediction = predictor && new CallPrediction(predict, target.history, this.#schedule, isAlone);
    const size = sizeOfNew(args) + (prediction?.size ?? 0);
    const context = new AsyncResource("RivenAhead");
    const entry = { target, receiver, args, context, prediction, observer, size, caller, turn };
    this.#entries.set(this.#first + this.#entries.size, entry);
    this.#size += size;
    if (!this.#watchesExit) this.#watchExit();
    this.#schedule();
  }

  /**
   * Makes an overloading caller pay for the oldest calls. Those of its own turn may run back to back, as they do in plain
   * code. Any other relies on the promises of its predecessor having settled, and so runs once this turn has ended.
   */
  #relieve(turn: number): void {
    while (this.#entries.size >= MOST_CALLS || this.#size > LARGEST_SIZE) {
      if (!this.#isDraining) afterTurn(() => this.#drain(this.#first + this.#entries.size));
      this.#isDraining = true;
      if (this.#at(0)?.turn !== turn) return;
      this.#forceOldest();
    }
  }

  /** Runs the calls with numbers below `end` before the thread reads any more input. */
  #drain(end: number): void {
    this.#isDraining = this.#first < end;
    if (!this.#isDraining) return;
    this.#forceOldest();
    afterTurn(() => this.#drain(end));
  }

  /** Computing the call here would repeat the workers' work, and an overloaded process would lose its gain. */
  #forceOldest(): void {
    this.pool.blockUntil(() => this.#at(0)?.prediction?.awaitsWorker !== true);
    this.#runOldest();
  }

  #at(index: number): Entry | undefined {
    return this.#entries.get(this.#first + index);
  }

  #isReady(index: number): boolean {
    const entry = this.#at(index);
    return entry !== undefined && entry.prediction?.isReady !== false;
  }

  /** Each handler gets a turn of its own, so the promises of one settle before the next begins. */
  readonly #schedule = (): void => {
    for (; this.#isReady(this.#requested); this.#requested++) setImmediate(this.#takeTurn);
  };

  readonly #takeTurn = (): void => {
    this.#requested--;
    // An overloading caller may have run the call for which this turn was meant.
    if (this.#isReady(0)) this.#runOldest();
    this.#schedule();
  };

  #runOldest(): void {
    const entry = this.#at(0) as Entry;
    const { target, prediction, observer, caller } = entry;
    this.#entries.delete(this.#first++);
    this.#size -= entry.size;
    prediction?.close();
    const missesBefore = this.misses();
    const end = (): void => {
      if (this.misses() > missesBefore) prediction?.noteMiss();
      prediction?.release();
    };
    let result: unknown;
    const run = (): unknown => Reflect.apply(target.handler, entry.receiver, entry.args);
    this.#isRunning = true;
    try {
      result = entry.context.runInAsyncScope(observer === undefined ? run : () => observer.handle(run));
      caller?.resolve(result);
    } catch (error) {
      // The caller may have meant to catch this, in code that the compiler cannot see. It must not end the process.
      console.error(`The handler ${target.name} threw after its call had returned:`, error);
      if (caller === undefined) observer?.onUncaught(error);
      caller?.promise.catch(() => undefined);
      caller?.reject(error);
    } finally {
      this.#isRunning = false;
    }
    if (caller !== undefined && isPromise(result)) result.then(end, end);
    else end();
  }

  /** In plain code, the calls before `process.exit()` have run. Those behind a handler that exits have not. */
  #watchExit(): void {
    this.#watchesExit = true;
    process.prependListener("exit", () => {
      while (this.#entries.size > 0 && !this.#isRunning) this.#runOldest();
    });
  }
}

/**
 * The `Promise` of protocol code. Native promises cannot be drained synchronously, and cannot be unsettled by a
 * rollback. This one follows ECMA-262 step by step, without subclassing, so its reactions run in the same order.
 */
import { isPromise } from "node:util/types";
import { OPAQUE } from "../../../decorators/ambient.ts";
import { NATIVE_PROMISE } from "../../host/thrownErrors.ts";
import { running, type Continuations, type OriginActivation } from "./continuations.ts";

type Handler = ((value: never) => unknown) | null | undefined;
type Settle = (value?: unknown) => void;

interface Reaction {
  /** The activation that registered the reaction, under whose scope it runs. */
  readonly origin: OriginActivation;
  readonly onFulfilled: Handler;
  readonly onRejected: Handler;
  readonly derived: HostedPromise;
}

export type PromiseState = "pending" | "fulfilled" | "rejected";

/** One call of an `async` function that the loader has lowered; see plugin/loader/helpers/asyncCalls.ts. */
export interface AsyncCall {
  /** The operand of the latest `await`, or the result. Before a step, it is the value of that `await`. */
  value: unknown;
  /** Makes the next step throw at the `await`. */
  fail(error: unknown): void;
  /** Runs to the next `await`, and returns false if the function has returned instead. */
  step(): boolean;
}

const DERIVED = (): void => undefined;

export class HostedPromise {
  readonly #host: Continuations = running();
  readonly #origin = this.#host.origin;
  #state: PromiseState = "pending";
  #value: unknown;
  /** The activation that settled the promise with an object. Its commit pins the state that the object may refer to. */
  #giver: OriginActivation | undefined;
  #reactions: Reaction[] | undefined;
  #isHandled = false;

  constructor(executor: (resolve: Settle, reject: Settle) => void) {
    Object.freeze(this);
    if (executor === DERIVED) return;
    if (typeof executor !== "function") throw new TypeError(`Promise resolver ${String(executor)} is not a function`);
    this.#execute(executor, undefined);
  }

  static resolve(value?: unknown): HostedPromise {
    if (value instanceof HostedPromise) return value;
    const promise = new HostedPromise(DERIVED);
    promise.#resolve(value);
    return promise;
  }

  static reject(reason?: unknown): HostedPromise {
    const promise = new HostedPromise(DERIVED);
    promise.#settle("rejected", reason);
    return promise;
  }

  static try(act: (...args: unknown[]) => unknown, ...args: unknown[]): HostedPromise {
    return new HostedPromise((resolve) => resolve(act(...args)));
  }

  static withResolvers(): { promise: HostedPromise; resolve: Settle; reject: Settle } {
    let [resolve, reject]: [Settle, Settle] = [DERIVED, DERIVED];
    const promise = new HostedPromise((...resolvers) => ([resolve, reject] = resolvers));
    return { promise, resolve, reject };
  }

  static all(promises: Iterable<unknown>): HostedPromise {
    return new HostedPromise((resolve, reject) => collect(promises, resolve, (store) => [store, reject]));
  }

  static allSettled(promises: Iterable<unknown>): HostedPromise {
    return new HostedPromise((resolve) =>
      collect(promises, resolve, (store) => [
        (value) => store({ status: "fulfilled", value }),
        (reason) => store({ status: "rejected", reason }),
      ]),
    );
  }

  static any(promises: Iterable<unknown>): HostedPromise {
    return new HostedPromise((resolve, reject) => {
      const fail = (errors: unknown[]): void => reject(new AggregateError(errors, "All promises were rejected"));
      collect(promises, fail, (store) => [resolve, store]);
    });
  }

  static race(promises: Iterable<unknown>): HostedPromise {
    return new HostedPromise((resolve, reject) => {
      for (const promise of promises) HostedPromise.resolve(promise).then(resolve, reject);
    });
  }

  /**
   * Reads a promise without handling it. It is static so that protocol code sees only the members of a native promise.
   */
  static stateOf(promise: HostedPromise): PromiseState {
    return promise.#state;
  }

  /** Starts an `async` function. One that awaits nothing needs no resolving functions. */
  static ofCall(call: AsyncCall): HostedPromise {
    const promise = new HostedPromise(DERIVED);
    promise.#continue(call);
    return promise;
  }

  /**
   * Returns the value of a promise that the running code has created and fulfilled, if a reaction to it would run next.
   * The caller may then do the work of that reaction at once.
   */
  static peek(promise: HostedPromise): { readonly value: unknown } | undefined {
    const isDue = promise.#state === "fulfilled" && promise.#host.isAlone(promise.#origin);
    return isDue ? { value: promise.#value } : undefined;
  }

  then(onFulfilled?: Handler, onRejected?: Handler): HostedPromise {
    const host = this.#host;
    if (!host.isRunning) throw new TypeError(`A promise of a node was awaited outside its handlers. ${NATIVE_PROMISE}`);
    const reaction = { origin: host.origin, onFulfilled, onRejected, derived: new HostedPromise(DERIVED) };
    if (host.visit(this.#origin)) this.#undoReactionOnRollback();
    this.#isHandled = true;
    host.suspend(reaction.origin);
    if (this.#state === "pending") (this.#reactions ??= []).push(reaction);
    else this.#enqueue(reaction);
    return reaction.derived;
  }

  catch(onRejected?: Handler): HostedPromise {
    return this.then(undefined, onRejected);
  }

  finally(onFinally?: (() => unknown) | null): HostedPromise {
    if (typeof onFinally !== "function") return this.then();
    return this.then(
      (value: unknown) => HostedPromise.resolve(onFinally()).then(() => value),
      (reason: unknown) =>
        HostedPromise.resolve(onFinally()).then(() => {
          throw reason;
        }),
    );
  }

  get [Symbol.toStringTag](): string {
    return "Promise";
  }

  get [OPAQUE](): "promise" {
    return "promise";
  }

  #undoReactionOnRollback(): void {
    const wasHandled = this.#isHandled;
    const reactions = this.#reactions?.length ?? 0;
    this.#host.onRollback(() => {
      this.#isHandled = wasHandled;
      this.#reactions?.splice(reactions);
    });
  }

  #continue(call: AsyncCall): void {
    try {
      if (call.step()) return this.#await(call);
    } catch (error) {
      return this.#settle("rejected", error);
    }
    this.#host.visit(this.#origin);
    this.#resolve(call.value);
  }

  #await(call: AsyncCall): void {
    const onFulfilled = (value: unknown): void => {
      call.value = value;
      this.#continue(call);
    };
    const onRejected = (error: unknown): void => {
      call.fail(error);
      this.#continue(call);
    };
    HostedPromise.resolve(call.value).then(onFulfilled, onRejected);
  }

  /** Calls `executor` with a pair of resolving functions, of which only the first call counts. */
  #execute(executor: (resolve: Settle, reject: Settle) => unknown, self: unknown): void {
    const host = this.#host;
    let isResolved = false;
    const isFirst = (): boolean => {
      if (!host.isRunning) {
        host.reportStray(new TypeError(`A promise of a node was settled outside its handlers. ${NATIVE_PROMISE}`));
        return false;
      }
      const isOld = host.visit(this.#origin);
      if (isResolved) return false;
      if (isOld) host.onRollback(() => (isResolved = false));
      return (isResolved = true);
    };
    const reject: Settle = (reason) => {
      if (isFirst()) this.#settle("rejected", reason);
    };
    const resolve: Settle = (value) => {
      if (isFirst()) this.#resolve(value);
    };
    try {
      executor.call(self, resolve, reject);
    } catch (error) {
      reject(error);
    }
  }

  #resolve(value: unknown): void {
    if (value === null || (typeof value !== "object" && typeof value !== "function"))
      return this.#settle("fulfilled", value);
    if (value === this)
      return this.#settle("rejected", new TypeError("Chaining cycle detected for promise #<Promise>"));
    if (isPromise(value)) return this.#settle("rejected", new TypeError(NATIVE_PROMISE));
    let then: unknown;
    try {
      then = this.#host.thenOf(value);
    } catch (error) {
      return this.#settle("rejected", error);
    }
    if (typeof then !== "function") return this.#settle("fulfilled", value);
    this.#adopt(value, then as () => unknown);
  }

  /** A closure in `#resolve` would make every call of that allocate its context. */
  #adopt(thenable: object, then: () => unknown): void {
    this.#host.queueMicrotask(() => this.#execute(then, thenable));
  }

  #settle(state: PromiseState, value: unknown): void {
    const host = this.#host;
    const reactions = this.#reactions;
    this.#state = state;
    this.#value = value;
    this.#giver = typeof value === "object" && value !== null ? host.origin : undefined;
    this.#reactions = undefined;
    if (host.visit(this.#origin)) this.#unsettleOnRollback(reactions);
    if (state === "rejected" && !this.#isHandled) host.onCommit(this.#failIfUnhandled.bind(this));
    if (reactions !== undefined) for (const reaction of reactions) this.#enqueue(reaction);
  }

  #unsettleOnRollback(reactions: Reaction[] | undefined): void {
    this.#host.onRollback(() => ([this.#state, this.#value, this.#reactions] = ["pending", undefined, reactions]));
  }

  #failIfUnhandled(): void {
    if (!this.#isHandled) this.#host.fail(this.#value);
  }

  #enqueue({ origin, onFulfilled, onRejected, derived }: Reaction): void {
    const state = this.#state;
    const handler = state === "fulfilled" ? onFulfilled : onRejected;
    this.#host.enqueue(origin, () => {
      let result: unknown;
      try {
        const value = this.#host.receive(this.#value, this.#giver);
        if (typeof handler !== "function" && state === "rejected") return derived.#settle(state, value);
        result = typeof handler === "function" ? handler(value as never) : value;
      } catch (error) {
        return derived.#settle("rejected", error);
      }
      derived.#resolve(result);
    });
  }
}

/**
 * Calls `done` with one result for each promise, once all are stored.
 *
 * @param reactions Returns the two reactions to a promise, given the function that stores its result.
 */
function collect(
  promises: Iterable<unknown>,
  done: (results: unknown[]) => void,
  reactions: (store: Settle) => readonly [Settle, Settle],
): void {
  const results: unknown[] = [];
  let missing = 1;
  for (const promise of promises) {
    const index = results.push(undefined) - 1;
    missing++;
    const store: Settle = (result) => {
      results[index] = result;
      if (--missing === 0) done(results);
    };
    HostedPromise.resolve(promise).then(...reactions(store));
  }
  if (--missing === 0) done(results);
}

/**
 * Runs promises and timers to completion inside one call. A context with a microtask queue of its own lets V8's promises
 * settle synchronously, so the oracle shares nothing with the runtime's promises.
 */
import { createContext, runInContext, Script } from "node:vm";
import { quorum } from "riven";

/** Tests whether a program creates continuations. The reference interpreter cannot suspend, so only V8 runs it. */
export function continues(source: string): boolean {
  return /\b(async|Promise|queueMicrotask|(set|clear)(Timeout|Interval|Immediate))\b/.test(source);
}

const pending = new Set<Timeout>();

class Timeout {
  constructor(
    readonly callback: () => void,
    readonly delay: number,
    readonly repeats: boolean,
  ) {
    pending.add(this);
  }

  readonly ref = (): this => this;
  readonly unref = this.ref;
  readonly refresh = this.ref;
  readonly close = (): boolean => pending.delete(this);
}

type Callback = (...args: unknown[]) => void;

const start =
  (repeats: boolean) =>
  (callback: Callback, delay = 0, ...args: unknown[]): Timeout =>
    Object.freeze(new Timeout(() => callback(...args), delay, repeats));
const clear = (timer?: Timeout): void => void timer?.close();

const context = createContext(
  {
    ...{ structuredClone, TextEncoder, TextDecoder, URL, URLSearchParams, crypto, performance, Buffer, atob, btoa },
    ...{ setTimeout: start(false), setInterval: start(true), setImmediate: start(false) },
    ...{ clearTimeout: clear, clearInterval: clear, clearImmediate: clear },
  },
  { microtaskMode: "afterEvaluate" },
);
runInContext(
  `var quorum = ${String(quorum)};
  var queueMicrotask = (callback) => void Promise.resolve().then(callback).catch(() => {});`,
  context,
);

const NOTHING = new Script("");

/** Compiles a function whose promises and timers {@link runContinuations} runs. */
export function compileWithContinuations(parameters: readonly string[], body: string): (...args: unknown[]) => unknown {
  return runInContext(`(function (${parameters.join()}) { "use strict"; ${body} })`, context) as Callback;
}

/** Removes the timer that a constructor has started, if any, and returns its callback. */
export function takeInterval(): (() => void) | undefined {
  const [timer] = pending;
  pending.clear();
  return timer?.callback;
}

/** Runs all reactions, and the timers in the order of their delays. An exception ends only its own callback. */
export function runContinuations(): void {
  for (let fired = 0; fired < 50; fired++) {
    NOTHING.runInContext(context);
    const [next] = [...pending].sort((a, b) => a.delay - b.delay);
    if (next === undefined) return;
    if (!next.repeats) pending.delete(next);
    try {
      next.callback();
    } catch {
      pending.delete(next);
    }
  }
  pending.clear();
}

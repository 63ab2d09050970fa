/** The timers of protocol code. */
import { OPAQUE } from "../../../decorators/ambient.ts";
import { HOSTED_GLOBALS } from "../../host/scope/hostedGlobals.ts";
import { timerHandler } from "../../wire/reservedHandlers.ts";
import { capturesOf } from "./captures.ts";
import { running, type Alarm, type Continuations } from "./continuations.ts";
import { HostedPromise, type AsyncCall } from "./hostedPromise.ts";
import { LONGEST_TIMEOUT } from "../../system/lifetime.ts";

type Callback = (...args: unknown[]) => unknown;

/** The handle of a timer, an interval or an immediate. */
class Timeout {
  readonly #host: Continuations = running();
  readonly #alarm: Alarm;
  /** True for a timer of the constructor that another instance fires, or that runs as a periodic handler. */
  readonly #isIdle: boolean;
  #isCleared = false;
  #hasRef = true;

  constructor(callback: Callback, delay: unknown, args: readonly unknown[], repeats: boolean) {
    if (typeof callback !== "function") throw new TypeError('The "callback" argument must be of type function.');
    const host = this.#host;
    const { origin } = host;
    origin.timers++;
    // Node replaces a longer delay, like one that is not positive, with 1 ms.
    const milliseconds = Number(delay) >= 1 && Number(delay) <= LONGEST_TIMEOUT ? Math.trunc(Number(delay)) : 1;
    const ring = (): void => {
      if (repeats) host.arm(this.#alarm);
      callback.call(this, ...args);
    };
    const tick = (): void => {
      if (!this.#isCleared) callback.call(this, ...args);
    };
    const key = host.initial
      ? host.initial.add(repeats ? { milliseconds, callback: tick } : undefined)
      : host.inputs.name("name", [milliseconds]);
    this.#isIdle = key === undefined;
    const isAwaitedAtExit = (): boolean => this.#hasRef;
    this.#alarm = {
      handler: timerHandler(origin.handler),
      key: key ?? "",
      origin,
      milliseconds,
      ring,
      isAwaitedAtExit,
      repeats,
    };
    if (!this.#isIdle) host.arm(this.#alarm, args.length === 0 ? capturesOf.get(callback) : undefined);
    Object.freeze(this);
  }

  close(): this {
    const host = this.#requireHost();
    const { origin } = this.#alarm;
    if (!this.#isCleared) {
      const timers = origin.timers--;
      host.onRollback(() => ([this.#isCleared, origin.timers] = [false, timers]));
    }
    this.#isCleared = true;
    host.isUsed = true;
    if (!this.#isIdle) host.disarm(this.#alarm);
    return this;
  }

  refresh(): this {
    if (this.#isCleared) return this.close();
    const host = this.#requireHost();
    if (!this.#isIdle) host.arm(this.#alarm);
    return this;
  }

  ref(): this {
    return this.#setRef(true);
  }

  /** Lets the application of a service end before this timer. Any other node runs until it is stopped. */
  unref(): this {
    return this.#setRef(false);
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  /** Names the timer where it is a member of a set. */
  toString(): string {
    return `timer ${this.#alarm.key}`;
  }

  /** Node would give a number that `clearTimeout` accepts. */
  [Symbol.toPrimitive](hint: string): string {
    if (hint === "number") throw new TypeError("A timer of a node has no number. Keep the timer itself instead.");
    return this.toString();
  }

  get [Symbol.toStringTag](): string {
    return "Timeout";
  }

  get [OPAQUE](): "timer" {
    return "timer";
  }

  #setRef(hasRef: boolean): this {
    const before = this.#hasRef;
    const host = this.#requireHost();
    host.visit(this.#alarm.origin);
    host.isUsed = true;
    host.onRollback(() => (this.#hasRef = before));
    this.#hasRef = hasRef;
    return this;
  }

  #requireHost(): Continuations {
    if (running() !== this.#host) throw new Error("A timer of a node was used by another node.");
    return this.#host;
  }
}

function clear(handle: unknown): void {
  if (handle instanceof Timeout) handle.close();
}

const timers = {
  setTimeout: (callback: Callback, delay?: number, ...args: unknown[]) => new Timeout(callback, delay, args, false),
  setInterval: (callback: Callback, delay?: number, ...args: unknown[]) => new Timeout(callback, delay, args, true),
  setImmediate: (callback: Callback, ...args: unknown[]) => new Timeout(callback, 0, args, false),
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

function sleep(delay?: number, value?: unknown, options?: { readonly signal?: unknown }): HostedPromise {
  return new HostedPromise((resolve) => {
    if (options?.signal !== undefined) throw new TypeError("A timer of a node cannot take an AbortSignal.");
    timers.setTimeout(resolve, delay, value);
  });
}

/** plugin/loader/binding/bindReferences.ts lists the same names. */
export const ASYNC_GLOBALS: object = Object.freeze({
  ...HOSTED_GLOBALS,
  ...timers,
  Promise: HostedPromise,
  queueMicrotask: (callback: () => void): void => running().queueMicrotask(callback),
  rivenAsync: (call: AsyncCall): HostedPromise => HostedPromise.ofCall(call),
  rivenCaptures: capturesOf,
  rivenModules: {
    ...HOSTED_GLOBALS.rivenModules,
    timers,
    "timers/promises": { setTimeout: sleep, setImmediate: sleep.bind(undefined, 0) },
  },
});

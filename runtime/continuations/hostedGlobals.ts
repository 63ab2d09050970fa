/** The replacements for the globals and the members of Node's modules that Riven's loaders bind. */
import { randomBytes, randomInt } from "node:crypto";
import { isProxy } from "node:util/types";
import { OPAQUE } from "../../decorators/ambient.ts";
import { isView, rawOf } from "../state/membraneViews.ts";
import { unobservedView } from "../state/plainView.ts";
import { timerHandler } from "../wire/reservedHandlers.ts";
import { capturesOf } from "./captures.ts";
import { running, type Alarm, type Continuations } from "./continuations.ts";
import { HostedPromise } from "./hostedPromise.ts";

type Callback = (...args: unknown[]) => unknown;

/** Node replaces a longer delay, like one that is not positive, with 1 ms. */
const LONGEST_DELAY = 2 ** 31 - 1;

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
    const milliseconds = Number(delay) >= 1 && Number(delay) <= LONGEST_DELAY ? Math.trunc(Number(delay)) : 1;
    const ring = (): void => {
      if (repeats) host.arm(this.#alarm);
      callback.call(this, ...args);
    };
    const tick = (): void => {
      if (!this.#isCleared) callback.call(this, ...args);
    };
    const key = host.initial
      ? host.initial.add(repeats ? { milliseconds, callback: tick } : undefined)
      : host.inputs.name();
    this.#isIdle = key === undefined;
    this.#alarm = { handler: timerHandler(origin.handler), key: key ?? "", origin, milliseconds, ring };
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

  /** A node runs until it is stopped, so only {@link hasRef} shows the effect. */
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

const now = (): number => running().inputs.now();

/** Creates native dates, so `instanceof` holds in both directions. */
const HostedDate: DateConstructor = new Proxy(Date, {
  apply: () => new Date(now()).toString(),
  construct: (_, args: unknown[], target) =>
    Reflect.construct(Date, args.length === 0 ? [now()] : args, target === HostedDate ? Date : target) as object,
  get: (target, name): unknown => (name === "now" ? now : Reflect.get(target, name)),
});

const crypto = {
  randomUUID: (): string => running().inputs.draw("uuid", 0, running().drawTest),
  randomInt(...bounds: [number] | [number, number]): number {
    if (bounds.some((bound) => typeof bound === "function"))
      throw new TypeError("randomInt cannot take a callback in a handler.");
    const [first, second] = bounds;
    const [min, max] = second === undefined ? [0, first] : [first, second];
    // Node's function throws the error for invalid bounds.
    if (![min, max].every(Number.isSafeInteger) || max <= min || max - min >= 2 ** 48) return randomInt(min, max);
    // The range is less than 2 ** 48, so the remainder of 128 bits has no noticeable bias.
    const drawn = BigInt(`0x${Buffer.from(running().inputs.draw("bytes", 16)).toString("hex")}`);
    return min + Number(drawn % BigInt(max - min));
  },
  randomBytes(size: number, callback?: unknown): Buffer {
    if (callback !== undefined) throw new TypeError("randomBytes cannot take a callback in a handler.");
    // Node's function throws the error for an invalid size.
    if (typeof size !== "number" || !(size >= 0 && size <= LONGEST_DELAY)) return randomBytes(size);
    const bytes = running().inputs.draw("bytes", Math.trunc(size), running().drawTest);
    return Buffer.alloc(bytes.length, bytes); // a record of the draw must not change with the buffer
  },
};

const performance = { now: (): number => running().inputs.elapsed() };

/** Some of these methods, and the format `%o`, would print the internals of a view. */
const printing = Object.fromEntries(
  (["log", "info", "warn", "error", "debug", "dir", "table"] as const).map((name) => [
    name,
    (...args: unknown[]): unknown => Reflect.apply(console[name], console, args.map(unobservedView)),
  ]),
);

/** A proxy of a frozen container is not frozen itself. */
const integrity = Object.fromEntries(
  (["isFrozen", "isSealed", "isExtensible"] as const).map((name) => [
    name,
    (value: object): boolean => Object[name](isProxy(value) ? (rawOf(value) ?? value) : value),
  ]),
);

/** A native method finds none of the entries of a view, so `Map.prototype.get.call(view, key)` needs the view's own. */
function methodsOf({ prototype }: MapConstructor | SetConstructor): { readonly prototype: object } {
  const names = Object.getOwnPropertyNames(prototype).map((name) => {
    function method(this: unknown, ...args: unknown[]): unknown {
      const isViewed = Object.prototype.isPrototypeOf.call(prototype, this as object) && isView(this as object);
      return Reflect.apply(Reflect.get(isViewed ? (this as object) : prototype, name) as Callback, this, args);
    }
    return [name, method] as const;
  });
  return { prototype: Object.fromEntries(names) };
}

/** tools/loader/binding/bindReferences.ts lists the same names. */
export const HOSTED_GLOBALS: object = Object.freeze({
  ...timers,
  Promise: HostedPromise,
  queueMicrotask: (callback: () => void): void => running().queueMicrotask(callback),
  Date: HostedDate,
  Math: { random: (): number => running().inputs.draw("random") },
  crypto,
  performance,
  console: printing,
  Object: integrity,
  Map: methodsOf(Map),
  Set: methodsOf(Set),
  rivenCaptures: capturesOf,
  rivenModules: {
    crypto,
    timers,
    "timers/promises": { setTimeout: sleep, setImmediate: sleep.bind(undefined, 0) },
    perf_hooks: { performance },
  },
});

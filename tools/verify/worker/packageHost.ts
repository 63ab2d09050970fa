/**
 * The globals and the modules of Node that one copy of the installed packages sees.
 *
 * The clock and the random sources ask the running host, which records their values for the replay. They must be in
 * place before a package loads, because `const now = Date.now` at its top would keep Node's own. Timers and promise
 * reactions never run.
 */
import crypto from "node:crypto";
import { ambient } from "../../../decorators/ambient.ts";
import { Inputs, runningScope } from "../../../runtime/index.ts";
import { noteDeferredCall, SimulatedInputs } from "../../simulator/index.ts";

export interface PackageHost {
  /** The variables that hide the real globals. It also receives those that the packages add. */
  readonly globals: object;
  /** Returns one of Node's modules. */
  readonly builtin: (name: string) => unknown;
}

/** The process may have loaded a package for itself, and a copy must not find the state that this has left behind. */
const NATIVE_GLOBALS: ReadonlySet<string | symbol> = new Set(Reflect.ownKeys(globalThis));

const isInHost = (): boolean => ambient.scope !== globalThis;

/** @param seed Determines what a package reads and draws while it loads. Two real processes would differ in that too. */
export function createPackageHost(seed: string): PackageHost {
  const whileLoading = seededInputs(seed);
  const inputs = (): Inputs => (isInHost() ? runningScope().inputs : whileLoading);
  const { webcrypto, ...random } = randomSources(inputs);
  const clocks = clocksOf(inputs);
  const modules: { readonly [name: string]: unknown } = {
    crypto: overriding(crypto, { ...random, webcrypto }),
    perf_hooks: overriding(process.getBuiltinModule("perf_hooks"), { performance: clocks.performance }),
    process: clocks.process,
    timers: overriding(process.getBuiltinModule("timers"), TIMERS),
    "timers/promises": overriding(process.getBuiltinModule("timers/promises"), PROMISED_TIMERS),
  };
  const globals = Object.assign(Object.create(null) as object, clocks, TIMERS, {
    crypto: webcrypto,
    Math: overriding(Math, { random: () => inputs().draw("random") }),
    Promise: IdlePromise,
    queueMicrotask: () => defer("queueMicrotask()"),
  });
  const global = globalObjectOver(globals);
  return {
    globals: Object.assign(globals, { globalThis: global, global }),
    builtin: (name) => modules[name.replace(/^node:/, "")] ?? process.getBuiltinModule(name),
  };
}

function seededInputs(seed: string): Inputs {
  const source = new SimulatedInputs(undefined);
  let draws = 0;
  return new Inputs({
    draw: (kind, size) => source.construct(`${seed} ${String(draws++)}`, true, () => source.draw(kind, size)),
    discard: () => undefined,
  });
}

/** Keeps what a package assigns, as in `globalThis.registry ??= new Map()`, apart from the other copies. */
function globalObjectOver(globals: object): object {
  const isInherited = (name: string | symbol): boolean => !(name in globals) && NATIVE_GLOBALS.has(name);
  return new Proxy(globals, {
    has: (_, name) => name in globals || isInherited(name),
    get: (_, name): unknown => Reflect.get(isInherited(name) ? globalThis : globals, name),
  });
}

function overriding<T extends object>(original: T, members: object): T {
  return new Proxy(original, {
    get: (_, name): unknown => Reflect.get(Object.hasOwn(members, name) ? members : original, name),
  });
}

function clocksOf(inputs: () => Inputs) {
  const now = (): number => inputs().now();
  const elapsed = (): number => inputs().elapsed();
  const nanoseconds = (): number => Math.round(elapsed() * 1e6);
  const hrtime = ([seconds, rest]: readonly [number, number] = [0, 0]): readonly number[] => {
    const difference = nanoseconds() - (seconds * 1e9 + rest);
    return [Math.floor(difference / 1e9), difference % 1e9];
  };
  const HostedDate: DateConstructor = new Proxy(overriding(Date, { now }), {
    apply: () => new Date(now()).toString(),
    construct: (_, args: unknown[], target) =>
      Reflect.construct(Date, args.length === 0 ? [now()] : args, target === HostedDate ? Date : target) as object,
  });
  return {
    Date: HostedDate,
    performance: overriding(performance, { now: elapsed }),
    process: overriding(process, {
      hrtime: Object.assign(hrtime, { bigint: () => BigInt(nanoseconds()) }),
      uptime: () => elapsed() / 1000,
      nextTick: () => defer("process.nextTick()"),
      dlopen: (): never => {
        throw new Error("It is a native addon.");
      },
    }),
  };
}

function randomSources(inputs: () => Inputs) {
  // A record of the draw must not change with the buffer.
  const randomBytes = (size: number): Buffer => Buffer.alloc(size, inputs().draw("bytes", size));
  const randomUUID = (): string => inputs().draw("uuid");
  const randomFillSync = (target: NodeJS.TypedArray, offset = 0, length = target.length - offset): object => {
    const { buffer, byteOffset, byteLength } = target.subarray(offset, offset + length);
    new Uint8Array(buffer, byteOffset, byteLength).set(randomBytes(byteLength));
    return target;
  };
  const getRandomValues = (target: NodeJS.TypedArray): object => randomFillSync(target);
  const randomInt = (first: number, second?: number): number => {
    const [min, max] = second === undefined ? [0, first] : [first, second];
    return min + Math.floor(inputs().draw("random") * (max - min));
  };
  const webcrypto = overriding(crypto.webcrypto, { getRandomValues, randomUUID });
  return { randomBytes, randomUUID, randomFillSync, getRandomValues, randomInt, webcrypto };
}

function defer(call: string): void {
  if (isInHost()) noteDeferredCall(call);
}

/** The handle of a timer that never fires. */
function idleTimer(call: string): object {
  defer(call);
  const self = (): object => timer;
  const timer = { ref: self, unref: self, refresh: self, close: self, hasRef: () => true };
  return timer;
}

const TIMERS = {
  setTimeout: () => idleTimer("setTimeout()"),
  setInterval: () => idleTimer("setInterval()"),
  setImmediate: () => idleTimer("setImmediate()"),
  clearTimeout: () => undefined,
  clearInterval: () => undefined,
  clearImmediate: () => undefined,
};

function neverSettled(call: string): Promise<never> {
  defer(call);
  return new IdlePromise(() => undefined);
}

const PROMISED_TIMERS = {
  setTimeout: () => neverSettled("setTimeout()"),
  setImmediate: () => neverSettled("setImmediate()"),
};

/** Drops the reactions that an activation registers. The copies have no native `await`, so they all pass here. */
class IdlePromise<T> extends Promise<T> {
  static override [Symbol.hasInstance](value: unknown): boolean {
    return value instanceof Promise;
  }

  override then<Fulfilled = T, Rejected = never>(
    onFulfilled?: ((value: T) => Fulfilled | PromiseLike<Fulfilled>) | null,
    onRejected?: ((reason: unknown) => Rejected | PromiseLike<Rejected>) | null,
  ): Promise<Fulfilled | Rejected> {
    if (!isInHost()) return super.then(onFulfilled, onRejected);
    // The dropped reaction may have handled a rejection, which must not end the verifier's process.
    void super.then(undefined, () => undefined);
    return neverSettled("Promise.then()");
  }
}

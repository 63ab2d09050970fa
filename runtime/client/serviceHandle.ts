/**
 * The object through which an application calls a service, and the functions that end it.
 *
 *     const visits = await service(Visits);
 *     await visits.count("/home"); // an `@Ask` method of the class
 *     await stop(visits);          // no method of the object, because the class may have a `stop` of its own
 */
import type { DeferredMethods } from "./deferredMethods.ts";

/**
 * A running service. It has the `@Ask` methods of the class `R`, each of which returns a promise. With `await using`,
 * it stops at the end of its block.
 */
export type RunningService<R> = (R extends { emit: unknown; removeAllListeners: unknown }
  ? Omit<DeferredMethods<R>, EmitterMember> & Pick<R, keyof R & EmitterMember>
  : DeferredMethods<R>) &
  Disposal;

/** The listeners of a class that extends `EventEmitter` stay with the application. A project may lack Node's types. */
type EmitterMember =
  | ("on" | "once" | "off" | "emit" | "addListener" | "prependListener" | "prependOnceListener" | "removeListener")
  | ("removeAllListeners" | "listeners" | "rawListeners" | "listenerCount" | "eventNames")
  | ("setMaxListeners" | "getMaxListeners");

/** `AsyncDisposable`, if the project's libraries declare it. */
type Disposal = SymbolConstructor extends { readonly asyncDispose: infer Key extends symbol }
  ? { readonly [K in Key]: () => Promise<void> }
  : unknown;

/** These are no members of the object, because the class may have methods of the same names. */
export interface Lifetime {
  stop(): Promise<void>;
  readonly stopped: Promise<void>;
}

const lifetimes = new WeakMap<object, Lifetime>();

export function createHandle<R>(methods: object, lifetime: Lifetime, emitter: object = {}): RunningService<R> {
  const handle = Object.assign(emitter, methods, { [Symbol.asyncDispose]: () => lifetime.stop() });
  lifetimes.set(handle, lifetime);
  return handle as RunningService<R>;
}

/**
 * Lets the pending calls and timeouts of a service finish, for up to twenty seconds. It then ends the threads and unlocks the data
 * directory, or disconnects from the cluster. Later calls reject with `NotSent`.
 *
 * A script need not call this, because a service on threads keeps the process alive only while a call is pending.
 *
 * @example
 * app.addHook("onClose", () => stop(visits));
 */
export function stop(service: object): Promise<void> {
  return lifetimeOf(service).stop();
}

/**
 * Resolves after {@link stop}, and rejects with the cause if a thread fails, as after running out of memory. All
 * threads have then ended, the volatile state is gone, and `service` may start the class again.
 *
 * @example
 * stopped(visits).catch(() => process.exit(1));
 */
export function stopped(service: object): Promise<void> {
  return lifetimeOf(service).stopped;
}

function lifetimeOf(service: object): Lifetime {
  const lifetime = lifetimes.get(service);
  if (lifetime === undefined) throw new TypeError("Expected the object that `await service(…)` has returned.");
  return lifetime;
}

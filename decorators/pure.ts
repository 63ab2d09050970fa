import { ambient } from "./ambient.ts";
import { callerSite } from "./callerFile.ts";

/**
 * Declares the assumption that `fn` is deterministic, has no side effects, and ends for every argument of its type. Use
 * it for code that the compiler cannot analyse, such as a library call. The compiler relies on one declared result
 * type, so call a generic or overloaded function from an arrow function with concrete types.
 *
 * `fn` may throw, and a call that may throw cannot move to another component. To let it move, make the whole body a
 * `try` whose `catch` returns a constant.
 *
 * @returns a function that behaves like `fn`, and that a predictor can have computed ahead.
 * @example
 * ```ts
 * export const checksum = pure((text: string) => createHash("sha256").update(text).digest("hex"));
 * ```
 */
export function pure<A extends readonly unknown[], B>(fn: (...args: A) => B): (...args: A) => B {
  return declare(fn, pure);
}

/** The list lets the application's thread find the function whose call a worker has sampled. Code may declare any number. */
const MOST_LISTED = 1000;

/** @param entry The function that the author has called. */
function declare<A extends readonly unknown[], B>(fn: (...args: A) => B, entry: typeof pure): (...args: A) => B {
  function declared(this: unknown, ...args: A): B {
    const { auditPure, callPure = ambient.callPureInPlace } = ambient;
    if (callPure === undefined && auditPure === undefined) return Reflect.apply(fn, this, args);
    const compute = (): B => Reflect.apply(fn, this, args);
    if (callPure === undefined) return auditPure?.(declared, args, compute) as B;
    return callPure(declared, args, auditPure === undefined ? compute : () => auditPure(declared, args, compute)) as B;
  }
  const listed = (ambient.pureFunctions ??= []);
  const site = ambient.scope === globalThis && listed.length < MOST_LISTED ? callerSite(entry) : undefined;
  if (site !== undefined) listed.push({ declared, body: fn, site });
  return Object.defineProperties(declared, { name: { value: fn.name }, length: { value: fn.length } });
}

/**
 * Declares the assumption that `fn` is {@link pure} and maps distinct arguments to distinct results. An entry stored
 * under `fn(slot, name)` then belongs to exactly one slot, so the state can be partitioned by slot.
 *
 * Values are compared like the keys of a `Map`: `1` and `"1"` are distinct, but `0` and `-0` are not.
 *
 * @returns a function that behaves like `fn`.
 * @example
 * ```ts
 * const entryOf = injective((slot: number, name: string) => encodeEntry(slot, name));
 * ```
 */
export function injective<A extends readonly unknown[], B>(fn: (...args: A) => B): (...args: A) => B {
  return declare(fn, injective);
}

/**
 * Declares the assumption that a decorator, or each decorator that a factory returns, leaves its class and the
 * instances as they are. It may record metadata that no handler reads. Use it for a decorator that the compiler cannot
 * analyse.
 *
 * @returns `decorator` itself.
 * @example
 * ```ts
 * export const Documented = inert(ApiOperation);
 *
 * // In a role:
 * @On() @Documented({ summary: "Stores a parcel" }) store(m: Parcel): void {}
 * ```
 */
export function inert<D extends (...args: never[]) => unknown>(decorator: D): D {
  return decorator;
}

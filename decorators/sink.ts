/** Sinks: objects that handlers write to, and from which nothing comes back. */

declare const IS_SINK: unique symbol;

/**
 * An object that {@link sink} has wrapped. A role's field may hold it, whatever `T` is.
 *
 * @example
 * ```ts
 * private readonly log: Sink<Logger> = sink(logger.child({ role: "store" }));
 * ```
 */
export type Sink<T> = T & { readonly [IS_SINK]?: true };

/** The symbol is registered so that two copies of this package in one process share it. */
const MUTED = Symbol.for("riven.sinks.muted");

/** The key under which a sink gives its object to another sink, as in `log.info.bind(log)`. */
const TARGET = Symbol.for("riven.sinks.target");

/** Deeper data is cut off, which also ends a cycle. */
const MAX_DEPTH = 16;

/**
 * Wraps a logger or a metric, so that handlers can use it without making it part of the protocol. A read of state that only
 * reaches a sink does not constrain a rewrite.
 *
 * Nothing flows back through the wrapper. It passes copies of data and no functions, it discards exceptions, and each
 * property and result is another sink, whatever its type says. Calls take effect at once, and a rollback does not undo them.
 * The simulator and the verifier skip them. A sink runs no `toJSON` method, and gets a placeholder for an object that has one,
 * so pass the method's result instead.
 *
 * Call it at the top of a module or in a field initialiser. Keep the unwrapped object for code outside the handlers.
 *
 * @example
 * ```ts
 * export const log = sink(pino());
 * export const admitted = sink(new Counter({ name: "admitted_total", help: "Admitted requests." }));
 *
 * // In a handler:
 * log.info({ key: m.key, open: this.windows.size }, "admitted");
 * admitted.inc();
 * ```
 */
export function sink<T extends object>(target: T): Sink<T> {
  return wrap(target, undefined) as Sink<T>;
}

/** Tests for a wrapper that {@link sink} has returned. */
export function isSink(value: object): boolean {
  return typeof value === "function" && TARGET in value;
}

/** Runs `work` without any call reaching the object behind a sink. */
export function withMutedSinks<T>(work: () => T): T {
  const before: unknown = Reflect.get(globalThis, MUTED);
  Reflect.set(globalThis, MUTED, true);
  try {
    return work();
  } finally {
    Reflect.set(globalThis, MUTED, before);
  }
}

function wrap(target: unknown, receiver: unknown): unknown {
  const attempt = (use: (object: object) => unknown): unknown => {
    if (Object(target) !== target || Reflect.get(globalThis, MUTED) === true) return undefined;
    try {
      const result = use(target as object);
      // No caller can await the result, so its rejection would be unhandled.
      if (result instanceof Promise) result.catch(() => undefined);
      return result;
    } catch {
      return undefined;
    }
  };
  const apply = (args: readonly unknown[]): unknown =>
    attempt((method) =>
      Reflect.apply(
        method as () => unknown,
        receiver,
        args.map((arg) => copy(arg, 0)),
      ),
    );
  return new Proxy((...args: unknown[]) => wrap(apply(args), undefined), {
    get(_, name) {
      if (name === TARGET) return target;
      if (name === Symbol.toPrimitive) return () => "[sink]";
      // With `then`, a sink would pass for a promise.
      if (typeof name === "symbol" || name === "then") return undefined;
      return wrap(
        attempt((object) => Reflect.get(object, name)),
        target,
      );
    },
    has: (method, name) => name === TARGET || name in method,
    set(_, name, value) {
      attempt((object) => Reflect.set(object, name, copy(value, 0)));
      return true;
    },
  });
}

/** Copies data without running any code of the objects that hold it. An instance of a class becomes a record. */
function copy(value: unknown, depth: number): unknown {
  if (depth > MAX_DEPTH) return undefined;
  if (typeof value === "function") return Reflect.get(value, TARGET);
  if (typeof value !== "object" || value === null) return value;
  const inner = (part: unknown): unknown => copy(part, depth + 1);
  if (Array.isArray(value)) return value.map(inner);
  if (value instanceof Map) return new Map([...value].map(([key, entry]) => [inner(key), inner(entry)]));
  if (value instanceof Set) return new Set([...value].map(inner));
  if (value instanceof Date) return new Date(value.getTime());
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  // The method may hide secrets, and cannot run here, so the sink gets none of the properties.
  if ("toJSON" in value) return value instanceof Error ? copyError(value) : "[an object with toJSON]";
  const entries = Object.keys(value).flatMap((name) =>
    isAccessor(value, name) ? [] : [[name, inner(Reflect.get(value, name))] as const],
  );
  return Object.assign(value instanceof Error ? copyError(value) : {}, Object.fromEntries(entries));
}

/** Loggers recognise an error by its class, and print its message and stack. */
function copyError(error: Error): Error {
  const own = (name: string): unknown =>
    isAccessor(error, name) ? undefined : copy(Reflect.get(error, name), MAX_DEPTH);
  const hidden = (name: string): PropertyDescriptor => ({ value: own(name), configurable: true, writable: true });
  return Object.defineProperties(new Error(), {
    name: hidden("name"),
    message: hidden("message"),
    stack: hidden("stack"),
  });
}

function isAccessor(object: object | null, name: string): boolean {
  if (object === null) return false;
  const property = Object.getOwnPropertyDescriptor(object, name);
  return property === undefined
    ? isAccessor(Object.getPrototypeOf(object) as object | null, name)
    : !("value" in property);
}

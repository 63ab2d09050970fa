/** Sinks: objects that handlers write to, and from which nothing comes back. */
import { ambient } from "./ambient.ts";
import { callerFile } from "./callerFile.ts";
import { descriptorOf } from "./metadata.ts";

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

/** The key under which a sink gives its object to another sink, as in `log.info.bind(log)`. */
const TARGET = Symbol.for("riven.sinks.target");

const REPLACEMENT = Symbol.for("riven.sinks.replacement");

/** Deeper data is cut off, so that copying it cannot overflow the stack. */
const MAX_DEPTH = 100;

/**
 * Wraps a logger or a metric, so that handlers can use it without making it part of the protocol. A read of state that
 * only reaches a sink does not constrain a rewrite.
 *
 * Nothing flows back through the wrapper. It passes copies of data, it discards exceptions, and each property and result
 * is another sink, whatever its type says. A call with a callback throws, because that would never run, and so does
 * a call in which the object tries to run a function that is nested in an argument. Calls take
 * effect at once. The simulator and the verifier skip them. A sink runs no `toJSON` method, and gets a placeholder for
 * an object that has one, so pass the method's result instead.
 *
 * A service also wraps a handle in it, such as a socket, to call that without waiting: `sink(socket).send(text)`. One object
 * has one wrapper, so a Set finds it again.
 *
 * Otherwise call it at the top of a module or in a constructor. Create the object itself in a module, or pass it as an argument,
 * because the verifier runs each constructor many times and denies it I/O. Without an object, the sink discards all
 * calls, so an optional logger needs no test. Keep the unwrapped object for code outside the handlers.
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
export function sink<T extends object>(target: T | null | undefined): Sink<T> {
  const known = ambient.sinkByTarget?.get(target as object);
  const wrapper = (known ?? wrap(target, undefined)) as Sink<T>;
  if (known === undefined && Object(target) === target) declareSink(target as object, wrapper);
  const sinks = (ambient.sinks ??= []);
  // A sink that hosted code creates belongs to no module.
  if (ambient.scope === globalThis && sinks.length < MOST_LISTED)
    sinks.push({ module: callerFile(sink), sink: new Weak(wrapper) });
  return wrapper;
}

/** Makes `wrapper` the result of `sink`, for an object and for that wrapper itself. */
export function declareSink(target: object, wrapper: object): void {
  (ambient.sinkByTarget ??= new WeakMap()).set(target, wrapper).set(wrapper, wrapper);
}

/** Returns the arguments that the object behind a sink receives. */
export function copyForSink(args: readonly unknown[]): unknown[] {
  if (args.some(isCallback)) throw new CallbackRefusal();
  return args.map((arg) => (Object(arg) === arg ? copy(arg) : arg));
}

/** The list lets a service's threads find the sinks that no module exports. A constructor may create any number. */
const MOST_LISTED = 1000;

/** The simulator traps the global, also while a host wraps the logger of a role. */
const Weak = WeakRef;

type Replacement = (...args: unknown[]) => unknown;

/** Lets another object take all uses of a sink, and of those that the top of a module has derived from it. */
export function redirectSink(wrapper: object, findReplacement: () => object | undefined): void {
  Reflect.set(wrapper, REPLACEMENT, findReplacement);
}

/** Wraps an object as `sink` does, without listing it. */
export function unlistedSink(target: object): object {
  return wrap(target, undefined) as object;
}

/** Returns the object behind a sink. */
export function targetOfSink(wrapper: unknown): unknown {
  return Reflect.get(Object(wrapper) as object, TARGET);
}

/** Runs `work` without any call reaching the object behind a sink. */
export function withMutedSinks<T>(work: () => T): T {
  const before = ambient.mutesSinks;
  ambient.mutesSinks = true;
  try {
    return work();
  } finally {
    ambient.mutesSinks = before;
  }
}

/** Counts the calls of {@link omittedFunction}, because the object may catch their exceptions. */
let refusals = 0;

/** Counts the calls of sinks that have not returned yet. */
let openCalls = 0;

function wrap(target: unknown, receiver: unknown, findReplacement?: () => unknown): unknown {
  const attempt = (use: (object: object) => unknown): unknown => {
    if (Object(target) !== target || ambient.mutesSinks === true) return undefined;
    // Its timers, promises and inputs are not the node's.
    const { scope } = ambient;
    ambient.scope = globalThis;
    try {
      const result = use(target as object);
      // No caller can await the result, so its rejection would be unhandled.
      if (result instanceof Promise) result.catch(() => undefined);
      return result;
    } catch {
      return undefined;
    } finally {
      ambient.scope = scope;
    }
  };
  const apply = (args: readonly unknown[]): unknown => {
    // The compiler refuses such a call, unless it is in opaque code.
    if (args.some(isCallback)) throw new CallbackRefusal();
    const before = refusals;
    openCalls++;
    const result = attempt((method) => Reflect.apply(method as () => unknown, receiver, copyForSink(args)));
    openCalls--;
    if (refusals !== before) throw new CallbackRefusal();
    return result;
  };
  const replaced = (): Replacement | undefined => findReplacement?.() as Replacement | undefined;
  // `const ok = requests.labels("ok")` runs before the redirection. Each use repeats it, because a message may be undone.
  const derive = (result: unknown, owner: unknown, repeat: (replacement: Replacement) => unknown): unknown => {
    const again = (replacement = replaced()): unknown => replacement && repeat(replacement);
    return wrap(result, owner, ambient.scope === globalThis ? again : undefined);
  };
  const call = (...args: unknown[]): unknown => {
    const replacement = replaced();
    if (replacement !== undefined) return replacement(...args);
    const result = apply(args);
    const isEmpty = result === undefined && typeof target === "function" && ambient.mutesSinks !== true;
    return isEmpty ? NO_RESULT : derive(result, undefined, (later) => later(...args));
  };
  /** A broadcast calls one method many times, and creating its sink would cost more than the call. */
  let latest: { readonly name: string; readonly method: unknown; readonly wrapper: unknown } | undefined;
  return new Proxy(call, {
    get(_, name): unknown {
      const replacement = replaced();
      if (replacement !== undefined) return Reflect.get(replacement, name);
      if (name === TARGET) return target;
      if (name === Symbol.toPrimitive) return () => "[sink]";
      // With `then`, a sink would pass for a promise.
      if (typeof name === "symbol" || name === "then") return undefined;
      const read = (object: object): unknown => Reflect.get(object, name);
      const member = attempt(read);
      if (typeof member !== "function") return derive(member, target, read);
      if (latest?.name !== name || latest.method !== member)
        latest = { name, method: member, wrapper: derive(member, target, read) };
      return latest.wrapper;
    },
    has: (wrapper, name) => name === TARGET || name in wrapper,
    set(_, name, value) {
      const replacement = name === REPLACEMENT ? undefined : replaced();
      if (name === REPLACEMENT) findReplacement = value as typeof findReplacement;
      else if (replacement !== undefined) Reflect.set(replacement, name, value);
      else attempt((object) => Reflect.set(object, name, copy(value)));
      return true;
    },
  });
}

const NO_RESULT = wrap(undefined, undefined);

/** A look-up such as `names[m.key]` yields one of these for the key `constructor` or `toString`. */
const INHERITED = new Set(
  Object.values(Object.getOwnPropertyDescriptors(Object.prototype)).map(({ value }): unknown => value),
);

function isCallback(argument: unknown): boolean {
  return typeof argument === "function" && !(TARGET in argument) && !INHERITED.has(argument);
}

class CallbackRefusal extends TypeError {
  constructor() {
    super("A sink never calls a function that it is given. Run the function's code yourself, and pass only values.");
  }
}

/** Stands for a nested function. A logger only prints it, so it is no fault until the object calls it. */
function omittedFunction(): never {
  const refusal = new CallbackRefusal();
  refusals++;
  // The caller has gone on, so only an uncaught exception can tell that the function's work is lost.
  if (openCalls === 0)
    queueMicrotask(() => {
      throw refusal;
    });
  throw refusal;
}

/** Copies data without running any code of the objects that hold it. An instance keeps only the name of its class. */
function copy(given: unknown, copies = new Map<unknown, unknown>(), depth = 0): unknown {
  if (typeof given === "function") return isCallback(given) ? omittedFunction : Reflect.get(given, TARGET);
  if (typeof given !== "object" || given === null) return given;
  if (depth > MAX_DEPTH) return "[nested too deeply]";
  if (copies.has(given)) return copies.get(given);
  const inner = (part: unknown): unknown => copy(part, copies, depth + 1);
  const remember = <T>(created: T): T => (copies.set(given, created), created);
  if (Array.isArray(given)) return Object.assign(remember([]), given.map(inner), { length: given.length });
  if (given instanceof Map) {
    const map = remember(new Map());
    for (const [key, entry] of given) map.set(inner(key), inner(entry));
    return map;
  }
  if (given instanceof Set)
    return [...given].reduce<Set<unknown>>((set, one) => set.add(inner(one)), remember(new Set()));
  if (given instanceof Date) return new Date(given.getTime());
  if (given instanceof RegExp) return new RegExp(given);
  if (given instanceof URL) return new URL(given.href);
  if (ArrayBuffer.isView(given) && "slice" in given) return Uint8Array.prototype.slice.call(given);
  if (given instanceof ArrayBuffer || given instanceof DataView) return structuredClone(given);
  if (isImmutable(given)) return given;
  // The runtime may have turned the properties of an instance into accessors.
  const isRecord = Object.getPrototypeOf(given) === Object.prototype;
  const value = isRecord ? given : (Object(ambient.plainView?.(given) ?? given) as object);
  // The method may hide secrets, and cannot run here, so the sink gets none of the properties.
  const isWithheld = "toJSON" in value;
  if (isWithheld && !(value instanceof Error)) return "[an object with toJSON: log the method's result instead]";
  const result = remember(isRecord ? {} : namesakeOf(value));
  copies.set(value, result);
  const hidden = value instanceof Error ? ["name", "message", "stack", ...(isWithheld ? [] : ["cause", "errors"])] : [];
  const visible = new Set(isWithheld ? [] : Object.keys(value));
  for (const name of new Set([...visible, ...hidden.filter((one) => one in value)])) {
    // Newer engines keep the stack of an error behind an accessor.
    const part =
      isAccessor(value, name) && !(name === "stack" && hidden.includes(name))
        ? "[Getter]"
        : inner(Reflect.get(value, name));
    Object.defineProperty(result, name, {
      value: part,
      enumerable: visible.has(name),
      configurable: true,
      writable: true,
    });
  }
  return result;
}

/** Tests for a value of `Temporal`, but not of a subclass, and for the result of `JSON.rawJSON`. */
function isImmutable(value: object): boolean {
  const prototype = Reflect.getPrototypeOf(value);
  if (prototype === null) return (JSON as unknown as { isRawJSON(value: object): boolean }).isRawJSON(value);
  const tag: unknown = Reflect.getOwnPropertyDescriptor(prototype, Symbol.toStringTag)?.value;
  return typeof tag === "string" && tag.startsWith("Temporal.");
}

const namesakes = new WeakMap<object, new () => object>();

/**
 * Creates an object whose class has the same name and no code. Loggers print that name, and recognise errors by their
 * base.
 */
function namesakeOf(instance: object): object {
  const prototype = Object.getPrototypeOf(instance) as object | null;
  if (prototype === null) return Object.create(null) as object;
  const base: new () => object = instance instanceof Error ? Error : Object;
  const name = descriptorOf(Object(descriptorOf(prototype, "constructor")?.value) as object, "name")?.value;
  const namesake =
    namesakes.get(prototype) ??
    Object.defineProperty(class extends base {}, "name", { value: typeof name === "string" ? name : "" });
  namesakes.set(prototype, namesake);
  return new namesake();
}

function isAccessor(object: object, name: string): boolean {
  const property = descriptorOf(object, name);
  return property !== undefined && !("value" in property);
}

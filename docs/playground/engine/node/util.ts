/** The part of `node:util` that Riven uses. The packages that imitate it look through proxies, and Node does not. */
import { unsupported } from "./unsupported.ts";

const proxies = new WeakSet<object>();

/** The language has no test for a proxy, so this constructor replaces the global one before other code runs. */
export const RecordingProxy = Object.assign(
  new Proxy(Proxy.bind<ProxyConstructor>(undefined), {
    construct(Native, [target, handler]: [object, ProxyHandler<object>]) {
      const proxy = new Native(target, handler);
      proxies.add(proxy);
      return proxy;
    },
  }),
  { revocable: () => unsupported("Proxy.revocable") },
);

const isProxy = (value: unknown): boolean => proxies.has(value as object);

/** Tests for the internal slot that a method needs. `instanceof` comes first, because a throw is slow. */
function hasSlotOf(type: new () => object, method: string): (value: unknown) => boolean {
  const probe = Reflect.get(type.prototype as object, method) as () => unknown;
  return (value) => {
    if (isProxy(value) || !(value instanceof type)) return false;
    try {
      probe.call(value);
      return true;
    } catch {
      return false;
    }
  };
}

function hasTag(tag: string): (value: unknown) => boolean {
  return (value) => !isProxy(value) && Object.prototype.toString.call(value) === `[object ${tag}]`;
}

export const types = {
  isProxy,
  isMap: hasSlotOf(Map, "has"),
  isSet: hasSlotOf(Set, "has"),
  isDate: hasSlotOf(Date, "getTime"),
  isModuleNamespaceObject: hasTag("Module"),
  isPromise: (value: unknown) => !isProxy(value) && Object.getPrototypeOf(value ?? 0) === Promise.prototype,
  // No function here creates a key.
  isKeyObject: () => false,
};

/** Compares plain data without cycles. */
export function isDeepStrictEqual(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  if (Object.getPrototypeOf(a) !== Object.getPrototypeOf(b)) return false;
  const [left, right] = [contentOf(a), contentOf(b)];
  return (
    left.size === right.size &&
    [...left].every(([key, value]) => right.has(key) && isDeepStrictEqual(value, right.get(key)))
  );
}

function contentOf(object: object): ReadonlyMap<unknown, unknown> {
  if (object instanceof Date) return new Map([["time", object.getTime()]]);
  if (object instanceof Map || object instanceof Set) {
    const hasObjectKey = [...object.keys()].some((key) => Object(key) === key);
    return hasObjectKey ? unsupported("a comparison of keys that are objects") : new Map(object.entries());
  }
  return new Map(Reflect.ownKeys(object).map((key) => [key, Reflect.get(object, key)]));
}

/** Prints a value for a message, as Node does at the depth -1. */
export function inspect(value: unknown): string {
  if (typeof value === "string") return `'${value}'`;
  if (typeof value === "bigint") return `${String(value)}n`;
  if (Object(value) === value) return Array.isArray(value) ? "[Array]" : "[Object]";
  return Object.is(value, -0) ? "-0" : String(value);
}

inspect.custom = Symbol.for("nodejs.util.inspect.custom");

/** A page has no `NODE_DEBUG`. */
export function debuglog(): () => void {
  return () => undefined;
}

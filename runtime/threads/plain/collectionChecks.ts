/**
 * Intercepts the methods of a Map or a Set with a prototype directly below the built-in one, where `super.set` of a
 * subclass arrives too. The collection keeps its identity and its slots.
 */
import { KEYED_METHODS } from "../../../decorators/collections.ts";

export type Collection = Map<unknown, unknown> | Set<unknown>;

export interface Interceptor {
  readonly substitute: Collection | undefined;
  /** Returns the collection that a listing sees in place of this one, if any. */
  listed(): Collection | undefined;
  check(key: unknown): void;
  noteStored(key: unknown): void;
  noteDeleted(key: unknown): void;
  /** Returns false if the entries must stay. */
  beginClear(): boolean;
}

type Method = (this: Collection, first?: unknown, second?: unknown) => unknown;

const LISTING_METHODS = ["keys", "values", "entries", "forEach", Symbol.iterator];

/** A subclass may also have instances that are no fields. */
const ofSubclasses = new WeakMap<Collection, Interceptor>();
const layers = new WeakSet<object>();

export function isCollection(container: object): container is Collection {
  return container instanceof Map || container instanceof Set;
}

export function interceptCollection(collection: Collection, interceptor: Interceptor): Collection {
  const base = collection instanceof Map ? Map.prototype : Set.prototype;
  let last: object = collection;
  while (Reflect.getPrototypeOf(last) !== base) last = Reflect.getPrototypeOf(last) as object;
  if (last !== collection) ofSubclasses.set(collection, interceptor);
  if (layers.has(last)) return collection;
  const layer = createLayer(base, last === collection ? () => interceptor : (self) => ofSubclasses.get(self));
  if (last !== collection)
    Object.defineProperty(layer, "size", {
      get(this: Collection): unknown {
        return ofSubclasses.get(this)?.substitute?.size ?? Reflect.get(base, "size", this);
      },
    });
  layers.add(layer);
  Object.setPrototypeOf(last, layer);
  return collection;
}

function createLayer(base: Collection, interceptorOf: (self: Collection) => Interceptor | undefined): object {
  const layer = Object.create(base) as object;
  const define = (name: PropertyKey, value: Method): void =>
    void Object.defineProperty(layer, name, { value, writable: true });
  for (const name of KEYED_METHODS.filter((known) => known in base)) {
    const original = Reflect.get(base, name) as Method;
    const stores = name !== "get" && name !== "has";
    define(name, function (key, entry) {
      const interceptor = interceptorOf(this);
      if (interceptor === undefined || interceptor.substitute !== undefined)
        return original.call(interceptor?.substitute ?? this, key, entry);
      interceptor.check(key);
      const result = original.call(this, key, entry);
      if (name === "delete") interceptor.noteDeleted(key);
      else if (stores) interceptor.noteStored(key);
      return result;
    });
  }
  for (const name of LISTING_METHODS) {
    const original = Reflect.get(base, name) as Method;
    define(name, function (visit, self) {
      return original.call(interceptorOf(this)?.listed() ?? this, visit, self);
    });
  }
  define("clear", function () {
    if (interceptorOf(this)?.beginClear() !== false) base.clear.call(this);
  });
  return layer;
}

/**
 * Gives the collections of the state the methods that the engine implements on internal slots. Its own `getOrInsert`
 * never calls `set`, so it would write past the log and the ownership check:
 *
 *     this.carts.getOrInsert(m.user, []).push(m.item);
 */
import { SET_OPERATIONS, unknownMethods, type CollectionName, type UPSERTS } from "../../decorators/collections.ts";

type AnyMap = Map<unknown, unknown>;
type Method = (this: never, ...args: never[]) => unknown;

/** Each returns the result of `get`, because only that is a view whose changes are logged. */
const MAP_METHODS = {
  getOrInsert(this: AnyMap, key: unknown, value: unknown): unknown {
    if (!this.has(key)) this.set(key, value);
    return this.get(key);
  },
  getOrInsertComputed(this: AnyMap, key: unknown, compute: (key: unknown) => unknown): unknown {
    if (typeof compute !== "function") throw new TypeError("The callback of getOrInsertComputed is not a function");
    // A Map stores -0 as 0, and passes the stored key.
    if (!this.has(key)) this.set(key, compute(key === 0 ? 0 : key));
    return this.get(key);
  },
} satisfies Record<(typeof UPSERTS)[number], Method>;

/** The engine reads the receiver's internal slots, so each operation runs on a copy. */
const SET_METHODS = Object.fromEntries(
  SET_OPERATIONS.map((name) => {
    function operate(this: Set<unknown>, other: unknown): unknown {
      return Reflect.apply(Reflect.get(Set.prototype, name) as Method, new Set(this), [other]);
    }
    return [name, operate];
  }),
);

/** Defines the newer methods in terms of the basic ones of `prototype`, and makes each unknown method throw. */
export function addNewerMethods(prototype: object, collection: CollectionName): void {
  const methods: Record<string, Method> = collection === "Map" ? MAP_METHODS : SET_METHODS;
  for (const [name, value] of Object.entries(methods))
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  for (const name of unknownMethods(collection)) {
    const value = (): never => {
      throw new TypeError(`A ${collection} in the state does not support ${name}. Use its other methods.`);
    };
    Object.defineProperty(prototype, name, { value, writable: true, configurable: true });
  }
}

/**
 * Associates the containers of the state with their *views*: the proxies and wrappers that handlers receive instead,
 * and that record each access.
 *
 *     const cart = this.carts.get(m.id); // `this.carts` is the view of a Map, which is kept for good
 *     cart.items.push(m.item);           // `cart.items` is the view of an array, which lasts for this activation
 */
import { BOUND } from "../../decorators/binding.ts";
import { VIEWED } from "../wire/codec/plainData.ts";

/** Makes its argument the `this` of a subclass, which then adds its private fields to that object. */
export const Existing = function (object: object): object {
  return object;
} as unknown as new (object: object) => object;

/**
 * Stores the view in a private field of the Map or Set itself, where no other code can see it. This is twenty times
 * faster than a WeakMap, and several times faster than defining a property that is not enumerable.
 */
class Viewed extends Existing {
  #view: object | undefined;

  static get(raw: object): object | undefined {
    return #view in raw ? raw.#view : undefined;
  }

  static set(raw: object, view: object | undefined): void {
    (#view in raw ? raw : new Viewed(raw)).#view = view;
  }
}

/** The views of lattices and of non-extensible collections. */
const views = new WeakMap<object, object>();
const lattices = new WeakMap<object, object>();

/** Returns the permanent view of a collection or lattice. Other containers have {@link TemporaryViews temporary views}. */
export function viewOf(raw: object): object | undefined {
  return quickViewOf(raw) ?? views.get(raw);
}

/** The fast path of {@link viewOf}, which covers only extensible collections. */
export function quickViewOf(raw: object): object | undefined {
  return Viewed.get(raw);
}

/** Returns the container behind a view, or undefined if `value` is not a view. */
export function rawOf(value: object): object | undefined {
  return (value as { readonly [VIEWED]?: object })[VIEWED] ?? lattices.get(value);
}

/** The anchored instances, by the copies that hold their properties. */
export const originals = new WeakMap<object, object>();

/**
 * Returns the key under which a collection stores a value. The views of an object differ between activations, and an
 * instance may have been a key before it was anchored.
 */
export function keyOf(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  const raw = rawOf(value) ?? value;
  return originals.get(raw) ?? raw;
}

export function isView(value: object): boolean {
  return (value as { readonly [VIEWED]?: object })[VIEWED] !== undefined;
}

/**
 * Tests whether the receiver of an access only inherits from a view, as `Object.create(this.defaults)` does. Such an
 * object is no view itself, and an assignment to it must leave the state alone.
 */
export function inheritsFrom(receiver: unknown, view: object | undefined): boolean {
  return receiver !== view && view !== undefined && Object.prototype.isPrototypeOf.call(view, receiver as object);
}

/** Tests for the common kind of record: one of this realm that is neither a view nor from the topology. */
export function isPlainRecord(value: object): value is Record<string, unknown> {
  return Object.getPrototypeOf(value) === Object.prototype && !isView(value) && !(BOUND in value);
}

/** Makes the views of an instance temporary again. */
export function forgetView(raw: object): void {
  if (Viewed.get(raw) !== undefined) Viewed.set(raw, undefined);
}

export function rememberView(raw: object, view: object): object {
  if (Object.isExtensible(raw)) Viewed.set(raw, view);
  else views.set(raw, view);
  return view;
}

export function rememberLattice(raw: object, view: object): object {
  views.set(raw, view);
  lattices.set(view, raw);
  return view;
}

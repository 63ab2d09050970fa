/** Intercepts the properties that an instance receives after its construction. */
import toFastProperties from "to-fast-properties";
import { stubs } from "../../state/owner.ts";
import { isAccessor, methodGetters } from "./trackedRecord.ts";

/** Handles the properties that an object does not have yet. */
interface LateProperties {
  read(name: string): unknown;
  /**
   * Defines the accessor of a property.
   *
   * @param inherited The value that the object has shown under this name so far, and shows again after a rollback.
   */
  add(name: string, inherited: unknown): void;
}

const late = new WeakMap<object, LateProperties>();
/** The replacements of prototypes: with copies of the methods, and without. */
const [copying, forwarding] = [new WeakMap<object, object>(), new WeakMap<object, object>()];
/** The inverse of both. */
const declared = new WeakMap<object, object>();

/** Returns the prototype of an object's class. A copy of an instance may have inherited the membrane's replacement. */
export function declaredPrototypeOf(instance: object): object | null {
  const prototype = Object.getPrototypeOf(instance) as object | null;
  return prototype && (declared.get(prototype) ?? prototype);
}

/**
 * Ends the prototype chain of an instance in a Proxy. Methods are copied in front of it, so calls do not pay for it.
 */
export function interceptLateProperties(instance: object, properties: LateProperties): void {
  late.set(instance, properties);
  toFastProperties(instance); // Redefining fields put V8 in dictionary mode, which is five times slower.
  const prototype = declaredPrototypeOf(instance);
  if (prototype === null) return;
  const prototypes = stubs.areAllowed ? forwarding : copying;
  const known = prototypes.get(prototype) ?? lateFieldPrototype(prototype);
  prototypes.set(prototype, known);
  declared.set(known, prototype);
  Object.setPrototypeOf(instance, known);
}

function lateFieldPrototype(prototype: object): object {
  const fallback = new Proxy(Object.create(prototype) as object, {
    get(target, name, receiver: object): unknown {
      return typeof name === "string" && !(name in target)
        ? late.get(receiver)?.read(name)
        : Reflect.get(target, name, receiver);
    },
    set(target, name, value, receiver: object): boolean {
      const properties = late.get(receiver);
      if (typeof name !== "string" || isAccessor(target, name) || properties === undefined)
        return Reflect.set(target, name, value, receiver);
      properties.add(name, Reflect.get(target, name));
      return Reflect.set(receiver, name, value);
    },
  });
  const methods = Object.create(fallback) as object;
  for (const inherited of chainOf(prototype).reverse()) {
    // A member may not be configurable, but an override must replace the copy.
    // A copy would miss a spy, or outlive it.
    for (const name of Reflect.ownKeys(inherited).filter((key) => key === "constructor" || !stubs.areAllowed))
      Object.defineProperty(methods, name, { ...Object.getOwnPropertyDescriptor(inherited, name), configurable: true });
  }
  for (const [name, { value, writable, enumerable = false }] of Object.entries(
    Object.getOwnPropertyDescriptors(methods),
  )) {
    // Printers read the constructor from its descriptor.
    if (writable !== true || name === "constructor") continue;
    // An assignment would hide a plain method behind a property that nothing tracks. V8 inlines the getter.
    const get = (): unknown => value;
    methodGetters.add(get);
    Object.defineProperty(methods, name, {
      enumerable,
      get,
      set(this: object, next: unknown) {
        Reflect.set(fallback, name, next, this);
      },
    });
  }
  return toFastProperties(methods);
}

/** Lists a prototype and its ancestors, excluding `Object.prototype`. */
function chainOf(prototype: object): object[] {
  const chain: object[] = [];
  for (let next: unknown = prototype; next !== null && next !== Object.prototype; next = Object.getPrototypeOf(next)) {
    chain.push(next as object);
  }
  return chain;
}

/**
 * Lets the ownership check see the restricted fields of untracked state. Each becomes an accessor, and all that lies
 * below its keys stays as it is. A field without restrictions remains an ordinary property.
 *
 *     plan(Leader, { collector: { moves: ["voted"] } });
 *
 * If only `voted` uses `this.votes`, that field belongs to `collector`. Should code in `main` reach it after all, the
 * accessor reports that, and the check stops the instance. A field that no handler writes can be read everywhere.
 */
import toFastProperties from "to-fast-properties";
import { OPAQUE } from "../../decorators/ambient.ts";
import { isBound } from "../../decorators/binding.ts";
import { checkedValues, isObject, kindOf, VIEWED } from "../wire/codec/plainData.ts";
import { checkCollection, isCheckable, releaseCollection } from "./checkedCollections.ts";
import type { RestrictedLocation } from "./membrane.ts";
import { isDeletedByClass, isNumeral, define, type RawRecord } from "./properties.ts";
import { isConstant } from "./fixedObjects.ts";

/** @param locationOf Returns undefined for a field that needs no check. */
export function checkFields(instance: object, locationOf: (name: string) => RestrictedLocation | undefined): void {
  for (const name of Object.getOwnPropertyNames(instance)) {
    const location = locationOf(name);
    // Nothing intercepts the deletion of an accessor.
    if (location !== undefined) checkProperty(instance, name, location, isDeletedByClass(instance, name));
  }
  toFastProperties(instance); // Redefining properties put V8 in dictionary mode, which is five times slower.
}

/** Tests for a property that can become an accessor. */
export function isOrdinaryProperty(holder: object, name: string): boolean {
  const property = Object.getOwnPropertyDescriptor(holder, name);
  return property?.writable === true && property.configurable === true && !isConstant(holder);
}

/** Tests for a container whose keys can be checked. */
export function hasVisibleKeys(value: unknown): boolean {
  return isCheckable(value) || (isObject(value) && ["record", "array"].includes(kindOf(value)));
}

function checkProperty(holder: object, name: string, location: RestrictedLocation, configurable: boolean): void {
  const property: TypedPropertyDescriptor<unknown> = Object.getOwnPropertyDescriptor(holder, name) ?? {};
  const slot = { value: property.value };
  if (!isOrdinaryProperty(holder, name)) return void checkValue(slot.value, location);
  let view = checkValue(slot.value, location);
  const restricted = location.read === undefined ? undefined : location;
  const get = (): unknown => {
    restricted?.read?.(slot.value);
    return view === undefined || location.permitsAll?.() === true ? slot.value : view;
  };
  function set(this: object, next: unknown): void {
    const isHeir = this !== holder && Object.prototype.isPrototypeOf.call(holder, this);
    if (isHeir) return void Object.defineProperty(this, name, { ...property, value: next });
    location.write(slot.value, next);
    if (Object.is(next, slot.value) || (view !== undefined && next === view)) return;
    releaseCollection(slot.value, location);
    slot.value = next;
    view = checkValue(next, location);
  }
  checkedValues.set(get, slot);
  Object.defineProperty(holder, name, { get, set, configurable });
}

/** Returns the view through which code must use the value, if it cannot be checked in place. */
function checkValue(value: unknown, location: RestrictedLocation): object | undefined {
  if (!isObject(value) || isBound(value) || OPAQUE in value) return undefined;
  if (location.parts !== undefined) {
    checkHelper(value, location.parts);
    return undefined;
  }
  if (location.restricts === undefined) return undefined;
  if (isCheckable(value)) {
    checkCollection(value, location);
    return undefined;
  }
  const isExclusive = location.read !== undefined;
  return isExclusive || (location.restricts === "uses" && hasVisibleKeys(value)) ? viewFor(value, location) : undefined;
}

function checkHelper(helper: object, parts: NonNullable<RestrictedLocation["parts"]>): void {
  for (const [name, location] of parts) {
    if (location?.parts !== undefined)
      checkValue(Object.getOwnPropertyDescriptor(helper, String(name))?.value, location);
    else if (location?.restricts !== undefined) checkProperty(helper, String(name), location, true);
  }
  toFastProperties(helper);
}

/** Creates the view of a partitioned record or array, or of any object that the running code must not use. */
function viewFor(raw: object, location: RestrictedLocation): object {
  const isArray = Array.isArray(raw);
  const entry = (name: string): RestrictedLocation | undefined => {
    if (!isArray) return location.entry(name, true);
    if (isNumeral(name)) return location.entry(Number(name), false);
    location.whole();
    return undefined;
  };
  const read = (name: string | symbol): RestrictedLocation | undefined => {
    if (typeof name === "symbol") return undefined;
    // An inherited member, such as `hasOwnProperty`, is not an entry.
    const isMember = location.read === undefined && !Object.hasOwn(raw, name) && name in raw;
    return isMember ? undefined : entry(name);
  };
  const write = (name: string | symbol, next?: unknown): void => {
    if (typeof name === "string") entry(name)?.write(Object.getOwnPropertyDescriptor(raw, name)?.value, next);
  };
  const view: object = new Proxy(raw, {
    get(_, name, receiver): unknown {
      if (name === VIEWED) return receiver === view ? raw : undefined;
      if (name === Symbol.iterator) location.whole();
      const inner = read(name);
      const value: unknown = Reflect.get(raw, name, receiver);
      if (inner?.restricts === "uses") checkCollection(value, inner);
      return value;
    },
    has(_, name) {
      read(name);
      return Reflect.has(raw, name);
    },
    getOwnPropertyDescriptor(_, name) {
      read(name);
      return Reflect.getOwnPropertyDescriptor(raw, name);
    },
    ownKeys() {
      location.whole();
      return Reflect.ownKeys(raw);
    },
    set(_, name, value, receiver) {
      if (receiver !== view) return Reflect.set(raw, name, value, receiver);
      write(name, value);
      return name === "__proto__" ? define(raw as RawRecord, name, value) : Reflect.set(raw, name, value);
    },
    defineProperty(_, name, property) {
      write(name, property.value);
      return Reflect.defineProperty(raw, name, property);
    },
    deleteProperty(_, name) {
      write(name);
      return Reflect.deleteProperty(raw, name);
    },
  });
  return view;
}

/**
 * Shows the ownership check the keys with which handlers use a Map or a Set of untracked state, which has no proxies.
 * On a partition that owns the key `m.id`:
 *
 *     this.totals.get(m.id);   // reported as an access to one entry, which the check permits
 *     [...this.totals.keys()]; // reported as a use of the whole collection, of which this partition has only a part
 *
 * The collection keeps its entries and its identity, and gets a prototype whose methods ask its `RestrictedLocation`
 * first. Every name for it is therefore checked, such as that of a helper object or a closure, and its iterators are
 * the engine's own.
 */
import { containerOf } from "../../decorators/lattice.ts";
import { CHECKED, isObject } from "../wire/codec/plainData.ts";
import type { RawCollection } from "./changes.ts";
import type { RestrictedLocation } from "./membrane.ts";
import { Existing } from "./membraneViews.ts";
import { addNewerMethods } from "./newerMethods.ts";
import { printable } from "./plainView.ts";
import { isAlterable } from "./fixedObjects.ts";

interface Check {
  readonly location: RestrictedLocation;
  /**
   * True while the location has approved each present key for all handlers. Only absent keys then need to be hashed, so
   * `for (const key of this.rows.keys()) this.rows.get(key)` costs what it does in a plain class.
   */
  areKeysApproved: boolean;
  /** The last key that a read has found among those. A `set` of the same key often follows. */
  found: unknown;
}

const NO_KEY = Symbol("no key");

/** Stores the check in a private field of the collection. */
class Checked extends Existing {
  #check: Check;

  constructor(collection: object, check: Check) {
    super(collection);
    this.#check = check;
  }

  static get(collection: object): Check {
    return (collection as Checked).#check;
  }

  static set(collection: object, check: Check): void {
    if (#check in collection) collection.#check = check;
    else new Checked(collection, check);
  }
}

/** Tests for a collection, or a lattice over one, that {@link checkCollection} accepts. */
export function isCheckable(value: unknown): boolean {
  const collection = containerOf(value);
  if (!isObject(collection) || !isAlterable(collection)) return false;
  return CHECKED_PROTOTYPES.has(Object.getPrototypeOf(collection));
}

/** Makes a collection, or the one inside a lattice, report to a location. Any other value is left alone. */
export function checkCollection(value: unknown, location: RestrictedLocation): void {
  if (!isCheckable(value)) return;
  const collection = containerOf(value) as RawCollection;
  const isChecked = CHECKED in collection;
  Checked.set(collection, { location, areKeysApproved: !isChecked && collection.size === 0, found: NO_KEY });
  if (!isChecked) Object.setPrototypeOf(collection, CHECKED_PROTOTYPES.get(Object.getPrototypeOf(collection)) ?? null);
}

/** Ends the check of a collection that has left its location, unless another location has taken it. */
export function releaseCollection(value: unknown, location: RestrictedLocation): void {
  if (!isObject(value) || !(CHECKED in value) || Checked.get(value).location !== location) return;
  Reflect.setPrototypeOf(value, value instanceof Map ? Map.prototype : Set.prototype);
}

/** @param value The entry, which needs a check of its own if the routing key is an inner one. */
function checkRead(collection: object, key: unknown, isPresent: boolean, value?: unknown): void {
  const check = Checked.get(collection);
  if (isPresent && check.areKeysApproved) {
    check.found = key;
    return;
  }
  const inner = check.location.entry(key, false);
  if (inner?.restricts === "uses") checkCollection(value, inner);
}

function checkWrite(collection: object, key: unknown, isPresent: boolean, previous?: unknown, next?: unknown): void {
  const check = Checked.get(collection);
  if (isPresent && check.areKeysApproved) return;
  const inner = check.location.entry(key, false);
  inner?.write(previous, next);
  if (inner !== undefined || check.location.permitsAll?.() === true) check.areKeysApproved = false;
}

function checkClearing(collection: object): void {
  const { location } = Checked.get(collection);
  if (location.restricts === "writes") location.write();
  else location.whole();
}

class CheckedMap extends Map<unknown, unknown> {
  override get(key: unknown): unknown {
    const value = super.get(key);
    checkRead(this, key, value !== undefined, value);
    return value;
  }

  override has(key: unknown): boolean {
    const isPresent = super.has(key);
    checkRead(this, key, isPresent);
    return isPresent;
  }

  override set(key: unknown, value: unknown): this {
    const { areKeysApproved, found } = Checked.get(this);
    if (areKeysApproved && key === found) return super.set(key, value);
    const previous = super.get(key);
    checkWrite(this, key, previous !== undefined, previous, value);
    return super.set(key, value);
  }

  override delete(key: unknown): boolean {
    if (Checked.get(this).areKeysApproved && super.delete(key)) return true;
    checkWrite(this, key, false);
    return super.delete(key);
  }

  override clear(): void {
    checkClearing(this);
    super.clear();
  }
}

class CheckedSet extends Set<unknown> {
  override has(member: unknown): boolean {
    const isPresent = super.has(member);
    checkRead(this, member, isPresent);
    return isPresent;
  }

  override add(member: unknown): this {
    checkWrite(this, member, super.has(member));
    return super.add(member);
  }

  override delete(member: unknown): boolean {
    if (Checked.get(this).areKeysApproved && super.delete(member)) return true;
    checkWrite(this, member, false);
    return super.delete(member);
  }

  override clear(): void {
    checkClearing(this);
    super.clear();
  }
}

/** Adds the newer methods, and makes each other member count as a read of the whole collection. */
function completePrototype(prototype: object, native: MapConstructor | SetConstructor): object {
  addNewerMethods(prototype, native === Map ? "Map" : "Set");
  for (const name of Reflect.ownKeys(native.prototype)) {
    const property: TypedPropertyDescriptor<unknown> = Object.getOwnPropertyDescriptor(native.prototype, name) ?? {};
    const member = property.get ?? property.value;
    if (Object.hasOwn(prototype, name) || typeof member !== "function") continue;
    const checked = function (this: object, ...args: unknown[]): unknown {
      Checked.get(this).location.whole();
      return Reflect.apply(member, this, args);
    };
    Object.defineProperty(prototype, name, { ...property, ["get" in property ? "get" : "value"]: checked });
  }
  // Printers and libraries for deep equality or cloning identify a collection by its constructor.
  return Object.defineProperties(printable(prototype), { constructor: { value: native }, [CHECKED]: { value: true } });
}

const CHECKED_PROTOTYPES = new Map<unknown, object>([
  [Map.prototype, completePrototype(CheckedMap.prototype, Map)],
  [Set.prototype, completePrototype(CheckedSet.prototype, Set)],
  [CheckedMap.prototype, CheckedMap.prototype],
  [CheckedSet.prototype, CheckedSet.prototype],
]);

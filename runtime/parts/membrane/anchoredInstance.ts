/**
 * An arrow function captures the raw `this` of its instance, and would bypass a proxy. Such an instance is therefore
 * *anchored*: its properties move to a copy that the state holds, and the instance itself becomes the permanent view of
 * that copy, with an accessor for each property.
 */
import { isBound } from "../../../decorators/binding.ts";
import { OPAQUE } from "../../../decorators/ambient.ts";
import { isMap, isOfClass, VIEWED } from "../../wire/codec/plainData.ts";
import { declaredPrototypeOf, interceptLateProperties } from "./lateProperties.ts";
import type { CellStep, DeletionChecks, RestrictedLocation, ViewTracker } from "../../state/membrane.ts";
import { forgetView, inheritsFrom, originals, rawOf, rememberView } from "../../state/membraneViews.ts";
import { printable } from "../../state/plainView.ts";
import { TrackedRecord } from "./trackedRecord.ts";
import type { RawRecord } from "../../state/properties.ts";
import { dataEntries, reachesMutable } from "../../state/walkReferences.ts";
import { isHidden } from "../../state/hiddenProperties.ts";
import { defineAccessor } from "./deletableProperties.ts";
import { isAlterable, isFixed } from "../../state/fixedObjects.ts";

interface Anchor {
  readonly raw: RawRecord;
  readonly tracker: ViewTracker;
  /** Undefined once a second node has the instance, which is then a constant of a module. */
  traps: TrackedRecord | undefined;
}

const anchors = new WeakMap<object, Anchor>();
/** The instances with functions that are frozen throughout. Each is searched only once. */
const constants = new WeakSet<object>();

/** Tests for an instance with a function in a property of its own, such as an arrow member. */
export function needsAnchor(value: object): boolean {
  return isOfClass(value) && canAnchor(value) && hasFunction(value);
}

function hasFunction(value: object): boolean {
  return dataEntries(value).some(([name, part]) =>
    isHidden(value, name) ? hasFunction(rawOf(part as object) ?? (part as object)) : typeof part === "function",
  );
}

/** Rejects an instance that is too rigid to be anchored, unless it holds nothing that its functions could change. */
export function refuseUnanchorable(value: object): void {
  const isRigidInstance = !Object.isExtensible(value) && isOfClass(value);
  if (!isRigidInstance || OPAQUE in value || rawOf(value) !== undefined) return;
  if (!hasFunction(value) || constants.has(value)) return;
  if (!reachesMutable(value)) return void constants.add(value);
  throw new TypeError(
    `The state holds a frozen or sealed ${value.constructor.name} with a function in a property, whose writes could not be ` +
      "rolled back. Declare the function as a method, or do not freeze the instance.",
  );
}

/** A role may hold the console as its logger. The whole process shares that object, so it is no state. */
export function isConsole(value: object): boolean {
  return value === console;
}

function canAnchor(value: object): boolean {
  const isAnchored = anchors.has(value) || originals.has(value);
  if (isAnchored || isConsole(value)) return false;
  return isAlterable(value) && rawOf(value) === undefined;
}

/** Anchors an instance, and returns the copy that must replace it in the state. */
export function anchor(instance: object, tracker: ViewTracker, isInitial = false): RawRecord {
  const properties = Object.getOwnPropertyDescriptors(instance);
  const raw = Object.create(declaredPrototypeOf(instance), properties) as RawRecord;
  const state: Anchor = { raw, tracker, traps: new TrackedRecord(raw, tracker, undefined) };
  const checks: DeletionChecks = new Map();
  const read = (name: string): unknown => {
    if (checks.size > 0) tracker.deletions.once.add(checks);
    checks.get(name)?.();
    return state.traps === undefined ? raw[name] : state.traps.get(raw, name, instance);
  };
  const add = (name: string): void => {
    checks.get(name)?.();
    const set = (value: unknown): void => {
      if (!(state.traps?.set(raw, name, value, instance) ?? Reflect.set(raw, name, value)))
        throw new TypeError(`Cannot assign to the read-only property ${name}.`);
    };
    const remove = (): unknown => state.traps?.deleteProperty(raw, name) ?? Reflect.deleteProperty(raw, name);
    defineAccessor(instance, name, { get: () => read(name), set }, tracker, checks, remove);
    // An initial instance may become durable. A later one has a function and cannot, so its check can wait for a read.
    if (isInitial && checks.size > 0) tracker.deletions.always.add(checks);
  };
  for (const [name, property] of Object.entries(properties))
    if ("value" in property && property.configurable) add(name);
  function viewed(this: object): object | undefined {
    return inheritsFrom(this, instance) ? undefined : raw;
  }
  printable(Object.defineProperty(instance, VIEWED, { get: viewed }));
  interceptLateProperties(instance, { read, add });
  anchors.set(instance, state);
  originals.set(raw, instance);
  rememberView(raw, instance);
  return raw;
}

/** Makes the view of an anchored instance report to a location. Any other view is left alone. */
export function restrictAnchored(view: object, location: RestrictedLocation): void {
  const traps = anchors.get(view)?.traps;
  if (traps !== undefined) traps.location = location;
}

/**
 * Anchors the instances in the initial value of some fields, because a closure that the constructor has created may
 * have captured any of them.
 */
export function anchorInitial(slots: readonly { readonly name: string; value: unknown }[], tracker: ViewTracker): void {
  const seen = new Set<object>();
  const take = (value: unknown, holder: object, key: CellStep): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (isBound(value) || ArrayBuffer.isView(value) || isConsole(value)) return value;
    refuseUnanchorable(value);
    const known = anchors.get(value);
    if (known !== undefined && known.tracker !== tracker) {
      known.traps = undefined;
      forgetView(known.raw);
    }
    const raw = known?.raw ?? (isOfClass(value) && canAnchor(value) ? anchor(value, tracker, true) : value);
    // A closure reaches the instance without a path, so the listener must know the path beforehand.
    tracker.listener?.noteHolder(raw, holder, key);
    seen.add(raw);
    return raw;
  };
  for (const slot of slots) slot.value = take(slot.value, slot, undefined);
  for (const holder of seen) {
    const entries: Iterable<readonly [CellStep, unknown]> = isMap(holder)
      ? (holder as Map<CellStep, unknown>)
      : dataEntries(holder);
    for (const [key, value] of entries) {
      const raw = take(value, holder, key);
      if (raw === value || isFixed(holder)) continue;
      if (isMap(holder)) holder.set(key, raw);
      else Reflect.set(holder, String(key), raw);
    }
  }
}

/** Incorporates the containers that an activation created into the state. */
import type { CellStep } from "../../state/membrane.ts";
import { isBound } from "../../../decorators/binding.ts";
import { isMap, isSet, VIEWED, isObject } from "../../wire/codec/plainData.ts";
import { isEntry } from "../../state/isolatedEntries.ts";
import { keyOf } from "../../state/membraneViews.ts";
import { stateKeys } from "../../state/hiddenProperties.ts";
import { isFixed } from "../../state/fixedObjects.ts";

/** The subset of `StateTracker` that {@link settle} needs. */
export interface Settler {
  /** Unwraps `value` and records `holder` as its parent. Returns undefined if the value is not yet in the state. */
  reclaim(value: object, holder: object, key: CellStep): object | undefined;
  anchorNew(value: object, holder: object, key: CellStep): object | undefined;
}

/**
 * Replaces the views inside new containers with their raw containers, at any depth. This runs only at commit, so that
 * accesses through a new container are tracked during the activation.
 */
export function settle(roots: readonly object[], state: Settler): void {
  // The walk is iterative because it must not fail after the activation has succeeded, and new state may be deep or
  // cyclic.
  const pending: object[] = [];
  let seen: Set<object> | undefined;
  for (const root of roots) {
    let work = 0;
    for (let next: object | undefined = root; next !== undefined; next = pending.pop()) {
      if (seen?.has(next) === true) continue;
      work += settleOne(next, state, pending);
      if (work > FEW_ENTRIES) (seen ??= new Set()).add(next);
    }
  }
}

/** While a root has led to fewer entries, visiting a container twice is cheaper than tracking visits. */
const FEW_ENTRIES = 128;

/** Returns the number of entries that it has inspected. */
function settleOne(container: object, state: Settler, pending: object[]): number {
  if (ArrayBuffer.isView(container) || isFixed(container)) return 0;
  // A cycle may have led to the instance, and anchored it, since it was stored.
  if (VIEWED in container || isBound(container) || isEntry(container)) return 0;
  if (isMap(container)) {
    for (const [key, value] of container as Map<CellStep, unknown>) {
      const raw = settleValue(value, container, key, state, pending);
      if (raw !== undefined) container.set(key, raw);
    }
    settleKeys(container);
    return container.size;
  }
  if (isSet(container)) {
    for (const member of container) if (isObject(member)) pending.push(member);
    settleKeys(container);
    return container.size;
  }
  const keys = stateKeys(container);
  for (const key of keys) {
    const raw = settleValue((container as Record<string, unknown>)[key], container, key, state, pending);
    if (raw !== undefined) Reflect.set(container, key, raw);
  }
  return keys.length;
}

/** Replaces the views among the keys of a collection with their raw containers. */
export function settleKeys(collection: Map<unknown, unknown> | Set<unknown>): void {
  replaceKeys(collection, keyOf);
}

/** Replaces the keys of a collection in place, and keeps their order. */
export function replaceKeys(
  collection: Map<unknown, unknown> | Set<unknown>,
  replace: (key: unknown) => unknown,
): void {
  let differs = false;
  for (const key of collection.keys()) differs ||= !Object.is(replace(key), key);
  if (!differs) return;
  const entries = [...collection.entries()];
  collection.clear();
  for (const [key, value] of entries) {
    if (isMap(collection)) collection.set(replace(key), value);
    else collection.add(replace(key));
  }
}

/** Returns the replacement for `value`, if it needs one. */
function settleValue(
  value: unknown,
  holder: object,
  key: CellStep,
  state: Settler,
  pending: object[],
): object | undefined {
  if (!isObject(value)) return undefined;
  const raw = state.reclaim(value, holder, key);
  if (raw !== undefined || isBound(value)) return raw;
  const anchored = Object.getPrototypeOf(value) === Object.prototype ? undefined : state.anchorNew(value, holder, key);
  pending.push(anchored ?? value);
  return anchored;
}

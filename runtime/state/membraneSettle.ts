/** Makes a container that an activation created part of the state. */
import { lastRead } from "../wire/codec/lastRead.ts";
import type { CellStep } from "./stateObserver.ts";

/** What the state knows of its containers; see StateTracker. */
export interface Settler {
  /** The container of the state that a value stands for, which `holder` has under `key` from now on; undefined when it is new. */
  reclaim(value: object, holder: object, key: CellStep): object | undefined;
}

/**
 * Replaces the views that a handler put into a container of its own by what they stand for, at any depth. Until the
 * activation ends they stay, so that what the handler does to them through that container is seen.
 */
export function settle(container: object, state: Settler): void {
  // No recursion: this runs after the activation has succeeded, and new state may be deep or cyclic.
  const pending: object[] = [];
  let seen: Set<object> | undefined;
  let visits = 0;
  for (let next: object | undefined = container; next !== undefined; next = pending.pop()) {
    if (++visits > FEW_CONTAINERS) {
      if ((seen ??= new Set()).has(next)) continue;
      seen.add(next);
    }
    settleOne(next, state, pending);
  }
}

/** Up to this many containers, visiting one twice is cheaper than remembering them. */
const FEW_CONTAINERS = 64;

function settleOne(container: object, state: Settler, pending: object[]): void {
  if (lastRead.indexOf(container) >= 0 || container instanceof Uint8Array || Object.isFrozen(container)) return;
  if (container instanceof Map) {
    for (const [key, value] of container as Map<CellStep, unknown>) {
      const raw = settleValue(value, container, key, state, pending);
      if (raw !== undefined) container.set(key, raw);
    }
  } else if (container instanceof Set) {
    for (const member of container) if (isObject(member)) pending.push(member);
  } else {
    for (const key of Object.keys(container)) {
      const raw = settleValue((container as Record<string, unknown>)[key], container, key, state, pending);
      if (raw !== undefined) Reflect.set(container, key, raw);
    }
  }
}

/** @returns what has to take its place, if anything. */
function settleValue(
  value: unknown,
  holder: object,
  key: CellStep,
  state: Settler,
  pending: object[],
): object | undefined {
  if (!isObject(value)) return undefined;
  const raw = state.reclaim(value, holder, key);
  if (raw === undefined) pending.push(value);
  return raw;
}

function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

/**
 * Decides whether the callback of a timer can reach an object of the state without a view; see
 * plugin/loader/binding/listCaptures.ts.
 */
import { OPAQUE } from "../../../decorators/ambient.ts";
import { isBound } from "../../../decorators/binding.ts";
import { isView } from "../../state/membraneViews.ts";
import { isObject } from "../../wire/codec/plainData.ts";

/** A captured value, and the properties that the callback loads from it. */
type Capture = readonly [value: unknown, ...path: string[]];

/** Reads the variables that a callback has captured. None of them is assigned after its declaration. */
export type Captures = () => readonly Capture[];

export const capturesOf = new WeakMap<object, Captures>();

/** Tests for a function or a promise, through which code may reach objects that no search finds. */
export function mayHideLocals(value: unknown): boolean {
  if (typeof value === "function") return true;
  if (!isObject(value) || isView(value)) return false;
  return OPAQUE in value && value[OPAQUE] !== "timer";
}

/** Tests whether a callback knows no more of the state than a new handler of `instance` could. */
export function holdsNothing(captures: Captures, instance: object | undefined): boolean {
  const isHarmless = ([value, name, ...rest]: Capture): boolean => {
    if (mayHideLocals(value)) return false;
    if (!isObject(value)) return true;
    const isKnownToHandlers = value === instance || isView(value) || isBound(value);
    if (isKnownToHandlers || OPAQUE in value) return true;
    // Even a frozen object has an identity, so only its primitive parts qualify.
    const property = name === undefined ? undefined : Object.getOwnPropertyDescriptor(value, name);
    return property?.writable === false && property.configurable === false && isHarmless([property.value, ...rest]);
  };
  try {
    return captures().every(isHarmless);
  } catch {
    return false; // a variable is not initialised yet
  }
}

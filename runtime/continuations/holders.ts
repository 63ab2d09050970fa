/** The activations whose locals outlive them, and what they can hold. */
import { isBound } from "../../decorators/binding.ts";
import { rawOf } from "../state/membraneViews.ts";
import { isInstance, kindOf } from "../wire/codec/plainData.ts";

/** A suspended activation. */
export interface Holder {
  /** The number of reactions and timers that will run its code. Its locals are dead at 0, unless it revives. */
  readonly pending: number;
  /** True if it has created a timer, whose `refresh` runs the callback again even after it has fired. */
  readonly mayRevive?: boolean;
  /**
   * Set once it has revived. Handlers may have received views of its containers in the meantime, and an activation must not
   * receive a container in both forms. So the holder counts as dead until it resumes.
   */
  revival?: "due" | "resumed" | undefined;
  /** Weak references to the containers without views that its locals may refer to. An application's `lib` may lack `WeakRef`. */
  held: { deref(): object | undefined }[];
  /** The values outside the state that other holders know too. */
  shared?: readonly object[] | undefined;
  /** True for the constructor, whose objects are state although no activation has stored them. */
  isInitial?: boolean;
}

/** The simulator traps the global. A container that has been collected cannot change, so runs stay deterministic. */
export const Weak = WeakRef;

export function isAlive({ pending, revival }: Holder): boolean {
  return pending > 0 && revival !== "due";
}

/** Tests for an object whose content the membrane tracks, as opposed to its view. */
export function isContainer(value: unknown): value is object {
  if (!isObject(value) || rawOf(value) !== undefined) return false;
  return !isBound(value) && (kindOf(value) !== "other" || isInstance(value) || ArrayBuffer.isView(value));
}

export function isObject(value: unknown): value is object {
  return typeof value === "object" && value !== null;
}

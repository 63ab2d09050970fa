/** The activations whose locals outlive them, and what they can hold. */
import { isBound } from "../../../decorators/binding.ts";
import { isEntry } from "../../state/isolatedEntries.ts";
import { rawOf } from "../../state/membraneViews.ts";
import { isInstance, kindOf, isObject } from "../../wire/codec/plainData.ts";
import { isDate } from "../../wire/codec/dates.ts";

/** Alternating keys and values. */
export type KeysAndValues = readonly unknown[];

/** A held container with a copy of its content; see idleContainers.ts. */
export interface Idle {
  readonly container: object;
  readonly holder: SuspendedActivation;
  readonly stored: KeysAndValues;
  /** The same content, with the views that it has while it is open. */
  shown: KeysAndValues;
  /** True for a record without accessors. */
  readonly isPlain: boolean;
  /** It is open in an activation that runs its holder, and stale once it has been exposed. */
  status: "open" | "closed" | "stale";
}

/** A suspended activation. */
export interface SuspendedActivation {
  /** The number of reactions and timers that will run its code. Its locals are dead at 0, unless it revives. */
  readonly pending: number;
  /** True if it has a timer that is not cleared, whose `refresh` runs the callback again even after it has fired. */
  readonly mayRevive?: boolean;
  /**
   * Set once it has revived. Handlers may have received views of its containers in the meantime, and an activation must
   * not receive a container in both forms. So the holder counts as dead until it resumes.
   */
  revival?: "due" | "resumed" | undefined;
  /** The containers of the state that its locals may refer to without views. */
  held: WeakRef<object>[];
  idle?: Idle[] | undefined;
  /** The isolated entries that its locals may refer to. */
  entries?: readonly object[] | undefined;
  /** The containers outside the state that it may know, and that another holder has taken since it last ran. */
  taken?: WeakRef<object>[] | undefined;
  /** The holder that stands for this one since a {@link merge}. */
  leader?: SuspendedActivation | undefined;
  followers?: readonly SuspendedActivation[] | undefined;
  /** True if it may have stored a function or a promise, through which any code can reach its locals. */
  storesCode?: boolean;
  /** True for the constructor, whose objects are state although no activation has stored them. */
  isInitial?: boolean;
}

/** The simulator traps the global. A container that has been collected cannot change, so runs stay deterministic. */
export const Weak = WeakRef;

export function isAlive(holder: SuspendedActivation): boolean {
  const leader = leaderOf(holder);
  return willRun(leader) || leader.followers?.some(willRun) === true;
}

function willRun({ pending, revival }: SuspendedActivation): boolean {
  return pending > 0 && revival !== "due";
}

export function leaderOf(holder: SuspendedActivation): SuspendedActivation {
  return holder.leader === undefined ? holder : (holder.leader = leaderOf(holder.leader));
}

/**
 * Holders that keep sharing more containers than these are merged, because each would otherwise search them all in each
 * turn.
 */
export const FEW_SHARED = 256;

/** Makes two holders count as one, which holds whatever either of them does. That is always safe. */
export function merge(holder: SuspendedActivation, other: SuspendedActivation): void {
  const [a, b] = [leaderOf(holder), leaderOf(other)];
  const [leader, follower] = a.followers === undefined ? [b, a] : [a, b];
  leader.followers = [...new Set([holder, other, a, b, ...(a.followers ?? []), ...(b.followers ?? [])])].filter(
    willRun,
  );
  if (a === b) return;
  leader.held = [...a.held, ...b.held];
  if ((a.idle ?? b.idle) !== undefined) leader.idle = [...(a.idle ?? []), ...(b.idle ?? [])];
  leader.taken = [...(a.taken ?? []), ...(b.taken ?? [])];
  Object.assign(follower, { leader, held: [], idle: undefined, taken: undefined, followers: undefined });
}

/** Tests for an object whose content the membrane tracks, as opposed to its view. */
export function isContainer(value: unknown): value is object {
  if (!isObject(value) || rawOf(value) !== undefined || isEntry(value)) return false;
  if (isBound(value)) return false;
  if (kindOf(value) !== "other") return true;
  return isInstance(value) || ArrayBuffer.isView(value) || isDate(value);
}

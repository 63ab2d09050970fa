/** Turns the fields of a role into accessors, including fields that a handler is the first to assign. */
import { isLattice } from "../../../decorators/lattice.ts";
import { type Change, type ChangeListener, FieldSlot } from "../../state/changes.ts";
import type { StateTracker } from "./membraneTracker.ts";
import { quickViewOf, rawOf } from "../../state/membraneViews.ts";
import { interceptLateProperties } from "./lateProperties.ts";
import { defineAccessor, type Accessor } from "./deletableProperties.ts";

class FieldChange implements Change {
  constructor(
    private readonly slot: FieldSlot,
    private readonly previous: unknown,
  ) {}

  undo(): void {
    this.slot.value = this.previous;
  }

  report(to: ChangeListener): void {
    to.field(this.slot);
  }
}

/** Turns a field of `instance` into an accessor. */
export function installField(instance: object, name: string, value: unknown, tracker: StateTracker): FieldSlot {
  // A field that was deleted keeps its slot, which the log knows.
  const slot = tracker.slots.get(name) ?? new FieldSlot(name, value);
  defineField(instance, name, tracker, track(slot, tracker));
  return slot;
}

/**
 * Watches a field that starts with a function or a binding. Most such fields never change, so one becomes state only
 * when a handler assigns it.
 */
export function installDormantField(instance: object, name: string, value: unknown, tracker: StateTracker): void {
  let tracked: Accessor | undefined;
  defineField(instance, name, tracker, {
    get: () => (tracked === undefined ? value : tracked.get()),
    set: (next: unknown) => (tracked ??= track(new FieldSlot(name, value), tracker)).set(next),
  });
}

function defineField(instance: object, name: string, tracker: StateTracker, accessor: Accessor): void {
  const { fieldDeletions, deletions } = tracker;
  defineAccessor(instance, name, accessor, tracker, fieldDeletions, () => accessor.set(undefined));
  if (fieldDeletions.size > 0) deletions.always.add(fieldDeletions);
}

/** Adds a slot to the state, and returns the functions that access it. */
function track(slot: FieldSlot, tracker: StateTracker): Accessor {
  const { name } = slot;
  tracker.slots.set(name, slot);
  const { listener } = tracker;
  const location = tracker.guard?.field(name);
  const restricted = location?.read === undefined ? undefined : location;
  // Most fields always hold the same collection, so its view is cached.
  let viewed: unknown;
  let view: unknown;
  const expose = (container: object): unknown => {
    const exposed = tracker.expose(container, slot, undefined, location);
    const isPermanent = !tracker.isTracked || exposed === quickViewOf(container) || isLattice(container);
    if (listener === undefined && isPermanent) [viewed, view] = [container, exposed];
    return exposed;
  };
  return {
    get: () => {
      restricted?.read?.(slot.value);
      const current = slot.value;
      listener?.noteField(name, current);
      if (typeof current !== "object" || current === null) return current;
      return current === viewed ? view : expose(current);
    },
    set: (next: unknown) => {
      location?.write(slot.value, next);
      refuseForLattice(slot, next);
      viewed = view = undefined;
      assign(slot, tracker.adopt(next, slot, undefined), tracker);
    },
  };
}

/** Rejects an assignment to a lattice field, which could break monotonicity. */
function refuseForLattice({ name, value }: FieldSlot, next: unknown): void {
  if (typeof value !== "object" || value === null || !isLattice(value)) return;
  if (typeof next === "object" && next !== null && rawOf(next) === value) return;
  throw new TypeError(
    `${name} is a ${value.constructor.name} and cannot be reassigned, because lattices are monotone.`,
  );
}

function assign(slot: FieldSlot, next: unknown, tracker: StateTracker): void {
  const previous = slot.value;
  if (!Object.is(previous, next)) {
    tracker.record(new FieldChange(slot, previous));
    slot.value = next;
  }
  tracker.listener?.noteStore(previous, next, slot, undefined);
}

/**
 * Intercepts the first assignment to a field that does not exist yet. Without `useDefineForClassFields`, that is true
 * of every field without an initialiser.
 */
export function installLateFields(instance: object, tracker: StateTracker): void {
  interceptLateProperties(instance, {
    read: (name) => {
      tracker.guard?.field(name)?.read?.();
      tracker.listener?.noteField(name, undefined);
    },
    add: (name, inherited) => installField(instance, name, inherited, tracker),
  });
}

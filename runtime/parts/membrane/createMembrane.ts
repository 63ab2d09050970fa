/**
 * The membrane sits between a handler and its node's state. It tells the log what an activation has changed, and
 * rolls that back after a fault.
 *
 * Fields become accessors on the instance itself, so closures that captured `this` use them too. Handlers receive views
 * of containers: a wrapper class for a Map or Set, and a Proxy for a record or array. A container that a handler
 * creates stays unwrapped until the activation ends, because undoing the statement that stored it also undoes its
 * contents.
 *
 * If the durable fields can share no object with the volatile ones, and nothing else needs to know their writes, the
 * volatile state is *untracked*. Only the durable fields then pass the membrane; see host/plainState.ts.
 *
 * Volatile state that may hold objects of packages is always untracked, because a view would break their `#` fields and
 * native methods. The durable data of such a role is frozen, so no write through the volatile state can change it.
 *
 * The entries of an isolated field never get views; see isolatedEntries.ts.
 *
 * A Uint8Array cannot be wrapped, so its contents are copied when an activation first accesses it.
 */
import { ENTRIES } from "../../../decorators/ambient.ts";
import { BOUND, type RoleClass } from "../../../decorators/binding.ts";
import { containerOf } from "../../../decorators/lattice.ts";
import { describeDurableClasses } from "../../../decorators/markers.ts";
import { plainState } from "../../host/plainState.ts";
import { stateOf } from "../../host/stateOf.ts";
import type { MembraneOptions } from "../../host/interfaces/membranePart.ts";
import { memberOf, partOf } from "../../wire/routing/fieldPaths.ts";
import { isPrivateField, refuseNativePrivates } from "../../state/hiddenProperties.ts";
import { IsolatedEntries } from "../../state/isolatedEntries.ts";
import type { RestrictedLocation, StateMembrane } from "../../state/membrane.ts";
import { isView, rawOf, viewOf } from "../../state/membraneViews.ts";
import { isNestLogger, sinkLoggers } from "../../state/sinkLoggers.ts";
import { mayCapture, walkReferences } from "../../state/walkReferences.ts";
import { anchorInitial, restrictAnchored } from "./anchoredInstance.ts";
import { HeldState } from "./heldState.ts";
import { installDormantField, installField, installLateFields } from "./membraneFields.ts";
import { StateTracker } from "./membraneTracker.ts";
import { hasFixedProperty } from "./trackedRecord.ts";

/**
 * Wraps the state of a constructed role or component. State is every own property, except for the functions and
 * topology bindings that no handler has replaced. Afterwards the instance must be accessed only through the membrane.
 *
 * Reading a field that holds an object with hidden content, such as a WeakMap, throws a TypeError, because changes to
 * it could not be undone.
 */
export function createMembrane(instance: object, options: MembraneOptions): StateMembrane {
  const { listener, guard, durable } = options;
  const initial = new Map<string, unknown>(
    Reflect.ownKeys(instance).map((name) => [String(name), Object.getOwnPropertyDescriptor(instance, name)?.value]),
  );
  // A field of the type `Map<string, number>` may hold a subclass, which has further state.
  const primitives = options.primitives?.filter((name) => !(ENTRIES in Object(initial.get(name))));
  const mayLogObjects = primitives === undefined || durable?.state.names.some((name) => !primitives.includes(name));
  const needsViews = options.undoesFaults === true || mayLogObjects === true;
  const isOnlyObserved = listener !== undefined && !needsViews;
  if (!needsViews && !isOnlyObserved && durable === undefined) return plainState(instance, guard);
  const tracker = new StateTracker(guard, listener);
  tracker.isTracked = needsViews || isOnlyObserved;
  tracker.isOnlyObserved = isOnlyObserved;
  tracker.instance = instance;
  if (durable !== undefined && mayLogObjects === true) refuseNativePrivates(instance);
  const tracksVolatile = tracker.isTracked && options.foreign !== true;
  for (const { name, value } of stateOf(instance))
    if (tracksVolatile || durable?.state.names.includes(name) === true) installField(instance, name, value, tracker);
  if (durable !== undefined) connectLog(instance, tracker, durable, options.frozen);
  tracker.primitiveSlots = primitives?.flatMap((name) => tracker.slots.get(name) ?? []) ?? [];
  // A helper object may refer back to its role, which needs no view.
  Object.defineProperty(instance, BOUND, { value: true });
  walkReferences([...initial.values()], (value) => (tracker.hasFixedProperties ||= hasFixedProperty(value)));
  const hasClosures = options.continuations?.wasUsed === true || [...initial.values()].some(holdsFunction);
  durable?.state.guardAliases(instance.constructor.name, initial, options.continuations?.wasSuspended);
  const membrane = tracksVolatile
    ? trackAllFields(instance, tracker, hasClosures, options)
    : trackDurableFields(instance, tracker, options);
  return listener === undefined ? Object.assign(membrane, { unwrap }) : membrane;
}

function unwrap(value: unknown): unknown {
  return (typeof value === "object" && value !== null && isView(value) ? rawOf(value) : undefined) ?? value;
}

function connectLog(
  instance: object,
  tracker: StateTracker,
  { state }: NonNullable<MembraneOptions["durable"]>,
  frozen: MembraneOptions["frozen"],
): void {
  if (frozen !== undefined) {
    state.freezeData(frozen);
    tracker.frozen = state;
  }
  for (const slot of tracker.slots.values()) state.adopt(slot);
  // Durable fields without an initialiser, when a class was compiled without `useDefineForClassFields`.
  for (const name of state.missing) {
    if (Object.hasOwn(instance, name))
      throw new Error(`${instance.constructor.name}.${name} is marked durable, but is not a state field.`);
    state.adopt(installField(instance, name, undefined, tracker));
  }
  state.learnClasses(describeDurableClasses(instance.constructor as RoleClass));
}

function trackDurableFields(instance: object, tracker: StateTracker, options: MembraneOptions): StateMembrane {
  const { guard, durable } = options;
  durable?.state.watch(tracker);
  const plain = plainState(instance, guard, tracker.slots);
  return {
    ...plain,
    begin: () => {
      tracker.begin();
      plain.begin();
    },
    conclude: () => {
      tracker.conclude();
      guard?.conclude(tracker);
      plain.conclude();
    },
    commit: () => tracker.commit(),
    rollback: () => {
      tracker.rollback();
      plain.rollback();
    },
    closeRecords: () => tracker.closeRecords(),
  };
}

/** @param hasClosures True if the constructor may have created a closure. */
function trackAllFields(
  instance: object,
  tracker: StateTracker,
  hasClosures: boolean,
  { guard, durable, continuations, isolated = [] }: MembraneOptions,
): StateMembrane {
  for (const [name, { value, writable, enumerable, configurable }] of Object.entries(
    Object.getOwnPropertyDescriptors(instance),
  )) {
    const isField = enumerable === true || isPrivateField(name);
    if (isField && writable === true && configurable === true) installDormantField(instance, name, value, tracker);
  }
  if (isolated.length > 0) {
    const slots = isolated.flatMap((name) => tracker.slots.get(name) ?? []);
    tracker.entries = new IsolatedEntries(slots, (container) => durable?.state.has(container) === true);
  }
  if (hasClosures) {
    const unanchored = [...isolated, ...(durable?.state.names ?? [])];
    const slots = [...tracker.slots.values()].filter(({ name }) => !unanchored.includes(name));
    sinkLoggers(slots);
    anchorInitial(slots, tracker);
    for (const { name, value } of slots) restrictHelpers(value, guard?.field(name));
  }
  installLateFields(instance, tracker);
  const overlaps = durable?.state.watch(tracker);
  const held = continuations && (continuations.held = new HeldState(tracker, durable?.state));
  return {
    view: instance,
    begin: () => {
      held?.begin();
      tracker.begin();
    },
    commit: () => tracker.commit(),
    rollback: () => {
      held?.close();
      overlaps?.rollback();
      tracker.rollback();
    },
    conclude: () => {
      if (tracker.held !== undefined) held?.close();
      tracker.conclude();
      overlaps?.check();
      guard?.conclude(tracker);
    },
    peek: (field) => containerOf(partOf(tracker.slots.get(memberOf(field))?.value, field)),
    canUndo: true,
    hasUsedEntry: () => (tracker.entries?.used.size ?? 0) > 0 || held?.hasRemovedEntry() === true,
    closeRecords: () => tracker.closeRecords(),
    fields: () => tracker.slots.values(),
  };
}

/** An instance that another node has anchored no longer shows its functions. */
function holdsFunction(root: unknown): boolean {
  let found = false;
  walkReferences(root, (value) => (found ||= mayCapture(value) || rawOf(value) !== undefined || isNestLogger(value)));
  return found;
}

/** A closure reaches a helper object without passing its field, so the helper must know its location from the start. */
function restrictHelpers(value: unknown, location: RestrictedLocation | undefined): void {
  if (typeof value !== "object" || value === null || location?.parts === undefined) return;
  restrictAnchored(viewOf(value) ?? value, location);
  for (const [name, part] of location.parts) restrictHelpers(Reflect.get(value, String(name)), part);
}

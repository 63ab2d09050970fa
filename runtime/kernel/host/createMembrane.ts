/**
 * The membrane sits between a handler and its node's state. It rolls back an activation after a fault, and reports
 * reads and writes to an optional observer.
 *
 * Fields become accessors on the instance itself, so closures that captured `this` use them too. Handlers receive views
 * of containers: a wrapper class for a Map or Set, and a Proxy for a record or array. A container that a handler
 * creates stays unwrapped until the activation ends, because undoing the statement that stored it also undoes its
 * contents.
 *
 * If nothing needs to know its writes, the volatile state is *untracked*: handlers and their continuations use it
 * directly. Only the fields, the durable collections and the partitioned containers then pass the membrane.
 *
 * The entries of an isolated field never get views; see isolatedEntries.ts.
 *
 * A Uint8Array cannot be wrapped, so its contents are copied when an activation first accesses it.
 */
import { BOUND, type RoleClass } from "../../../decorators/binding.ts";
import { containerOf } from "../../../decorators/lattice.ts";
import { describeDurableClasses } from "../../../decorators/markers.ts";
import type { Scheduler } from "../parts/asyncPart.ts";
import type { ActivationLog } from "../parts/durablePart.ts";
import { inspectState } from "./inspectState.ts";
import { IsolatedEntries } from "../state/isolatedEntries.ts";
import { installDormantField, installField, installLateFields } from "../state/membraneFields.ts";
import { isBound, StateTracker } from "../state/membraneTracker.ts";
import type { StateObserver } from "../state/stateObserver.ts";
import type { Place, StateGuard, StateMembrane } from "../state/membrane.ts";
import { anchorInitial, isNestLogger, restrictAnchored } from "../state/anchoredInstance.ts";
import { rawOf, viewOf } from "../state/membraneViews.ts";
import { mayCapture, shareContainers, walkReferences } from "../state/walkReferences.ts";
import { memberOf, partOf } from "../routing/fieldPaths.ts";
import { hasFixedProperty } from "../state/trackedRecord.ts";
import { isPrivateField, refuseNativePrivates } from "../state/hiddenProperties.ts";
import { ENTRIES } from "../../../decorators/ambient.ts";

export interface MembraneOptions {
  readonly observer?: StateObserver | undefined;
  readonly guard?: StateGuard | undefined;
  /**
   * Receives the tracker of the state that continuations hold. Those of the constructor may have captured any instance.
   */
  readonly continuations?: Pick<Scheduler, "hold" | "wasUsed" | "wasSuspended"> | undefined;
  /** The durable fields that hold only primitives. If there is another, or the list is absent, all state is tracked. */
  readonly primitives?: readonly string[];
  /** See `RoleSchema.durableFrozen`. */
  readonly frozen?: readonly string[] | undefined;
  /** See `RoleSchema.isolated`. */
  readonly isolated?: readonly string[] | undefined;
  /** Tracks state that a deployment would not. */
  readonly tracksAll?: boolean | undefined;
  readonly undoesFaults?: boolean;
  /** Tracks the durable fields, if there are any. */
  readonly durable?: Pick<ActivationLog, "state" | "dependencies"> | undefined;
}

/**
 * Wraps the state of a constructed role or component. State is every own property, except for the functions and
 * topology bindings that no handler has replaced. Afterwards the instance must be accessed only through the membrane.
 *
 * Reading a field that holds an object with hidden content, such as a WeakMap, throws a TypeError, because changes to
 * it could not be undone.
 */
export function createMembrane(instance: object, options: MembraneOptions): StateMembrane {
  const { observer, guard, durable, isolated = [] } = options;
  const tracker = new StateTracker(observer, durable?.dependencies, guard);
  const initial = new Map<string, unknown>(
    Reflect.ownKeys(instance).map((name) => [String(name), Object.getOwnPropertyDescriptor(instance, name)?.value]),
  );
  const restorable = describeDurableClasses(instance.constructor as RoleClass);
  const fields = stateOf(instance).map(([name, value]) => ({ name, value }));
  // A field of the type `Map<string, number>` may hold a subclass, which has further state.
  const primitives = options.primitives?.filter((name) => !(ENTRIES in Object(initial.get(name))));
  const mayLogObjects = primitives === undefined || durable?.state.names.some((name) => !primitives.includes(name));
  const needsViews = options.undoesFaults === true || mayLogObjects === true || guard?.needsViews(fields) === true;
  const isTracked = needsViews || options.tracksAll === true || observer !== undefined;
  tracker.isOnlyObserved = observer !== undefined && !needsViews;
  if (durable !== undefined && mayLogObjects === true) refuseNativePrivates(instance);
  tracker.isTracked = isTracked;
  if (durable !== undefined) durable.dependencies.areUnknown = !isTracked;
  if (durable !== undefined && options.frozen !== undefined) {
    durable.state.freezeData(options.frozen);
    tracker.frozen = durable.state;
    // A handler may read an entry from the cache of a package, and touch no field.
    durable.dependencies.areUnknown = true;
  }
  for (const { name, value } of fields) {
    const slot = installField(instance, name, value, tracker);
    durable?.state.adopt(slot);
  }
  for (const [name, { value, writable, enumerable, configurable }] of Object.entries(
    Object.getOwnPropertyDescriptors(instance),
  ))
    if (writable === true && (enumerable === true || isPrivateField(name)) && configurable === true)
      installDormantField(instance, name, value, tracker);
  // Durable fields without an initialiser, when a class was compiled without `useDefineForClassFields`.
  for (const name of durable?.state.missing ?? []) {
    if (Object.hasOwn(instance, name))
      throw new Error(`${instance.constructor.name}.${name} is marked durable, but is not a state field.`);
    durable?.state.adopt(installField(instance, name, undefined, tracker));
  }
  tracker.primitiveSlots = primitives?.flatMap((name) => tracker.slots.get(name) ?? []) ?? [];
  if (isTracked && isolated.length > 0) {
    const slots = isolated.flatMap((name) => tracker.slots.get(name) ?? []);
    tracker.entries = new IsolatedEntries(slots, (container) => durable?.state.has(container) === true);
    // An entry may keep what a handler has read from a durable field, and no change in the undo log would show that.
    if (durable !== undefined) durable.dependencies.areUnknown = true;
  }
  // A helper object may refer back to its role, which needs no view.
  Object.defineProperty(instance, BOUND, { value: true });
  durable?.state.learnClasses(restorable);
  walkReferences([...initial.values()], (value) => (tracker.hasFixedProperties ||= hasFixedProperty(value)));
  const hasClosures = options.continuations?.wasUsed === true || [...initial.values()].some(holdsFunction);
  if (durable !== undefined && shareContainers(initial.values())) durable.dependencies.shared = true;
  durable?.state.guardAliases(instance.constructor.name, initial, options.continuations?.wasSuspended);
  if (hasClosures) {
    const unanchored = [...isolated, ...(durable?.state.names ?? [])];
    const slots = [...tracker.slots.values()].filter(({ name }) => !unanchored.includes(name));
    anchorInitial(slots, isTracked ? tracker : undefined);
    for (const { name, value } of slots) restrictHelpers(value, guard?.field(name));
  }
  if (tracker.observer !== undefined) tracker.findHelpers();
  installLateFields(instance, tracker);
  const overlaps = durable?.state.watch(tracker, durable.dependencies);
  tracker.instance = instance;
  const held = isTracked ? options.continuations?.hold(tracker, durable?.state) : undefined;
  return {
    view: instance,
    begin: () => tracker.begin(),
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
    inspect: (id) => inspectState(instance, tracker.slots, id, isolated),
    canUndo: isTracked,
    hasUsedEntry: () => tracker.entries !== undefined && tracker.entries.used.size > 0,
    closeRecords: () => tracker.closeRecords(),
    fields: () => tracker.slots.values(),
  };
}

/** Lists the state fields of an instance with their values. */
export function stateOf(instance: object): readonly (readonly [name: string, value: unknown])[] {
  return Object.entries(Object.getOwnPropertyDescriptors(instance)).flatMap(([name, property]) => {
    const value: unknown = property.value;
    return "value" in property && typeof value !== "function" && !isBound(value) ? [[name, value] as const] : [];
  });
}

/** An instance that another node has anchored no longer shows its functions. */
function holdsFunction(root: unknown): boolean {
  let found = false;
  walkReferences(root, (value) => (found ||= mayCapture(value) || rawOf(value) !== undefined || isNestLogger(value)));
  return found;
}

/** A closure reaches a helper object without passing its field, so the helper must know its place from the start. */
function restrictHelpers(value: unknown, place: Place | undefined): void {
  if (typeof value !== "object" || value === null || place?.parts === undefined) return;
  restrictAnchored(viewOf(value) ?? value, place);
  for (const [name, part] of place.parts) restrictHelpers(Reflect.get(value, String(name)), part);
}

/**
 * What stands between a handler and the state of its node: an activation is undone when its handler throws, and an
 * observer, where there is one, sees which pieces of state a handler read and wrote. One mechanism does both.
 *
 * The fields of the instance become accessors on the instance itself, so that closures which captured `this` go
 * through them too. Containers are handed out as views: a class of our own over a Map or Set, a Proxy over a record or
 * an array. A container that a handler creates is handed out as it is until the activation ends, for undoing the
 * statement that stored it undoes everything in it.
 *
 * Bytes are handed out as they are, since nothing can stand in for a Uint8Array: what they held is copied the first
 * time an activation sees them.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { describeForget } from "../../decorators/markers.ts";
import { guardAliases } from "../durability/aliases.ts";
import type { DurableState } from "../durability/durableState.ts";
import type { FieldDependencies } from "../state/fieldDependencies.ts";
import { containerOf, forgetEntries } from "../state/forgetting.ts";
import { inspectState } from "../state/inspectState.ts";
import { installField, installLateFields } from "../state/membraneFields.ts";
import { isBound, StateTracker } from "../state/membraneTracker.ts";
import type { StateObserver } from "../state/stateObserver.ts";
import type { StateMembrane } from "../state/membrane.ts";

export interface MembraneOptions {
  readonly observer?: StateObserver | undefined;
  /** What watches the durable fields, when there are any. */
  readonly durable?: { readonly state: DurableState; readonly dependencies: FieldDependencies } | undefined;
}

/**
 * Puts a membrane around the state of a constructed role or component. State is every own property, except functions
 * and what the topology gave to the node. From here on the instance is reached through the membrane only.
 *
 * Reading a field that holds something other than plain data (a Date, an instance of a class) throws a TypeError:
 * changes to it could not be undone.
 */
export function createMembrane(instance: object, options: MembraneOptions): StateMembrane {
  const { observer, durable } = options;
  const forgets = describeForget(instance.constructor as RoleClass);
  const tracker = new StateTracker(observer, durable?.dependencies, observer !== undefined || forgets.size > 0);
  const initial = new Map<string, unknown>(
    Reflect.ownKeys(instance).map((name) => [String(name), Object.getOwnPropertyDescriptor(instance, name)?.value]),
  );
  for (const [name, value] of stateOf(instance)) {
    const slot = installField(instance, name, value, tracker);
    durable?.state.adopt(slot);
  }
  // Durable fields without an initialiser, when a class was compiled without `useDefineForClassFields`.
  for (const name of durable?.state.missing ?? []) {
    if (Object.hasOwn(instance, name))
      throw new Error(`${instance.constructor.name}.${name} is durable, and no state.`);
    durable?.state.adopt(installField(instance, name, undefined, tracker));
  }
  if (durable !== undefined) guardAliases(instance.constructor.name, initial, durable.state);
  installLateFields(instance, tracker);
  durable?.state.watch(tracker);
  const membrane = tracker.membraneOf(instance);
  return {
    ...membrane,
    conclude: () => {
      membrane.conclude();
      if (forgets.size > 0) forgetEntries(forgets, instance, tracker);
    },
    peek: (field) => containerOf(tracker.slots.get(field)?.value),
    inspect: (id) => inspectState(instance, tracker.slots, id),
    fields: () => tracker.slots.values(),
  };
}

/** The fields of an instance that are state, and what they hold. */
export function stateOf(instance: object): readonly (readonly [name: string, value: unknown])[] {
  return Object.entries(Object.getOwnPropertyDescriptors(instance)).flatMap(([name, property]) => {
    const value: unknown = property.value;
    return "value" in property && typeof value !== "function" && !isBound(value) ? [[name, value] as const] : [];
  });
}

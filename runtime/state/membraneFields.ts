/** Turns the fields of a role into accessors, including fields that a handler is the first to assign. */
import toFastProperties from "to-fast-properties";
import { isLattice } from "../../decorators/lattice.ts";
import type { Change, ChangeListener, StateTracker } from "./membraneTracker.ts";
import { quickViewOf, rawOf } from "./membraneViews.ts";
import { isAccessor, methodGetters } from "./trackedRecord.ts";

/** The storage behind a field's accessor. */
export class FieldSlot {
  /** The log record on which the value depends; see `FieldDependencies`. */
  position = 0;
  /** The last activation that accessed the field. */
  touchedBy = 0;

  constructor(
    readonly name: string,
    public value: unknown,
  ) {}
}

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
  const slot = new FieldSlot(name, value);
  Object.defineProperty(instance, name, { ...FIELD, ...track(slot, tracker) });
  return slot;
}

/**
 * Watches a field that starts with a function or a binding. Most such fields never change, so one becomes state only when a
 * handler assigns it.
 */
export function installDormantField(instance: object, name: string, value: unknown, tracker: StateTracker): void {
  let tracked: Accessor | undefined;
  Object.defineProperty(instance, name, {
    ...FIELD,
    get: () => (tracked === undefined ? value : tracked.get()),
    set: (next: unknown) => (tracked ??= track(new FieldSlot(name, value), tracker)).set(next),
  });
}

const FIELD: PropertyDescriptor = { enumerable: true, configurable: false };

interface Accessor {
  readonly get: () => unknown;
  readonly set: (next: unknown) => void;
}

/** Adds a slot to the state, and returns the functions that access it. */
function track(slot: FieldSlot, tracker: StateTracker): Accessor {
  const { name } = slot;
  tracker.slots.set(name, slot);
  const { observer, dependencies } = tracker;
  const place = tracker.guard?.field(name);
  const restricted = place?.read === undefined ? undefined : place;
  // Most fields always hold the same collection, so its view is cached.
  let viewed: unknown;
  let view: unknown;
  const lend = (container: object): unknown => {
    const lent = tracker.lend(container, slot, undefined, place);
    const isUntracked = tracker.untracked !== undefined && !tracker.fresh.has(container);
    const isPermanent = isUntracked || lent === quickViewOf(container) || isLattice(container);
    if (!tracker.seesEveryWrite && isPermanent) [viewed, view] = [container, lent];
    return lent;
  };
  return {
    get: () => {
      restricted?.read?.(slot.value);
      dependencies?.touch(slot);
      const current = slot.value;
      observer?.onRead({ field: name, keys: [] }, "value", current);
      if (typeof current !== "object" || current === null) return current;
      dependencies?.noteContainerIn(slot);
      return current === viewed ? view : lend(current);
    },
    set: (next: unknown) => {
      place?.write(slot.value, next);
      dependencies?.touch(slot);
      refuseForLattice(slot, next);
      viewed = view = undefined;
      if (typeof next === "object" && next !== null) dependencies?.noteContainerIn(slot);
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
  if (tracker.observer !== undefined && !tracker.putsBack(previous, next, slot, undefined))
    tracker.observer.onWrite({ field: slot.name, keys: [] }, "value", next, false);
}

/** Handles the properties that an object does not have yet. */
interface LateProperties {
  read(name: string): unknown;
  /**
   * Defines the accessor of a property.
   *
   * @param inherited The value that the object has shown under this name so far, and shows again after a rollback.
   */
  add(name: string, inherited: unknown): void;
}

const late = new WeakMap<object, LateProperties>();
const prototypes = new WeakMap<object, object>();
/** The inverse of {@link prototypes}. */
const declared = new WeakMap<object, object>();

/** Returns the prototype of an object's class. A copy of an instance may have inherited the membrane's replacement. */
export function declaredPrototypeOf(instance: object): object | null {
  const prototype = Object.getPrototypeOf(instance) as object | null;
  return prototype && (declared.get(prototype) ?? prototype);
}

/**
 * Intercepts the first assignment to a field that does not exist yet. Without `useDefineForClassFields`, that is true
 * of every field without an initialiser.
 */
export function installLateFields(instance: object, tracker: StateTracker): void {
  interceptLateProperties(instance, {
    read: (name) => {
      tracker.guard?.field(name)?.read?.();
      tracker.observer?.onRead({ field: name, keys: [] }, "value", undefined);
    },
    add: (name, inherited) => installField(instance, name, inherited, tracker),
  });
}

/** Ends the prototype chain of an instance in a Proxy. Methods are copied in front of it, so calls do not pay for it. */
export function interceptLateProperties(instance: object, properties: LateProperties): void {
  late.set(instance, properties);
  toFastProperties(instance); // Redefining fields put V8 in dictionary mode, which is five times slower.
  const prototype = declaredPrototypeOf(instance);
  if (prototype === null) return;
  const known = prototypes.get(prototype) ?? lateFieldPrototype(prototype);
  prototypes.set(prototype, known);
  declared.set(known, prototype);
  Object.setPrototypeOf(instance, known);
}

function lateFieldPrototype(prototype: object): object {
  const fallback = new Proxy(Object.create(prototype) as object, {
    get(target, name, receiver: object): unknown {
      return typeof name === "string" && !(name in target)
        ? late.get(receiver)?.read(name)
        : Reflect.get(target, name, receiver);
    },
    set(target, name, value, receiver: object): boolean {
      const properties = late.get(receiver);
      if (typeof name !== "string" || isAccessor(target, name) || properties === undefined)
        return Reflect.set(target, name, value, receiver);
      properties.add(name, Reflect.get(target, name));
      return Reflect.set(receiver, name, value);
    },
  });
  const methods = Object.create(fallback) as object;
  for (const inherited of chainOf(prototype).reverse()) {
    Object.defineProperties(methods, Object.getOwnPropertyDescriptors(inherited));
  }
  for (const [name, { value, writable, enumerable = false }] of Object.entries(
    Object.getOwnPropertyDescriptors(methods),
  )) {
    // Printers read the constructor from its descriptor.
    if (writable !== true || name === "constructor") continue;
    // An assignment would hide a plain method behind a property that nothing tracks. V8 inlines the getter.
    const get = (): unknown => value;
    methodGetters.add(get);
    Object.defineProperty(methods, name, {
      enumerable,
      get,
      set(this: object, next: unknown) {
        Reflect.set(fallback, name, next, this);
      },
    });
  }
  return toFastProperties(methods);
}

/** Lists a prototype and its ancestors, excluding `Object.prototype`. */
function chainOf(prototype: object): object[] {
  const chain: object[] = [];
  for (let next: unknown = prototype; next !== null && next !== Object.prototype; next = Object.getPrototypeOf(next)) {
    chain.push(next as object);
  }
  return chain;
}

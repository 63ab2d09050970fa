/**
 * Some of Node's functions read an object's internals or compare prototypes, so they would misread the views of the
 * state, and frozen collections and dates. They receive the copies that this module makes.
 *
 *     @Ask() backUp() { return structuredClone(this.carts); }
 *
 * If `this.carts` is a proxy or a wrapper, Node's function would throw or miss its entries. It gets an ordinary Map
 * instead. A value that holds nothing of the kind is passed as it is.
 */
import { TYPED_ARRAYS } from "../../decorators/constants.ts";
import { inspect, types } from "node:util";
import { isFrozenDate } from "../wire/codec/dates.ts";
import { isFrozenCollection } from "../wire/codec/frozenCollections.ts";
import {
  CHECKED,
  declaredProperty,
  isInstance,
  isMap,
  isSet,
  kindOf,
  isCollection,
  uncheckedEntries,
} from "../wire/codec/plainData.ts";
import { isBound } from "../../decorators/binding.ts";
import { isLattice } from "../../decorators/lattice.ts";
import { rawOf, viewOf } from "./membraneViews.ts";
import type { OverlaidCollection, RawCollection } from "./changes.ts";
import { ENTRIES } from "../../decorators/ambient.ts";

/** An object that the value reaches. */
interface Part {
  /** The entries of a collection, or the names and descriptors of any other object's properties. */
  readonly content: readonly (readonly [unknown, unknown])[];
  readonly holders: object[];
}

/** Returns the value as a plain class would hold it. Only the parts that lead to something altered are copied. */
export function plainView(value: unknown): unknown {
  return copyAltered(value, true);
}

/** Does the same for printing, which neither the observer nor the ownership check counts as a read. */
export function unobservedView(value: unknown): unknown {
  return copyAltered(value, false);
}

const CLASSES = new Map(
  ["Object", "Array", "Map", "Set", "Date", ...TYPED_ARRAYS].map((name) => [
    name,
    (Reflect.get(globalThis, name) as { prototype: object }).prototype,
  ]),
);

/**
 * Implements `structuredClone`. Jest's own returns objects of another realm, which neither the codec nor the state
 * recognises.
 */
export function clone<T>(value: T, options?: Parameters<typeof structuredClone>[1]): T {
  const copy = globalThis.structuredClone(plainView(value), options) as T;
  const parts = new Set<unknown>(copy instanceof Object ? [] : [copy]);
  for (const part of parts) {
    if (typeof part !== "object" || part === null) continue;
    const prototype = CLASSES.get((Object.getPrototypeOf(part) as object).constructor.name);
    if (prototype !== undefined) Object.setPrototypeOf(part, prototype);
    for (const child of clonedChildrenOf(part)) parts.add(child);
  }
  return copy;
}

function clonedChildrenOf(part: object): readonly unknown[] {
  if (isCollection(part)) return [...part.entries()].flat();
  return ArrayBuffer.isView(part) ? [] : Object.values(part);
}

/** Lets `inspect` print what a view stands for, even in code that no loader has bound. */
export function printable<T extends object>(target: T): T {
  function value(this: object): unknown {
    return rawOf(this) === undefined && !(CHECKED in this) ? this : unobservedView(this);
  }
  return Object.defineProperty(target, inspect.custom, { value, configurable: true });
}

/** Works without recursion, because the state may be deep or cyclic. */
function copyAltered(root: unknown, isObserved: boolean): unknown {
  if (!isCopyable(root)) return root;
  const parts = new Map<object, Part>();
  const altered = new Set<object>();
  const pending: (readonly [value: object, holder?: object])[] = [[root]];
  for (const [value, holder] of pending) {
    const raw = rawOf(value) ?? value;
    if (raw !== value || isAltered(raw)) altered.add(raw);
    const known = parts.get(raw);
    const part = known ?? { content: contentOf(raw, isObserved ? value : undefined), holders: [] };
    if (holder !== undefined) part.holders.push(holder);
    if (known !== undefined) continue;
    parts.set(raw, part);
    for (const [key, entry] of part.content) {
      for (const child of isCollection(raw) ? [key, entry] : [(entry as PropertyDescriptor).value])
        if (isCopyable(child)) pending.push([child, raw]);
    }
  }
  for (const raw of altered) for (const holder of parts.get(raw)?.holders ?? []) altered.add(holder);
  const copies = new Map([...altered].map((raw) => [raw, emptyCopy(raw)]));
  const copyOf = (value: unknown): unknown => (isCopyable(value) && copies.get(rawOf(value) ?? value)) || value;
  for (const [raw, copy] of copies) {
    for (const [key, entry] of parts.get(raw)?.content ?? []) {
      const property = entry as PropertyDescriptor;
      if (isMap(copy)) copy.set(copyOf(key), copyOf(entry));
      else if (isSet(copy)) copy.add(copyOf(key));
      else if (!("value" in property)) Object.defineProperty(copy, key as PropertyKey, property);
      else Object.defineProperty(copy, key as PropertyKey, { ...property, value: copyOf(property.value) });
    }
  }
  for (const copy of copies.values()) if (ENTRIES in copy) fillNatively(copy);
  return copyOf(root);
}

function isAltered(raw: object): boolean {
  const hasOtherPrototype = CHECKED in raw || isFrozenCollection(raw) || isFrozenDate(raw);
  return hasOtherPrototype || ENTRIES in raw || viewOf(raw) !== undefined;
}

/** Puts the entries of an instance of a subclass where Node's functions look for them. */
function fillNatively(copy: object): void {
  for (const [key, value] of (Reflect.get(copy, ENTRIES) as RawCollection).entries()) {
    if (types.isMap(copy)) Map.prototype.set.call(copy, key, value);
    else if (types.isSet(copy)) Set.prototype.add.call(copy, key);
  }
}

function isCopyable(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  if (isBound(value) || isLattice(value)) return false;
  const kind = kindOf(value);
  return kind === "other" ? isInstance(value) || isFrozenDate(value) : kind !== "bytes";
}

/** @param observed The object through which the values are read, if that counts as a read: `raw`, or its view. */
function contentOf(raw: object, observed: object | undefined): Part["content"] {
  const source = observed ?? raw;
  if (isCollection(raw)) {
    const view = viewOf(raw) as OverlaidCollection | undefined;
    if (source === raw && view !== undefined) return view.currentEntries();
    return [...(observed === undefined ? uncheckedEntries(raw) : (source as typeof raw).entries())];
  }
  Reflect.ownKeys(source); // a view reports this as a read of the order
  return Reflect.ownKeys(raw).flatMap((name) => {
    const property = declaredProperty(raw, name) ?? {};
    if (isStack(raw, name)) return [[name, { value: (raw as Error).stack, writable: true, configurable: true }]];
    const isRead = observed !== undefined && "value" in property;
    return [[name, isRead ? { ...property, value: Reflect.get(source, name) as unknown } : property]];
  });
}

/** Newer engines keep the stack behind an accessor that works only on the error itself. */
export function isStack(raw: object, name: string | symbol): boolean {
  return name === "stack" && Error.isError(raw);
}

function emptyCopy(raw: object): object {
  if (isMap(raw)) return new Map();
  if (isSet(raw)) return new Set();
  if (isFrozenDate(raw)) return new Date(raw.getTime());
  return Object.setPrototypeOf(emptyBuiltIn(raw), Object.getPrototypeOf(raw) as object | null) as object;
}

/** Creates an object with the internal slots of the built-in class that `raw` extends. */
function emptyBuiltIn(raw: object): object {
  if (raw instanceof Map) return new Map();
  if (raw instanceof Set) return new Set();
  if (Array.isArray(raw)) return [];
  return Error.isError(raw) ? new Error() : {};
}

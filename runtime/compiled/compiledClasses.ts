/** Records which classes the compiler has instrumented, and decides whether an instance may run without views. */
import { isProxy } from "node:util/types";
import { ownProperty } from "../../decorators/constants.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { isBound } from "../../decorators/binding.ts";
import { walkReferences } from "../state/walkReferences.ts";
import { isDate } from "../wire/codec/dates.ts";

/** For each handler that only sends the rest of its payload on, the properties that it reads. */
export type PayloadReads = { readonly [handler: string]: readonly string[] };

const components = new WeakMap<object, PayloadReads>();
const helpers = new WeakSet<object>();
const CONTAINERS: ReadonlySet<unknown> = new Set(
  [Array, Map, Set, Uint8Array, Buffer].map(({ prototype }) => prototype as object),
);
/** The classes whose members compiled code runs, and their prototypes, each with the code that it had when it was declared. */
const watched = new Set<WeakRef<object>>();
const declared = new WeakMap<object, readonly unknown[]>();

/** Declares that all code that the instances of a role or a component can run logs its own writes. */
export function markComponent(target: RoleClass, reads: PayloadReads): void {
  components.set(target, reads);
}

/** Declares the same for a class whose instances are state. */
export function markHelper({ prototype }: RoleClass): void {
  helpers.add(prototype as object);
}

/** Remembers the compiled members of a class. Any module could replace one with code that does not log its writes. */
export function watchClass(target: RoleClass): void {
  for (const owner of [target, target.prototype as object]) {
    declared.set(owner, codeOf(owner));
    watched.add(new WeakRef(owner));
  }
}

function codeOf(owner: object): readonly unknown[] {
  const parts = Reflect.ownKeys(owner).flatMap((name): unknown[] => Object.values(ownProperty(owner, name) ?? {}));
  return [Object.getPrototypeOf(owner), ...parts.filter((part) => typeof part === "function")];
}

function areClassesIntact(): boolean {
  for (const reference of watched) {
    const owner = reference.deref();
    if (owner === undefined) watched.delete(reference);
    else {
      const [before = [], now] = [declared.get(owner), codeOf(owner)];
      if (now.length !== before.length || now.some((part, index) => part !== before[index])) return false;
    }
  }
  return true;
}

/** Tests for an object whose content is its properties, and whose code is compiled. */
export function isRecord(value: object): boolean {
  const prototype = Object.getPrototypeOf(value) as object | null;
  return prototype === Object.prototype || prototype === null || helpers.has(prototype) || value instanceof Error;
}

/** Returns undefined for a class that was not compiled. A subclass does not inherit the result. */
export function compiledReadsOf(target: object): PayloadReads | undefined {
  return components.get(target);
}

/**
 * Tests whether a new instance holds only data and instances of compiled classes, and whether those still have
 * their own code. The compiler sees neither the constructor's arguments nor the modules that import the protocol.
 *
 * @param values The values of the instance's own properties.
 * @param restorable The classes that recovery may instantiate.
 */
export function holdsOnlyCompiled(values: Iterable<unknown>, restorable: readonly { prototype: unknown }[]): boolean {
  let isCompiled = restorable.every(({ prototype }) => helpers.has(prototype as object)) && areClassesIntact();
  for (const root of values) walkReferences(root, (value) => void (isCompiled &&= isKnown(value)));
  return isCompiled;
}

function isKnown(value: object): boolean {
  if (typeof value === "function") return false;
  if (isBound(value) || isDate(value)) return true;
  if (value instanceof Error || isProxy(value)) return false;
  if (!isRecord(value) && !CONTAINERS.has(Object.getPrototypeOf(value))) return false;
  if (ArrayBuffer.isView(value)) return true;
  // A method can fail halfway through a sealed array, or at a single fixed property.
  const isFrozen = Object.isFrozen(value);
  if (!Object.isExtensible(value) && !isFrozen) return false;
  if (Object.getOwnPropertySymbols(value).length > 0) return false; // A compiled spread copies only names.
  return Object.entries(Object.getOwnPropertyDescriptors(value)).every(([name, property]) => {
    const isFree = property.writable === true && (property.configurable === true || name === "length");
    return "value" in property && (isFrozen || isFree);
  });
}

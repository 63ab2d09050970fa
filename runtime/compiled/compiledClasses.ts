/** Records which classes the compiler has instrumented, and decides whether an instance may run without views. */
import type { RoleClass } from "../../decorators/binding.ts";
import { isBound } from "../../decorators/binding.ts";
import { walkReferences } from "../state/walkReferences.ts";
import { isDate } from "../wire/codec/dates.ts";

/** For each handler that only sends the rest of its payload on, the properties that it reads. */
export type PayloadReads = { readonly [handler: string]: readonly string[] };

const components = new WeakMap<object, PayloadReads>();
/** The prototypes of the objects that compiled state may hold. */
const prototypes = new WeakSet<object>(
  [Object, Array, Map, Set, Uint8Array, Buffer].map(({ prototype }) => prototype as object),
);

/** Declares that all code that the instances of a role or a component can run logs its own writes. */
export function markComponent(target: RoleClass, reads: PayloadReads): void {
  components.set(target, reads);
}

/** Declares the same for a class whose instances are state. */
export function markHelper({ prototype }: RoleClass): void {
  prototypes.add(prototype as object);
}

/** Returns undefined for a class that was not compiled. A subclass does not inherit the result. */
export function compiledReadsOf(target: object): PayloadReads | undefined {
  return components.get(target);
}

/**
 * Tests whether a new instance holds only data and instances of compiled classes. The compiler does not see the
 * constructor's arguments, whose code could write without logging.
 *
 * @param values The values of the instance's own properties.
 * @param restorable The classes that recovery may instantiate.
 */
export function holdsOnlyCompiled(values: Iterable<unknown>, restorable: readonly { prototype: unknown }[]): boolean {
  let isCompiled = restorable.every(({ prototype }) => prototypes.has(prototype as object));
  for (const root of values) walkReferences(root, (value) => void (isCompiled &&= isKnown(value)));
  return isCompiled;
}

function isKnown(value: object): boolean {
  if (typeof value === "function") return false;
  if (isBound(value) || isDate(value)) return true;
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype !== null && !prototypes.has(prototype)) return false;
  if (ArrayBuffer.isView(value)) return true;
  // A method can fail halfway through a sealed array.
  if (!Object.isExtensible(value) && !Object.isFrozen(value)) return false;
  return Object.values(Object.getOwnPropertyDescriptors(value)).every((property) => "value" in property);
}

/**
 * Walks the objects that a value reaches, without running a getter, and decides whether two fields share a mutable one.
 * A write through one of them would then change the other too.
 *
 *     constructor() { this.all = new Map(); this.cache = { entries: this.all }; } // shared
 *     constructor() { this.a = { limits: FROZEN }; this.b = { limits: FROZEN }; } // not, if `FROZEN` is deeply frozen
 */
import { isBound } from "../../decorators/binding.ts";
import { contentOf, isLattice } from "../../decorators/lattice.ts";
import { isConstant } from "./fixedObjects.ts";
import { isDate } from "../wire/codec/dates.ts";
import { isMap, isSet, kindOf, uncheckedEntries } from "../wire/codec/plainData.ts";
import { rawOf } from "./membraneViews.ts";
import { stateKeys } from "./hiddenProperties.ts";

/**
 * Calls `visit` for every reference to an object or a function, and descends into each object once.
 *
 * @param closed The objects into which the walk does not descend.
 */
export function walkReferences(
  root: unknown,
  visit: (value: object) => void,
  closed?: Pick<ReadonlySet<object>, "has">,
): void {
  const seen = new Set<object>();
  const pending = [root];
  while (pending.length > 0) {
    const value = pending.pop();
    if (typeof value === "function") visit(value);
    if (typeof value !== "object" || value === null || isBound(value)) continue;
    visit(value);
    if (seen.has(value) || closed?.has(value) === true) continue;
    seen.add(value);
    for (const child of childrenOf(value)) pending.push(child);
  }
}

/** Tests whether a mutable container is reachable from two roots, as when one helper object refers to another. */
export function shareContainers(roots: Iterable<unknown>): boolean {
  const owners = new Map<object, number>();
  /** The frozen objects that several roots hold, and that hold nothing mutable. No further root searches them. */
  const constants = new Set<object>();
  let isShared = false;
  for (const [owner, root] of [...roots].entries()) {
    const visit = (value: object): void => {
      if (isShared || constants.has(value)) return;
      if ((owners.get(value) ?? owner) === owner) owners.set(value, owner);
      else if (reachesMutable(value)) isShared = true;
      else constants.add(value);
    };
    walkReferences(root, visit, { has: (value) => isShared || constants.has(value) });
  }
  return isShared;
}

export function reachesMutable(root: object): boolean {
  let isFound = false;
  walkReferences(root, (value) => (isFound ||= isMutable(value)), { has: () => isFound });
  return isFound;
}

export function isMutable(value: object): boolean {
  if (typeof value === "function" || isConstant(value)) return false;
  const isCollection = isMap(value) || isSet(value);
  const changesEvenIfFrozen = isCollection || ArrayBuffer.isView(value) || isDate(value);
  return changesEvenIfFrozen || !Object.isFrozen(value);
}

export function childrenOf(value: object): Iterable<unknown> {
  if (ArrayBuffer.isView(value)) return [];
  if (isLattice(value)) return [contentOf(value)];
  if (isMap(value)) return [...value.keys(), ...value.values()];
  if (isSet(value)) return value;
  if (Array.isArray(value)) return Object.values<unknown>(value);
  return Object.getOwnPropertyNames(value).map((name): unknown => Object.getOwnPropertyDescriptor(value, name)?.value);
}

/**
 * Lists the enumerable and hidden properties of an object without running a getter of the author's. A view reads its
 * own accessors.
 */
export function dataEntries(value: object): readonly (readonly [string, unknown])[] {
  return [...iterateDataEntries(value)];
}

/** Iterates {@link dataEntries}, whose list would need more memory than a large record itself. */
export function* iterateDataEntries(value: object): Iterable<readonly [string, unknown]> {
  if (rawOf(value) !== undefined) return yield* Object.entries(value);
  for (const name of stateKeys(value)) {
    const property = Object.getOwnPropertyDescriptor(value, name);
    if (property !== undefined && "value" in property) yield [name, property.value];
  }
}

/** Tests for a function, or a record with accessors. Either may have captured an object. */
export function mayCapture(value: object): boolean {
  if (typeof value === "function") return true;
  const isRecord = kindOf(value) === "record";
  return isRecord && Object.getOwnPropertyNames(value).some((name) => isOwnAccessor(value, name));
}

export function isOwnAccessor(object: object, name: string): boolean {
  const property = Object.getOwnPropertyDescriptor(object, name);
  return property !== undefined && !("value" in property);
}

export function isContainer(value: unknown): value is object {
  if (typeof value !== "object" || value === null) return false;
  return kindOf(value) !== "bytes" && !isDate(value);
}

/** Lists keys with their values. A member of a set is its own key; the indexes of an array are property names. */
export function entriesOf(container: object): Iterable<readonly [key: unknown, value: unknown]> {
  return container instanceof Map || container instanceof Set ? uncheckedEntries(container) : dataEntries(container);
}

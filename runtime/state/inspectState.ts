/**
 * Builds the read-only view of a node that invariants receive between activations. It bypasses the membrane, so reads
 * are not observed.
 *
 * Each field is copied into frozen containers on its first read, so an invariant pays only for the fields that it uses.
 * Bytes cannot be frozen and are only copied. Memberships and references are shared with the node, because they cannot
 * send outside a handler.
 */
import { contentOf, isLattice, latticeOver, type LatticeContent } from "../../decorators/lattice.ts";
import { frozenMap, frozenSet } from "../wire/codec/frozenCollections.ts";
import { kindOf } from "../wire/codec/plainData.ts";
import type { FieldSlot } from "./membraneFields.ts";

/** @param slots The instance's state fields. */
export function inspectState(instance: object, slots: ReadonlyMap<string, FieldSlot>, id: string): object {
  const { constructor } = instance;
  const className = constructor.name;
  const view = Object.create(constructor.prototype as object) as object; // bypasses the late-field prototype
  for (const [name, property] of Object.entries(Object.getOwnPropertyDescriptors(instance))) {
    const slot = slots.get(name);
    const held: unknown = property.value;
    const set = (): never => refuse(`${className}.${name} was assigned by an invariant, but invariants are read-only.`);
    if (slot !== undefined) {
      Object.defineProperty(view, name, { enumerable: true, get: onFirstUse(() => copy(slot.value)), set });
    } else if (typeof held === "function") {
      // The closure has captured the real, mutable node.
      const get = (): never =>
        refuse(`${className}.${name} is a function in a field. Invariants can call only methods.`);
      Object.defineProperty(view, name, { get, set });
    } else {
      Object.defineProperty(view, name, { enumerable: true, get: () => held, set });
    }
  }
  if (!("id" in view)) {
    const set = (): never => refuse("The id of a node was assigned by an invariant, but invariants are read-only.");
    Object.defineProperty(view, "id", { get: () => id, set });
  }
  return Object.freeze(view);
}

function refuse(message: string): never {
  throw new TypeError(message);
}

function onFirstUse<T>(make: () => T): () => T {
  let made: { readonly value: T } | undefined;
  return () => (made ??= { value: make() }).value;
}

function copy(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (isLattice(value)) return Object.freeze(latticeOver(value, copy(contentOf(value)) as LatticeContent));
  switch (kindOf(value)) {
    case "map":
      return frozenMap([...(value as ReadonlyMap<unknown, unknown>)].map(([key, entry]) => [key, copy(entry)]));
    case "set":
      return frozenSet([...(value as ReadonlySet<unknown>)].map(copy));
    case "array":
      return Object.freeze((value as readonly unknown[]).map(copy));
    case "record":
      return Object.freeze(Object.fromEntries(Object.entries(value).map(([name, entry]) => [name, copy(entry)])));
    case "bytes":
      return (value as Uint8Array).slice();
    case "other":
      return value; // handlers can read it only if it is immutable
  }
}

/**
 * Some of Node's functions read an object's internals or compare prototypes, so they would misread the views of the state, and
 * frozen collections and dates. Bound modules pass the arguments of those functions through {@link plainView}.
 */
import { isLattice } from "../../decorators/lattice.ts";
import { isView } from "../state/membraneViews.ts";
import { walkReferences } from "../state/walkReferences.ts";
import { isDate } from "../wire/codec/dates.ts";
import { isFrozenCollection } from "../wire/codec/frozenCollections.ts";
import { isInstance, kindOf } from "../wire/codec/plainData.ts";

/** Returns the value as a plain class would hold it. That is the value itself, unless the runtime has altered a part of it. */
export function plainView(value: unknown): unknown {
  const altered: object[] = [];
  walkReferences(value, (part) => {
    if (isView(part) || isFrozenCollection(part) || isDate(part)) altered.push(part);
  });
  return altered.length === 0 ? value : copy(value, new Map());
}

function copy(value: unknown, copies: Map<object, object>): unknown {
  if (typeof value !== "object" || value === null || isLattice(value) || value instanceof Error) return value;
  const known = copies.get(value);
  if (known !== undefined) return known;
  const inner = (part: unknown): unknown => copy(part, copies);
  const remember = <T extends object>(created: T): T => (copies.set(value, created), created);
  if (isDate(value)) return remember(new Date(value.getTime()));
  const kind = isInstance(value) ? "record" : kindOf(value);
  switch (kind) {
    case "map": {
      const map = remember(new Map());
      for (const [key, entry] of value as ReadonlyMap<unknown, unknown>) map.set(inner(key), inner(entry));
      return map;
    }
    case "set": {
      const set = remember(new Set());
      for (const member of value as ReadonlySet<unknown>) set.add(inner(member));
      return set;
    }
    case "array":
    case "record": {
      const prototype = Object.getPrototypeOf(value) as object | null;
      const object = remember<object>(
        kind === "array" ? new Array((value as unknown[]).length) : (Object.create(prototype) as object),
      );
      for (const [name, part] of Object.entries(value))
        Object.defineProperty(object, name, {
          value: inner(part),
          writable: true,
          enumerable: true,
          configurable: true,
        });
      return object;
    }
    case "bytes":
    case "other":
      return value;
  }
}

/**
 * Read-only collections for received payloads and for the nodes that invariants inspect. `Object.freeze` alone does not
 * stop `Map.prototype.set`.
 *
 *     @On() merge(m: { seen: Set<string> }) { this.seen = m.seen; }
 *
 * If the compiler has found that no code changes this payload, it is decoded frozen. A later `this.seen.add(id)` that
 * the analysis has missed then throws, instead of silently changing the message.
 */
import { mutatorsOf } from "../../../decorators/collections.ts";

function refuse(): never {
  throw new TypeError(
    "A received message, or a node inspected by an invariant, must not be changed. Copy the collection first: new Map(m.entries).",
  );
}

class FrozenMap extends Map<unknown, unknown> {}
class FrozenSet extends Set<unknown> {}

const REFUSAL: PropertyDescriptor = { value: refuse, writable: true, configurable: true };
for (const name of mutatorsOf("Map")) Object.defineProperty(FrozenMap.prototype, name, REFUSAL);
for (const name of mutatorsOf("Set")) Object.defineProperty(FrozenSet.prototype, name, REFUSAL);

// Printers and libraries for deep equality or cloning identify a collection by its constructor.
Object.defineProperty(FrozenMap.prototype, "constructor", { value: Map });
Object.defineProperty(FrozenSet.prototype, "constructor", { value: Set });

export function frozenMap(entries: Iterable<readonly [unknown, unknown]>): ReadonlyMap<unknown, unknown> {
  const map = new FrozenMap();
  for (const [key, value] of entries) Map.prototype.set.call(map, key, value);
  return Object.freeze(map);
}

export function frozenSet(members: Iterable<unknown>): ReadonlySet<unknown> {
  const set = new FrozenSet();
  for (const member of members) Set.prototype.add.call(set, member);
  return Object.freeze(set);
}

/** Tests for a frozen collection, which counts as plain data although it is a subclass of Map or Set. */
export function isFrozenCollection(value: object): boolean {
  return value instanceof FrozenMap || value instanceof FrozenSet;
}

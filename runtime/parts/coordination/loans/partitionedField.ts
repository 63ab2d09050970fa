/** Unites the partitions' parts of a field, and divides the result among them again. */
import { partitionOf } from "../../../wire/routing/partitionOf.ts";
import { rawOf } from "../../../state/membraneViews.ts";
import { type Owner, removeEntry } from "../../../system/ownership.ts";
import { classOf, isCollection, isObject } from "../../../wire/codec/plainData.ts";
import { emptyLike, hasKey, keysOf, pairsOf, put, valueAt } from "./containers.ts";

export function requireDivisible(field: string, value: unknown): object {
  if (isCollection(value) || (isObject(value) && classOf(value) === undefined)) return value;
  throw new TypeError(`${field} is partitioned, but is no Map, Set or record`);
}

/**
 * Orders the entries by partition, and then by insertion.
 *
 * @param depth The number of keys that lead to an entry. Several partitions may have a container above those.
 */
export function unite(field: string, parts: readonly unknown[], depth: number): object {
  const containers = parts.map((part) => requireDivisible(field, part));
  const united = emptyLike(containers[0] ?? {});
  for (const [key, value] of containers.flatMap(pairsOf)) {
    if (depth === 1) put(united, key, value);
    else if (!hasKey(united, key)) {
      const inner = containers.filter((part) => hasKey(part, key)).map((part) => valueAt(part, key));
      put(united, key, unite(field, inner, depth - 1));
    }
  }
  return united;
}

export interface FieldPartitioning {
  readonly field: string;
  readonly depth: number;
  readonly owner: Owner;
  /** Receives each container above the entries, which no partition stores as it is. */
  readonly onDivided: (container: object) => void;
}

/** A key on the path to an entry. The name "1" in a record may have been a number, which has another hash. */
interface Step {
  readonly key: unknown;
  readonly orNumber: unknown;
}

/** Changes the parts in place, so that their union is `value`. */
export function divide(
  division: FieldPartitioning,
  value: unknown,
  parts: readonly object[],
  path: readonly Step[] = [],
): void {
  const united = requireDivisible(division.field, value);
  division.onDivided(rawOf(united) ?? united);
  for (const part of parts) for (const key of keysOf(part)) if (!hasKey(united, key)) removeEntry(part, key);
  for (const [key, entry] of pairsOf(united)) {
    const isNumeral = !isCollection(united) && String(Number(key)) === key;
    const steps = [...path, { key, orNumber: isNumeral ? Number(key) : key }];
    const holder = parts.find((part) => hasKey(part, key));
    if (steps.length === division.depth) {
      put(holder ?? ownerAmong(parts, division, steps), key, entry);
      continue;
    }
    const container = requireDivisible(division.field, entry);
    const inner = parts.map((part) => (hasKey(part, key) ? (valueAt(part, key) as object) : emptyLike(container)));
    divide(division, container, inner, steps);
    parts.forEach((part, i) => {
      // The first partition keeps a new container even if it is empty, so that the next loan finds it.
      if (keysOf(inner[i] ?? {}).length > 0 || (holder === undefined && i === 0)) put(part, key, inner[i]);
    });
  }
}

function ownerAmong(parts: readonly object[], { field, owner }: FieldPartitioning, steps: readonly Step[]): object {
  const readings = [steps.map(({ key }) => key), steps.map(({ orNumber }) => orNumber)];
  const [first = 0, second = first] = readings.flatMap((keys) => {
    try {
      return [partitionOf(owner(keys as never), parts.length)];
    } catch {
      return []; // A message whose key throws goes to the first partition too.
    }
  });
  const part = first === second ? parts[first] : undefined;
  if (part === undefined) throw new TypeError(`a new key of the record ${field} may be a number or a string`);
  return part;
}

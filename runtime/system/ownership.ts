/**
 * Finds the partition that owns each entry of a partitioned durable field, by the routing table's `owners`.
 *
 *     @Durable() private readonly balances = new Map([["ada", 10], ["bob", 20]]); // partitioned by its keys
 *
 * Every partition runs this initialiser, and then drops the entries that others own. An entry of another partition in a
 * log is therefore *misplaced*: it shows that a key function has changed since the log was written.
 */
import { uncheckedEntries } from "../wire/codec/plainData.ts";
import type { InstanceAddress } from "../wire/address.ts";
import { partitionOf } from "../wire/routing/partitionOf.ts";
import type { ComponentRoute, KeyValue, RoutingTable } from "../wire/routing/routingTable.ts";
import { memberOf, partOf } from "../wire/routing/fieldPaths.ts";
import { iterateDataEntries, isContainer } from "../state/walkReferences.ts";

export type Owner = NonNullable<ComponentRoute["owners"]>[string];

/** A value inside a field that belongs to one partition as a whole. */
export interface OwnedEntry {
  readonly container: object;
  /** The keys that lead to the entry, outermost first. The last one is its key in `container`. */
  readonly keys: readonly unknown[];
  /**
   * Usually one partition. Two when the entry is under a property name such as "1", which may have been a string or a
   * number, and the difference matters. None when the owner function throws.
   */
  readonly partitions: readonly number[];
}

/** Thrown when the owner function reads a key beyond the current depth, which shows that the entries are deeper. */
class DeeperKeyNeeded extends Error {}

/**
 * Lists the entries of a field's stored value, with their owners among `partitions`.
 *
 * @param isWanted Selects entries by their owners. A list of all needs more memory than most states.
 */
export function listEntries(
  owner: Owner,
  held: unknown,
  partitions: number,
  isWanted = (_owners: readonly number[]): boolean => true,
): readonly OwnedEntry[] {
  const ownerOf = owner as (keys: readonly unknown[]) => KeyValue;
  const entries: OwnedEntry[] = [];
  /** The number of keys that lead to an entry; undefined until the first entry is found. */
  let depth: number | undefined;

  /** Returns undefined when more keys are needed. */
  const find = (keys: readonly unknown[]): readonly number[] | undefined => {
    if (depth !== undefined && keys.length < depth) return undefined;
    try {
      const partition = partitionOf(ownerOf(depth === undefined ? watched(keys) : keys), partitions);
      depth = keys.length;
      return [partition];
    } catch (error) {
      return error instanceof DeeperKeyNeeded ? undefined : [];
    }
  };
  const visit = (container: unknown, outer: readonly unknown[], outerAsNumbers: readonly unknown[]): void => {
    if (!isContainer(container)) return;
    const keepsKeys = container instanceof Map || container instanceof Set;
    for (const [key, inner] of keepsKeys ? uncheckedEntries(container) : iterateDataEntries(container)) {
      const keys = [...outer, key];
      const asNumbers = [...outerAsNumbers, !keepsKeys && String(Number(key)) === key ? Number(key) : key];
      const found = find(keys);
      if (found === undefined) {
        visit(inner, keys, asNumbers);
        continue;
      }
      const isUnambiguous = keys.every((step, index) => Object.is(step, asNumbers[index]));
      const owners = isUnambiguous ? found : [...new Set([...found, ...(find(asNumbers) ?? [])])];
      if (isWanted(owners)) entries.push({ container, keys, partitions: owners });
    }
  };
  visit(held, [], []);
  return entries;
}

/** Lists the entries that an instance holds in a field although another partition owns them. */
export function listMisplacedEntries(
  table: RoutingTable,
  { role, component, partition }: InstanceAddress,
  field: string,
  held: unknown,
): readonly OwnedEntry[] {
  const route = table.roles[role]?.components[component];
  if (route === undefined || route.partitions === 1) return [];
  const areOthers = (owners: readonly number[]): boolean => owners.length > 0 && !owners.includes(partition);
  return ownersWithin(route, field).flatMap(([path, owner]) =>
    listEntries(owner, partOf(held, path), route.partitions, areOthers),
  );
}

/** Lists the partitioned fields that a durable member is or contains, with their owners. */
export function ownersWithin({ owners = {} }: ComponentRoute, member: string): readonly (readonly [string, Owner])[] {
  return Object.entries(owners).filter(([field]) => memberOf(field) === member);
}

/**
 * Returns a function that removes the entries of other partitions from a field's initial value, and reports whether
 * there were any. Every partition runs the same initialiser, so without trimming a misplaced entry would not prove that a
 * key function has changed.
 */
export function initialTrimmer(
  table: RoutingTable,
  instance: InstanceAddress,
): ((field: string, initial: unknown) => boolean) | undefined {
  if (table.roles[instance.role]?.components[instance.component]?.owners === undefined) return undefined;
  return (field, initial) => {
    const misplaced = listMisplacedEntries(table, instance, field, initial);
    for (const { container, keys } of misplaced) removeEntry(container, keys.at(-1));
    return misplaced.length > 0;
  };
}

export function removeEntry(container: object, key: unknown): void {
  if (container instanceof Map || container instanceof Set) container.delete(key);
  else Reflect.deleteProperty(container, String(key));
}

/** Wraps the keys in an unbounded list that throws {@link DeeperKeyNeeded} when an unknown key is read. */
function watched(keys: readonly unknown[]): readonly unknown[] {
  return new Proxy(keys, {
    get: (target, name, receiver): unknown => {
      if (name === "length") return Number.MAX_SAFE_INTEGER;
      if (typeof name === "string" && /^\d+$/.test(name) && Number(name) >= target.length) throw new DeeperKeyNeeded();
      return Reflect.get(target, name, receiver);
    },
  });
}

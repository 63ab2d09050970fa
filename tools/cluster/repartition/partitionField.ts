/** Splits one partitioned field among partitions, and merges it again. */
import {
  classOf,
  entriesOf,
  isContainer,
  isDate,
  kindOf,
  listEntries,
  type OwnedEntry,
  type Owner,
} from "../../../runtime/index.ts";
import { MaintenanceRefusal } from "./refusal.ts";

/**
 * Splits a field among partitions. Each gets its own entries and every enclosing container, because handlers may rely
 * on an outer container being present.
 *
 * @throws MaintenanceRefusal when the owner of an entry cannot be determined.
 */
export function splitField(
  name: string,
  owner: Owner,
  whole: unknown,
  partitions: number,
): { readonly shares: readonly unknown[]; readonly owners: readonly number[] } {
  const entries = listEntries(owner, whole, partitions);
  const owners = entries.map((entry) => onlyOwner(name, entry));
  const ownersByKey = new Map<object, Map<unknown, number | undefined>>();
  for (const [index, { container, keys }] of entries.entries())
    ownersByKey.getOrInsertComputed(container, () => new Map()).set(keys.at(-1), owners[index]);
  const shareOf = (value: unknown, partition: number): unknown => {
    if (!isContainer(value)) return value;
    const share = emptyLike(value);
    const owned = ownersByKey.get(value);
    for (const [key, inner] of entriesOf(value)) {
      if (owned === undefined) put(share, key, shareOf(inner, partition));
      else if (owned.get(key) === partition) put(share, key, inner);
    }
    return share;
  };
  return { shares: Array.from({ length: partitions }, (_, partition) => shareOf(whole, partition)), owners };
}

/** Copies a helper object with another value at a path of property names. A missing helper stays as it is. */
export function withPart(object: unknown, [name, ...rest]: readonly string[], part: unknown): unknown {
  if (name === undefined) return part;
  if (!isContainer(object)) return object;
  const copy = emptyLike(object);
  for (const [key, inner] of entriesOf(object)) put(copy, key, key === name ? withPart(inner, rest, part) : inner);
  return copy;
}

/**
 * Copies a helper object with the property that `source` has at a path, or without the property if `source` lacks it.
 */
export function withPartOf(object: unknown, path: readonly string[], source: unknown): unknown {
  const [name, ...rest] = path;
  if (name === undefined) return source;
  if (!isContainer(object) || !isContainer(source)) return object;
  const [own, theirs] = [new Map(entriesOf(object)), new Map(entriesOf(source))];
  if (theirs.has(name)) own.set(name, withPartOf(own.get(name), rest, theirs.get(name)));
  else if (rest.length === 0) own.delete(name);
  const copy = emptyLike(object);
  for (const [key, inner] of own) put(copy, key, inner);
  return copy;
}

function onlyOwner(name: string, { keys, partitions: [first, second] }: OwnedEntry): number {
  if (first !== undefined && second === undefined) return first;
  const entry = keys.map(String).join(", ");
  throw new MaintenanceRefusal(
    first === undefined
      ? `The key function of ${name} throws for the stored entry ${entry}.`
      : `${name} is a record or an array, which does not say whether the key ${entry} is a string or a number. ` +
          "Store it in a Map, and convert the stored state with riven migrate.",
  );
}

/**
 * Merges the values of a field on all partitions. It uses no key function, because the one that placed the entries may
 * no longer exist.
 *
 * @throws MaintenanceRefusal when two partitions hold different values under one key.
 */
export function mergeField(name: string, values: readonly unknown[], keys: readonly unknown[] = []): unknown {
  const [first] = values;
  if (values.every((value, index) => index === 0 || isSameValue(first, value))) return first;
  const containers = values.filter(isContainer);
  if (!isContainer(first) || containers.filter((one) => kindOf(one) === kindOf(first)).length < values.length) {
    const place = keys.length === 0 ? "" : ` for the entry ${keys.map(String).join(", ")}`;
    throw new MaintenanceRefusal(`${name} has different values${place} on two partitions.`);
  }
  const byKey = new Map<unknown, unknown[]>();
  for (const container of containers)
    for (const [key, inner] of entriesOf(container)) byKey.getOrInsert(key, []).push(inner);
  const whole = emptyLike(first);
  if (Array.isArray(whole)) whole.length = Math.max(...containers.map((array) => (array as unknown[]).length));
  for (const [key, inner] of byKey) put(whole, key, mergeField(name, inner, [...keys, key]));
  return whole;
}

/** Compares stored values, ignoring the order of entries. Unlike `isDeepStrictEqual`, it handles any depth. */
export function isSameValue(left: unknown, right: unknown): boolean {
  const compared = new Map<object, Set<object>>();
  const pending = [[left, right]];
  for (let pair = pending.pop(); pair !== undefined; pair = pending.pop()) {
    const [a, b] = pair;
    if (Object.is(a, b) || (a instanceof Uint8Array && b instanceof Uint8Array && Buffer.compare(a, b) === 0)) continue;
    if (isDate(a) && isDate(b) && Object.is(a.getTime(), b.getTime())) continue;
    if (
      !isContainer(a) ||
      !isContainer(b) ||
      kindOf(a) !== kindOf(b) ||
      classOf(a)?.constructor.name !== classOf(b)?.constructor.name
    )
      return false;
    const partners = compared.get(a) ?? new Set<object>();
    if (partners.has(b)) continue;
    compared.set(a, partners.add(b));
    const others = new Map(entriesOf(b));
    for (const [key, inner] of entriesOf(a)) {
      pending.push([inner, others.get(key)]);
      if (!others.delete(key)) return false;
    }
    if (others.size > 0 || (Array.isArray(a) && a.length !== (b as unknown[]).length)) return false;
  }
  return true;
}

function emptyLike(container: object): object {
  if (container instanceof Map) return new Map();
  if (container instanceof Set) return new Set();
  if (Array.isArray(container)) return new Array<unknown>(container.length);
  return Object.create(Object.getPrototypeOf(container) as object | null) as object;
}

function put(container: object, key: unknown, value: unknown): void {
  if (container instanceof Map) container.set(key, value);
  else if (container instanceof Set) container.add(key);
  else Object.defineProperty(container, String(key), { value, enumerable: true, configurable: true, writable: true });
}

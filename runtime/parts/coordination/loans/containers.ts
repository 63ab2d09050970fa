/** Reads, compares and edits Maps, Sets, arrays and records in one way. All of it works on their views too. */
import { isView } from "../../../state/membraneViews.ts";
import { isMap, isSet, isCollection } from "../../../wire/codec/plainData.ts";
import { removeEntry } from "../../../system/ownership.ts";
import { indexOf } from "../../../state/properties.ts";

type Pair = readonly [key: unknown, value: unknown];
/** Sets an entry or, without a value, deletes it. */
export type EntryEdit = Pair | readonly [key: unknown];

export function keysOf(container: object): readonly unknown[] {
  if (isCollection(container)) return [...container.keys()];
  return Array.isArray(container) ? [...Object.keys(container), "length"] : Object.keys(container);
}

export function pairsOf(container: object): readonly Pair[] {
  return keysOf(container).map((key) => [key, valueAt(container, key)]);
}

/** Lists the keys and the values in turn. A large loan has millions, so this allocates no pairs. */
export function itemsOf(container: object): unknown[] {
  const items: unknown[] = [];
  if (isMap(container) && !isView(container)) container.forEach((value, key) => items.push(key, value));
  else for (const key of keysOf(container)) items.push(key, valueAt(container, key));
  return items;
}

export function hasKey(container: object, key: unknown): boolean {
  return isCollection(container) ? container.has(key) : Object.hasOwn(container, String(key));
}

/** The key must be present. Every member of a Set has the value `true`. */
export function valueAt(container: object, key: unknown): unknown {
  if (isMap(container)) return container.get(key);
  return isSet(container) || Reflect.get(container, String(key));
}

export function put(container: object, key: unknown, value: unknown): void {
  if (isMap(container)) container.set(key, value);
  else if (isSet(container)) container.add(key);
  else if (key !== "__proto__" || isView(container)) (container as Record<string, unknown>)[String(key)] = value;
  else Object.defineProperty(container, key, { value, writable: true, enumerable: true, configurable: true });
}

export function applyEdit(container: object, edit: EntryEdit): void {
  if (edit.length === 1) removeEntry(container, edit[0]);
  else put(container, ...edit);
}

export function emptyLike(container: object): object {
  if (isCollection(container)) return isMap(container) ? new Map() : new Set();
  return Object.getPrototypeOf(container) === null ? (Object.create(null) as object) : {};
}

/** Lists the edits that turn the earlier {@link itemsOf} a container into its content, including its order. */
export function editsSince(earlier: readonly unknown[], container: object): readonly EntryEdit[] {
  const items = itemsOf(container);
  if (items.length === earlier.length && items.every((item, i) => Object.is(item, earlier[i]))) return [];
  const before = inPairs(earlier);
  const after = inPairs(items);
  const isCutOff = (key: unknown): boolean => Array.isArray(container) && Number(key) >= container.length;
  const edits = before.flatMap(([key]): EntryEdit[] => (hasKey(container, key) || isCutOff(key) ? [] : [[key]]));
  const positions = new Map(before.map(([key], position) => [key, position]));
  // An insertion goes to the end, so every entry after the first new or displaced one is inserted again.
  let last = -1;
  for (const [key, value] of after) {
    const position = positions.get(key) ?? -1;
    const isFixed = hasFixedPosition(container, key);
    const stays = position > (isFixed ? -1 : last);
    if (!isFixed) last = stays ? position : Infinity;
    if (!stays && position >= 0) edits.push([key]);
    if (!stays || !Object.is(value, before[position]?.[1])) edits.push([key, value]);
  }
  return edits;
}

function inPairs(items: readonly unknown[]): readonly Pair[] {
  return Array.from({ length: items.length / 2 }, (_, i) => [items[2 * i], items[2 * i + 1]]);
}

function hasFixedPosition(container: object, key: unknown): boolean {
  return Array.isArray(container) || (!isCollection(container) && indexOf(key as string) >= 0);
}

/** Finds the changes to a container without a view, by comparing its content. */
import type { Change, ChangeListener, RawCollection } from "../../state/changes.ts";
import type { AccessListener } from "../../state/membrane.ts";
import { isFrozenCollection } from "../../wire/codec/frozenCollections.ts";
import { define, isNumeral, type RawRecord } from "../../state/properties.ts";
import { isMap, isSet, isCollection } from "../../wire/codec/plainData.ts";
import { isDate, TIME } from "../../wire/codec/dates.ts";

export type Content = ReadonlyMap<unknown, unknown>;

/** The difference between the earlier content of a container and its content now. */
export class Replaced implements Change {
  readonly #removed: readonly unknown[];
  readonly #written: readonly unknown[];
  readonly #after: Content;
  readonly #length: number;

  constructor(
    private readonly container: object,
    private readonly before: Content,
  ) {
    const after = (this.#after = contentOf(container));
    const keys = [...after.keys()];
    const kept = [...before.keys()].filter((key) => after.has(key));
    const isInOrder = Array.isArray(container) || kept.every((key, index) => Object.is(key, keys[index]));
    this.#removed = [...before.keys()].filter((key) => !isInOrder || !after.has(key));
    this.#written = keys.filter((key) => !isInOrder || !before.has(key) || !Object.is(before.get(key), after.get(key)));
    this.#length = Array.isArray(container) ? Number(before.get("length")) : 0;
  }

  /**
   * Leaves the entries before the first misplaced one where they are, because a suspended loop would visit them again.
   */
  undo(): void {
    const { container, before } = this;
    const expected = [...before.keys()];
    let kept = 0;
    for (const key of contentOf(container).keys()) {
      if (kept < expected.length && Object.is(key, expected[kept])) kept++;
      else if (isCollection(container)) container.delete(key);
      else Reflect.deleteProperty(container, key as PropertyKey);
    }
    for (const [key, value] of before) put(container, key, value);
  }

  report(to: ChangeListener): void {
    const { container } = this;
    if (Array.isArray(container)) {
      to.elements(container, this.#length, this.#length);
      for (const key of [...this.#removed, ...this.#written])
        if (typeof key === "number") to.elements(container, key, key + 1);
        else if (key !== "length") to.entry(container, key);
      return;
    }
    for (const key of this.#removed) to.removal(container, key);
    for (const key of this.#written) to.entry(container, key);
  }

  /** Reports the writes as the container's view would have. */
  observe(listener: AccessListener): void {
    const { container, before } = this;
    if (isDate(container)) return listener.noteWriteOf(container, "value", container, false);
    const isArray = Array.isArray(container);
    for (const key of new Set([...this.#removed, ...this.#written])) {
      if (isArray && key === "length") {
        listener.noteWriteOf(container, "size", container.length, false);
        continue;
      }
      listener.noteWrite(container, key, this.#after.get(key));
      if (isArray || (before.has(key) && !this.#removed.includes(key))) continue;
      listener.noteWriteOf(container, "size", this.#after.size, true);
      listener.noteWriteOf(container, "order", key, false);
    }
  }
}

/**
 * Returns a test of whether a Map or a Set has lost an entry since this call, even one that is back in its place. A
 * suspended loop would find such an entry again after an undo.
 */
export function watchRemovals(collection: RawCollection): () => boolean {
  let { size } = collection;
  let added = keysAfterLast(collection);
  let hasLost = false;
  return () => {
    hasLost ||= size + [...added].length !== collection.size;
    // An iterator that has finished reports no further keys.
    [size, added] = [collection.size, keysAfterLast(collection)];
    return hasLost;
  };
}

function keysAfterLast(collection: RawCollection): IterableIterator<unknown> {
  const keys = collection.keys();
  for (let count = 0; count < collection.size; count++) keys.next();
  return keys;
}

export function contentOf(container: object): Content {
  const content = new Map<unknown, unknown>();
  forEachEntry(container, (value, key) => content.set(key, value));
  return content;
}

/** Visits the entries of a container. An array has its length among them. */
export function forEachEntry(container: object, visit: (value: unknown, key: unknown) => unknown): void {
  if (isMap(container)) container.forEach(visit);
  else if (isSet(container)) for (const member of container) visit(true, member);
  else if (Array.isArray(container)) forEachElement(container, visit);
  else if (isDate(container)) visit(container.getTime(), TIME);
  else if (!ArrayBuffer.isView(container)) {
    for (const name of Object.getOwnPropertyNames(container)) {
      // Reading an error's stack formats it, and a getter is the author's code.
      if (name === "stack" && container instanceof Error) continue;
      const property = Object.getOwnPropertyDescriptor(container, name);
      if (property !== undefined && "value" in property) visit(property.value, name);
    }
  }
}

function forEachElement(array: readonly unknown[], visit: (value: unknown, key: unknown) => unknown): void {
  let elements = 0;
  array.forEach((value, index) => {
    elements++;
    visit(value, index);
  });
  visit(array.length, "length");
  if (Object.values(array).length === elements) return;
  // `list[list.indexOf(absent)] = x` creates the property -1, which the log stores. It refuses any other name.
  for (const name of Object.keys(array).slice(elements))
    visit(Reflect.get(array, name), isNumeral(name) ? Number(name) : name);
}

export function put(container: object, key: unknown, value: unknown): void {
  if (isFrozenCollection(container)) return;
  if (isMap(container)) container.set(key, value);
  else if (isSet(container)) container.add(key);
  else if (isDate(container)) container.setTime(value as number);
  else if (key === "__proto__") define(container as RawRecord, key, value);
  else Reflect.set(container, key as PropertyKey, value);
}

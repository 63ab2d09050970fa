/**
 * A handler receives small records without a proxy. Their content is saved first and compared when the handler returns,
 * which is cheaper than a proxy trap on every property access.
 */
import { rawOf } from "../../state/membraneViews.ts";
import { isImmutable } from "./immutable.ts";
import { CANNOT_FREEZE, hasNameList, Overwritten, restoreRecord, Restructured } from "./trackedRecord.ts";
import { define, type RawRecord } from "../../state/properties.ts";
import { isCollection, isObject } from "../../wire/codec/plainData.ts";
import type { ViewTracker } from "../../state/membrane.ts";
import { isAlterable } from "../../state/fixedObjects.ts";

/** Opening a record costs time for each property, however few the handler uses. */
const MAX_PROPERTIES = 16;

/** The records that the running activation received without a proxy. */
export class OpenRecords {
  readonly #records: RawRecord[] = [];
  /** The saved content of each record, as alternating names and values. */
  readonly #contents: (readonly unknown[])[] = [];
  /**
   * The records that have been too large. The engine lists all names before the first, so another attempt would take
   * linear time.
   */
  #large: WeakSet<object> | undefined;

  get size(): number {
    return this.#records.length;
  }

  /**
   * Opens a record, and returns false if it is too large or contains mutable containers other than collections. A
   * collection has a permanent view, which replaces it in the record until the record is closed.
   */
  open(record: RawRecord, tracker: ViewTracker): boolean {
    if (this.#large?.has(record) === true || hasNameList(record) || !isAlterable(record)) return false;
    const content: unknown[] = [];
    let holdsCollections = false;
    for (const name in record) {
      const value = record[name];
      if (content.length === 2 * MAX_PROPERTIES) return this.#decline(record);
      if (isObject(value)) {
        if (isCollection(value)) holdsCollections = true;
        else if (!isImmutable(value)) return this.#decline(record);
      }
      content.push(name, value);
    }
    if (holdsCollections) {
      for (const name in record) {
        const value = record[name];
        if (isObject(value) && isCollection(value)) replace(record, name, value, tracker.expose(value, record, name));
      }
    }
    this.#records.push(record);
    this.#contents.push(content);
    return true;
  }

  /**
   * Turns the handler's modifications into undo log entries, and removes the views from the records.
   *
   * @throws TypeError when the handler froze a record. The activation must then be rolled back.
   */
  close(tracker: ViewTracker): void {
    for (let index = 0; index < this.#records.length; index++) {
      const record = this.#records[index] as RawRecord;
      const content = this.#contents[index] ?? [];
      if (!Object.isExtensible(record)) throw new TypeError(CANNOT_FREEZE);
      keepPrototype(record);
      if (hasNames(record, content)) closeRecord(record, content, tracker);
      else closeRestructured(record, content, tracker);
    }
    this.#clear();
  }

  /**
   * Restores the saved content of the records.
   *
   * @throws Error when a record was modified and then frozen. It cannot be restored, so the process must stop.
   */
  restore(): void {
    for (const [index, record] of this.#records.entries()) {
      const content = this.#contents[index] ?? [];
      keepPrototype(record);
      if (Object.isExtensible(record)) restoreRecord(record, content);
      else if (!holds(record, content))
        throw new Error(`${CANNOT_FREEZE} A failed activation modified it before freezing it.`);
    }
    this.#clear();
  }

  #decline(record: RawRecord): false {
    if (Object.keys(record).length > MAX_PROPERTIES) (this.#large ??= new WeakSet()).add(record);
    return false;
  }

  #clear(): void {
    while (this.#records.length !== 0) {
      this.#records.pop();
      this.#contents.pop();
    }
  }
}

/** In the application's thread, `record["__proto__"] = value` has set the prototype, which the log would miss. */
function keepPrototype(record: RawRecord): void {
  const value: unknown = Object.getPrototypeOf(record);
  if (value !== Object.prototype && Reflect.setPrototypeOf(record, Object.prototype))
    define(record, "__proto__", value);
}

/** Exchanges a container and its view. */
function replace(record: RawRecord, name: string, now: unknown, next: unknown): void {
  if (Object.is(now, next)) return;
  try {
    record[name] = next;
  } catch {
    // The property is a getter, which holds nothing. `Reflect.set` would not throw, but is much slower.
  }
}

/** Tests whether a record still has the saved property names, in the same order. */
function hasNames(record: RawRecord, content: readonly unknown[]): boolean {
  let at = 0;
  for (const name in record) {
    if (content[at] !== name) return false;
    at += 2;
  }
  return at === content.length;
}

/** Tests whether a record still has the saved content, allowing for views. */
function holds(record: RawRecord, content: readonly unknown[]): boolean {
  const values = Object.values(record);
  return (
    hasNames(record, content) &&
    values.every((value, i) => Object.is(value, content[2 * i + 1]) || isViewOf(value, content[2 * i + 1]))
  );
}

function closeRecord(record: RawRecord, content: readonly unknown[], tracker: ViewTracker): void {
  let at = 1;
  for (const name in record) {
    const before = content[at];
    const now = record[name];
    at += 2;
    if (Object.is(now, before)) continue;
    if (isViewOf(now, before)) {
      replace(record, name, now, before);
    } else {
      replace(record, name, now, tracker.adopt(now, record, name));
      tracker.record(new Overwritten(record, name, before));
    }
  }
}

/** Closes a record whose property names have changed. */
function closeRestructured(record: RawRecord, content: readonly unknown[], tracker: ViewTracker): void {
  const before = new Map<unknown, unknown>();
  for (let at = 0; at < content.length; at += 2) before.set(content[at], content[at + 1]);
  for (const name in record) {
    const now = record[name];
    const held = before.get(name);
    if (Object.is(now, held)) continue;
    replace(record, name, now, isViewOf(now, held) ? held : tracker.adopt(now, record, name));
  }
  tracker.record(new Restructured(record, content));
}

/** Tests whether `value` is the view of `collection`. */
function isViewOf(value: unknown, collection: unknown): boolean {
  return isObject(value) && rawOf(value) === collection && isCollection(collection);
}

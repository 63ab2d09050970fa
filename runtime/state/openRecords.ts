/**
 * Small records are handed to a handler as they are: what they held is remembered, and compared with what they hold when the handler
 * has returned. Behind a Proxy, each access to a property would cost more than all of that together.
 */
import { isImmutable } from "./immutable.ts";
import type { Change } from "./membraneTracker.ts";
import { rawOf } from "./membraneViews.ts";
import { Overwritten, restoreRecord, Restructured, type RawRecord } from "./trackedRecord.ts";

/** All of them are looked at, however few a handler asks for. */
const MOST_PROPERTIES = 16;

const FROZEN =
  "A record that is state cannot be frozen, nor sealed: that could not be taken back. Freeze a copy of it.";

/** What the state does with what it holds; see StateTracker. */
export interface Keeper {
  /** What a handler gets for a container that `holder` has under `key`. */
  lend(container: object, holder: object, key: string): unknown;
  /** What the state keeps of what a handler stored. */
  adopt(value: unknown, holder: object, key: string): unknown;
  /** Remembers how to take back a change that has been made. */
  record(change: Change): void;
}

/** The records that one activation has got as they are. */
export class OpenRecords {
  readonly #records: RawRecord[] = [];
  /** What each of them held: names and values in turns. */
  readonly #contents: (readonly unknown[])[] = [];

  get size(): number {
    return this.#records.length;
  }

  /**
   * Opens a record, unless it is large or holds containers other than collections, which have to be views before anybody sees
   * them. Collections have one view for life; it takes their place until the record is closed.
   */
  open(record: RawRecord, keeper: Keeper): boolean {
    if (!Object.isExtensible(record)) return false;
    const content: unknown[] = [];
    let holdsCollections = false;
    for (const name in record) {
      if (content.length === 2 * MOST_PROPERTIES) return false;
      const value = record[name];
      if (isCollection(value)) holdsCollections = true;
      else if (typeof value === "object" && value !== null && !isImmutable(value)) return false;
      content.push(name, value);
    }
    if (holdsCollections) {
      for (const name in record) {
        const value = record[name];
        if (isCollection(value)) record[name] = keeper.lend(value, record, name);
      }
    }
    this.#records.push(record);
    this.#contents.push(content);
    return true;
  }

  /**
   * Makes changes that can be taken back of what the handler did to the records. They hold no views afterwards.
   *
   * @throws TypeError when one of them was frozen, which cannot be taken back; the activation has to be undone.
   */
  close(keeper: Keeper): void {
    for (const [index, record] of this.#records.entries()) {
      const content = this.#contents[index] ?? [];
      if (!Object.isExtensible(record)) throw new TypeError(FROZEN);
      if (hasNames(record, content)) closeRecord(record, content, keeper);
      else closeRestructured(record, content, keeper);
    }
    this.#clear();
  }

  /**
   * Takes back what the handler did to the records.
   *
   * @throws Error when one was changed and then frozen: the process must not go on with what it holds now.
   */
  restore(): void {
    for (const [index, record] of this.#records.entries()) {
      const content = this.#contents[index] ?? [];
      if (Object.isExtensible(record)) restoreRecord(record, content);
      else if (!holds(record, content))
        throw new Error(`${FROZEN} It was changed before, by an activation that failed.`);
    }
    this.#clear();
  }

  #clear(): void {
    while (this.#records.length !== 0) {
      this.#records.pop();
      this.#contents.pop();
    }
  }
}

function isCollection(value: unknown): value is object {
  return value instanceof Map || value instanceof Set;
}

/** Whether a record still has the properties of these names and values, in their order. */
function hasNames(record: RawRecord, content: readonly unknown[]): boolean {
  let at = 0;
  for (const name in record) {
    if (content[at] !== name) return false;
    at += 2;
  }
  return at === content.length;
}

/** Whether a record holds these names and values, or what handlers see in place of them. */
function holds(record: RawRecord, content: readonly unknown[]): boolean {
  const values = Object.values(record);
  return (
    hasNames(record, content) &&
    values.every((value, i) => Object.is(value, content[2 * i + 1]) || standsFor(value, content[2 * i + 1]))
  );
}

function closeRecord(record: RawRecord, content: readonly unknown[], keeper: Keeper): void {
  let at = 1;
  for (const name in record) {
    const before = content[at];
    const now = record[name];
    at += 2;
    if (Object.is(now, before)) continue;
    if (standsFor(now, before)) {
      record[name] = before;
    } else {
      record[name] = keeper.adopt(now, record, name);
      keeper.record(new Overwritten(record, name, before));
    }
  }
}

/** Properties have come or gone. */
function closeRestructured(record: RawRecord, content: readonly unknown[], keeper: Keeper): void {
  const before = new Map<unknown, unknown>();
  for (let at = 0; at < content.length; at += 2) before.set(content[at], content[at + 1]);
  for (const name in record) {
    const now = record[name];
    const held = before.get(name);
    if (Object.is(now, held)) continue;
    record[name] = standsFor(now, held) ? held : keeper.adopt(now, record, name);
  }
  keeper.record(new Restructured(record, content));
}

/** Whether a value is the view of a collection. */
function standsFor(value: unknown, collection: unknown): boolean {
  return isCollection(value) && isCollection(collection) && rawOf(value) === collection;
}

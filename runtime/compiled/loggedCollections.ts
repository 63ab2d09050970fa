/** Performs the mutating methods of Maps, Sets and arrays, and appends each change to the undo log. */
import { compiledActivation, type Change, type ChangeListener, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { RangeChange } from "../state/trackedArray.ts";
import type { RawCollection } from "../state/trackedCollection.ts";
import { Inserted, Overwritten } from "../state/trackedMap.ts";
import { Added } from "../state/trackedSet.ts";
import { isFrozenCollection } from "../wire/codec/frozenCollections.ts";
import { noteInsertion, removeKey } from "./insertionOrder.ts";
import { saveBytes } from "./loggedProperties.ts";

/**
 * Replaces the receiver of a method that has the name of a built-in mutator, as in `collection(votes).set(key, value)`.
 * The value decides, because types can be wrong. Any other receiver is a view, a timer, a reference or compiled code.
 */
export function collection(receiver: unknown): unknown {
  const { tracker } = compiledActivation;
  if (tracker === undefined) return receiver;
  if (receiver instanceof Map) return isRaw(receiver) ? new LoggedMap(receiver, tracker) : receiver;
  if (receiver instanceof Set) return isRaw(receiver) ? new LoggedSet(receiver, tracker) : receiver;
  if (Array.isArray(receiver)) return isView(receiver) ? receiver : new LoggedArray(receiver, tracker);
  if (ArrayBuffer.isView(receiver)) saveBytes(receiver, tracker);
  return receiver;
}

/** The other collections are views, and received ones, which refuse every change. */
function isRaw(receiver: RawCollection): boolean {
  return !isView(receiver) && !isFrozenCollection(receiver);
}

class LoggedMap {
  constructor(
    private readonly map: Map<unknown, unknown>,
    private readonly tracker: StateTracker,
  ) {}

  set(key: unknown, value: unknown): Map<unknown, unknown> {
    const { map, tracker } = this;
    const previous = map.get(key);
    tracker.noteStored(value);
    if (previous !== undefined && Object.is(previous, value)) return map;
    const { size } = map;
    map.set(key, value);
    if (map.size === size) tracker.record(new Overwritten(map, key, previous));
    else {
      tracker.noteStored(key);
      noteInsertion(map, key);
      tracker.record(new Inserted(map, key));
    }
    return map;
  }

  delete(key: unknown): boolean {
    const { map } = this;
    const value = map.get(key);
    if (value === undefined && !map.has(key)) return false;
    removeKey(map, key, value, this.tracker);
    return true;
  }

  clear(): void {
    const { map, tracker } = this;
    for (const [key, value] of map) removeKey(map, key, value, tracker);
  }
}

/** No field is named `set`, which a handler may test for. */
class LoggedSet {
  constructor(
    private readonly members: Set<unknown>,
    private readonly tracker: StateTracker,
  ) {}

  add(member: unknown): Set<unknown> {
    const { members, tracker } = this;
    const { size } = members;
    if (members.add(member).size === size) return members;
    tracker.noteStored(member);
    noteInsertion(members, member);
    tracker.record(new Added(members, member));
    return members;
  }

  delete(member: unknown): boolean {
    const { members } = this;
    if (!members.has(member)) return false;
    removeKey(members, member, undefined, this.tracker);
    return true;
  }

  clear(): void {
    const { members, tracker } = this;
    for (const member of members) removeKey(members, member, undefined, tracker);
  }
}

class LoggedArray {
  constructor(
    private readonly array: unknown[],
    private readonly tracker: StateTracker,
  ) {}

  push(...elements: unknown[]): number {
    const { length } = this.array;
    this.array.push(...elements);
    this.spliced(length, NO_ELEMENTS, elements);
    return this.array.length;
  }

  unshift(...elements: unknown[]): number {
    this.array.unshift(...elements);
    this.spliced(0, NO_ELEMENTS, elements);
    return this.array.length;
  }

  pop(): unknown {
    const removed = this.array.slice(-1);
    const element = this.array.pop();
    this.spliced(this.array.length, removed, NO_ELEMENTS);
    return element;
  }

  shift(): unknown {
    const removed = this.array.slice(0, 1);
    const element = this.array.shift();
    this.spliced(0, removed, NO_ELEMENTS);
    return element;
  }

  splice(...parameters: Parameters<unknown[]["splice"]>): unknown[] {
    const { length } = this.array;
    const removed = this.array.splice(...parameters);
    const offset = Math.trunc(parameters[0]) || 0;
    // The handler may change the array that it receives, but that is logged too, and undone first.
    this.spliced(offset < 0 ? Math.max(0, length + offset) : Math.min(offset, length), removed, parameters.slice(2));
    return removed;
  }

  sort(compare?: (a: unknown, b: unknown) => number): unknown[] {
    const sorted = this.saved().sort(compare);
    // The comparator may have sent the array, and that encoding is reused until the log grows.
    this.tracker.record(new RangeChange(sorted, 0, 0));
    return sorted;
  }

  reverse(): unknown[] {
    return this.saved().reverse();
  }

  fill(value: unknown, start?: number, end?: number): unknown[] {
    this.tracker.noteStored(value);
    return this.saved().fill(value, start, end);
  }

  copyWithin(target: number, start: number, end?: number): unknown[] {
    return this.saved().copyWithin(target, start, end);
  }

  private saved(): unknown[] {
    const { array } = this;
    if (!Object.isFrozen(array)) this.tracker.record(new RangeChange(array, 0, array.length));
    return array;
  }

  private spliced(start: number, removed: readonly unknown[], inserted: readonly unknown[]): void {
    const { array, tracker } = this;
    for (const element of inserted) tracker.noteStored(element);
    if (removed.length + inserted.length === 0) return;
    const longest = array.length + Math.max(0, removed.length - inserted.length);
    const end = removed.length === inserted.length ? start + removed.length : longest;
    tracker.record(new Spliced(array, start, end, removed, inserted.length));
  }
}

const NO_ELEMENTS: readonly unknown[] = [];

/** Saves only the removed elements, so that taking from the front of a queue does not copy the queue. */
class Spliced implements Change {
  /** @param end The index after the last one whose element has changed. */
  constructor(
    private readonly array: unknown[],
    private readonly start: number,
    private readonly end: number,
    private readonly removed: readonly unknown[],
    private readonly inserted: number,
  ) {}

  undo(): void {
    const { array, start } = this;
    if (!Object.isExtensible(array)) return; // a `pure` function has frozen its result
    const rest = this.removed.concat(array.slice(start + this.inserted));
    array.length = start;
    rest.forEach((element, offset) => (array[start + offset] = element)); // preserves holes
    array.length = start + rest.length;
  }

  report(to: ChangeListener): void {
    to.elements(this.array, this.start, this.end);
  }
}

/** Performs the mutating methods of Maps, Sets and arrays, and appends each change to the undo log. */
import { compiledActivation, type Change, type ChangeListener, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { canSplice, RangeChange, Spliced, spliceStart } from "../state/trackedArray.ts";
import { Inserted, Overwritten } from "../state/trackedMap.ts";
import { Added } from "../state/trackedSet.ts";
import { noteInsertion, removeKey } from "./insertionOrder.ts";
import { expireEncodings } from "./lastEncoding.ts";
import { leave, reserve } from "./leaveCompiled.ts";

/**
 * Replaces the receiver of a method that has the name of a built-in mutator, as in `collection(votes).set(key, value)`.
 * The value decides, because types can be wrong. Any other receiver is a view, a timer, a reference or compiled code.
 */
export function collection(receiver: unknown): unknown {
  const { tracker } = compiledActivation;
  if (tracker === undefined || typeof receiver !== "object" || receiver === null) return receiver;
  reserve(tracker);
  if (Array.isArray(receiver)) return isView(receiver) ? receiver : new LoggedArray(receiver, tracker);
  // The collections with other prototypes are views, and received ones, which refuse every change.
  const prototype: unknown = Object.getPrototypeOf(receiver);
  if (prototype === Map.prototype) return new LoggedMap(receiver as Map<unknown, unknown>, tracker);
  if (prototype === Set.prototype) return new LoggedSet(receiver as Set<unknown>, tracker);
  return ArrayBuffer.isView(receiver) ? leave(tracker) : receiver;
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
    const isNew = previous === undefined && !map.has(key);
    const change = isNew ? new Inserted(map, key) : new Overwritten(map, key, previous);
    if (isNew) {
      tracker.noteStored(key);
      noteInsertion(map, key);
    }
    map.set(key, value);
    tracker.changes.push(change);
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
    if (members.has(member)) return members;
    const change = new Added(members, member);
    tracker.noteStored(member);
    noteInsertion(members, member);
    members.add(member);
    tracker.changes.push(change);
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
    const change = this.splicing(this.array.length, 0, elements);
    const length = this.array.push(...elements);
    if (change !== undefined) this.tracker.changes.push(change);
    return length;
  }

  unshift(...elements: unknown[]): number {
    const change = this.splicing(0, 0, elements);
    const length = this.array.unshift(...elements);
    if (change !== undefined) this.tracker.changes.push(change);
    return length;
  }

  pop(): unknown {
    const change = this.splicing(Math.max(0, this.array.length - 1), 1, NO_ELEMENTS);
    const element = this.array.pop();
    if (change !== undefined) this.tracker.changes.push(change);
    return element;
  }

  shift(): unknown {
    const change = this.splicing(0, 1, NO_ELEMENTS);
    const element = this.array.shift();
    if (change !== undefined) this.tracker.changes.push(change);
    return element;
  }

  splice(...parameters: unknown[]): unknown[] {
    const { array, tracker } = this;
    const [offset = 0, count = parameters.length === 1 ? Infinity : 0, ...elements] = parameters;
    if (typeof offset !== "number" || typeof count !== "number") leave(tracker);
    const start = spliceStart(array, offset);
    const change = this.splicing(start, Math.max(0, Math.trunc(count) || 0), elements);
    const removed = array.splice(start, count, ...elements);
    if (change !== undefined) tracker.changes.push(change);
    return removed;
  }

  sort(compare?: (a: unknown, b: unknown) => number): unknown[] {
    const sorted = this.saved().sort(compare);
    // The comparator may have sent the array, which the sort has changed since without a new entry in the log.
    expireEncodings();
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
    reserve(this.tracker, array.length);
    if (!Object.isFrozen(array)) this.tracker.record(new Rearranged(array));
    return array;
  }

  /** Returns the change for replacing up to `count` elements, unless nothing would change. */
  private splicing(start: number, count: number, inserted: readonly unknown[]): Change | undefined {
    const { array, tracker } = this;
    if (!canSplice(array, inserted)) leave(tracker);
    for (const element of inserted) tracker.noteStored(element);
    const removed = count === 0 ? NO_ELEMENTS : array.slice(start, start + count);
    if (removed.length + inserted.length === 0) return undefined;
    tracker.copiedWords += removed.length;
    return new Spliced(array, start, removed, inserted.length);
  }
}

const NO_ELEMENTS: readonly unknown[] = [];

/** Saves all elements, but reports only those that differ, so that a log record does not repeat the whole array. */
class Rearranged extends RangeChange {
  constructor(array: unknown[]) {
    super(array, 0, array.length);
  }

  override report(to: ChangeListener): void {
    const { array, elements } = this;
    for (let at = 0; at < elements.length; at++)
      if (!Object.is(array[at], elements[at]) || at in array !== at in elements) to.elements(array, at, at + 1);
  }
}

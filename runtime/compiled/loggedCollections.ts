/** Performs the mutating methods of Maps, Sets and arrays, and appends each change to the undo log. */
import { compiledActivation, type Change, type ChangeListener, type StateTracker } from "../state/membraneTracker.ts";
import { isView } from "../state/membraneViews.ts";
import { RangeChange } from "../state/trackedArray.ts";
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
    const relative = Math.trunc(offset) || 0;
    const start = relative < 0 ? Math.max(0, array.length + relative) : Math.min(relative, array.length);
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
    // Beyond the greatest length, the engine throws only after it has stored the elements.
    if (inserted.length > MAX_SPREAD || array.length + inserted.length > MAX_LENGTH) leave(tracker);
    for (const element of inserted) tracker.noteStored(element);
    const removed = count === 0 ? NO_ELEMENTS : array.slice(start, start + count);
    if (removed.length + inserted.length === 0) return undefined;
    tracker.copiedWords += removed.length;
    const longest = array.length + Math.max(0, inserted.length - removed.length);
    const end = removed.length === inserted.length ? start + removed.length : longest;
    return new Spliced(array, start, end, removed, inserted.length);
  }
}

/** Arguments that are spread again take twice as much of the stack. */
const MAX_SPREAD = 2 ** 14;
const MAX_LENGTH = 2 ** 32 - 1;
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
    const { array, start, removed } = this;
    if (!Object.isExtensible(array)) return; // a `pure` function has frozen its result
    // An activation may shift a long queue many times, and only the engine moves its elements fast enough.
    array.splice(start, this.inserted);
    for (let at = 0; at < removed.length; at += MAX_SPREAD)
      array.splice(start + at, 0, ...removed.slice(at, at + MAX_SPREAD));
    for (let at = 0; at < removed.length; at++) if (!(at in removed)) Reflect.deleteProperty(array, start + at);
  }

  report(to: ChangeListener): void {
    to.elements(this.array, this.start, this.end);
  }
}

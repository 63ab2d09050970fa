/** The view of an array in the state. Most Array methods run on it element by element. */
import { VIEWED } from "../../wire/codec/plainData.ts";
import type { Change, ChangeListener } from "../../state/changes.ts";
import type { RestrictedLocation, ViewTracker } from "../../state/membrane.ts";
import { inheritsFrom } from "../../state/membraneViews.ts";
import { printable } from "../../state/plainView.ts";
import { REFUSING_TRAPS, TrackedRecord } from "./trackedRecord.ts";
import { indexOf, isNumeral, type RawRecord } from "../../state/properties.ts";

/** Saves a range of elements and the array's length. */
export class RangeChange implements Change {
  private readonly length: number;
  protected readonly elements: unknown[];

  constructor(
    protected readonly array: unknown[],
    private readonly from: number,
    private readonly to: number,
  ) {
    this.length = array.length;
    this.elements = array.slice(from, to); // preserves holes
  }

  undo(): void {
    const { array, from, elements } = this;
    // These writes must not throw, although a `pure` function may have frozen the array.
    Reflect.set(array, "length", this.length);
    for (let offset = 0; offset < elements.length; offset++) {
      if (offset in elements) Reflect.set(array, from + offset, elements[offset]);
      else Reflect.deleteProperty(array, from + offset);
    }
  }

  report(to: ChangeListener): void {
    to.elements(this.array, this.from, this.to);
  }
}

/** Saves only the removed elements, so that taking from the front of a queue does not copy the queue. */
export class Spliced implements Change {
  /** The index after the last one whose element changes. */
  private readonly end: number;

  /** Must run before the array changes. */
  constructor(
    private readonly array: unknown[],
    private readonly start: number,
    private readonly removed: readonly unknown[],
    private readonly inserted: number,
  ) {
    this.end = removed.length === inserted ? start + inserted : array.length + Math.max(0, inserted - removed.length);
  }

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

/** Arguments that are spread again take twice as much of the stack. */
const MAX_SPREAD = 2 ** 14;
const MAX_LENGTH = 2 ** 32 - 1;

/**
 * Tests whether a splice cannot fail halfway. Beyond the greatest length, the engine throws only after it has stored
 * the elements.
 */
export function canSplice(array: readonly unknown[], inserted: readonly unknown[]): boolean {
  return inserted.length <= MAX_SPREAD && array.length + inserted.length <= MAX_LENGTH;
}

/** The arrays without fixed elements. A view refuses to define one later, so each array is searched only once. */
const movable = new WeakSet<object>();

/** Tests that the engine can write and delete every element, and the length. */
function canMoveElements(array: readonly unknown[]): boolean {
  if (!Object.isExtensible(array)) return false;
  if (movable.has(array)) return true;
  const isMovable = Object.getOwnPropertyNames(array).every((name) => {
    const { writable, configurable } = Object.getOwnPropertyDescriptor(array, name) ?? {};
    return writable === true && (configurable === true || name === "length");
  });
  if (isMovable) movable.add(array);
  return isMovable;
}

/** Converts the first argument of `splice` to an index. */
export function spliceStart({ length }: readonly unknown[], offset: number): number {
  const relative = Math.trunc(offset) || 0;
  return relative < 0 ? Math.max(0, length + relative) : Math.min(relative, length);
}

/** The key under which a view returns its traps. */
const TRAPS = Symbol("riven.traps");

function trapsOf(receiver: unknown): TrackedArray | undefined {
  return (receiver as { readonly [TRAPS]?: TrackedArray } | null | undefined)?.[TRAPS];
}

/** Replaces the methods that move all later elements. Through the traps, each move would take about a microsecond. */
const MOVING = {
  shift(this: unknown[]): unknown {
    const removed = trapsOf(this)?.splice(0, 1, []);
    return removed === undefined ? Array.prototype.shift.call(this) : removed[0];
  },
  unshift(this: unknown[], ...inserted: unknown[]): number {
    const isDone = trapsOf(this)?.splice(0, 0, inserted) !== undefined;
    return isDone ? this.length : Array.prototype.unshift.apply(this, inserted);
  },
  splice(this: unknown[], ...parameters: unknown[]): unknown {
    const [offset = 0, count = parameters.length === 1 ? Infinity : 0, ...inserted] = parameters;
    const hasNumbers = typeof offset === "number" && typeof count === "number";
    const removed = hasNumbers ? trapsOf(this)?.splice(offset, count, inserted) : undefined;
    return removed ?? Reflect.apply(Array.prototype.splice, this, parameters);
  },
};

const STAND_IN = printable<unknown[]>([]);

/**
 * The proxy's traps. The target is a placeholder, because a proxy of a frozen array could not return views of its
 * elements.
 */
export class TrackedArray implements ProxyHandler<unknown[]> {
  private proxy: unknown[] | undefined = undefined;

  constructor(
    private readonly raw: unknown[],
    private readonly tracker: ViewTracker,
    private readonly location: RestrictedLocation | undefined,
  ) {}

  static proxyFor(raw: unknown[], tracker: ViewTracker, location?: RestrictedLocation): unknown[] {
    const traps = new TrackedArray(raw, tracker, location);
    traps.proxy =
      (tracker.isOnlyObserved ? tracker.listener?.createView(raw, traps, tracker) : undefined) ??
      new Proxy(STAND_IN, traps);
    return traps.proxy;
  }

  get(_target: unknown[], property: string | symbol, view?: object): unknown {
    const { raw, tracker } = this;
    const index = indexOf(property);
    if (index >= 0) {
      const location = this.location?.entry(index, false);
      const value = raw[index];
      tracker.listener?.noteRead(raw, index, value);
      return tracker.expose(value, raw, index, location);
    }
    if (property === VIEWED) return inheritsFrom(view, this.proxy) ? undefined : raw;
    if (property === "length") this.noteLengthRead();
    if (property === TRAPS) return inheritsFrom(view, this.proxy) ? undefined : this;
    const value: unknown = Reflect.get(raw, property);
    if (isMoving(property) && value === Array.prototype[property]) return MOVING[property];
    if (startsLikeNumeral(property) && isNumeral(property)) return this.readNamed(property);
    // A new array may have brought a named property into the state, such as `match.groups`.
    return typeof value === "object" && typeof property === "string" && Object.hasOwn(raw, property)
      ? tracker.expose(value, raw, property)
      : value;
  }

  has(_target: unknown[], property: string | symbol): boolean {
    const index = indexOf(property);
    if (index >= 0) this.location?.entry(index, false);
    if (index >= 0) this.tracker.listener?.noteRead(this.raw, index, this.raw[index]);
    return Reflect.has(this.raw, property);
  }

  ownKeys(): (string | symbol)[] {
    this.noteLengthRead();
    return Reflect.ownKeys(this.raw);
  }

  getOwnPropertyDescriptor(target: unknown[], property: string | symbol): PropertyDescriptor | undefined {
    if (!Object.hasOwn(this.raw, property)) return undefined;
    const value = this.get(target, property);
    return property === "length"
      ? { value, writable: true, enumerable: false, configurable: false }
      : { value, writable: true, enumerable: true, configurable: true };
  }

  set(_target: unknown[], property: string | symbol, value: unknown, view?: object): boolean {
    if (inheritsFrom(view, this.proxy)) return Reflect.set(this.raw, property, value, view);
    if (property === "length") return this.setLength(value);
    const index = indexOf(property);
    if (index < 0) return this.writeNamed(property, value).set({}, property, value);
    const { raw, tracker } = this;
    this.location?.entry(index, false)?.write(raw[index], value);
    const next = tracker.adopt(value, raw, index);
    const before = raw[index];
    const { length } = raw;
    if (!Object.hasOwn(raw, index) || !Object.is(before, next)) {
      const change = new RangeChange(raw, index, index + 1);
      if (!Reflect.set(raw, index, next)) return false;
      tracker.changes.push(change);
    } else if (Object.isFrozen(raw)) {
      return false;
    }
    tracker.listener?.noteStore(before, next, raw, index);
    if (raw.length !== length) this.noteLengthWrite(true);
    return true;
  }

  deleteProperty(_target: unknown[], property: string | symbol): boolean {
    const { raw, tracker } = this;
    const index = indexOf(property);
    if (index >= 0) this.location?.entry(index, false)?.write();
    if (index >= 0) tracker.listener?.noteRead(raw, index, raw[index]);
    if (property === "length" || !Object.hasOwn(raw, property)) return Reflect.deleteProperty(raw, property);
    if (index < 0) return this.writeNamed(property).deleteProperty({}, property);
    const change = new RangeChange(raw, index, index + 1);
    if (!Object.isExtensible(raw) || !Reflect.deleteProperty(raw, property)) return false;
    tracker.changes.push(change);
    tracker.listener?.noteWrite(raw, index, undefined);
    return true;
  }

  /**
   * Returns the removed elements, or undefined if nothing has happened because something must see each element move.
   */
  splice(offset: number, count: number, values: readonly unknown[]): unknown[] | undefined {
    const { raw, tracker } = this;
    const isObserved = tracker.listener !== undefined || this.location !== undefined;
    if (isObserved || !canSplice(raw, values) || !canMoveElements(raw)) return undefined;
    const start = spliceStart(raw, offset);
    const removed = raw.slice(start, start + Math.max(0, Math.trunc(count) || 0));
    const exposed = removed.map((value, i) => tracker.expose(value, raw, start + i));
    const inserted = values.map((value, i) => tracker.adopt(value, raw, start + i));
    if (removed.length + inserted.length === 0) return exposed;
    const change = new Spliced(raw, start, removed, inserted.length);
    raw.splice(start, removed.length, ...inserted);
    tracker.changes.push(change);
    return exposed;
  }

  private readNamed(name: string): unknown {
    const { raw, tracker } = this;
    const location = this.location?.entry(Number(name), false);
    const value: unknown = Reflect.get(raw, name);
    tracker.listener?.noteRead(raw, name, value);
    return tracker.expose(value, raw, name, location);
  }

  /**
   * Checks a write to a property that is no element, and returns the traps that make it. `list[list.indexOf(x)] = y`
   * succeeds in an untracked array, so it must here too. The log could not keep any other name.
   */
  private writeNamed(name: string | symbol, value?: unknown): TrackedRecord {
    const { raw, tracker } = this;
    if (isNumeral(name)) this.location?.entry(Number(name), false)?.write(Reflect.get(raw, name), value);
    else if (!tracker.isOnlyObserved) refuseName(name);
    return new TrackedRecord(raw as unknown as RawRecord, tracker, undefined);
  }

  private setLength(value: unknown): boolean {
    const { raw, tracker } = this;
    this.location?.whole();
    const before = raw.length;
    if (value === before) {
      this.noteLengthRead();
      return !Object.isFrozen(raw);
    }
    if (!Object.isExtensible(raw) && Number(value) < before) return false; // no rollback could add the elements again
    const end = endOfDense(raw, Number(value));
    // One assignment can create billions of holes, so the elements among them are saved one by one.
    if (end < before)
      for (const index of Object.keys(raw).map(indexOf))
        if (index >= end) tracker.changes.push(new RangeChange(raw, index, index + 1));
    const change = new RangeChange(raw, Number(value), end);
    // A truncation that fails at a fixed element has removed those after it.
    const isDone = Reflect.set(raw, "length", value);
    if (!isDone && raw.length === before) return false;
    tracker.changes.push(change);
    if (tracker.listener === undefined) return isDone;
    for (let index = raw.length; index < before; index++) tracker.listener.noteWrite(raw, index, undefined);
    this.noteLengthWrite(false);
    return isDone;
  }

  private noteLengthRead(): void {
    this.location?.whole();
    this.tracker.listener?.noteReadOf(this.raw, "size", this.raw.length);
  }

  /**
   * Reports a length change. Stores beyond the end commute, as maxima do. A `push` also reads the length, so it does
   * not.
   */
  private noteLengthWrite(commutes: boolean): void {
    this.tracker.listener?.noteWriteOf(this.raw, "size", this.raw.length, commutes);
  }
}
Object.assign(TrackedArray.prototype, REFUSING_TRAPS);

function isMoving(property: string | symbol): property is keyof typeof MOVING {
  return property === "shift" || property === "unshift" || property === "splice";
}

/** Spares the names of methods, which begin with a lower-case letter, a conversion to a number. */
function startsLikeNumeral(property: string | symbol): boolean {
  return typeof property === "string" && property < "a";
}

const MAX_HOLES = 1024;

/** Returns the end of the longest range that begins at `from` and has few holes. */
function endOfDense(array: readonly unknown[], from: number): number {
  for (let at = from, holes = 0; at < array.length; at++) if (!(at in array) && ++holes > MAX_HOLES) return at;
  return array.length;
}

function refuseName(property: string | symbol): never {
  throw new TypeError(`An array in the state cannot have a property ${String(property)}. Store it in a field.`);
}

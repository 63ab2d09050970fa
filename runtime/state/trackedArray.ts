/** The view of an array in the state. The generic Array methods run on it element by element. */
import { VIEWED } from "../wire/codec/plainData.ts";
import type { Place } from "./membrane.ts";
import type { Change, ChangeListener, StateTracker } from "./membraneTracker.ts";
import { printable } from "./plainView.ts";
import { REFUSING_TRAPS } from "./trackedRecord.ts";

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
    // These writes must not throw, although a `pure` function may have frozen an array that compiled code built.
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

const STAND_IN = printable<unknown[]>([]);

/**
 * The proxy's traps. The target is a placeholder, because a proxy of a frozen array could not return views of its
 * elements.
 */
export class TrackedArray implements ProxyHandler<unknown[]> {
  constructor(
    private readonly raw: unknown[],
    private readonly tracker: StateTracker,
    private readonly place: Place | undefined,
  ) {}

  static proxyFor(raw: unknown[], tracker: StateTracker, place?: Place): unknown[] {
    return new Proxy(STAND_IN, new TrackedArray(raw, tracker, place));
  }

  get(_target: unknown[], property: string | symbol): unknown {
    const { raw, tracker } = this;
    const index = indexOf(property);
    if (index >= 0) {
      const place = this.place?.entry(index, false);
      const value = raw[index];
      if (tracker.observer !== undefined) tracker.noteRead(raw, index, value);
      return tracker.lend(value, raw, index, place);
    }
    if (property === VIEWED) return raw;
    if (property === "length") this.noteLengthRead();
    const value: unknown = Reflect.get(raw, property);
    // A new array may have brought a named property into the state, such as `row[-1]`.
    return typeof value === "object" && typeof property === "string" && Object.hasOwn(raw, property)
      ? tracker.lend(value, raw, property)
      : value;
  }

  has(_target: unknown[], property: string | symbol): boolean {
    const index = indexOf(property);
    if (index >= 0) this.place?.entry(index, false);
    if (index >= 0 && this.tracker.observer !== undefined) this.tracker.noteRead(this.raw, index, this.raw[index]);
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

  set(_target: unknown[], property: string | symbol, value: unknown): boolean {
    if (property === "length") return this.setLength(value);
    const index = indexOf(property);
    if (index < 0) refuseName(property);
    const { raw, tracker } = this;
    this.place?.entry(index, false)?.write(raw[index], value);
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
    if (tracker.observer !== undefined && !tracker.putsBack(before, next, raw, index))
      tracker.noteWrite(raw, index, next);
    if (raw.length !== length) this.noteLengthWrite(true);
    return true;
  }

  deleteProperty(_target: unknown[], property: string | symbol): boolean {
    const { raw, tracker } = this;
    const index = indexOf(property);
    if (index >= 0) this.place?.entry(index, false)?.write();
    if (index >= 0 && tracker.observer !== undefined) tracker.noteRead(raw, index, raw[index]);
    if (property === "length" || !Object.hasOwn(raw, property)) return Reflect.deleteProperty(raw, property);
    if (index < 0) refuseName(property);
    const change = new RangeChange(raw, index, index + 1);
    if (!Object.isExtensible(raw) || !Reflect.deleteProperty(raw, property)) return false;
    tracker.changes.push(change);
    if (tracker.observer !== undefined) tracker.noteWrite(raw, index, undefined);
    return true;
  }

  private setLength(value: unknown): boolean {
    const { raw, tracker } = this;
    this.place?.whole();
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
    if (tracker.observer === undefined) return isDone;
    for (let index = raw.length; index < before; index++) tracker.noteWrite(raw, index, undefined);
    this.noteLengthWrite(false);
    return isDone;
  }

  private noteLengthRead(): void {
    this.place?.whole();
    if (this.tracker.observer !== undefined) this.tracker.noteReadOf(this.raw, "size", this.raw.length);
  }

  /** Reports a length change. Stores beyond the end commute, as maxima do. A `push` also reads the length, so it does not. */
  private noteLengthWrite(commutes: boolean): void {
    if (this.tracker.observer !== undefined) this.tracker.noteWriteOf(this.raw, "size", this.raw.length, commutes);
  }
}
Object.assign(TrackedArray.prototype, REFUSING_TRAPS);

const MAX_HOLES = 1024;

/** Returns the end of the longest range that begins at `from` and has few holes. */
function endOfDense(array: readonly unknown[], from: number): number {
  for (let at = from, holes = 0; at < array.length; at++) if (!(at in array) && ++holes > MAX_HOLES) return at;
  return array.length;
}

function refuseName(property: string | symbol): never {
  throw new TypeError(`An array in the state cannot have a property ${String(property)}. Store it in a field.`);
}

/** Returns the array index that a property name denotes, or -1. */
export function indexOf(property: string | symbol): number {
  if (typeof property !== "string" || property.length > 10) return -1;
  const first = property.charCodeAt(0);
  if (!(first >= 0x30 && first <= 0x39)) return -1;
  const index = Number(property);
  return Number.isInteger(index) && index < 0xffff_ffff && String(index) === property ? index : -1;
}

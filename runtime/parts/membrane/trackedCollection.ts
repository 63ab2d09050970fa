/** The common base of the Map and Set views. */
import { inspect } from "node:util";
import { isFrozenCollection, frozenMap } from "../../wire/codec/frozenCollections.ts";
import { VIEWED } from "../../wire/codec/plainData.ts";
import { SmallSet } from "./smallSet.ts";
import type { OverlaidCollection, RawCollection } from "../../state/changes.ts";
import type { RestrictedLocation, ViewTracker } from "../../state/membrane.ts";
import { keyOf } from "../../state/membraneViews.ts";
import { addNewerMethods } from "../../state/newerMethods.ts";
import { printable, unobservedView } from "../../state/plainView.ts";

/**
 * Buffers removals, and the insertions that follow them, until the activation commits. A Map cannot reinsert an entry
 * at its old position, and saving the order at each removal would take linear time.
 */
export interface Overlay<C extends RawCollection> {
  readonly removed: SmallSet<unknown>;
  /** Entries that follow those of the raw collection. It starts as the frozen {@link NO_TAIL}. */
  tail: C;
  /** The iterators that have reached the tail. A continuation may resume one after the commit. */
  iterators: CollectionIterator<unknown>[] | undefined;
}

/** A shared empty tail, which saves an allocation for most overlays. */
const NO_TAIL = frozenMap([]);

const ITERATOR_PROTOTYPE: unknown = Object.getPrototypeOf(Object.getPrototypeOf([][Symbol.iterator]()));

/** The only native entry of a view. Code that bypasses the view's methods to clone it fails with this text. */
const BYPASSED = Symbol(
  "This collection is a view of a role's state. Pass a copy, such as new Map(view) or new Set(view).",
);

/** Views are native collections, because libraries such as lodash recognise a collection by its internal slots. */
class NativeMap extends Map<unknown, unknown> {}
class NativeSet extends Set<unknown> {}

/** Stands for either of them as a base class. `Reflect.construct` would create a hidden class for each view. */
// oxlint-disable-next-line typescript/no-extraneous-class
class NativeCollection {
  constructor(raw: RawCollection) {
    return raw instanceof Map
      ? Map.prototype.set.call(new NativeMap(), BYPASSED, BYPASSED)
      : Set.prototype.add.call(new NativeSet(), BYPASSED);
  }
}

/** {@link impersonate} makes `instanceof` hold. */
export abstract class TrackedCollection<C extends RawCollection = RawCollection>
  extends NativeCollection
  implements OverlaidCollection
{
  // A collection has no properties of its own, so `JSON.stringify` and `Object.keys` must find none.
  readonly #raw: C;
  readonly #tracker: ViewTracker;
  readonly #isReceived: boolean;
  #overlay: Overlay<C> | undefined = undefined;
  #location: RestrictedLocation | undefined = undefined;

  constructor(raw: C, tracker: ViewTracker) {
    super(raw);
    this.#raw = raw;
    this.#tracker = tracker;
    this.#isReceived = isFrozenCollection(raw);
  }

  get raw(): C {
    return this.#raw;
  }

  protected get tracker(): ViewTracker {
    return this.#tracker;
  }

  get overlay(): Overlay<C> | undefined {
    return this.#overlay;
  }

  /** Defined while accesses to the collection are restricted. */
  get location(): RestrictedLocation | undefined {
    return this.#location;
  }

  set location(location: RestrictedLocation | undefined) {
    this.#location = location;
  }

  /** Reads an entry without notifying the listener. For a Set, it tells whether the key is a member. */
  abstract peek(key: unknown): unknown;
  protected abstract moveTail(tail: C): void;

  /** Exposes the raw collection to the encoder and the membrane. */
  get [VIEWED](): C {
    return this.raw;
  }

  get size(): number {
    this.location?.whole();
    const size = this.currentSize();
    this.tracker.listener?.noteReadOf(this.raw, "size", size);
    return size;
  }

  has(given: unknown): boolean {
    const key = keyOf(given);
    this.location?.entry(key, false);
    const { tracker } = this;
    tracker.listener?.noteRead(this.raw, key, this.peek(key));
    return this.contains(key);
  }

  delete(given: unknown): boolean {
    const key = keyOf(given);
    this.location?.entry(key, false)?.write();
    this.refuseIfReceived();
    const { tracker, raw } = this;
    const present = this.contains(key);
    tracker.listener?.noteRead(raw, key, this.peek(key));
    if (!present) return false;
    this.remove(key);
    this.noteEntry(key, undefined);
    return true;
  }

  clear(): void {
    this.location?.whole();
    this.refuseIfReceived();
    const { tracker, raw } = this;
    const keys = this.currentKeys();
    for (const key of keys) this.remove(key);
    for (const key of keys) tracker.listener?.noteWrite(raw, key, undefined);
    tracker.listener?.noteWriteOf(raw, "size", 0, false);
    tracker.listener?.noteWriteOf(raw, "order", undefined, false);
  }

  applyOverlay(): void {
    const { overlay } = this;
    if (overlay === undefined) return;
    this.#overlay = undefined;
    for (const key of overlay.removed.members) this.raw.delete(key);
    if (overlay.tail !== NO_TAIL) this.moveTail(overlay.tail);
    if (overlay.iterators !== undefined)
      for (const iterator of overlay.iterators) CollectionIterator.leaveTail(iterator);
  }

  dropOverlay(): void {
    this.#overlay = undefined;
  }

  /** Throws the error of a received collection, which refuses even a call that would change nothing. */
  protected refuseIfReceived(): void {
    if (this.#isReceived) this.raw.clear();
  }

  protected contains(key: unknown): boolean {
    const { overlay, raw } = this;
    if (overlay === undefined) return raw.has(key);
    if (overlay.tail !== NO_TAIL && overlay.tail.has(key)) return true;
    return raw.has(key) && !overlay.removed.has(key);
  }

  protected currentSize(): number {
    const { overlay, raw } = this;
    return overlay === undefined ? raw.size : raw.size - overlay.removed.size + overlay.tail.size;
  }

  /** Lists the keys in order without notifying the listener. */
  currentKeys(): unknown[] {
    const { overlay, raw } = this;
    if (overlay === undefined) return [...raw.keys()];
    return [...[...raw.keys()].filter((key) => !overlay.removed.has(key)), ...overlay.tail.keys()];
  }

  /** Lists the entries in the same way. Only a map has meaningful values. */
  currentEntries(): (readonly [unknown, unknown])[] {
    return this.currentKeys().map((key) => [key, this.peek(key)]);
  }

  /** Reports an added or deleted entry. */
  protected noteEntry(key: unknown, value: unknown): void {
    this.#tracker.listener?.noteEntry(this.#raw, key, value, this.currentSize());
  }

  /** Iterates live, like Map and Set: entries added during the iteration are visited, and removed ones are skipped. */
  protected iterate<T>(method: IteratingMethod, project: (key: unknown) => T): CollectionIterator<T> {
    this.location?.whole();
    this.tracker.listener?.noteReadOf(this.raw, "order", this.currentKeys());
    return new CollectionIterator(this, method, (key) => {
      this.location?.entry(key, false);
      this.tracker.listener?.noteRead(this.raw, key, this.peek(key));
      return project(key);
    });
  }

  protected exposeKey(key: unknown): unknown {
    return this.tracker.expose(key, this.raw, undefined);
  }

  private remove(key: unknown): void {
    const overlay = this.overlay ?? this.startOverlay();
    if (overlay.tail === NO_TAIL || !overlay.tail.delete(key)) overlay.removed.add(key);
  }

  protected writableTail(overlay: Overlay<C>): C {
    if (overlay.tail === NO_TAIL) overlay.tail = (this.raw instanceof Map ? new Map() : new Set()) as C;
    return overlay.tail;
  }

  private startOverlay(): Overlay<C> {
    const overlay = { removed: new SmallSet(), tail: NO_TAIL as C, iterators: undefined };
    this.tracker.recordOverlay(this);
    return (this.#overlay = overlay);
  }
}

type IteratingMethod = "keys" | "values" | "entries";

/** Iterates over a collection and then its tail. Like a native iterator, it can be resumed after a `break`. */
export class CollectionIterator<T> implements IterableIterator<T> {
  readonly #collection: TrackedCollection;
  readonly #method: IteratingMethod;
  readonly #project: (key: unknown) => T;
  #keys: IterableIterator<unknown> | undefined;
  #inTail = false;
  #count = 0;

  constructor(collection: TrackedCollection, method: IteratingMethod, project: (key: unknown) => T) {
    this.#collection = collection;
    this.#method = method;
    this.#project = project;
    this.#keys = collection.raw.keys();
  }

  next(): IteratorResult<T, undefined> {
    while (this.#keys !== undefined) {
      const step = this.#keys.next();
      const { overlay } = this.#collection;
      if (step.done === true) {
        this.#keys = this.#inTail ? undefined : overlay?.tail.keys();
        if (!this.#inTail && overlay !== undefined && overlay.tail.size > 0) (overlay.iterators ??= []).push(this);
        this.#inTail = true;
      } else if (this.#inTail || overlay?.removed.has(step.value) !== true) {
        this.#count++;
        return { value: this.#project(step.value), done: false };
      }
    }
    return { value: undefined, done: true };
  }

  /** Moves an iterator to the same position in the raw collection, to whose end the tail has just been moved. */
  static leaveTail(iterator: CollectionIterator<unknown>): void {
    if (iterator.#keys === undefined) return;
    const { raw } = iterator.#collection;
    const visited = raw.size - [...iterator.#keys].length;
    iterator.#keys = skip(raw.keys(), visited);
    iterator.#inTail = false;
  }

  [Symbol.iterator](): this {
    return this;
  }

  get [Symbol.toStringTag](): string {
    return this.#collection instanceof Map ? "Map Iterator" : "Set Iterator";
  }

  [inspect.custom](): IterableIterator<unknown> {
    return skip((unobservedView(this.#collection) as RawCollection)[this.#method](), this.#count);
  }
}
Object.setPrototypeOf(CollectionIterator.prototype, ITERATOR_PROTOTYPE as object);
Reflect.deleteProperty(CollectionIterator.prototype, "constructor"); // a native iterator has none of its own

function skip(iterator: IterableIterator<unknown>, count: number): IterableIterator<unknown> {
  for (let skipped = 0; skipped < count; skipped++) iterator.next();
  return iterator;
}

/** Makes the instances of `view` pass `instanceof original`, and completes their methods. */
export function impersonate(
  view: { readonly prototype: TrackedCollection },
  original: MapConstructor | SetConstructor,
): void {
  addNewerMethods(view.prototype, original === Map ? "Map" : "Set");
  const shared = Object.getOwnPropertyDescriptors(TrackedCollection.prototype);
  Object.setPrototypeOf(printable(view.prototype), Object.create(original.prototype, shared) as object);
  const { prototype } = original === Map ? NativeMap : NativeSet;
  Object.defineProperty(Object.setPrototypeOf(prototype, view.prototype), "constructor", { value: original });
}

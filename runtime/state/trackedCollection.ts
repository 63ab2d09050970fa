/** The common base of the Map and Set views. */
import { VIEWED } from "../wire/codec/plainData.ts";
import { SmallSet } from "./smallSet.ts";
import type { Place } from "./membrane.ts";
import type { StateTracker } from "./membraneTracker.ts";
import type { CellStep } from "./stateObserver.ts";

export type RawCollection = Map<unknown, unknown> | Set<unknown>;

/**
 * Buffers removals, and the insertions that follow them, until the activation commits. A Map cannot reinsert an entry
 * at its old position, and saving the order at each removal would take linear time.
 */
export interface Overlay<C extends RawCollection> {
  readonly removed: SmallSet<unknown>;
  /** Entries that follow those of the raw collection. It starts as the frozen {@link TrackedCollection.noTail}. */
  tail: C;
}

const ITERATOR_PROTOTYPE: unknown = Object.getPrototypeOf(Object.getPrototypeOf([][Symbol.iterator]()));

/**
 * Views do not extend Map or Set, because code that bypasses their methods, such as `structuredClone`, would silently
 * see an empty collection instead of throwing. {@link impersonate} makes `instanceof` hold.
 */
export abstract class TrackedCollection<C extends RawCollection = RawCollection> {
  // A collection has no properties of its own, so `JSON.stringify` and `Object.keys` must find none.
  readonly #raw: C;
  readonly #tracker: StateTracker;
  #overlay: Overlay<C> | undefined = undefined;
  #place: Place | undefined = undefined;

  constructor(raw: C, tracker: StateTracker) {
    this.#raw = raw;
    this.#tracker = tracker;
  }

  get raw(): C {
    return this.#raw;
  }

  protected get tracker(): StateTracker {
    return this.#tracker;
  }

  get overlay(): Overlay<C> | undefined {
    return this.#overlay;
  }

  /** Defined while accesses to the collection are restricted. */
  get place(): Place | undefined {
    return this.#place;
  }

  set place(place: Place | undefined) {
    this.#place = place;
  }

  /** Returns the value to report to the observer for `key`. */
  protected abstract contentOf(key: unknown): unknown;
  /** A shared empty tail, which saves an allocation for most overlays. */
  protected abstract readonly noTail: C;
  protected abstract createTail(): C;
  protected abstract moveTail(tail: C): void;

  /** Exposes the raw collection to the encoder and the membrane. */
  get [VIEWED](): C {
    return this.raw;
  }

  get size(): number {
    this.place?.whole();
    const size = this.currentSize();
    if (this.tracker.observer !== undefined) this.tracker.noteReadOf(this.raw, "size", size);
    return size;
  }

  has(key: unknown): boolean {
    this.place?.entry(key, false);
    const { tracker } = this;
    if (tracker.observer !== undefined) tracker.noteRead(this.raw, key as CellStep, this.contentOf(key));
    return this.contains(key);
  }

  delete(key: unknown): boolean {
    this.place?.entry(key, false)?.write();
    const { tracker, raw } = this;
    const present = this.contains(key);
    if (tracker.observer !== undefined) tracker.noteRead(raw, key as CellStep, this.contentOf(key));
    if (!present) return false;
    this.remove(key);
    if (tracker.observer !== undefined) this.noteRemoval(key);
    return true;
  }

  clear(): void {
    this.place?.whole();
    const { tracker, raw } = this;
    const keys = this.currentKeys();
    for (const key of keys) this.remove(key);
    if (tracker.observer === undefined) return;
    for (const key of keys) tracker.noteWrite(raw, key as CellStep, undefined);
    tracker.noteWriteOf(raw, "size", 0, false);
    tracker.noteWriteOf(raw, "order", undefined, false);
  }

  applyOverlay(): void {
    const { overlay } = this;
    if (overlay === undefined) return;
    this.#overlay = undefined;
    for (const key of overlay.removed) this.raw.delete(key);
    if (overlay.tail !== this.noTail) this.moveTail(overlay.tail);
  }

  dropOverlay(): void {
    this.#overlay = undefined;
  }

  protected contains(key: unknown): boolean {
    const { overlay, raw } = this;
    if (overlay === undefined) return raw.has(key);
    return overlay.tail.has(key) || (raw.has(key) && !overlay.removed.has(key));
  }

  protected currentSize(): number {
    const { overlay, raw } = this;
    return overlay === undefined ? raw.size : raw.size - overlay.removed.size + overlay.tail.size;
  }

  /** Lists the keys in order without notifying the observer. */
  currentKeys(): unknown[] {
    const { overlay, raw } = this;
    if (overlay === undefined) return [...raw.keys()];
    return [...[...raw.keys()].filter((key) => !overlay.removed.has(key)), ...overlay.tail.keys()];
  }

  protected noteInsertion(key: unknown, value: unknown): void {
    this.tracker.noteWrite(this.raw, key as CellStep, value);
    this.tracker.noteWriteOf(this.raw, "size", this.currentSize(), true);
    this.tracker.noteWriteOf(this.raw, "order", key, false);
  }

  /** Iterates live, like Map and Set: entries added during the iteration are visited, and removed ones are skipped. */
  protected iterate<T>(project: (key: unknown) => T): CollectionIterator<T> {
    this.place?.whole();
    if (this.tracker.observer !== undefined) this.tracker.noteReadOf(this.raw, "order", this.currentKeys());
    return new CollectionIterator(
      this.raw.keys(),
      (key) => this.overlay?.removed.has(key) === true,
      () => this.overlay?.tail.keys(),
      (key) => {
        this.place?.entry(key, false);
        if (this.tracker.observer !== undefined) this.tracker.noteRead(this.raw, key as CellStep, this.contentOf(key));
        return project(key);
      },
    );
  }

  private noteRemoval(key: unknown): void {
    this.tracker.noteWrite(this.raw, key as CellStep, undefined);
    this.tracker.noteWriteOf(this.raw, "size", this.currentSize(), true);
    this.tracker.noteWriteOf(this.raw, "order", key, false);
  }

  private remove(key: unknown): void {
    const overlay = this.overlay ?? this.startOverlay();
    if (overlay.tail.size === 0 || !overlay.tail.delete(key)) overlay.removed.add(key);
  }

  protected writableTail(overlay: Overlay<C>): C {
    if (overlay.tail === this.noTail) overlay.tail = this.createTail();
    return overlay.tail;
  }

  private startOverlay(): Overlay<C> {
    if (Object.isFrozen(this.raw)) this.raw.clear(); // a received collection throws a helpful error
    this.#overlay = { removed: new SmallSet(), tail: this.noTail };
    this.tracker.recordOverlay(this);
    return this.#overlay;
  }
}

/** Iterates over a collection and then its tail. Like a native iterator, it can be resumed after a `break`. */
export class CollectionIterator<T> implements IterableIterator<T> {
  private inTail = false;

  constructor(
    private keys: Iterator<unknown> | undefined,
    private readonly isRemoved: (key: unknown) => boolean,
    private readonly tail: () => Iterator<unknown> | undefined,
    private readonly project: (key: unknown) => T,
  ) {}

  next(): IteratorResult<T, undefined> {
    while (this.keys !== undefined) {
      const step = this.keys.next();
      if (step.done === true) {
        this.keys = this.inTail ? undefined : this.tail();
        this.inTail = true;
      } else if (this.inTail || !this.isRemoved(step.value)) {
        return { done: false, value: this.project(step.value) };
      }
    }
    return { done: true, value: undefined };
  }

  [Symbol.iterator](): this {
    return this;
  }
}
Object.setPrototypeOf(CollectionIterator.prototype, ITERATOR_PROTOTYPE as object);

/**
 * Makes the instances of `view` pass `instanceof original`. Methods that the view lacks resolve to the native ones,
 * which throw.
 */
export function impersonate(
  view: { readonly prototype: TrackedCollection },
  original: MapConstructor | SetConstructor,
): void {
  const shared = Object.getOwnPropertyDescriptors(TrackedCollection.prototype);
  Object.setPrototypeOf(view.prototype, Object.create(original.prototype, shared) as object);
  Object.defineProperty(view.prototype, "constructor", { value: original });
}

/** The view of a Map in the state. */
import { type Change, type ChangeListener, Inserted } from "../../state/changes.ts";
import { type CollectionIterator, type Overlay, TrackedCollection, impersonate } from "./trackedCollection.ts";
import { keyOf } from "../../state/membraneViews.ts";
import type { CellStep } from "../../state/membrane.ts";

type RawMap = Map<unknown, unknown>;

class Overwritten implements Change {
  constructor(
    private readonly map: RawMap,
    private readonly key: unknown,
    private readonly previous: unknown,
  ) {}

  undo(): void {
    this.map.set(this.key, this.previous);
  }

  report(to: ChangeListener): void {
    to.entry(this.map, this.key);
  }
}

export class TrackedMap extends TrackedCollection<RawMap> {
  override peek(key: unknown): unknown {
    const { overlay, raw } = this;
    if (overlay === undefined) return raw.get(key);
    if (overlay.tail.has(key)) return overlay.tail.get(key);
    return overlay.removed.has(key) ? undefined : raw.get(key);
  }

  get(given: unknown): unknown {
    const key = keyOf(given);
    const { tracker } = this;
    const location = this.location?.entry(key, false);
    const value = this.overlay === undefined ? this.raw.get(key) : this.peek(key);
    tracker.listener?.noteRead(this.raw, key, value);
    return typeof value === "object" && value !== null
      ? tracker.expose(value, this.raw, key as CellStep, location)
      : value;
  }

  set(given: unknown, value: unknown): this {
    const { tracker, raw } = this;
    const key =
      typeof given === "object" || typeof given === "function" ? keyOf(tracker.adopt(given, raw, undefined)) : given;
    this.location?.entry(key, false)?.write(this.peek(key), value);
    this.refuseIfReceived();
    const next =
      typeof value === "object" || typeof value === "function" ? tracker.adopt(value, raw, key as CellStep) : value;
    if (this.overlay !== undefined) return this.setWithOverlay(key, next, this.overlay);
    const previous = raw.get(key);
    if (previous !== undefined || raw.has(key)) this.overwrite(key, previous, next);
    else {
      const change = new Inserted(raw, key);
      raw.set(key, next);
      tracker.changes.push(change);
      this.noteEntry(key, next);
    }
    return this;
  }

  keys(): CollectionIterator<unknown> {
    return this.iterate("keys", (key) => this.exposeKey(key));
  }

  values(): CollectionIterator<unknown> {
    return this.iterate("values", (key) => this.exposeAt(key));
  }

  entries(): CollectionIterator<[unknown, unknown]> {
    return this.iterate("entries", (key) => [this.exposeKey(key), this.exposeAt(key)]);
  }

  [Symbol.iterator](): CollectionIterator<[unknown, unknown]> {
    return this.entries();
  }

  forEach(visit: (value: unknown, key: unknown, map: this) => void, thisValue?: unknown): void {
    for (const [key, value] of this.entries()) visit.call(thisValue, value, key, this);
  }

  protected override moveTail(tail: RawMap): void {
    for (const [key, value] of tail) this.raw.set(key, value);
  }

  private exposeAt(key: unknown): unknown {
    return this.tracker.expose(this.peek(key), this.raw, key as CellStep, this.location?.entry(key, false));
  }

  private setWithOverlay(key: unknown, next: unknown, overlay: Overlay<RawMap>): this {
    const previous = this.peek(key);
    if (overlay.tail.has(key)) {
      overlay.tail.set(key, next);
      this.tracker.listener?.noteStore(previous, next, this.raw, key);
    } else if (this.contains(key)) {
      this.overwrite(key, previous, next);
    } else {
      this.writableTail(overlay).set(key, next);
      this.noteEntry(key, next);
    }
    return this;
  }

  private overwrite(key: unknown, previous: unknown, next: unknown): void {
    if (!Object.is(previous, next)) {
      this.tracker.record(new Overwritten(this.raw, key, previous));
      this.raw.set(key, next);
    }
    this.tracker.listener?.noteStore(previous, next, this.raw, key);
  }
}
impersonate(TrackedMap, Map);

/** The view of a Set in the state. */
import { type CollectionIterator, TrackedCollection, impersonate } from "./trackedCollection.ts";
import { keyOf } from "../../state/membraneViews.ts";
import { Inserted } from "../../state/changes.ts";

type RawSet = Set<unknown>;

export class TrackedSet extends TrackedCollection<RawSet> {
  add(given: unknown): this {
    const member = keyOf(given);
    const { tracker } = this;
    this.location?.entry(member, false)?.write();
    this.refuseIfReceived();
    if (this.contains(member)) {
      // The set is unchanged, but this still conflicts with a removal of the same member.
      tracker.listener?.noteWrite(this.raw, member, true);
      return this;
    }
    const stored =
      typeof member === "object" || typeof member === "function"
        ? keyOf(tracker.adopt(given, this.raw, undefined))
        : member;
    if (this.overlay === undefined) {
      const { raw } = this;
      const change = new Inserted(raw, stored);
      raw.add(stored);
      tracker.changes.push(change);
    } else {
      this.writableTail(this.overlay).add(stored);
    }
    this.noteEntry(stored, true);
    return this;
  }

  keys(): CollectionIterator<unknown> {
    return this.values();
  }

  values(): CollectionIterator<unknown> {
    return this.iterate("values", (member) => this.exposeKey(member));
  }

  entries(): CollectionIterator<[unknown, unknown]> {
    return this.iterate("entries", (member) => {
      const exposed = this.exposeKey(member);
      return [exposed, exposed];
    });
  }

  [Symbol.iterator](): CollectionIterator<unknown> {
    return this.values();
  }

  forEach(visit: (member: unknown, same: unknown, set: this) => void, thisValue?: unknown): void {
    for (const member of this) visit.call(thisValue, member, member, this);
  }

  override peek(member: unknown): unknown {
    return this.contains(member);
  }

  protected override moveTail(tail: RawSet): void {
    for (const member of tail) this.raw.add(member);
  }
}
impersonate(TrackedSet, Set);

/**
 * Undoes removals from a Map or a Set. A collection cannot reinsert an entry at its old position, and saving the order at
 * each removal would take linear time. From its first removal on, a collection therefore lists every key that is inserted.
 * Its order is that of the last occurrences in the list, from which a rollback rebuilds it.
 */
import type { Change, ChangeListener, StateTracker } from "../state/membraneTracker.ts";
import type { RawCollection } from "../state/trackedCollection.ts";

const INSERTED = Symbol("riven.inserted");
type Listed = RawCollection & { [INSERTED]?: unknown[] | undefined };

/** The list is discarded when it exceeds twice the size of its collection by this much. */
const SLACK = 32;

export function noteInsertion(collection: Listed, key: unknown): void {
  const keys = collection[INSERTED];
  if (keys === undefined) return;
  keys.push(key);
  // Insertions that are rolled back stay in the list, and no removal may ever follow to compact it.
  if (isLong(keys, collection)) Reflect.set(collection, INSERTED, undefined);
}

function isLong(keys: readonly unknown[], { size }: RawCollection): boolean {
  return keys.length > 2 * size + SLACK;
}

/** Removes a key that is present, and logs the removal. */
export function removeKey(collection: Listed, key: unknown, value: unknown, tracker: StateTracker): void {
  let keys = collection[INSERTED];
  if (keys === undefined || isLong(keys, collection)) {
    // An earlier removal of this activation may need the old list, so it is replaced instead of changed.
    keys = Array.from(collection.keys());
    // A frozen collection takes no list, and so gets a new one at each removal.
    Reflect.defineProperty(collection, INSERTED, { value: keys, writable: true });
  }
  const change = new Removed(collection, key, value, keys, keys.length);
  collection.delete(key);
  tracker.changes.push(change);
}

class Removed implements Change {
  constructor(
    private readonly collection: Listed,
    private readonly key: unknown,
    private readonly value: unknown,
    private readonly keys: unknown[],
    private readonly listed: number,
  ) {}

  undo(afterwards: Map<object, () => void>): void {
    const { collection, keys } = this;
    put(collection, this.key, this.value);
    keys.length = this.listed;
    Reflect.set(collection, INSERTED, keys);
    afterwards.set(collection, () => restoreOrder(collection, keys));
  }

  report(to: ChangeListener): void {
    to.removal(this.collection, this.key);
  }
}

/** Moves each entry to the end once for each occurrence of its key. */
function restoreOrder(collection: RawCollection, keys: readonly unknown[]): void {
  for (const key of keys) {
    const value = collection instanceof Map ? collection.get(key) : undefined;
    if (collection.delete(key)) put(collection, key, value);
  }
}

function put(collection: RawCollection, key: unknown, value: unknown): void {
  if (collection instanceof Map) collection.set(key, value);
  else collection.add(key);
}

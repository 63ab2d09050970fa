/**
 * Decides which routing key owns an entry of a partitioned field, from the keys that lead to the entry.
 *
 *     this.locks.set(m.name, m.session);          // `at` is [0]: the first key, `name`, is the owner
 *     this.bySession.get(m.session)?.add(m.name); // in this second index, `at` is [1]: the inner key is the owner
 */
import type { KeyedState, KeyValue } from "./routingTable.ts";

/**
 * Returns the routing key that owns an entry of a partitioned field. The field's owner must not be `"unknown"`.
 *
 * @param keys The keys that lead to the entry, outermost first.
 */
export function ownerOf({ at, owner }: KeyedState, keys: readonly unknown[]): KeyValue {
  if (typeof owner === "function") return owner(keys as never);
  const segments = at.map((position) => keys[position] as KeyValue);
  return segments.length === 1 ? segments[0] : segments;
}

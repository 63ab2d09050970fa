/**
 * Converts between a number or a bigint and the shares that the partitions have of it.
 *
 *     @On() add(m: { id: string }) { this.items.add(m.id); this.total += 1; }
 *
 * If `items` is partitioned, each partition counts its own additions in `total`. A handler that needs the total gets
 * the sum of those shares. If it assigns 7, the first partition gets 7 and the others 0. A maximum or a minimum is
 * instead given to all partitions.
 */
import type { ComponentRoute } from "./routingTable.ts";

type Merge = NonNullable<ComponentRoute["merges"]>[string];

export function mergeShares(merge: Merge, shares: readonly unknown[]): unknown {
  return (shares as readonly number[]).reduce((merged, share) => {
    if (merge === "sum") return merged + share;
    if (typeof share === "number") return Math[merge](merged, share);
    const [lower, higher] = share > merged ? [merged, share] : [share, merged];
    return merge === "max" ? higher : lower;
  });
}

export function shareOf(merge: Merge, value: unknown, partition: number): unknown {
  if (merge !== "sum" || partition === 0) return value;
  return typeof value === "bigint" ? 0n : 0;
}

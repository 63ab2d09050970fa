/** Converts between a number or a bigint and the shares that the partitions have of it. */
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

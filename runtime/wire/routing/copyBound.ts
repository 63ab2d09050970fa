import type { Bound } from "./routingTable.ts";

/**
 * Copies the bound of a forward; see `HandlerRoute.above`. A tuple may be part of the sender's state, as with
 * `forward({ ballot: this.ballot }); this.ballot[0]++`, where the forward still has the old ballot.
 */
export function copyBound(bound: Bound): Bound {
  return isTuple(bound) ? bound.map(copyBound) : bound;
}

export function isTuple(bound: Bound): bound is readonly Bound[] {
  return Array.isArray(bound);
}

/**
 * Maps the name of a route to the method that handles it. They differ if a plan routes the variants of a message
 * separately:
 *
 *     @On() receive(m: { kind: "put"; key: string } | { kind: "get"; name: string }) { … }
 *     plan(Store, { main: { by: { "receive:put": "key", "receive:get": "name" }, into: 3 } });
 *
 * The runtime treats `receive:put` and `receive:get` as two handlers, but senders and the class know only `receive`.
 */
import type { RoutingTable } from "./routingTable.ts";

/** Returns the name of the message that a route takes, as the protocol's code knows it. */
export function messageOf({ roles }: RoutingTable, role: string, handler: string): string {
  return roles[role]?.handlers[handler]?.variant?.message ?? handler;
}

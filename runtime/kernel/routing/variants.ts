/**
 * Routes that each take one variant of a message. Below the references and above the methods, each is a handler of its
 * own.
 */
import type { RoutingTable } from "./routingTable.ts";

/** Returns the name of the message that a route takes, as the protocol's code knows it. */
export function messageOf({ roles }: RoutingTable, role: string, handler: string): string {
  return roles[role]?.handlers[handler]?.variant?.message ?? handler;
}

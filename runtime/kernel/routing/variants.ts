/**
 * Routes that each take one variant of a message. Below the references and above the methods, each is a handler of its
 * own.
 */
import type { RoutingTable, Variant } from "./routingTable.ts";

/** Returns the value of a payload's discriminant, or undefined if the payload lacks it. */
export function discriminantOf(payload: unknown, { path }: Variant): unknown {
  let value = payload;
  for (const name of path) value = typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
  return value;
}

/** Returns the name of the message that a route takes, as the protocol's code knows it. */
export function messageOf({ roles }: RoutingTable, role: string, handler: string): string {
  return roles[role]?.handlers[handler]?.variant?.message ?? handler;
}

import type { RewrittenSystem } from "../system/system.ts";

/** Drops the routes to other roles. The services of a folder are built together, and each starts by itself. */
export function withRoutesOf(rewritten: RewrittenSystem, roles: readonly string[]): RewrittenSystem {
  const routes = Object.entries(rewritten.routing.roles).filter(([name]) => roles.includes(name));
  return { ...rewritten, routing: { ...rewritten.routing, roles: Object.fromEntries(routes) } };
}

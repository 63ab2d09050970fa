import { Packing } from "../system/packing.ts";
import type { RewrittenSystem } from "../system/system.ts";

/** Drops the routes to other roles. The services of a folder are built together, and each starts by itself. */
export function withRoutesOf(rewritten: RewrittenSystem, roles: readonly string[]): RewrittenSystem {
  const routes = Object.entries(rewritten.routing.roles).filter(([name]) => roles.includes(name));
  return { ...rewritten, routing: { ...rewritten.routing, roles: Object.fromEntries(routes) } };
}

/** Describes a hosted service that `service` starts, in the same way for the application and for each thread. */
export function selectHosted(rewritten: RewrittenSystem, name: string): RewrittenSystem {
  const { sinks = [], classes = [] } = rewritten.hosted?.[name] ?? {};
  return {
    ...withRoutesOf(rewritten, [name]),
    sinks,
    packing: new Packing(classes, rewritten.schema, { isHosted: true }),
  };
}

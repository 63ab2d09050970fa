/**
 * Decides whether two routing tables send every message to the same instance, by reducing each to a digest.
 *
 *     plan(Leader, { main: { by: "id", into: 3 } });
 *     plan(Leader, { main: { by: "id", into: 4 } });
 *
 * These plans give different versions, because their processes would send the votes for one ballot to different
 * partitions. Two tables that only list their handlers in another order have the same version.
 */
import { createHash } from "node:crypto";
import { ROUTING_HASH } from "./partitionOf.ts";
import type { ComponentRoute, HandlerRoute, ReplicatedRoute, RoleRoutes, RoutingTable } from "./routingTable.ts";

/**
 * Returns a digest of everything that determines the route and type of a message: names, components, partition counts,
 * handlers and keys. The order of the table's entries does not affect it. Both ends of a connection must have the same
 * version.
 */
export function tableVersion(table: RoutingTable): string {
  return digest([ROUTING_HASH, sorted(table.roles, canonicalRole), table.messages ?? null]);
}

/** Returns a short, stable hash of JSON data. */
export function digest(data: unknown): string {
  return createHash("sha256").update(JSON.stringify(data)).digest("hex").slice(0, 16);
}

function canonicalRole({ components, handlers, timers }: RoleRoutes): unknown {
  return [
    sorted(components, canonicalComponent),
    sorted(components, ({ partitions, messageKeyCode = {} }) => partitions > 1 && sorted(messageKeyCode, String)),
    sorted(handlers, canonicalHandler),
    sorted(timers, canonicalTimer),
  ];
}

function canonicalComponent(route: ComponentRoute): unknown {
  const { partitions, partitioned, coordinator, coordinates, replicates = [], keyCode, ahead } = route;
  const facts: unknown[] = [partitions, partitioned];
  if (keyCode !== undefined && partitions !== 1) facts.push("keyCode", keyCode);
  if (coordinator !== undefined) facts.push("coordinator", coordinator, replicates.toSorted());
  if (ahead !== undefined) {
    const keys = sorted(ahead, ({ by }) => by ?? null);
    facts.push("ahead", keys);
  }
  if (coordinates !== undefined) facts.push("coordinates", coordinates);
  return facts;
}

function canonicalHandler(route: HandlerRoute): unknown {
  const facts: unknown[] = [route.component, route.by ?? null, route.internal === true];
  if (route.channel !== undefined) facts.push(route.channel);
  facts.push(...canonicalReplication(route.replicated));
  if (route.replies !== undefined) facts.push("replies", route.replies);
  if (route.borrows !== undefined) facts.push(route.escalates === undefined ? "borrows" : "escalates");
  if (route.yields === true) facts.push("yields");
  if (route.logged === true) facts.push("logged");
  facts.push(...canonicalReplication(route.broadcast));
  if (route.rotates === true) facts.push("rotates");
  if (route.variant !== undefined) facts.push(route.variant.message, route.variant.path, route.variant.value);
  return facts;
}

function canonicalTimer({ component, replicated, borrows }: RoleRoutes["timers"][string]): unknown {
  if (replicated === undefined && borrows === undefined) return component;
  return [component, ...canonicalReplication(replicated)];
}

function canonicalReplication(replicated: ReplicatedRoute | undefined): readonly unknown[] {
  if (replicated === undefined) return [];
  const sends = sorted(replicated.sends ?? {}, (send) =>
    send === "each" ? send : send.sealed.map(({ path, order }) => [path, order !== undefined]),
  );
  return [["replicated", sends], ...(replicated.readsClock === true ? ["clock"] : [])];
}

function sorted<T>(entries: Readonly<Record<string, T>>, canonical: (value: T) => unknown): unknown {
  return Object.entries(entries)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([name, value]) => [name, canonical(value)]);
}

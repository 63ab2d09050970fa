import { createHash } from "node:crypto";
import { ROUTING_HASH } from "./partitionOf.ts";
import type { ReplicatedRoute, RoleRoutes, RoutingTable } from "./routingTable.ts";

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

function canonicalRole(routes: RoleRoutes): unknown {
  return [
    sorted(routes.components, ({ partitions, partitioned, coordinator, coordinates, replicates, keyCode, ahead }) => [
      partitions,
      partitioned,
      ...(keyCode === undefined || partitions === 1 ? [] : ["keyCode", keyCode]),
      ...(coordinator === undefined ? [] : ["coordinator", coordinator, [...(replicates ?? [])].sort()]),
      ...(ahead === undefined ? [] : ["ahead", sorted(ahead, ({ by }) => by ?? null)]),
      ...(coordinates === undefined ? [] : ["coordinates", coordinates]),
    ]),
    sorted(
      routes.components,
      ({ partitions, messageKeyCode = {} }) => partitions > 1 && sorted(messageKeyCode, String),
    ),
    sorted(routes.handlers, (route) => [
      route.component,
      route.by ?? null,
      route.internal === true,
      ...(route.channel === undefined ? [] : [route.channel]),
      ...canonicalReplication(route.replicated),
      ...(route.replies === undefined ? [] : ["replies", route.replies]),
      ...(route.borrows === undefined ? [] : [route.escalates === undefined ? "borrows" : "escalates"]),
      ...(route.yields === true ? ["yields"] : []),
      ...canonicalReplication(route.broadcast),
      ...(route.rotates === true ? ["rotates"] : []),
      ...(route.variant === undefined ? [] : [route.variant.message, route.variant.path, route.variant.value]),
    ]),
    sorted(routes.timers, (timer) =>
      (timer.replicated ?? timer.borrows) === undefined
        ? timer.component
        : [timer.component, ...canonicalReplication(timer.replicated)],
    ),
  ];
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

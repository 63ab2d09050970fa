import {
  ownerOf,
  type ComponentRoute,
  type HandlerRoute,
  type RewrittenSystem,
  type RoleRoutes,
  type StateShare,
} from "../../../runtime/index.ts";
import { mapValues } from "../../collections.ts";

/**
 * Returns the same system with a different mapping of keys to partitions. The hash function and the ids in use decide
 * which keys share a partition, and a correct rewrite must not depend on that. Equal keys still reach the same
 * partition. Salt 0 changes nothing.
 */
export function saltRouting(rewritten: RewrittenSystem, salt: number): RewrittenSystem {
  if (salt === 0) return rewritten;
  const roles = mapValues(rewritten.routing.roles, (role: RoleRoutes) => ({
    ...role,
    components: mapValues(role.components, (route) => saltComponent(route, salt)),
    handlers: mapValues(role.handlers, (route) => saltRoute(route, salt)),
  }));
  return { ...rewritten, routing: { ...rewritten.routing, roles } };
}

function saltRoute<Route extends Partial<HandlerRoute>>(route: Route, salt: number): Route {
  const { key, draws } = route;
  return {
    ...route,
    ...(key && { key: (payload: never, from: { readonly id: string }) => [salt, key(payload, from)] }),
    ...(draws && { draws: { ...draws, key: (id: string) => [salt, draws.key(id)] } }),
  };
}

function saltComponent(route: ComponentRoute, salt: number): ComponentRoute {
  const saltShare = (share: StateShare): StateShare =>
    typeof share === "string" || share.owner === "unknown"
      ? share
      : { ...share, owner: (keys: readonly unknown[]) => [salt, ownerOf(share, keys)] };
  const { state, timers = {}, ahead } = route;
  if (ahead !== undefined) return { ...route, ahead: mapValues(ahead, (entry) => saltRoute(entry, salt)) };
  if (state === undefined) return route;
  // A durable field keeps only the initial entries that `owners` assigns to its partition.
  const owners = route.owners && mapValues(route.owners, (owner) => (keys: never) => [salt, owner(keys)]);
  return {
    ...route,
    state: mapValues(state, saltShare),
    timers: mapValues(timers, saltShare),
    ...(owners && { owners }),
  };
}

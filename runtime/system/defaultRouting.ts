/**
 * Builds the routing table for roles that no plan rewrites, so that the original and the rewritten system run on the
 * same code.
 *
 *     @Role() class Participant { @On() vote(m: Ballot) { … } @Every(100) resend() { … } }
 *
 * This role gets one component, `main`, with one partition. Both `vote` and `resend` are routed to it.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { describeDurable } from "../../decorators/markers.ts";
import { externalClientsOf, type SystemDefinition } from "./system.ts";
import { roleOf, triggersOf } from "../wire/routing/roleHandlers.ts";
import type { RoleRoutes, RoutingTable } from "../wire/routing/routingTable.ts";

/** The only component of an unrewritten role, and the component that keeps the address of a rewritten one. */
export const MAIN = "main";

/**
 * Builds the routing table of the system as written: every role, external or not, is one component with one partition.
 */
export function defaultRouting(system: SystemDefinition): RoutingTable {
  const drivers = externalClientsOf(system).map(({ driver }) => driver);
  const classes: readonly RoleClass[] = [...system.roles.map(({ role }) => role), ...drivers];
  return { roles: Object.fromEntries(classes.map((target) => [roleOf(target).name, defaultRoutes(target)])) };
}

function defaultRoutes(target: RoleClass): RoleRoutes {
  const triggers = [...triggersOf(target)];
  const durable = describeDurable(target);
  const routesOf = (message: boolean): { readonly [handler: string]: { readonly component: string } } =>
    Object.fromEntries(
      triggers.filter(([, { kind }]) => (kind === "message") === message).map(([name]) => [name, { component: MAIN }]),
    );
  return {
    components: { [MAIN]: { partitions: 1, partitioned: false, ...(durable.length > 0 && { durable }) } },
    handlers: routesOf(true),
    timers: routesOf(false),
  };
}

/**
 * Builds the routes to a role that no plan rewrites, so that the original and the rewritten system run on the
 * same code.
 *
 *     @Role() class Participant { @On() vote(m: Ballot) { … } @Every(100) resend() { … } }
 *
 * This role gets one component, `main`, with one partition. Both `vote` and `resend` are routed to it.
 */
import type { RoleClass } from "../../decorators/binding.ts";
import { describeDurable } from "../../decorators/markers.ts";
import { triggersOf } from "../wire/routing/roleHandlers.ts";
import type { RoleRoutes } from "../wire/routing/routingTable.ts";

/** The only component of an unrewritten role, and the component that keeps the address of a rewritten one. */
export const MAIN = "main";

export function defaultRoutes(target: RoleClass): RoleRoutes {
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

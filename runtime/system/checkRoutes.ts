/** Refuses a routing table that contradicts itself or its classes, as after an edit of a generated file. */
import type { ComponentRoute, HandlerRoute, RoleRoutes } from "../wire/routing/routingTable.ts";
import { describeDurable, describeRole } from "../../decorators/markers.ts";
import { type SealedColumns, sealedColumns } from "./coordinationLayout.ts";
import type { RoleClass } from "../../decorators/binding.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import type { NodeClass, RewrittenSystem } from "./system.ts";

const REBUILD = "Build it again: riven build.";

/** @throws Error for the first contradiction in the routes to one role. */
export function checkRoutes(roleClass: RoleClass, { routing, components, schema }: RewrittenSystem): void {
  const { name } = roleOf(roleClass);
  const [routes, classes] = [routing.roles[name], components[name]];
  const built = classes && schema?.roles[name]?.durable;
  const unstored = built && describeDurable(roleClass).find((field) => !Object.hasOwn(built, field));
  if (unstored !== undefined)
    throw new Error(`${name}.${unstored} was not @Durable() when the rewritten system was built. ${REBUILD}`);
  if (routes === undefined) return;
  const problem = findCoordinationProblem(routes);
  if (problem !== undefined) throw new Error(`The routing table of ${name} ${problem}. ${REBUILD}`);
  for (const [component, componentClass] of Object.entries(classes ?? {})) {
    const route = routes.components[component];
    if (route !== undefined) checkDurableFields(name, component, componentClass, route.durable ?? []);
  }
  for (const [handler, route] of Object.entries(routes.handlers)) {
    const found = findChannelProblem(route, sealedColumns(routing, name, route.variant?.message ?? handler));
    if (found !== undefined) throw new Error(`${name}.${handler} ${found}. ${REBUILD}`);
  }
}

/** Describes the first inconsistency in the coordination of a role, if there is one. */
function findCoordinationProblem({ components, handlers, timers }: RoleRoutes): string | undefined {
  for (const [name, { coordinates, coordinator, partitions, partitioned }] of Object.entries(components)) {
    if (coordinates !== undefined) {
      if (components[coordinates]?.coordinator !== name) return `has a coordinator ${name} that no component uses`;
      if (partitions !== 1 || partitioned) return `has a coordinator ${name} in several partitions`;
    }
    if (coordinator !== undefined && components[coordinator]?.coordinates !== name)
      return `has a component ${name} that ${coordinator} does not coordinate`;
  }
  const routes: readonly (readonly [string, HandlerRoute])[] = Object.entries({ ...timers, ...handlers });
  for (const [name, route] of routes) {
    const { component, replicated, parks, internal } = route;
    const problem = findLoanProblem(route, components[component]);
    if (problem !== undefined) return `lets ${name} ${problem}`;
    if (components[component]?.coordinates !== undefined) return `routes ${name} to a coordinator`;
    if (replicated === undefined) continue;
    if (components[component]?.coordinator === undefined)
      return `replicates ${name}, and ${component} has no coordinator`;
    if (parks !== undefined) return `replicates ${name}, which waits for an entry`;
    if (internal === true) return `replicates ${name}, which other components forward to`;
  }
  return undefined;
}

function findLoanProblem(route: HandlerRoute, component: ComponentRoute | undefined): string | undefined {
  const { borrows, escalates, replicated, parks, draws, internal } = route;
  if (borrows === undefined) return escalates && "escalate without a loan";
  if (component?.coordinator === undefined || component.state === undefined)
    return "borrow from a component without a coordinator or a list of its state";
  if ((replicated ?? parks ?? draws) !== undefined || internal === true)
    return "borrow, although it is replicated, forwarded or parked, or draws its key";
  const { state, owners = {}, merges = {}, replicates = [], lent = [] } = component;
  const keyed = Object.keys(owners).filter((field) => typeof state[field] === "object");
  const lendable = [...keyed, ...Object.keys(merges), ...replicates, ...lent];
  const field = Object.keys(borrows).find((borrowed) => !lendable.includes(borrowed));
  return field && `borrow ${field}, which the partitions cannot lend`;
}

/**
 * Checks a generated class against the routing table, which decides what is stored. A role's own class is exempt,
 * because several components may share it.
 *
 * @throws Error when the table omits a `@Durable()` field, whose data would otherwise be lost silently.
 */
function checkDurableFields(role: string, name: string, componentClass: NodeClass, durable: readonly string[]): void {
  if (describeRole(componentClass) !== undefined) return;
  const missing = describeDurable(componentClass).find((field) => !durable.includes(field));
  if (missing === undefined) return;
  throw new Error(
    `The routing table does not store the @Durable() field ${missing} of ${role}.${name}. Run riven build again.`,
  );
}

/** Finds a route that no channel can implement. For example, a parked forward would block those behind it. */
function findChannelProblem(
  { internal, channel, above, parks, wakes, replies }: HandlerRoute,
  sealedBy: SealedColumns | undefined,
): string | undefined {
  if (![undefined, "ordered", "acknowledged"].includes(channel)) return `has the unknown channel ${String(channel)}`;
  if (internal !== true && channel !== undefined) return "has a channel, and is not internal";
  if (internal !== true && wakes !== undefined) return "wakes messages, and is not internal";
  if (channel !== "acknowledged" && above !== undefined) return "has a bound, and its channel is not acknowledged";
  if (replies !== undefined && above !== undefined) return "replies, and may be suppressed";
  if (channel !== undefined && parks !== undefined) return "waits for an entry, and has a channel";
  if (channel !== undefined && sealedBy !== undefined) return "arrives as fragments, and has a channel";
  return undefined;
}

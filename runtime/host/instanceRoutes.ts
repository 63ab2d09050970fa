/**
 * Selects what a deployment says about one instance.
 *
 * It also decides whether a crashed instance may restart alone. With only `@Durable() votes = new Map()`, its log
 * restores everything. With a further `seen = new Set()`, it would come back without `seen` while its siblings keep
 * their state, which no crash of the original does, so the whole node restarts.
 */
import type { Trigger } from "../../decorators/markerTypes.ts";
import { memberOf } from "../wire/routing/fieldPaths.ts";
import type { ComponentRoute } from "../wire/routing/routingTable.ts";
import type { DeployedComponent, DeployedHandler, DeployedRole, Deployment } from "../system/deployment.ts";
import { printInstance, type DeployedInstance } from "../wire/address.ts";
import { coordinationKind } from "../wire/reservedHandlers.ts";
import { stateOf } from "./stateOf.ts";

export interface InstanceRoutes {
  readonly role: DeployedRole;
  /** The index of `deployed` within the role. */
  readonly component: number;
  readonly deployed: DeployedComponent;
  readonly route: ComponentRoute;
  /** The message handlers that the component's class implements. */
  readonly handlers: readonly DeployedHandler[];
  /** The timer, start and recovery handlers that fire at the component. */
  readonly triggers: readonly { readonly handler: string; readonly trigger: Trigger }[];
}

export function routesOf({ roles }: Deployment, instance: DeployedInstance): InstanceRoutes {
  const role = roles.get(instance.role);
  if (role === undefined) throw new Error(`${printInstance(instance)}: the system has no role ${instance.role}.`);
  const component = role.components.findIndex(({ name }) => name === instance.component);
  const deployed = role.components[component];
  if (deployed === undefined) throw new Error(`${printInstance(instance)}: no such component.`);
  const handlers = [...role.handlers.values()].filter(
    ({ name, component: to, replicated, onward, carries }) =>
      ((replicated ?? onward)?.component ?? to) === component &&
      carries === undefined &&
      coordinationKind(name) === undefined,
  );
  const triggers = [...role.timers]
    .filter(([, timer]) => timer.component === deployed.name)
    .map(([handler, { trigger }]) => ({ handler, trigger }));
  return { role, component, deployed, route: deployed.route, handlers, triggers };
}

export function handlersFor({ triggers }: InstanceRoutes, ...kinds: readonly Trigger["kind"][]): readonly string[] {
  return triggers.filter(({ trigger }) => kinds.includes(trigger.kind)).map(({ handler }) => handler);
}

/**
 * Tests whether a component receives or may send on a stateful channel.
 *
 * @param to The components that it forwards to.
 */
export function isEndOfChannels({ role, component }: InstanceRoutes, to: ReadonlySet<string>): boolean {
  return [...role.handlers.values()].some(({ name, channel, component: receiver }) => {
    if (channel === undefined) return false;
    return (
      receiver === component || (coordinationKind(name) === undefined && to.has(role.components[receiver]?.name ?? ""))
    );
  });
}

/** Tests whether a component has state that its log does not restore, apart from channels and continuations. */
export function losesStateInCrash(routes: InstanceRoutes, object: object): boolean {
  const { deployed, route } = routes;
  // A field that starts with a binding is state only if a handler assigns it, which the compiler knows.
  const fields = [...stateOf(object).map(({ name }) => name), ...Object.keys(route.state ?? {}).map(memberOf)];
  const hasVolatileField =
    fields.some((name) => !deployed.durable.includes(name)) ||
    Object.values(Object.getOwnPropertyDescriptors(object)).some(({ value }) => typeof value === "function");
  return (
    hasVolatileField || route.observesRestart === true || handlersFor(routes, "after", "start", "recover").length > 0
  );
}

/**
 * Tests whether `@Fifo` messages pass through a role's front. If that restarted alone, the messages inside it would leave
 * a gap between others that the node remembers.
 */
export function hasOrderedFront({ handlers }: DeployedRole): boolean {
  return [...handlers.values()].some(({ onward, isOrdered }) => onward !== undefined && isOrdered === true);
}

/** Tests whether handlers may change a payload that an earlier version has stored frozen. */
export function thawsPayloads({ handlers }: DeployedRole): boolean {
  return [...handlers.values()].some(({ codec }) => codec.isWritable);
}

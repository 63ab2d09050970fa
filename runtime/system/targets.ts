/** Finds the node and the route that a send statement, or a call of an application, names. */
import { unlistedInstance, type DeployedInstance, type DeployedNode } from "../wire/address.ts";
import { followPath } from "../wire/routing/fieldPaths.ts";
import type { DeployedHandler, DeployedRole, Deployment } from "./deployment.ts";

/** The node that a reference names. `node` is undefined when the deployment has no node with that id. */
export interface ReferencedNode {
  readonly role: string;
  readonly id: string;
  readonly node: DeployedNode | undefined;
  /** Indexed by component, then partition. Empty when the node does not exist. */
  readonly instances: readonly (readonly DeployedInstance[])[];
}

/** Returns the function that finds the route of a payload, for a message that the role receives. */
export function routeFinderOf(role: DeployedRole, message: string): (payload: unknown) => DeployedHandler {
  const routes = [...role.handlers.values()].filter((route) => !route.internal && route.message === message);
  const last = routes.at(-1) as DeployedHandler;
  const { variant } = last;
  if (variant === undefined) return () => last;
  const variants = new Map<unknown, DeployedHandler>(routes.map((route) => [route.variant?.value, route]));
  // Any route refuses a payload that is of no variant.
  return (payload) => variants.get(followPath(payload, variant.path)) ?? last;
}

export function targetOf(role: DeployedRole, id: string): ReferencedNode {
  const instances = role.instances.get(id) ?? (role.isOpen ? [[unlistedInstance(role.name, id)]] : []);
  return { role: role.name, id, node: instances[0]?.[0]?.node, instances };
}

/** Tests whether other nodes can send a message of this name to a role. */
export function receives({ handlers }: DeployedRole, message: string): boolean {
  const direct = handlers.get(message);
  if (direct !== undefined) return !direct.internal && direct.message === message;
  return [...handlers.values()].some((handler) => handler.message === message);
}

/** Lists the instances of the roles that are not external. They precede those of external roles. */
export function serverInstances({ instances, roles }: Deployment): readonly DeployedInstance[] {
  return instances.filter(({ role }) => roles.get(role)?.external === false);
}

/** Lists the external instances that issue operations. */
export function issuingInstances({ instances, roles }: Deployment): readonly DeployedInstance[] {
  return instances.filter(({ role }) => roles.get(role)?.issuesOperations === true);
}

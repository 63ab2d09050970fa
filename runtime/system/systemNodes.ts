/** Reads the nodes of a system, and their arguments, from its definition. */
import type { ProtocolSchema } from "../../decorators/schema.ts";
import { roleOf } from "../wire/routing/roleHandlers.ts";
import { passiveDriver } from "./passiveDrivers.ts";
import type { RoleInstances, ExternalClients, SystemDefinition } from "./system.ts";

/** Returns the constructor arguments of a node, or undefined if neither the node nor its role has any. */
export function configurationOf(
  { configuration, configurations = {} }: Pick<RoleInstances, "configuration" | "configurations">,
  id: string,
): readonly unknown[] | undefined {
  return Object.hasOwn(configurations, id) ? configurations[id] : configuration;
}

/** Lists the entries of `clients`, in whichever form the system gives them. */
export function externalClientsOf({ clients = [] }: Pick<SystemDefinition, "clients">): readonly ExternalClients[] {
  return "driver" in clients ? [clients] : clients;
}

/** The id of a port's only node. */
export const PORT_NODE = "port";

/** Adds a node for each port of a schema, which gives its requests an address. */
export function withPortNodes(definition: SystemDefinition, schema: ProtocolSchema | undefined): SystemDefinition {
  const ports = Object.entries(schema?.roles ?? {}).flatMap(([name, { isPort, handlers }]) =>
    isPort ? [{ driver: passiveDriver(name, Object.keys(handlers)), nodes: [PORT_NODE] }] : [],
  );
  return { ...definition, clients: [...externalClientsOf(definition), ...ports] };
}

/** Returns the ids of an external role's nodes in a run with the given number of clients. */
export function externalIds({ driver, nodes }: ExternalClients, clients: number): readonly string[] {
  return typeof nodes === "object" ? nodes : defaultIds(roleOf(driver).name, nodes ?? clients);
}

/** Returns `participant-1`, `participant-2`, … for the role `Participant`. */
export function defaultIds(role: string, nodes: number): readonly string[] {
  if (!Number.isSafeInteger(nodes) || nodes < 1) {
    throw new RangeError(`The number of nodes of ${role} must be a positive integer, not ${String(nodes)}.`);
  }
  const stem = role.replace(/(?<=[a-z0-9])(?=[A-Z])/g, "-").toLowerCase();
  return Array.from({ length: nodes }, (_, i) => `${stem}-${String(i + 1)}`);
}

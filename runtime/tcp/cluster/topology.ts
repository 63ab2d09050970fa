/** Lets a client follow a cluster whose partitions are no longer those of its own build and cluster file. */
import type { RoleRoutes } from "../../wire/routing/routingTable.ts";
import type { Deployment } from "../../system/deployment.ts";
import { deployMembership, type Program } from "../../system/membership.ts";
import { serverInstances } from "../../system/targets.ts";
import { printInstance, type LogicalAddress } from "../../wire/address.ts";
import { checkClusterFile, type ClusterFile } from "./clusterFile.ts";

/** The part of its cluster file that a server tells its clients. No single node may change their view of the members. */
export interface Topology extends Pick<ClusterFile, "rewritten" | "processes"> {
  /** The names of the instances, in the order of their numbers. */
  readonly instances: readonly string[];
}

export function topologyOf(deployment: Deployment, { rewritten, processes }: ClusterFile): Topology {
  return { rewritten, processes, instances: serverInstances(deployment).map(printInstance) };
}

/**
 * Applies the topology of the server that has answered at an address. A client that reaches it under another address
 * than its peers do, as through a proxy, keeps the addresses that it has.
 *
 * @throws Error when the result is no valid cluster file.
 */
export function withTopology(file: ClusterFile, { rewritten, processes }: Topology, dialled: string): ClusterFile {
  const own = new Map(file.processes.map(({ name, address }) => [name, address]));
  const isDirect = processes.some(({ address }) => address === own.get(dialled));
  const reached = isDirect
    ? processes
    : processes.map((process) => ({ ...process, address: own.get(process.name) ?? process.address }));
  return checkClusterFile({ ...file, rewritten, processes: reached }, `of ${dialled}`);
}

/**
 * Lays out a system for clients, with the components and partition counts of the instances that a file places. A
 * component that the build lacks, such as the coordinator of an added handler, only takes up its numbers.
 *
 * @param numbered See {@link Topology.instances}. Without it, the build's components come first.
 */
export function deployClients(
  { system, rewritten = system.rewritten }: Program,
  { partitions: _, ...file }: ClusterFile,
  local: readonly LogicalAddress[],
  numbered?: readonly string[],
): Deployment {
  const [roles, classes] = [{ ...rewritten?.routing.roles }, { ...rewritten?.components }];
  const instances = numbered ?? file.processes.flatMap((process) => process.instances);
  for (const [role, routes] of Object.entries(roles)) {
    const prefix = `${role}/${file.roles[role]?.nodes[0] ?? ""}#`;
    const placed = instances.flatMap((instance) =>
      instance.startsWith(prefix) ? instance.slice(prefix.length, instance.lastIndexOf(".")) : [],
    );
    const own = Object.keys(routes.components);
    const names = [...new Set(numbered === undefined ? [...own, ...placed] : [...placed, ...own])];
    roles[role] = withComponents(routes, names, placed);
    if (role in classes)
      classes[role] = { ...Object.fromEntries(names.map((name) => [name, Object])), ...classes[role] };
  }
  const followed = rewritten && { ...rewritten, components: classes, routing: { ...rewritten.routing, roles } };
  return deployMembership({ system, rewritten: followed }, file, local, () => false);
}

/** @param placed The component of each instance of one node. */
function withComponents(routes: RoleRoutes, names: readonly string[], placed: readonly string[]): RoleRoutes {
  const components = names.map((name) => {
    const partitions = Math.max(1, placed.filter((component) => component === name).length);
    return [name, { partitioned: false, ...routes.components[name], partitions }] as const;
  });
  return { ...routes, components: Object.fromEntries(components) };
}

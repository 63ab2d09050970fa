/** Queries the routing table about partially partitioned components, which replicate some state on every partition. */
import type {
  ComponentRoute,
  DeployedInstance,
  Deployment,
  LogicalAddress,
  ReplicatedRoute,
  MergedColumn,
} from "../../runtime/index.ts";
import { isInFields, type Access, type Activation, type Fragment } from "../simulator/index.ts";

/** Returns the route of a replicated activation, which runs on every partition, or undefined for any other. */
export function replicationOf(
  { table }: Deployment,
  { node, handler }: Pick<Activation, "node" | "handler">,
): ReplicatedRoute | undefined {
  const routes = table.roles[node.role];
  return (routes?.handlers[handler] ?? routes?.timers[handler])?.replicated;
}

/** Tests whether the iterations of a replicated activation are separate handlers of their keys. */
export function isPerEntry(deployment: Deployment, activation: Pick<Activation, "node" | "handler">): boolean {
  return replicationOf(deployment, activation)?.perEntry === true;
}

/** Tests whether an activation borrows, always or because it has escalated. */
export function isLoan({ table }: Deployment, { node, handler, fragments }: Activation): boolean {
  const routes = table.roles[node.role];
  if (routes?.handlers[handler]?.escalates !== undefined)
    return fragments.some(({ outcome }) => outcome === "abandoned");
  return (routes?.handlers[handler] ?? routes?.timers[handler])?.borrows !== undefined;
}

/** Tests whether an activation is a round of the barrier, and so has a fragment on every partition. */
export function isRound(deployment: Deployment, activation: Activation): boolean {
  return replicationOf(deployment, activation) !== undefined || isLoan(deployment, activation);
}

/** Returns the fragment in which the coordinator decided a round, unless a crash has lost the decision. */
export function decisionOf({ fragments }: Activation): Fragment | undefined {
  return fragments.find(({ outcome, durability }) => outcome === "decided" && !durability.lost);
}

/** Tests whether an activation is a loan that was decided without a record, as one without a net change is. */
export function isUnloggedLoan(deployment: Deployment, activation: Activation): boolean {
  return isLoan(deployment, activation) && decisionOf(activation)?.durability.wroteRecord === false;
}

/** Returns the route of a fragment that its activation has forwarded to every partition. */
export function broadcastOf({ table }: Deployment, { instance, handler }: Fragment): ReplicatedRoute | undefined {
  return table.roles[instance.role]?.handlers[handler]?.broadcast;
}

/** Returns the columns of a message that the runtime merges from the outputs of all partitions. */
export function sealedColumns(
  deployment: Deployment,
  activation: Pick<Activation, "node" | "handler" | "fragments">,
  to: LogicalAddress,
  handler: string,
): readonly MergedColumn[] {
  const routes = [
    replicationOf(deployment, activation),
    ...activation.fragments.map((one) => broadcastOf(deployment, one)),
  ];
  const sends = routes.map((route) => route?.sends?.[`${to.role}.${handler}`]);
  return sends.find((send) => typeof send === "object")?.sealed ?? [];
}

/** Tests whether an access is to state of a coordinated component that is partitioned rather than replicated. */
export function isPartitionedState(deployment: Deployment, { cell, instance }: Access): boolean {
  const route = routeOf(deployment, instance);
  return route?.coordinator !== undefined && !isReplicatedCell(deployment, instance, cell);
}

/** Tests whether an access is to a partition's share of a number, which has another value than the original's. */
export function isShare(deployment: Deployment, { cell, instance }: Access): boolean {
  const { merges } = routeOf(deployment, instance) ?? {};
  return merges !== undefined && isInFields(cell, Object.keys(merges));
}

/**
 * Tests whether an access is to a container that lies above the routing key, such as a row of a `Tally` that is
 * partitioned by source. Each partition creates its own copy of the container, so only the entries in it are cells of
 * the original. A partition's share of a number is no such cell either.
 */
export function isAboveRoutingKey(deployment: Deployment, access: Access): boolean {
  if (isShare(deployment, access)) return true;
  const { cell, instance } = access;
  const { state } = routeOf(deployment, instance) ?? {};
  let depth = 0;
  for (let container = cell.parent; container !== undefined; container = container.parent) depth += 1;
  if (cell.aspect !== "value" || depth === 0) return false;
  const share = state?.[cell.field];
  return typeof share === "object" && share.at.some((position) => position >= depth);
}

/** Tests whether a cell lies in a replicated field, which may be a property of a helper object. */
export function isReplicatedCell(
  deployment: Deployment,
  instance: DeployedInstance,
  { field, name }: Access["cell"],
): boolean {
  const { replicates = [] } = routeOf(deployment, instance) ?? {};
  return replicates.some(
    (path) => path === field || (path.includes(".") && name.startsWith(path.replace(/\.([^.]+)/g, '["$1"]'))),
  );
}

/** Tests whether every partition of the component holds a replica of the field. */
export function isReplicatedField(deployment: Deployment, instance: DeployedInstance, field: string): boolean {
  return routeOf(deployment, instance)?.replicates?.includes(field) === true;
}

/** Tests whether an instance is one of several partitions of its component. */
export function isPartition(deployment: Deployment, instance: DeployedInstance): boolean {
  return (routeOf(deployment, instance)?.partitions ?? 1) > 1;
}

/** Tests whether an instance is a coordinator, which only orders the partitions' rounds and runs no original code. */
export function isCoordinator(deployment: Deployment, instance: DeployedInstance): boolean {
  return routeOf(deployment, instance)?.coordinates !== undefined;
}

/** Returns the fragments that run original code, which excludes those of coordinators. */
export function ownFragments(deployment: Deployment, fragments: readonly Fragment[]): readonly Fragment[] {
  return fragments.filter(({ instance }) => !isCoordinator(deployment, instance));
}

export function routeOf({ table }: Deployment, { role, component }: DeployedInstance): ComponentRoute | undefined {
  return table.roles[role]?.components[component];
}

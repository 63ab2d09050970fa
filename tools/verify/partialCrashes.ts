/**
 * Implements the specification of `restart: "alone"`, in which the original may crash for only some keys.
 *
 * The keys of each partition get a copy of the original node, which crashes as a whole, with its real log and its real
 * recovery, when that partition restarts. The copies stand for one node only if they share no activation, which
 * {@link findSharedActivation} tests, and no cell, which the conflict order and the ownership check test. A run without
 * such a restart is replayed on one node.
 */
import type { DeployedInstance, DeployedNode, Deployment, RoutingTable } from "../../runtime/index.ts";
import { mapValues } from "../collections.ts";
import type { SimulatedRun } from "../simulator/index.ts";
import { describeActivation, describeInstance } from "./describe.ts";
import type { Problem } from "./verdict.ts";

/** Returns the original with a copy of a node for each entry of {@link SimulatedRun.shards}. */
export function withShards(original: Deployment, { shards, deployment }: SimulatedRun): Deployment {
  if (shards.size === 0) return original;
  const copiesOf = (whole: DeployedInstance): readonly DeployedInstance[] => {
    const own = [...shards].filter(([{ role, id }]) => role === whole.role && id === whole.id);
    return own.length === 0 ? [whole] : own.map(([{ partition }, node]) => ({ ...whole, partition, node }));
  };
  const instances = original.instances.flatMap(copiesOf);
  const roles: Record<string, RoutingTable["roles"][string]> = { ...original.table.roles };
  for (const { role, component } of shards.keys()) {
    const [routes, rewritten] = [roles[role], deployment.table.roles[role]?.components[component]];
    if (routes === undefined || rewritten?.owners === undefined) continue;
    // A copy starts with only its own entries of a durable field, as the partition does.
    const { partitions, owners } = rewritten;
    roles[role] = {
      ...routes,
      components: mapValues(routes.components, (route) => ({ ...route, partitions, owners })),
    };
  }
  return { ...original, instances, nodes: instances.map(({ node }) => node), table: { ...original.table, roles } };
}

/** Finds an activation whose effects belong to the keys of no single partition, although partitions restart alone. */
export function findSharedActivation(run: SimulatedRun): Problem | undefined {
  for (const activation of run.shards.size === 0 ? [] : run.activations) {
    const instances = [...new Set(activation.fragments.map(({ instance }) => instance))];
    if (instances.length < 2 || !instances.some((instance) => run.shards.has(instance))) continue;
    const names = instances.map((instance) => describeInstance(run, instance)).join(", ");
    return {
      kind: "durability",
      summary: `${describeActivation(run, activation)} on several instances (${names}), of which one can forget it alone.`,
      trace: run.restarts.flatMap(({ partition }) =>
        partition ? `${describeInstance(run, partition)} restarted alone` : [],
      ),
    };
  }
  return undefined;
}

/** Returns the node under which a run lists the activations and the final state of a node of the original. */
export function counterpartOf({ shards, deployment }: SimulatedRun, node: DeployedNode): DeployedNode | undefined {
  if ([...shards.values()].includes(node)) return node;
  return deployment.nodes.find(({ role, id }) => role === node.role && id === node.id);
}

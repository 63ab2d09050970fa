/**
 * Addresses of nodes and of their instances.
 *
 *     this.leader.voted({ id: "b1" });
 *
 * The protocol sends this message to the node `Leader/leader-1`. If a plan has moved `voted` to a partitioned
 * component, the runtime delivers it to an instance such as `Leader/leader-1#collector.2`.
 */

/** The address of a node as protocols see it. Rewrites do not change it. */
export interface LogicalAddress {
  readonly role: string;
  readonly id: string;
}

/** The address of one partition of one component of a node. */
export interface InstanceAddress extends LogicalAddress {
  readonly component: string;
  readonly partition: number;
}

/** A node with the number that identifies it on the wire. All processes of a deployment agree on the numbers. */
export interface DeployedNode extends LogicalAddress {
  readonly number: number;
}

/** An instance with the number that identifies it on the wire. */
export interface DeployedInstance extends InstanceAddress {
  readonly number: number;
  readonly node: DeployedNode;
}

/** The number of a node of an open role that the deployment does not list, and of that node's only instance. */
export const UNLISTED = -1;

/** Creates the only instance of an unlisted node. */
export function unlistedInstance(role: string, id: string): DeployedInstance {
  return { role, id, component: "main", partition: 0, number: UNLISTED, node: { role, id, number: UNLISTED } };
}

/** Formats an instance as `Leader/leader-1#collector.2`. */
export function printInstance(address: InstanceAddress): string {
  return `${printLogical(address)}#${address.component}.${String(address.partition)}`;
}

/** Formats a node as `Leader/leader-1`. */
export function printLogical(address: LogicalAddress): string {
  return `${address.role}/${address.id}`;
}

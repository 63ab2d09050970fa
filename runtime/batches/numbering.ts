/** The numbers by which batches name handlers, nodes and instances. */
import type { Deployment } from "../system/deployment.ts";
import { serverInstances } from "../system/targets.ts";
import { unlistedInstance, type DeployedInstance, type LogicalAddress } from "../wire/address.ts";
import type { Cause } from "../wire/cause.ts";
import { NAME_ENTRY } from "./batchFormat.ts";

/**
 * Clients come and go, so they have no global numbers. Each link names them, and gives them the numbers from `nodes` and
 * from `instances` upwards.
 */
export interface Numbering {
  readonly deployment: Deployment;
  readonly handlers: ReadonlyMap<string, number>;
  readonly nodes: number;
  readonly instances: number;
  /** The numbers of the instances in this process. */
  readonly local: ReadonlySet<number>;
  /** Present between the threads of a system that calls the application back. */
  readonly causes?: CauseSlots | undefined;
  /** True between threads. Any other link gets the ordinary encoding of a payload with attachments. */
  readonly carriesAttachments?: boolean;
}

/** One thread's view of the numbered slots in which the application's thread keeps the causes of messages. */
export interface CauseSlots {
  /** Passes the hold of a message that leaves this thread to a slot. */
  toSlot(cause: Cause): number | undefined;
  /** Takes over the hold of a message that has arrived. */
  fromSlot(slot: number): Cause | undefined;
}

/** The number of clients that a link names at a time. */
export const NAMED_CLIENTS = 16_384;

const MOST_INSTANCES = 2 ** 16 - NAMED_CLIENTS;

export function numberingOf(deployment: Deployment, local: readonly DeployedInstance[]): Numbering {
  const servers = serverInstances(deployment);
  if (deployment.handlers.length > NAME_ENTRY || servers.length > MOST_INSTANCES)
    throw new Error(`A system can have ${String(NAME_ENTRY)} handlers and ${String(MOST_INSTANCES)} instances.`);
  return {
    deployment,
    handlers: new Map(deployment.handlers.map((name, number) => [name, number])),
    nodes: new Set(servers.map(({ node }) => node)).size,
    instances: servers.length,
    local: new Set(local.map(({ number }) => number)),
  };
}

/** Returns the instance of an external node, or undefined if the deployment does not admit that node. */
export function findClient({ roles }: Deployment, { role: name, id }: LogicalAddress): DeployedInstance | undefined {
  const role = roles.get(name);
  if (role?.external !== true) return undefined;
  return role.instances.get(id)?.[0]?.[0] ?? (role.isOpen ? unlistedInstance(name, id) : undefined);
}

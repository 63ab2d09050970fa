/** The instances of one node, for tests of channels without hosts. */
import type { DeployedRole } from "../../../../../runtime/system/deployment.ts";
import type { DeployedInstance, DeployedNode } from "../../../../../runtime/wire/address.ts";

const node: DeployedNode = { role: "Hub", id: "hub", number: 0 };

export function instance(number: number): DeployedInstance {
  return { ...node, component: `part-${String(number)}`, partition: 0, number, node };
}

export const SENDER = instance(0);

const instances: DeployedRole["instances"] = new Map([[node.id, [[SENDER], [instance(1)], [instance(2)]]]]);
export const role = { instances };

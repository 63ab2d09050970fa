/** The lifelines of the instances that appear in a panel: external nodes first, then in deployment order. */
import type { DeployedInstance, Deployment, LogicalAddress } from "../../../../runtime/index.ts";
import { instanceLabel } from "../../describe.ts";
import type { Lifeline } from "./diagram.ts";

export class Lifelines {
  readonly lifelines: readonly Lifeline[];
  readonly #instances: readonly DeployedInstance[];

  constructor(deployment: Deployment, participants: ReadonlySet<DeployedInstance>) {
    const isExternal = ({ role }: DeployedInstance): boolean => deployment.roles.get(role)?.external === true;
    const instances = deployment.instances.filter((instance) => participants.has(instance));
    this.#instances = [...instances.filter(isExternal), ...instances.filter((instance) => !isExternal(instance))];
    this.lifelines = this.#instances.map((instance) => ({
      node: instance.id,
      instance: instanceLabel(deployment, instance),
      external: isExternal(instance),
    }));
  }

  indexOf(instance: DeployedInstance): number {
    const index = this.#instances.indexOf(instance);
    if (index < 0) throw new Error(`${instance.id} has no lifeline in the diagram.`);
    return index;
  }

  /** Returns the first lifeline of a node. */
  ofNode(node: LogicalAddress): number | undefined {
    const index = this.#instances.findIndex(({ role, id }) => role === node.role && id === node.id);
    return index < 0 ? undefined : index;
  }
}

export function firstInstanceOf({ instances }: Deployment, { role, id }: LogicalAddress): DeployedInstance {
  const found = instances.find((instance) => instance.role === role && instance.id === id);
  if (found === undefined) throw new Error(`There is no ${role} named ${id}.`);
  return found;
}

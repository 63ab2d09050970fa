/** The lifelines of the instances that appear in a panel: external nodes first, then in deployment order. */
import type { DeployedInstance, Deployment, LogicalAddress } from "../../../../runtime/index.ts";
import { instanceLabel } from "../../describe.ts";
import type { Lifeline } from "./diagram.ts";

export class Lifelines {
  readonly lifelines: readonly Lifeline[];
  readonly #indexes = new Map<DeployedInstance, number>();
  readonly #deployment: Deployment;

  constructor(deployment: Deployment, participants: ReadonlySet<DeployedInstance>) {
    this.#deployment = deployment;
    const isExternal = ({ role }: DeployedInstance): boolean => deployment.roles.get(role)?.external === true;
    const instances = deployment.instances.filter((instance) => participants.has(instance));
    const ordered = [...instances.filter(isExternal), ...instances.filter((instance) => !isExternal(instance))];
    ordered.forEach((instance, index) => this.#indexes.set(instance, index));
    this.lifelines = ordered.map((instance) => ({
      node: instance.id,
      instance: instanceLabel(deployment, instance),
      external: isExternal(instance),
    }));
  }

  indexOf(instance: DeployedInstance): number {
    const index = this.#indexes.get(instance);
    if (index === undefined) throw new Error(`${instance.id} has no lifeline in the diagram.`);
    return index;
  }

  /** Returns the first lifeline of a node. */
  ofNode(node: LogicalAddress): number | undefined {
    const found = this.#deployment.instances.find(
      (instance) => instance.role === node.role && instance.id === node.id && this.#indexes.has(instance),
    );
    return found && this.#indexes.get(found);
  }
}

export function firstInstanceOf({ instances }: Deployment, { role, id }: LogicalAddress): DeployedInstance {
  const found = instances.find((instance) => instance.role === role && instance.id === id);
  if (found === undefined) throw new Error(`There is no ${role} named ${id}.`);
  return found;
}

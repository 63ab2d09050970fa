import type { RoleClass } from "../../decorators/binding.ts";
import type { ExternalEvent, NodeSnapshot, Snapshot } from "../../decorators/snapshot.ts";
import { type DeployedInstance, type Deployment, roleOf } from "../../runtime/index.ts";
import { entry } from "../collections.ts";

/**
 * Presents the nodes of a simulated cluster to invariants. One snapshot serves a whole run: it caches a view of each
 * instance until the caller invalidates it.
 */
export class ClusterSnapshot implements Snapshot {
  readonly #deployment: Deployment;
  readonly #inspect: (instance: DeployedInstance) => object;
  readonly #views = new Map<DeployedInstance, object>();

  /**
   * @param deployment The original system. No instance of a rewritten role has the role's class.
   * @param inspect Returns a read-only view of an instance's current state.
   * @param history The external events so far. The caller appends to it.
   */
  constructor(
    deployment: Deployment,
    inspect: (instance: DeployedInstance) => object,
    readonly history: readonly ExternalEvent[],
  ) {
    this.#deployment = deployment;
    this.#inspect = inspect;
  }

  all<Role extends object>(role: RoleClass<Role>): readonly NodeSnapshot<Role>[] {
    const { name } = roleOf(role);
    const deployed = this.#deployment.roles.get(name);
    if (deployed === undefined) throw new Error(`The system has no role ${name}.`);
    if (deployed.external) throw new Error(`${name} is external, so it has no node state. Read the history instead.`);
    return deployed.nodes.map(({ id }) => {
      const [[only, ...partitions] = [], ...components] = deployed.instances.get(id) ?? [];
      if (only === undefined || partitions.length > 0 || components.length > 0)
        throw new Error(`${name} is rewritten here, but invariants apply to the original protocol.`);
      // The instance's class is the role's class.
      return entry(this.#views, only, () => this.#inspect(only)) as NodeSnapshot<Role>;
    });
  }

  /** Discards the cached view of an instance whose state may have changed. */
  invalidate(instance: DeployedInstance): void {
    this.#views.delete(instance);
  }
}

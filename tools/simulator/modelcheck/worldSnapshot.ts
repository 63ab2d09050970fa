import type { RoleClass } from "../../../decorators/binding.ts";
import type { NodeSnapshot, Snapshot } from "../../../decorators/snapshot.ts";
import { type Deployment, type ExternalEvent, roleOf } from "../../../runtime/index.ts";
import type { World } from "./world.ts";

/** Presents a global state of the original system to invariants. */
export class WorldSnapshot implements Snapshot {
  readonly #deployment: Deployment;
  readonly #world: World;
  readonly #words: Uint32Array;

  constructor(deployment: Deployment, world: World, words: Uint32Array) {
    this.#deployment = deployment;
    this.#world = world;
    this.#words = words;
  }

  get history(): readonly ExternalEvent[] {
    return this.#world.histories.eventsOf(this.#world.historyOf(this.#words));
  }

  all<Role extends object>(role: RoleClass<Role>): readonly NodeSnapshot<Role>[] {
    const { name } = roleOf(role);
    const deployed = this.#deployment.roles.get(name);
    if (deployed === undefined) throw new Error(`The system has no role ${name}.`);
    if (deployed.external) throw new Error(`${name} is external, so it has no node state. Read the history instead.`);
    return deployed.nodes.map(({ id }) => {
      const only = deployed.instances.get(id)?.[0]?.[0];
      const view = only && this.#world.localState(this.#words, only).view;
      if (view === undefined) throw new Error(`No view of ${name}/${id} was recorded.`);
      return view as NodeSnapshot<Role>; // The instance's class is the role's class.
    });
  }
}

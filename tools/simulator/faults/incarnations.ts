/** Tracks which instances are up, the incarnation of each node, and the start handlers that have yet to run. */
import type { DeployedInstance, DeployedNode, Deployment } from "../../../runtime/index.ts";
import type { SimulatedCluster } from "../simulatedCluster.ts";

export class Incarnations {
  /** See `SimulatedRun.shards`. */
  readonly shards = new Map<DeployedInstance, DeployedNode>();
  readonly #deployment: Deployment;
  readonly #cluster: SimulatedCluster<unknown>;
  readonly #dead = new Set<DeployedInstance>();
  readonly #incarnations = new Map<DeployedNode, number>();
  /** Start and recovery handlers that have not run yet. */
  readonly #unstarted = new Map<DeployedInstance, readonly string[]>();
  readonly #restartingNode: ReadonlySet<DeployedInstance>;
  readonly #fullyLogged: ReadonlySet<DeployedInstance>;

  constructor(deployment: Deployment, cluster: SimulatedCluster<unknown>) {
    this.#deployment = deployment;
    this.#cluster = cluster;
    this.#restartingNode = new Set(
      deployment.instances.filter(
        (instance) => this.instancesOf(instance.node).length === 1 || cluster.hostOf(instance).hasVolatileState,
      ),
    );
    this.#fullyLogged = new Set(deployment.instances.filter((instance) => logsEverything(deployment, instance)));
    for (const instance of deployment.instances) this.noteStart(instance);
  }

  isUp(instance: DeployedInstance): boolean {
    return this.#dead.size === 0 || !this.#dead.has(instance);
  }

  get dead(): readonly DeployedInstance[] {
    return [...this.#dead];
  }

  incarnationOf(node: DeployedNode): number {
    return this.#incarnations.get(node) ?? 0;
  }

  /**
   * Tests whether an instance can be replaced without restarting its node, because a crash loses nothing but messages.
   * A node with a single instance always restarts as a whole.
   */
  restartsAlone(instance: DeployedInstance): boolean {
    return !this.#restartingNode.has(instance);
  }

  /** Tests whether the plan lets an instance lose its volatile state while the rest of its node keeps running. */
  losesStateAlone(instance: DeployedInstance): boolean {
    const route = this.#deployment.table.roles[instance.role]?.components[instance.component];
    return route?.restart === "alone" && !this.restartsAlone(instance);
  }

  /** Returns the node that stands for a partition that has lost its state alone. */
  separate(instance: DeployedInstance): DeployedNode {
    const partitions = this.#deployment.instances.filter(
      (one) => one.role === instance.role && this.losesStateAlone(one),
    );
    for (const one of partitions) if (!this.shards.has(one)) this.shards.set(one, { ...one.node });
    return this.shards.get(instance) ?? instance.node;
  }

  instancesOf(node: DeployedNode): readonly DeployedInstance[] {
    return this.#deployment.roles.get(node.role)?.instances.get(node.id)?.flat() ?? [];
  }

  /**
   * The nodes that may crash. In its first incarnation, a node must have run all start handlers. A restarted node may
   * crash again before or between the recovery handlers of its instances.
   */
  get crashable(): readonly DeployedNode[] {
    const nodes = new Set<DeployedNode>();
    for (const instance of this.#deployment.instances) {
      if (this.#deployment.roles.get(instance.role)?.external !== true && this.isUp(instance)) nodes.add(instance.node);
    }
    for (const { node } of this.#unstarted.keys()) if (this.incarnationOf(node) === 0) nodes.delete(node);
    return [...nodes];
  }

  /** Tests whether an instance's log holds all effects of its fragments, so that losing a record undoes its fragment. */
  isFullyLogged(instance: DeployedInstance): boolean {
    return this.#fullyLogged.has(instance);
  }

  markDown(instance: DeployedInstance): void {
    this.#dead.add(instance);
    this.#unstarted.delete(instance);
  }

  markUp(instance: DeployedInstance): void {
    this.#dead.delete(instance);
  }

  /** Begins the next incarnation of a node. */
  advance(node: DeployedNode): void {
    this.#incarnations.set(node, this.incarnationOf(node) + 1);
  }

  get unstarted(): Iterable<DeployedInstance> {
    return this.#unstarted.keys();
  }

  hasStarted(instance: DeployedInstance): boolean {
    return !this.#unstarted.has(instance);
  }

  /** Removes and returns the pending start handlers of an instance. */
  takeStartHandlers(instance: DeployedInstance): readonly string[] {
    const handlers = this.#unstarted.get(instance) ?? [];
    this.#unstarted.delete(instance);
    return handlers;
  }

  /** Queues the start or recovery handlers of a new process. */
  noteStart(instance: DeployedInstance): void {
    const handlers = this.#cluster.hostOf(instance).startHandlers;
    if (handlers.length > 0) this.#unstarted.set(instance, handlers);
  }
}

function logsEverything(deployment: Deployment, instance: DeployedInstance): boolean {
  const { table, roles } = deployment;
  const {
    durable = [],
    state = {},
    coordinator,
    logged,
  } = table.roles[instance.role]?.components[instance.component] ?? {};
  if (logged !== undefined) return true;
  const timers = [...(roles.get(instance.role)?.timers.values() ?? [])];
  const setsTimers = timers.some(
    ({ component, trigger }) => component === instance.component && trigger.kind === "after",
  );
  const isMixed = Object.keys(state).some((path) => !durable.includes(path.replace(/\..*/s, "")));
  return coordinator !== undefined && durable.length > 0 && !setsTimers && !isMixed;
}

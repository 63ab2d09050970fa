/** Records the activations of a run. */
import type { DeployedInstance, Deployment } from "../../runtime/index.ts";
import type { Incarnations } from "./faults/incarnations.ts";
import type { Activation, Cause, Fragment } from "./trace/run.ts";

export class Activations {
  readonly #deployment: Deployment;
  readonly #incarnations: Incarnations;
  readonly #all: Activation[] = [];
  /** The activations of start and recovery handlers, by node, incarnation and handler. */
  readonly #starting = new Map<string, Activation>();
  #lastId = 0;

  constructor(deployment: Deployment, incarnations: Incarnations) {
    this.#deployment = deployment;
    this.#incarnations = incarnations;
  }

  /** Allocates an id. Activations and messages share one id space. */
  nextId(): number {
    return ++this.#lastId;
  }

  begin(id: number, instance: DeployedInstance, handler: string, cause: Cause): Activation {
    const activation = this.create(id, instance, handler, cause);
    this.#all.push(activation);
    return activation;
  }

  /** Creates an activation without adding it to the run. */
  create(id: number, instance: DeployedInstance, handler: string, cause: Cause): Activation {
    const { node } = instance;
    const incarnation = this.#incarnations.incarnationOf(this.#incarnations.shards.get(instance) ?? node);
    const ran = { fragments: [], undone: [], redone: [] };
    return { id, node, incarnation, handler, cause, ...ran, lostForwards: 0, isInterrupted: false, missed: [] };
  }

  /** Returns the activation of a start or recovery handler, which all instances of the node share. */
  ofStart(instance: DeployedInstance, handler: string): Activation {
    const { node, role } = instance;
    const name = `${String(node.number)} ${String(this.#incarnations.incarnationOf(node))} ${handler}`;
    const known = this.#starting.get(name);
    if (known !== undefined && !this.#incarnations.shards.has(instance)) return known;
    const kind =
      this.#deployment.roles.get(role)?.timers.get(handler)?.trigger.kind === "recover" ? "recover" : "start";
    const activation = this.begin(this.nextId(), instance, handler, { kind });
    this.#starting.set(name, activation);
    return activation;
  }

  /** Applies the effects of crashes to the activations of a finished run, and returns them. */
  settle(): readonly Activation[] {
    for (const activation of this.#all) {
      const [first] = activation.fragments;
      const shard = first && this.#incarnations.shards.get(first.instance);
      const route = this.#deployment.roles.get(activation.node.role)?.handlers.get(activation.handler);
      settle(activation, route?.replicated?.repeats !== false);
      const { fragments, undone } = activation;
      if (fragments.length > 0 && undone.some(({ instance }) => this.#incarnations.isFullyLogged(instance)))
        activation.isInterrupted = true;
      if (shard !== undefined) activation.node = shard;
      else if (this.#wasInterrupted(activation)) activation.lostForwards++;
    }
    return this.#all;
  }

  /** Tests whether a partition crashed before it ran its fragment of a recovery handler. */
  #wasInterrupted({ cause, node, incarnation, handler, fragments }: Activation): boolean {
    if (cause.kind !== "recover" || incarnation === this.#incarnations.incarnationOf(node)) return false;
    const role = this.#deployment.roles.get(node.role);
    const component = role?.timers.get(handler)?.component;
    const began = fragments.filter(
      (fragment) => fragment.handler === handler && fragment.instance.component === component,
    );
    return began.length < (role?.components.find(({ name }) => name === component)?.partitions ?? 0);
  }
}

/**
 * Moves lost fragments to `undone` or `redone`. A coordinator repeats its decided rounds after a restart, and a
 * fragment that was lost and then repeated counts as having run once.
 */
function settle(activation: Activation, isRepeated: boolean): void {
  const { fragments, undone, redone } = activation;
  const ran = fragments.splice(0, fragments.length);
  for (const [index, fragment] of ran.entries()) {
    if (isRepeated && fragment.durability.lost && ran.slice(index + 1).some((later) => repeats(later, fragment)))
      redone.push(fragment);
    else if (fragment.durability.undone) undone.push(fragment);
    else fragments.push(fragment);
  }
}

function repeats(later: Fragment, { instance, handler, incarnation }: Fragment): boolean {
  return later.instance === instance && later.handler === handler && later.incarnation > incarnation;
}

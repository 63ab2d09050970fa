/**
 * A reference model checker. It reaches each state by rerunning the whole system, and identifies states by inspecting
 * the nodes. It supports only original systems with messages, operations and repeated timers.
 */
import type { Deployment } from "../../../../runtime/kernel/system/deployment.ts";
import type { Outgoing } from "../../../../runtime/kernel/wire/message.ts";
import { printLogical, type DeployedInstance } from "../../../../runtime/kernel/wire/address.ts";
import { SimulatedCluster, withoutHostCalls, type Command } from "../../../../tools/simulator/index.ts";
import { canonicalText } from "../../../../tools/simulator/modelcheck/canonicalText.ts";

export interface NaiveOptions {
  readonly operations: number;
  readonly window: number;
  readonly firings: number;
}

export interface NaiveCounts {
  readonly distinct: number;
  readonly generated: number;
  readonly depth: number;
}

/** The index of the alternative taken at each step. */
type Choices = readonly number[];

export function checkNaively(deployment: Deployment, options: NaiveOptions): NaiveCounts {
  return withoutHostCalls(() => {
    const known = new Map<string, number>();
    let generated = 0;
    let depth = 0;
    let level: Choices[] = [[]];
    const discover = (choices: Choices): boolean => {
      generated++;
      const { key } = replay(deployment, options, choices);
      if (known.has(key)) return false;
      known.set(key, choices.length);
      return true;
    };
    discover([]);
    for (; level.length > 0;) {
      const next: Choices[] = [];
      for (const choices of level) {
        const { alternatives } = replay(deployment, options, choices);
        for (let i = 0; i < alternatives; i++) if (discover([...choices, i])) next.push([...choices, i]);
      }
      if (next.length > 0) depth++;
      level = next;
    }
    return { distinct: known.size, generated, depth };
  });
}

function replay(
  deployment: Deployment,
  options: NaiveOptions,
  choices: Choices,
): { readonly key: string; readonly alternatives: number } {
  const run = new Run(deployment, options);
  for (const choice of choices) run.advance(choice);
  return { key: run.key, alternatives: run.alternatives.length };
}

class Run {
  readonly #deployment: Deployment;
  readonly #options: NaiveOptions;
  readonly #cluster: SimulatedCluster<string>;
  readonly #clients = new Map<DeployedInstance, { issued: number; readonly open: Set<string> }>();
  readonly #fired = new Map<string, number>();
  readonly #history: string[] = [];
  #network: Outgoing[] = [];

  constructor(deployment: Deployment, options: NaiveOptions) {
    this.#deployment = deployment;
    this.#options = options;
    this.#cluster = new SimulatedCluster(deployment, deployment.instances);
    for (const instance of deployment.instances) {
      if (this.#isClient(instance)) this.#clients.set(instance, { issued: 0, open: new Set() });
      for (const handler of this.#cluster.hostOf(instance).startHandlers)
        this.#perform(instance, { kind: "fire", handler });
    }
  }

  get key(): string {
    const nodes = this.#deployment.instances.map((instance) => {
      const inspect = this.#cluster.hostOf(instance).inspect();
      const fields = Object.keys(inspect).filter((name) => !["self", "others", "clients"].includes(name));
      return this.#isClient(instance) ? 0 : fields.map((name) => [name, canonicalText(Reflect.get(inspect, name))]);
    });
    const clients = [...this.#clients.values()].map(({ issued, open }) => [issued, [...open].sort()]);
    return canonicalText([nodes, clients, [...this.#fired].sort(), this.#history, this.#network.map(print).sort()]);
  }

  /** The enabled transitions. Equal messages count once. */
  get alternatives(): readonly (() => void)[] {
    const alternatives: (() => void)[] = [];
    const distinct = new Map(this.#network.map((message) => [print(message), message]));
    for (const message of distinct.values()) alternatives.push(() => this.#deliver(message));
    for (const [instance, { issued, open }] of this.#clients) {
      if (issued < this.#options.operations && open.size < this.#options.window)
        alternatives.push(() => this.#request(instance));
    }
    for (const instance of this.#deployment.instances) {
      for (const { handler } of this.#cluster.hostOf(instance).timers) {
        const name = `${instance.id} ${handler}`;
        const fired = this.#fired.get(name) ?? 0;
        if (fired >= this.#options.firings) continue;
        alternatives.push(() => {
          this.#fired.set(name, fired + 1);
          this.#perform(instance, { kind: "fire", handler });
        });
      }
    }
    return alternatives;
  }

  advance(choice: number): void {
    this.alternatives[choice]?.();
  }

  #deliver(message: Outgoing): void {
    const { destination, handler, payload, from } = message;
    this.#network = this.#network.filter((other) => other !== message);
    const client = this.#clients.get(destination);
    if (client !== undefined)
      this.#history.push(`${destination.id} < ${printLogical(from)} ${handler} ${payload.join()}`);
    const returned = this.#perform(destination, { kind: "deliver", incoming: message });
    if (typeof returned === "string") client?.open.delete(returned);
  }

  #request(instance: DeployedInstance): void {
    const client = this.#clients.get(instance);
    if (client === undefined) return;
    const operation = this.#perform(instance, { kind: "request", operation: client.issued++ });
    if (typeof operation === "string") client.open.add(operation);
  }

  #perform(instance: DeployedInstance, order: Command): unknown {
    const { sent, returned } = this.#cluster.perform(instance, order, "naive");
    this.#network.push(...sent);
    if (this.#clients.has(instance))
      for (const { destination, handler, payload } of sent)
        this.#history.push(`${instance.id} > ${printLogical(destination)} ${handler} ${payload.join()}`);
    return returned;
  }

  #isClient({ role }: DeployedInstance): boolean {
    return this.#deployment.roles.get(role)?.external === true;
  }
}

function print({ destination, handler, payload, from }: Outgoing): string {
  return `${String(destination.number)} ${handler} ${printLogical(from)} ${payload.join()}`;
}
